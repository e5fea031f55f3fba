/* Show the timeline of an incident as a draft of notes changes it.  `--notes` gives the same (document/account.py). */
import { redrawMarks } from "./chart.js";
import { findAll, make } from "./dom.js";
import { FORM } from "./draft.js";
import { drawQuotation, drawSource, drawWords, readCitation } from "./noted-text.js";
import { readPlace } from "./notes-format.js";
import { formatIso, formatReportTime, formatTime } from "./time.js";
import { findEdits, listLines, readTimedLine } from "./timeline-notes.js";

/** @typedef {import("./table.js").Table | null} Table @typedef {import("./draft.js").Section} Section */

/** @param {HTMLElement} row @param {string} selector */
const findPart = (row, selector) => /** @type {HTMLElement} */ (row.querySelector(selector));

/** @param {HTMLElement} row */
export const readMoment = (row) => Date.parse(findPart(row, "time").getAttribute("datetime") ?? "");

/** @param {HTMLElement} row */
export const readNode = (row) => findPart(row, ".event-node").textContent ?? "";

/** @param {HTMLElement} row */
export const readSource = (row) => findAll(".event-source [data-place]", row)[0]?.dataset.place ?? "";

/** @param {ParentNode} story */
export const listRows = (story) => findAll(".events > tbody > tr:not(.event-editor)", story);

/** @param {number} at @param {(Node | string)[]} words @param {Node | string} node @param {Node | string} source */
function makeRow(at, words, node = "", source = "") {
  const cells = { mark: "", time: Object.assign(make("time"), { dateTime: formatIso(at) }), node, text: make("span", "event-words", ...words), source };
  return make("tr", "is-noted", ...Object.entries(cells).map(([name, content]) => make("td", `event-${name}`, content)));
}

/** @param {string} text */
const endSentence = (text) => (/[.?!…:]$/u.test(text) ? text : `${text}.`);

/** Return the rows of the field Timeline.  Those that are there already keep their highlighted names. @param {HTMLElement[]} old @param {Section} section */
function listWrittenRows(old, { fields, began }) {
  return listLines(fields.timeline).flatMap((line) => {
    const { at, text } = readTimedLine(line, formatReportTime, Date.parse(began ?? ""));
    if (Number.isNaN(at) || !text) return [];
    const place = old.findIndex((row) => !row.dataset.key && row.dataset.noted === text && readMoment(row) === at);
    const row = place < 0 ? makeRow(at, drawWords(endSentence(text))) : old.splice(place, 1)[0];
    Object.assign(row.dataset, { noted: text, line });
    return [row];
  });
}

/** Return the rows of the field Evidence, except for the `cited` lines. @param {HTMLElement[]} old @param {Section} section @param {Table} table @param {Set<string>} cited */
function listPinnedRows(old, { fields }, table, cited) {
  return listLines(fields.evidence).flatMap((citation) => {
    const place = readPlace(citation);
    if (!place || cited.has(place)) return [];
    cited.add(place);
    const kept = old.find((row) => row.dataset.key === place && (row.dataset.line ?? citation) === citation);
    const row = kept ?? (table && drawPinnedRow(table, citation));
    if (row) Object.assign(row.dataset, { key: place, line: citation });
    return row ? [row] : [];
  });
}

/** @param {import("./table.js").Table} table @param {string} citation */
function drawPinnedRow(table, citation) {
  const { place, quote, row } = readCitation(table, citation);
  if (!table.at[row]) return null;
  const node = table.nodes[table.node[row]];
  const name = node ? make("code", `node ${table.colours[table.node[row]]}`, node) : "";
  return makeRow(table.at[row], [FORM.words.quotation, ...drawQuotation(quote), "."], name, drawSource(table, row, place));
}

/** Show an author's text in a row, or without one its original text. @param {HTMLElement} row @param {string} text */
function reword(row, text) {
  if (text === (row.dataset.noted ?? "")) return;
  const [words, original] = [findPart(row, ".event-words"), row.querySelector(".event-original")];
  if (!original) words.after(Object.assign(make("span", "event-original", ...words.childNodes), { hidden: true }));
  words.replaceChildren(...(text ? drawWords(endSentence(text)) : original?.childNodes ?? []));
  if (!text) original?.remove();
  row.dataset.noted = text;
}

