/* What the page can do besides its drawing: open what a link leads to, copy findings, print what was opened. */
import { copyContent } from "./clipboard.js";
import { byId, findAll, findTarget } from "./dom.js";
import { writeFinding } from "./finding-text.js";
import { followUnpacking, revealInStory } from "./story.js";

/** Open everything that an element is folded into, and its evidence. @param {HTMLElement} element */
function unfold(element) {
  for (let parent = /** @type {HTMLElement | null} */ (element); parent; parent = parent.parentElement) {
    if (parent instanceof HTMLDetailsElement) parent.open = true;
    parent.classList.remove("unasked");
  }
  if (element.matches("article")) for (const details of findAll("details.evidence", element)) details.toggleAttribute("open", true);
}

/** @param {HTMLElement} element */
function goTo(element) {
  unfold(element);
  for (const other of findAll(".hit")) other.classList.remove("hit");
  element.classList.add("hit");
  element.scrollIntoView({ block: "start" });
  (element.matches("details") ? element.querySelector("summary") : element)?.focus({ preventScroll: true });
}

/** Go to the finding with this id of the report. @param {string | number} id */
function reveal(id) {
  const finding = findAll("article[data-finding]").find((one) => one.dataset.finding === String(id));
  if (finding) goTo(finding);
}

function showTarget() {
  const element = location.hash && document.getElementById(location.hash.slice(1));
  if (!element || element.closest("#pane")) return;
  revealInStory(element);
  if (element.matches("article.finding, details")) return goTo(element);
  unfold(element);
  (element.closest(".part") ?? element).scrollIntoView({ block: "start" });
}

/** @param {MouseEvent} event */
function copyClicked(event) {
  const button = findTarget(event, "[data-take], [data-copy]");
  if (!button) return;
  const finding = button.dataset.take && button.closest("article");
  copyContent({ text: finding ? writeFinding(finding, button.dataset.take) : (button.parentElement?.querySelector("code")?.textContent ?? "") }, button);
}

/** Show the buttons that need a script. @param {ParentNode} root */
function showButtons(root) {
  for (const element of findAll(".does, [data-copy], #paths", root)) element.hidden = false;
}

/** Underline the link to the section at the top of the window. */
function markSection() {
  const links = /** @type {HTMLAnchorElement[]} */ (findAll(".bar > .wide > a"));
  const hasBegun = (/** @type {HTMLAnchorElement} */ link) => {
    const part = document.getElementById(link.hash.slice(1))?.closest(".part[open]");
    return part?.checkVisibility() ? part.getBoundingClientRect().top < innerHeight / 2 : false;
  };
  const current = (scrollY > 0 && links.filter(hasBegun).at(-1)) || links[0];
  for (const link of links) link.setAttribute("aria-current", String(link === current));
}

export function connectSections() {
  for (const dialog of document.querySelectorAll("dialog")) dialog.querySelector("button")?.addEventListener("click", () => dialog.close());
  showButtons(document);
  followUnpacking(showButtons);
  document.addEventListener("click", copyClicked);
  const paths = byId("paths");
  paths.addEventListener("click", () => paths.setAttribute("aria-pressed", String(document.body.classList.toggle("paths"))));

  /* A part that is open from the start prints only once the reader has used it. */
  for (const name of ["click", "input"]) document.addEventListener(name, (event) => findTarget(event, ".part")?.classList.remove("unasked"));
  /* A link to where the address points already changes no hash. */
  document.addEventListener("click", (event) => {
    if (!event.defaultPrevented && findTarget(event, "a")?.getAttribute("href") === location.hash) showTarget();
  });
  addEventListener("hashchange", showTarget);
  addEventListener("scroll", markSection, { passive: true });
  showTarget();
  return { reveal, goTo };
}
