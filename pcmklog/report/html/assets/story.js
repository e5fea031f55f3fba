/* Show one incident at a time, and fold what matters less. */
import { followAddress, navigate, readParameter } from "./address.js";
import { findAll, makeButton } from "./dom.js";

const stories = findAll("[data-story]");
const choices = findAll("[data-choice]");
const NO_PLACE = { line: "", at: "", from: "", to: "", file: "" };

/** The chosen incident or the overview; at first the most urgent incident. */
export const findStory = () => stories.find((one) => one.dataset.story === readParameter("incident")) ?? stories.find((one) => one.id !== "overview");

/** @param {HTMLElement} choice */
function choose(choice) {
  navigate({ ...NO_PLACE, incident: choice.dataset.choice ?? "" }, { hash: "" });
  scrollTo(0, 0);
}

/** Choose the incident so many after this one. @param {number} steps */
export function chooseNeighbour(steps) {
  const next = choices[choices.findIndex((one) => one.dataset.choice === findStory()?.dataset.story) + steps];
  if (next) choose(next);
}

/** Choose and unfold the story that has the target of a link. @param {HTMLElement} element */
export function revealInStory(element) {
  const story = stories.find((one) => one.contains(element));
  if (story && story !== findStory()) navigate({ ...NO_PLACE, incident: story.dataset.story ?? "" }, { replace: true });
  for (let minor = element.closest("[data-minor]"); minor; minor = minor.parentElement?.closest("[data-minor]") ?? null) {
    const folded = minor.closest("[data-folded]");
    if (folded?.matches(":not(.unfolded)")) findAll(":scope > .unfold", folded)[0].click();
  }
}

function showChosen() {
  const chosen = findStory();
  if (chosen?.classList.contains("chosen")) return;
  for (const story of stories) story.classList.toggle("chosen", story === chosen);
  if (chosen instanceof HTMLDetailsElement) chosen.open = true;
  for (const choice of choices) {
    const isChosen = choice.dataset.choice === chosen?.dataset.story;
    const list = choice.closest("ol");
    choice.setAttribute("aria-current", String(isChosen));
    if (isChosen && list) list.scrollTop = choice.offsetTop - (list.clientHeight - choice.offsetHeight) / 2;
  }
}

/** @param {HTMLElement} part */
function addUnfoldButton(part) {
  const label = `Show ${part.dataset.folded}`;
  const button = makeButton(label, () => { button.textContent = part.classList.toggle("unfolded") ? "Show fewer" : label; }, "link unfold");
  part.append(button);
}

export function connectStory() {
  findAll("[data-folded]").forEach(addUnfoldButton);
  for (const choice of choices) {
    choice.title = choice.textContent ?? "";
    choice.addEventListener("click", (event) => {
      event.preventDefault();
      choose(choice);
    });
  }
  followAddress(showChosen);
}
