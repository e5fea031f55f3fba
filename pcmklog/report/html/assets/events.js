/* Show the timeline of an incident as a draft of notes changes it.  `--notes` gives the same (narrative/parts/account.py). */
import { redrawMarks } from "./chart.js";
import { findAll, make } from "./dom.js";
import { FORM, draft } from "./draft.js";
import { drawQuotation, drawSource, drawWords, findCitedRow, readCitation } from "./noted-text.js";
import { isRemoval } from "./notes-format.js";
import { formatPlace } from "./table.js";
import { formatIso, formatReportTime, formatTime, makeClock } from "./time.js";
import { findEdits, listLines, readEdit, readTimedLine } from "./timeline-notes.js";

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

/** Read an entry that begins with a citation instead of a time. @param {string} line @param {Table} table */
function readCitedEntry(line, table) {
  const { keys: [place = ""], text } = readEdit(line);
  const row = table && place && !/^\d/u.test(line) ? findCitedRow(table, place) : -1;
  return table?.at[row] && text ? { row, place: formatPlace(table, row), text: text.replace(/^[-–—] /u, "") } : null;
}

/** Return the rows of the field Timeline.  Those that are there already keep their highlighted names. @param {HTMLElement[]} old @param {string[]} lines @param {number} near @param {Table} table */
function listWrittenRows(old, lines, near, table) {
  const clock = makeClock(draft.zone) ?? formatReportTime;
  return lines.flatMap((line) => {
    const cited = readCitedEntry(line, table);
    const { at, text } = cited && table ? { at: table.at[cited.row], text: cited.text } : readTimedLine(line, clock, near);
    if (Number.isNaN(at) || !text) return [];
    const place = old.findIndex((row) => !row.dataset.key && row.dataset.noted === text && readMoment(row) === at);
    const origin = cited && table ? drawOrigin(table, cited.row, cited.place) : [];
    const row = place < 0 ? makeRow(at, drawWords(endSentence(text)), ...origin) : old.splice(place, 1)[0];
    Object.assign(row.dataset, { noted: text, line });
    return [row];
  });
}

/** Return the node and the citation of a line. @param {import("./table.js").Table} table @param {number} row @param {string} place */
function drawOrigin(table, row, place) {
  const node = table.nodes[table.node[row]];
  return [node ? make("code", `node ${table.colours[table.node[row]]}`, node) : "", drawSource(table, row, place)];
}

/** Return the rows of the field Evidence, except for the `cited` lines. @param {HTMLElement[]} old @param {Section} section @param {Table} table @param {Set<string>} cited */
function listPinnedRows(old, { fields }, table, cited) {
  return listLines(fields.evidence).flatMap((citation) => {
    const { place } = readCitation(table, citation);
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
  return makeRow(table.at[row], [FORM.words.quotation, ...drawQuotation(quote), "."], ...drawOrigin(table, row, place));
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
  const lines = listLines(section.fields.timeline);
  const isRemoved = lines.some(isRemoval);
  /* An entry that cites the line of one of ours is a new wording of ours. */
  const findRewording = (/** @type {HTMLElement} */ row) => (isRemoved ? undefined : lines.find((line) => readCitedEntry(line, table)?.place === row.dataset.key));
  const rewordings = new Map(ours.map((row) => [row, findRewording(row)]));
  const applyEdits = (/** @type {HTMLElement} */ row) => {
    const find = (/** @type {string} */ name) => findEdits(section.fields, name, row.dataset.key ?? "", readNode(row));
    const [isHidden, reworded] = [find("hidden_entries").length > 0, find("reworded_entries").at(-1)?.text];
    if (isHidden || reworded) rewordings.delete(row);
    if (!row.matches(".is-noted")) row.dataset.line = rewordings.get(row) ?? "";
    row.classList.toggle("is-hidden", isHidden);
    reword(row, reworded ?? readCitedEntry(rewordings.get(row) ?? "", table)?.text ?? "");
  };
  for (const row of ours) {
    applyEdits(row);
    row.classList.toggle("replaced", isRemoved || (dropsCause && row.matches(".is-cause") && !row.dataset.noted));
    row.classList.toggle("is-dropped", dropsCause && row.matches(".is-cause"));
  }
  const near = Date.parse(section.began ?? "");
  const written = listWrittenRows(noted, lines.filter((line) => ![...rewordings.values()].includes(line)), near, table);
  const sources = [...ours.filter((row) => !row.matches(".replaced")), ...written].flatMap((row) => findAll(".event-source [data-place]", row));
  const pinned = isRemoved ? [] : listPinnedRows(noted, section, table, new Set(sources.map((link) => link.dataset.place ?? "")));
  pinned.forEach(applyEdits);
  const rows = [...ours, ...written, ...pinned].sort((one, other) => readMoment(one) - readMoment(other));
  body.replaceChildren(...rows);
  const shown = rows.filter((row) => !row.matches(".is-hidden, .replaced"));
  for (const some of [rows, shown]) writeTimes(some, Date.parse(story.dataset.at ?? ""));
  writeMarks(story, shown, chart);
}
