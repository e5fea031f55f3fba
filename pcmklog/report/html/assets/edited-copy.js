/* Show the customer's copy with the author's edits.  As in editing/edits.py, an edit changes its own unit and nothing else.

   A unit is an element with a `data-key`.  A removed unit stays on the screen, struck out, with the class `is-removed`. */
import { byId, findAll, make } from "./dom.js";
import { draft, hasText, isAddition } from "./draft.js";
import { drawBlocks, drawWords, flatten } from "./edited-text.js";
import { inflate } from "./table.js";

/** @typedef {import("./draft.js").Edit} Edit */

const MIN_REPEATED = 8; /* characters; a shorter text would match by chance */

/** The copy before any edit, and for each incident the edits that reject its cause. */
export const original = { copy: make("div"), rejections: /** @type {Record<string, Edit[]>} */ ({}) };

export async function unpackCopy() {
  const { markup, rejections } = JSON.parse(await inflate(byId("editor").dataset.copyPacked ?? ""));
  original.copy.innerHTML = markup; // customer.py has escaped all texts
  original.rejections = rejections;
}

/** @param {Node} element */
export const clone = (element) => /** @type {HTMLElement} */ (element.cloneNode(true));

/** Return the texts that the author can edit.  A chart or a whole list has none. @param {HTMLElement} unit @returns {string[]} */
export const readTexts = (unit) => JSON.parse(unit.dataset.texts ?? "[]");

/** @param {HTMLElement} unit */
export const isTitle = (unit) => unit.matches(".customer-copy > section");

/** @param {HTMLElement} unit */
const listCells = (unit) => findAll(":scope > [data-cell], :scope > :first-child > [data-cell]", unit);

/** @param {Element | null} element @returns {number} */
const countSections = (element) => (element?.matches(".customer-copy *") ? Number(element.matches("section")) + countSections(element.parentElement) : 0);

/** @param {HTMLElement} unit @param {string[]} texts */
function writeTexts(unit, texts) {
  const cells = unit.matches("section, tr, .listed-line") ? listCells(unit) : [];
  cells.forEach((cell, at) => cell.replaceChildren(...(unit.matches(".listed-line") ? [flatten(texts[at] ?? "")] : drawWords(texts[at] ?? ""))));
  if (!cells.length) unit.replaceChildren(...drawBlocks(texts[0], countSections(unit) + 1));
  unit.classList.add("is-written");
}

/** Return an empty unit that can stand next to another one. @param {HTMLElement} model */
function makeNeighbour(model) {
  if (!model.matches("tr, .listed-line")) return make(model.matches("li") ? "li" : "div");
  const row = clone(model);
  for (const cell of listCells(row)) cell.classList.remove("strong");
  return row;
}

/** @param {HTMLElement} anchor @param {Edit} edit @param {Map<HTMLElement, Element>} ends the last addition after each unit */
function addUnit(anchor, edit, ends) {
  const unit = makeNeighbour(anchor);
  Object.assign(unit.dataset, { key: edit.id, texts: JSON.stringify(anchor.matches("tr, .listed-line") ? readTexts(anchor).fill("") : [""]) });
  if (edit.action === "before" && !isTitle(anchor)) anchor.before(unit);
  else ends.set(anchor, (ends.get(anchor) ?? (isTitle(anchor) ? anchor.children[0] : anchor)).insertAdjacentElement("afterend", unit) ?? unit);
  writeTexts(unit, edit.texts);
  unit.classList.toggle("is-removed", !hasText(edit));
}

/** @param {Element} parent @param {string} selector */
const countKept = (parent, selector) => findAll(`:scope > ${selector}`, parent).filter((child) => !child.closest(".is-removed")).length;

/** Remove the lists, tables and sections of which nothing is left, the innermost first. @param {HTMLElement} copy */
function removeEmpty(copy) {
  for (const unit of findAll(":is(section section, ol, ul, table, .listed-lines)[data-key]", copy).reverse()) {
    if (!countKept(unit.querySelector(":scope > tbody") ?? unit, "[data-key]")) unit.classList.add("is-removed");
  }
}

/** Steps continue their numbers across the paragraphs that divide them into several lists. @param {HTMLElement} copy */
function renumberSteps(copy) {
  let [oldNumber, newNumber] = [0, 0];
  for (const list of /** @type {HTMLOListElement[]} */ (findAll("ol[data-key]", copy))) {
    const first = list.start;
    if (first === oldNumber) list.start = newNumber;
    [oldNumber, newNumber] = [first + findAll(':scope > :not([data-key^="+"])', list).length, list.start + countKept(list, "li")];
  }
}