/** A time has its date wherever the date changes, unless all are of the incident's day. @param {HTMLElement[]} rows @param {number} incidentAt */
function writeTimes(rows, incidentAt) {
  const stamps = rows.map((row) => formatTime(readMoment(row)));
  const day = incidentAt ? formatTime(incidentAt).slice(0, 10) : "";
  let previous = stamps.every((stamp) => day && stamp.startsWith(day)) ? day : "";
  rows.forEach((row, at) => {
    findPart(row, "time").textContent = stamps[at].slice(previous && stamps[at].startsWith(previous) ? 11 : 0, 19);
    previous = stamps[at].slice(0, 10);
  });
}

/** Choose the rows that get a mark, by the ranks of chart/marks.py. @param {HTMLElement[]} rows */
function chooseMarked(rows) {
  const leading = [rows.find((row) => row.matches(".is-fault")), [...rows].reverse().find((row) => row.matches(".is-milestone"))];
  const rank = (/** @type {HTMLElement} */ row) => (leading.includes(row) ? 0 : [".is-noted, .is-cause", ".is-milestone", ".is-fault", "*"].findIndex((kind) => row.matches(kind)));
  const chosen = [...rows].sort((one, other) => rank(one) - rank(other)).slice(0, FORM.maxMarks);
  return rows.filter((row) => chosen.includes(row));
}

/** Return a text that changes only if the chart needs other marks. @param {HTMLElement} story */
const identifyMarks = (story) => String(findAll(".events a.mark", story).map(({ dataset, parentElement }) => [dataset.around, dataset.place, parentElement?.closest("tr")?.dataset.noted]));

/** @param {HTMLElement} story @param {HTMLElement[]} rows @param {HTMLElement | undefined} chart */
function writeMarks(story, rows, chart) {
  for (const cell of findAll("td.event-mark", story)) cell.replaceChildren();
  const marks = chooseMarked(rows).map((row, at) => {
    const [place, time, isFault] = [readSource(row), formatIso(readMoment(row)), row.matches(".is-cause, .is-fault")];
    const link = Object.assign(make("a", isFault ? "mark fault" : "mark", String(at + 1)), { href: "#log" });
    Object.assign(link.dataset, { around: time }, place ? { place } : {});
    findPart(row, ".event-mark").append(link);
    return { number: at + 1, at: time, text: findPart(row, ".event-words").textContent ?? "", node: readNode(row), place, isFault };
  });
  const wanted = identifyMarks(story) + (chart?.querySelector(".replaced") ? " in fewer rows" : "");
  if (!chart || chart.dataset.marks === wanted) return;
  chart.dataset.marks = wanted;
  redrawMarks(chart, marks);
}

/** @param {HTMLElement} story @param {Section} section @param {Table} table @param {boolean} dropsCause whether the notes withdraw our cause */
export function showEvents(story, section, table, dropsCause) {
  const body = story.querySelector(".events > tbody");
  if (!body) return;
  const [chart] = findAll(".account > .time-chart", story);
  if (chart) chart.dataset.marks ??= identifyMarks(story);
  const [ours, noted] = [":not(.is-noted)", ".is-noted"].map((kind) => listRows(story).filter((row) => row.matches(kind)));
  for (const row of ours) row.classList.toggle("replaced", dropsCause && row.matches(".is-cause"));
  const cited = new Set(ours.filter((row) => !row.matches(".replaced")).map(readSource));
  const rows = [...ours, ...listWrittenRows(noted, section), ...listPinnedRows(noted, section, table, cited)];
  rows.sort((one, other) => readMoment(one) - readMoment(other));
  for (const row of rows.filter((one) => one.dataset.key)) {
    const find = (/** @type {string} */ name) => findEdits(section.fields, name, row.dataset.key ?? "", readNode(row));
    row.classList.toggle("is-hidden", find("hidden_entries").length > 0);
    reword(row, find("reworded_entries").at(-1)?.text ?? "");
  }
  body.replaceChildren(...rows);
  const shown = rows.filter((row) => !row.matches(".is-hidden, .replaced"));
  for (const some of [rows, shown]) writeTimes(some, Date.parse(story.dataset.at ?? ""));
  writeMarks(story, shown, chart);
}
