/* The customer's copy: the story in view with the reader's draft, without scripts, logs or files.
   `--format customer` makes the same page from the same markup (customer.py). */
import { applyDraft, findStatements, withdrawDraft } from "./conclusion.js";
import { byId, findAll, make } from "./dom.js";
import { draft, findSection } from "./draft.js";
import { withdrawRestatements } from "./restatements.js";

const EDITOR = ".timeline-tools, .event-tools, .event-origin, .event-original, .event-status, .event-editor, tr.is-hidden";
const INTERNAL = `${EDITOR}, .replaced, [data-internal], button, .chart-label[hidden]`;
const POLICY = "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'";

/** @param {HTMLElement} element */
const copy = (element) => /** @type {HTMLElement} */ (element.cloneNode(true));

/** @param {string} selector @param {HTMLElement} root */
function removeAll(selector, root) {
  for (const element of findAll(selector, root)) element.remove();
}

/** Notes on an incident without an account are shown before all incidents, and belong only in the list's copy. @param {HTMLElement} verdict */
function removeOtherIncidents(verdict) {
  const described = new Set(findAll("[data-story]", verdict).map((story) => story.dataset.story));
  removeAll("[data-story]:not(.chosen)", verdict);
  if (!findSection().incident) return;
  for (const { incident, event } of draft.sections) {
    if (event && !described.has(incident)) findStatements(verdict, event).forEach((statement) => statement.remove());
  }
}

/** A procedure is printed only while a step refers to it by its title. @param {HTMLElement} verdict */
function removeUnusedGuides(verdict) {
  const steps = verdict.querySelector(".row.actions")?.textContent ?? "";
  for (const guide of findAll(".row.guide", verdict)) {
    if (!steps.includes(guide.firstElementChild?.textContent?.replace(/^\w+: /u, "") ?? "")) guide.remove();
  }
}

/** Return the verdict in the words for a customer.  Nothing that the author has hidden or replaced is left in it. @param {import("./table.js").Table | null} table */
export function prepareCustomerCopy(table) {
  const verdict = copy(byId("verdict"));
  withdrawDraft(verdict);
  for (const step of verdict.querySelectorAll("template")) step.parentElement?.replaceChildren(step.content);
  applyDraft(verdict, table);
  withdrawRestatements(verdict);
  removeOtherIncidents(verdict);
  removeAll(INTERNAL, verdict);
  removeUnusedGuides(verdict);
  removeAll(".row.of-timeline:not(:has(tbody tr))", verdict);
  for (const row of findAll(".row", verdict)) {
    row.hidden = false;
    if (!row.lastElementChild?.textContent?.trim()) row.remove();
  }
  removeAll(".statement:not(:has(p, li, code))", verdict);
  for (const element of findAll("*", verdict)) removeScriptAttributes(element);
  return verdict;
}

/** These attributes also have the words of hidden and reworded entries. @param {HTMLElement} element */
function removeScriptAttributes(element) {
  for (const name of Object.keys(element.dataset)) if (name !== "label") delete element.dataset[name];
  if (element.matches('[href^="#"]')) element.removeAttribute("href");
  if (element.matches(".is-edited, .opened")) element.classList.remove("is-edited", "opened");
}

/** @param {import("./table.js").Table | null} table */
export function writeCustomerPage(table) {
  const verdict = prepareCustomerCopy(table);
  const page = document.implementation.createHTMLDocument((verdict.querySelector(".headline") ?? verdict.querySelector("h2"))?.textContent?.trim() || "Post-mortem");
  page.documentElement.lang = "en";
  page.head.prepend(...findAll("meta[charset], meta[name=viewport]").map(copy), Object.assign(make("meta"), { httpEquiv: "Content-Security-Policy", content: POLICY }));
  page.head.append(copy(findAll("head > style")[0]));
  page.body.className = document.body.matches(".other-zone") ? "paths other-zone" : "paths";
  page.body.append(copy(findAll("header.top")[0]), make("main", "wide", verdict));
  removeAll(INTERNAL, page.body);
  return `<!doctype html>\n${page.documentElement.outerHTML}\n`;
}
