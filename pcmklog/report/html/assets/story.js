/* Show one incident at a time, and fold what matters less. */
import { followAddress, navigate, readParameter } from "./address.js";
import { findAll, findTarget, makeButton } from "./dom.js";
import { inflate } from "./table.js";

const stories = findAll("[data-story]");
const NO_PLACE = { line: "", at: "", from: "", to: "", file: "" };
/** @type {((account: HTMLElement) => void)[]} */
const listeners = [];

/** The chosen incident; at first the list of incidents, or else the only one. */
export const findStory = () => stories.find((one) => one.dataset.story === readParameter("incident")) ?? stories.at(0);

/** Call a function whenever the account of an incident has been unpacked into the page. @param {(account: HTMLElement) => void} listener */
export function followUnpacking(listener) {
  listeners.push(listener);
}

/** An open log turns to the main line of the incident. @param {string} incident */
function choose(incident) {
  const story = stories.find((one) => one.dataset.story === incident);
  const line = document.body.classList.contains("pane-open") ? (story?.dataset.line ?? "") : "";
  navigate({ ...NO_PLACE, incident, line }, { hash: "" });
  scrollTo(0, 0);
  document.getElementById("verdict")?.focus({ preventScroll: true });
}

/** Choose the incident so many after this one in order of time; the list comes first. @param {number} steps */
export function chooseNeighbour(steps) {
  const order = ["all", ...findAll(".overview [data-choice]").map((link) => link.dataset.choice)];
  const next = order[order.indexOf(findStory()?.dataset.story) + steps];
  if (next && order.length > 1) choose(next);
}

/** @param {Element} part */
function unfold(part) {
  if (part.matches(":not(.unfolded)")) findAll(":scope > .unfold", part)[0]?.click();
}

/** Choose and unfold the story that has the target of a link. @param {HTMLElement} element */
export function revealInStory(element) {
  const story = stories.find((one) => one.contains(element));
  if (story && story !== findStory()) navigate({ ...NO_PLACE, incident: story.dataset.story ?? "" }, { replace: true });
  for (let minor = element.closest("[data-minor]"); minor; minor = minor.parentElement?.closest("[data-minor]") ?? null) {
    const folded = minor.closest("[data-folded]");
    if (folded) unfold(folded);
  }
  if (element.matches(".beside-timeline")) findAll(".commands", element).forEach(unfold);
}

/** Put in the account that packed_accounts.py has compressed.  If that fails, its short form stays. @param {HTMLElement} account */
async function unpackAccount(account) {
  const { packed = "" } = account.dataset;
  delete account.dataset.packed;
  account.setAttribute("aria-busy", "true");
  const markup = await inflate(packed).catch(() => "");
  account.removeAttribute("aria-busy");
  if (!markup) return;
  account.innerHTML = markup; // the templates have escaped it like the rest of the page
  findAll("[data-folded]", account).forEach(addUnfoldButton);
  for (const listener of listeners) listener(account);
}

/** @param {string} incident */
export function unpackStory(incident) {
  findAll(`[data-story="${incident}"] [data-packed]`).forEach(unpackAccount);
}

function showChosen() {
  const chosen = findStory();
  if (!chosen || chosen.classList.contains("chosen")) return;
  for (const story of stories) story.classList.toggle("chosen", story === chosen);
  findAll("[data-packed]", chosen).forEach(unpackAccount);
}

/** @param {HTMLElement} part */
function addUnfoldButton(part) {
  const label = `Show ${part.dataset.folded}`;
  const toggle = () => {
    const isOpen = part.classList.toggle("unfolded");
    button.textContent = isOpen ? "Show fewer" : label;
    button.setAttribute("aria-expanded", String(isOpen));
  };
  const button = makeButton(label, toggle, "link unfold");
  button.setAttribute("aria-expanded", "false");
  part.append(button);
}

export function connectStory() {
  findAll("[data-folded]").forEach(addUnfoldButton);
  document.addEventListener("click", (event) => {
    const choice = findTarget(event, "[data-choice]");
    if (!choice || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    choose(choice.dataset.choice ?? "");
  });
  followAddress(showChosen);
}