/** A mark of a chart belongs to a row of the timeline, and both show the same number. @param {HTMLElement} copy */
function numberMarks(copy) {
  const rows = findAll("tr[data-key]", copy).filter((row) => !row.closest(".is-removed"));
  for (const chart of findAll(".of-chart:not(.is-removed)", copy)) {
    const marks = new Map(findAll(".chart-mark", chart).map((mark) => [mark.dataset.row, mark]));
    const marked = rows.filter((row) => marks.has(row.dataset.key));
    marked.forEach((row, at) => {
      marks.get(row.dataset.key)?.replaceChildren((listCells(row)[0].dataset.mark = String(at + 1)));
    });
    for (const mark of findAll(".chart-mark", chart)) if (!marked.some((row) => row.dataset.key === mark.dataset.row)) mark.remove();
  }
}

/** Highlight the units whose text matches a pattern, and say why. @param {HTMLElement} copy @param {RegExp} pattern @param {string} reason */
function highlight(copy, pattern, reason) {
  for (const unit of findAll("[data-texts], .time-chart [data-key]", copy).filter((one) => !one.closest(".is-removed"))) {
    const shown = unit.matches("section, tr") ? listCells(unit) : [unit];
    const found = shown.map((part) => pattern.exec(part.textContent ?? "")).find(Boolean);
    if (found) unit.dataset.doubt = unit.title = `${reason}: ${found[0]}`;
  }
}

/** Highlight what the edits may have made wrong.  The author decides. @param {HTMLElement} copy */
function highlightDoubts(copy) {
  const cells = findAll(":is(tr, .listed-line).is-removed > [data-cell]", copy);
  const parts = [...cells, ...cells.flatMap((cell) => findAll("code, .quote", cell))].map((part) => flatten(part.textContent ?? "").replace(/\.$/u, ""));
  /* A single word, such as the name of a node, appears everywhere.  A time or a citation has a colon. */
  const texts = new Set(parts.filter((text) => text.length >= MIN_REPEATED && /[ :]/u.test(text)));
  const patterns = [...texts].map((text) => `${text.replace(/[$()*+.?[\\\]^{|}]/gu, "\\$&")}(?!\\d)`);
  if (texts.size) highlight(copy, new RegExp(patterns.join("|"), "iu"), "A removed row also has this text");
  if (copy.querySelector('ol > :is(.is-removed, [data-key^="+"])')) highlight(copy, /\bsteps? \d+/iu, "The numbers of the steps have changed");
  const byRejection = draft.edits.filter((edit) => edit.incident && edit.action === "replace").map((edit) => edit.key);
  const contested = new Set(byRejection.filter((key, at) => byRejection.indexOf(key) < at));
  for (const unit of findAll("[data-texts]", copy).filter((one) => contested.has(one.dataset.key ?? ""))) {
    unit.dataset.doubt = unit.title = "Several rejections change this text, but it shows only the last one.";
  }
}

/** Return the copy with the draft, and the edits that match none of its units. */
export function drawCopy() {
  const copy = clone(original.copy);
  const changes = new Map(draft.edits.filter((edit) => !isAddition(edit)).map((edit) => [edit.key, edit]));
  const known = new Set(findAll("template", copy).map((variant) => variant.dataset.without));
  for (const variant of copy.querySelectorAll("template")) {
    if (changes.has(variant.dataset.without ?? "")) variant.previousElementSibling?.replaceWith(variant.content);
    variant.remove();
  }
  const units = findAll("[data-key]", copy);
  const anchors = new Map(units.map((unit) => [unit.dataset.key, unit]));
  const ends = new Map();
  for (const edit of draft.edits.filter(isAddition)) {
    const anchor = anchors.get(edit.key);
    if (anchor) addUnit(anchor, edit, ends);
  }
  for (const unit of units) {
    const edit = changes.get(unit.dataset.key ?? "");
    if (edit && hasText(edit) && unit.dataset.texts) writeTexts(unit, edit.texts);
    else if (edit && !hasText(edit) && !isTitle(unit)) unit.classList.add("is-removed");
  }
  for (const finish of [removeEmpty, renumberSteps, numberMarks, highlightDoubts]) finish(copy);
  return { copy, unmatched: draft.edits.filter(({ key }) => !anchors.has(key) && !known.has(key) && !key.includes("Chart > ")) };
}
