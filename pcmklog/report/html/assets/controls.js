/* The fields that filter the log, and the line that says what they have left. */
import { followAddress, navigate, readParameter, readParameters, readRange } from "./address.js";
import { byId, formatCount, getField, makeButton, makeCitation } from "./dom.js";
import { NO_FILTERS, readFilter, showsDetail } from "./filter.js";
import { parseQuery, removeFilters } from "./query.js";
import { findStory } from "./story.js";
import { DAY_MS, formatRange, formatTime, parseTime } from "./time.js";

/** @typedef {import("./table.js").Table} Table */

const CLOCK = /^(\d\d?)(:\d\d(?::\d\d(?:\.\d+)?)?)$/u;
const BOXES = { unusual: "1", detail: "1", evidence: "1", view: "events", "as-logged": "1", wrap: "1" };

/** Return the filter that applies.  One that was typed into the search overrides the menu. @param {string} name */
function findActiveFilter(name) {
  try {
    return readFilter(parseQuery(readParameter("q")), name);
  } catch {
    return readParameter(name); /* The status line says what is wrong with the search. */
  }
}

/** @param {string} name @param {string} all @param {string[]} values */
function connectMenu(name, all, values) {
  const menu = getField(`log-${name}`);
  const unlisted = new Option();
  menu.replaceChildren(new Option(all, ""), ...values.filter(Boolean).map((value) => new Option(value, value)));
  menu.addEventListener("change", () => navigate({ [name]: menu.value, q: removeFilters(readParameter("q"), [name]), line: "", tab: "log" }));
  followAddress(() => {
    const active = findActiveFilter(name);
    const listed = ["", ...values].find((value) => value.toLowerCase() === active.toLowerCase());
    if (listed === undefined) menu.append(Object.assign(unlisted, { text: active, value: active }));
    else unlisted.remove();
    menu.value = listed ?? active;
  });
}

/** Give a time without a date the day on which it is within the logs and closest to the incident. @param {Table} table @param {string} typed */
function addDate(table, typed) {
  const [, hours, rest] = CLOCK.exec(typed.trim()) ?? [];
  const times = table.order.map((row) => table.at[row]).filter(Boolean);
  if (!hours || !times.length) return typed;
  const [first, last] = [times[0], times[times.length - 1]];
  const near = parseTime(readParameter("at")) || Date.parse(findStory()?.dataset.at ?? "") || last;
  const candidates = [near, near - DAY_MS, near + DAY_MS].map((ms) => `${formatTime(ms).slice(0, 10)} ${hours.padStart(2, "0")}${rest}`);
  const measureGap = (/** @type {string} */ time) => Math.max(first - parseTime(time), parseTime(time) - last, 0);
  const measureDistance = (/** @type {string} */ time) => Math.abs(parseTime(time) - near);
  return candidates.sort((one, other) => measureGap(one) - measureGap(other) || measureDistance(one) - measureDistance(other))[0];
}

/** It takes text before the lines are unpacked.  What is typed in one go is one step for Back. */
export function connectSearchField() {
  const field = getField("log-text");
  let isTyping = false;
  field.addEventListener("input", () => {
    const view = readParameter("view") === "files" ? "" : readParameter("view");
    navigate({ q: field.value, tab: "log", line: "", view }, { replace: isTyping });
    isTyping = true;
  });
  field.addEventListener("change", () => { isTyping = false; });
  followAddress(() => {
    isTyping = false;
    if (field.value !== readParameter("q")) field.value = readParameter("q");
  });
}

/** @param {Table} table */
export function connectFilters(table) {
  const { compare } = new Intl.Collator("en", { numeric: true });
  connectMenu("node", "all nodes", [...table.nodes].sort(compare));
  connectMenu("program", "all programs", [...table.daemons].sort(compare));
  connectMenu("level", "any level", ["notice", "warning", "error"]);
  const moment = getField("log-at");
  moment.addEventListener("change", () => navigate({ at: addDate(table, moment.value), line: "", tab: "log" }));
  followAddress(() => { moment.value = readParameter("at"); });
  for (const [name, value] of Object.entries(BOXES)) {
    const box = getField(`log-${name}`);
    const off = name === "detail" ? "0" : "";
    box.addEventListener("change", () => navigate({ [name]: box.checked ? value : off, tab: "log" }));
    followAddress(() => { box.checked = name === "detail" ? showsDetail(table) : readParameter(name) === value; });
  }
  followAddress(() => byId("log-at").setAttribute("aria-invalid", String(Boolean(readParameter("at")) && !parseTime(readParameter("at")))));
}

/** @param {string} label @param {Record<string, string>} change */
function makeChip(label, change) {
  return makeButton(label, () => {
    navigate({ ...change, tab: "log" });
    byId("log-rows").focus({ preventScroll: true });
  });
}

/** `filtered` counts the hits that a filter hides. @param {Table} table @param {number[]} rows @param {number} filtered */
export function showStatus(table, rows, filtered) {
  const [typed, file, view] = ["q", "file", "view"].map(readParameter);
  const range = readRange();
  const hidden = readParameters("like").length;
  const inFiles = file ? 0 : rows.filter((row) => !table.at[row]).length;
  const chips = [];
  if (file) chips.push(makeChip(`${file} ×`, { file: "", line: "" }));
  if (range) chips.push(makeChip(`${formatRange(range)} ×`, { from: "", to: "" }));
  if (hidden) chips.push(makeChip(`${formatCount(hidden, "kind")} of line hidden ×`, { like: "" }));
  if (view) chips.push(makeChip(view === "files" ? "only files ×" : "only recognised lines ×", { view: "" }));
  if (readParameter("evidence")) chips.push(makeChip("only evidence ×", { evidence: "" }));
  if (inFiles && inFiles < rows.length) chips.push(makeChip(`${inFiles.toLocaleString("en")} of them in files`, { view: "files", line: "" }));
  if (filtered) chips.push(makeChip(`${filtered.toLocaleString("en")} more without the filters`, { ...NO_FILTERS, like: "", detail: "", q: removeFilters(typed, ["node", "program", "level"]) }));
  const isFolded = !showsDetail(table) && table.routine.includes(1);
  byId("log-count").textContent = (rows.length ? formatCount(rows.length, "row") : "No matching lines") + (isFolded ? ", without detail" : "");
  byId("log-chips").replaceChildren(...chips);
  const info = table.documents.find((one) => one.name === file);
  byId("log-note").replaceChildren(info?.at ? `${formatTime(Date.parse(info.at))}. ` : "", info?.note ?? "", " ", info?.source ? makeCitation(info.source) : "");
  byId("log-note").hidden = !byId("log-note").textContent?.trim();
  byId("log-scope").toggleAttribute("open", !rows.length || (Boolean(typed) && !table.isComplete));
}
