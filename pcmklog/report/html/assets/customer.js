/* The customer's copy: the story in view with the reader's draft, and the lines that it cites, without scripts, logs or files. */
import { applyDraft, findStatements, withdrawDraft } from "./conclusion.js";
import { byId, escapeControls, findAll, make } from "./dom.js";
import { draft, findSection } from "./draft.js";
import { withdrawRestatements } from "./restatements.js";
import { findStory } from "./story.js";
import { findRow } from "./table.js";

const EDITOR = ".timeline-tools, .event-tools, .event-origin, .event-original, .event-status, .event-editor, tr.is-hidden";
const INTERNAL = `${EDITOR}, .replaced, .onward, [data-internal], li:empty, button, .chart-label[hidden]`;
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
  removeAll("[data-story]:not(.chosen), .closing", verdict);
  if (!findSection().incident) return;
  for (const { incident, event } of draft.sections) {
    if (event && !described.has(incident)) findStatements(verdict, event).forEach((statement) => statement.remove());
  }
}

/** Return the verdict in the words for a customer.  Nothing that the author has hidden or replaced is left in it. @param {import("./table.js").Table | null} table */
export function prepareCustomerCopy(table) {
  const verdict = copy(byId("verdict"));
  withdrawDraft(verdict);
  for (const step of verdict.querySelectorAll("template")) step.parentElement?.replaceChildren(step.content);
  applyDraft(verdict, table);
  withdrawRestatements(verdict, table);
  if (findStory()) removeOtherIncidents(verdict);
  removeAll(INTERNAL, verdict);
  removeAll(".row.of-timeline:not(:has(tbody tr))", verdict);
  for (const row of findAll(".row", verdict)) if (!row.lastElementChild?.textContent?.trim()) row.remove();
  removeAll(".statement:not(:has(p, li, code))", verdict);
  for (const part of findAll(".events tr, .time-chart, .opened", verdict)) {
    for (const name of ["data-key", "data-line", "data-noted", "data-phrases", "data-marks"]) part.removeAttribute(name);
    part.classList.remove("is-edited", "opened");
  }
  return verdict;
}

/** The cited lines that the story does not quote. @param {import("./table.js").Table | null} table @param {HTMLElement} story */
function listCitedLines(table, story) {
  const quoted = new Set(findAll(".quoted .file", story).map((link) => link.dataset.place));
  const places = new Set(findAll(".file[data-place]", story).map((link) => link.dataset.place ?? ""));
  return [...places].flatMap((place) => {
    const text = table?.texts[findRow(table, place)];
    return text === undefined || quoted.has(place) ? [] : [make("div", "quoted", make("code", "", escapeControls(text)), " ", make("span", "file", place))];
  });
}

/** @param {import("./table.js").Table | null} table */
export function writeCustomerPage(table) {
  const verdict = prepareCustomerCopy(table);
  const [story = verdict] = findAll(".chosen", verdict);
  const lines = listCitedLines(table, verdict);
  if (lines.length) verdict.append(make("h3", "", "Other cited lines"), ...lines);
  for (const link of findAll('a[href^="#"]', verdict)) {
    for (const name of ["href", "data-place", "data-around"]) link.removeAttribute(name);
  }
  const page = document.implementation.createHTMLDocument((story.querySelector(".headline") ?? story.querySelector("h2, summary"))?.textContent?.trim() || "Post-mortem");
  page.documentElement.lang = "en";
  page.head.prepend(...findAll("meta[charset], meta[name=viewport]").map(copy), Object.assign(make("meta"), { httpEquiv: "Content-Security-Policy", content: POLICY }));
  page.head.append(copy(findAll("head > style")[0]));
  page.body.className = document.body.matches(".other-zone") ? "paths other-zone" : "paths";
  page.body.append(copy(findAll("header.top")[0]), make("main", "wide", verdict));
  removeAll("button, .menu", page.body);
  return `<!doctype html>\n${page.documentElement.outerHTML}\n`;
}
