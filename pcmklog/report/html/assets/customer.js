/* Write a page for the customer: the story in view and the lines that it cites, without scripts, logs or files. */
import { byId, escapeControls, findAll, make } from "./dom.js";
import { findSection } from "./draft.js";
import { findStory } from "./story.js";
import { findRow } from "./table.js";

const INTERNAL = ".onward, .noted-rejected, [data-internal], li:empty, button";
/** What the author's words replace, as with `--notes`. */
const OUR_CAUSE = ".of-cause, .is-cause";
const REPLACED = {
  cause: OUR_CAUSE,
  rejected: `${OUR_CAUSE}, .row.actions`,
  impact: ".of-impact, .of-summary .impact",
  now: ".actions .restore",
  fix: ".actions .prevent > p, .actions .prevent li:not(.prevention)",
  prevention: ".actions .prevention",
};
const POLICY = "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'";

/** @param {HTMLElement} element */
const copy = (element) => /** @type {HTMLElement} */ (element.cloneNode(true));

/** @param {string} selector @param {HTMLElement} root */
function removeAll(selector, root) {
  for (const element of findAll(selector, root)) element.remove();
}

/** Close the gaps that replaced steps have left. @param {HTMLElement} story */
function renumberSteps(story) {
  removeAll(".actions ol:not(:has(li)), .actions .prevent:not(:has(li))", story);
  let next = 1;
  for (const list of findAll(".actions ol", story)) {
    list.setAttribute("start", String(next));
    next += list.children.length;
  }
}

/** @param {HTMLElement} story */
function applyConclusion(story) {
  const fields = Object.fromEntries(Object.entries(findSection().fields).map(([key, text]) => [key, text.trim()]));
  for (const [key, selector] of Object.entries(REPLACED)) if (fields[key]) removeAll(selector, story);
  if (fields.cause && (fields.now || fields.fix)) removeAll(REPLACED.rejected, story);
  renumberSteps(story);
  const headline = fields.summary || fields.cause.split("\n")[0] || (fields.rejected && "The cause is not established.");
  if (headline) story.querySelector("h2, summary")?.replaceChildren(escapeControls(headline));
  removeAll(".noted-summary", story);
}

/** The cited lines that the story does not quote. @param {import("./table.js").Table | null} table @param {HTMLElement} story */
function listCitedLines(table, story) {
  const quoted = new Set(findAll(".quoted .file", story).map((link) => link.dataset.place));
  const places = new Set(findAll(".file[data-place]", story).map((link) => link.dataset.place ?? ""));
  return [...places].flatMap((place) => {
    const text = table?.texts[findRow(table, place)];
    return text === undefined || quoted.has(place) ? [] : [make("div", "quoted", make("code", "", escapeControls(text)), make("span", "file", place))];
  });
}

/** @param {import("./table.js").Table | null} table */
export function writeCustomerPage(table) {
  const verdict = copy(byId("verdict"));
  for (const step of verdict.querySelectorAll("template")) step.parentElement?.replaceChildren(step.content);
  removeAll(findStory() ? `${INTERNAL}, [data-story]:not(.chosen), .closing` : INTERNAL, verdict);
  const [story = verdict] = findAll(".chosen", verdict);
  if (story.querySelector(".conclusion")) applyConclusion(story);
  for (const row of findAll(".row", verdict)) if (!row.lastElementChild?.textContent?.trim()) row.remove();
  const lines = listCitedLines(table, verdict);
  if (lines.length) verdict.append(make("h3", "", "Other cited lines"), ...lines);
  for (const link of findAll('a[href^="#"]', verdict)) {
    for (const name of ["href", "data-place", "data-around"]) link.removeAttribute(name);
  }
  const page = document.implementation.createHTMLDocument((story.querySelector(".headline") ?? story.querySelector("h2, summary"))?.textContent?.trim() || "Post-mortem");
  page.documentElement.lang = "en";
  page.head.prepend(...findAll("meta[charset], meta[name=viewport]").map(copy), Object.assign(make("meta"), { httpEquiv: "Content-Security-Policy", content: POLICY }));
  page.head.append(copy(findAll("head > style")[0]));
  page.body.className = "paths";
  page.body.append(copy(findAll("header.top")[0]), make("main", "wide", verdict));
  removeAll("button", page.body);
  return `<!doctype html>\n${page.documentElement.outerHTML}\n`;
}
