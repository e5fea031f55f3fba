/* The fields that filter the log, and the line that says what they have left. */
import { followAddress, navigate, readParameter, readParameters, readRange } from "./address.js";
import { byId, formatCount, getField, makeButton, makeCitation } from "./dom.js";
import { NO_FILTERS, showsDetail } from "./filter.js";
import { formatTime, parseTime } from "./time.js";

/** @typedef {import("./table.js").Table} Table */

const CHOICES = ["node", "program", "level"];
const BOXES = { unusual: "1", detail: "1", evidence: "1", view: "events", "as-logged": "1", wrap: "1" };

/** @param {string} name @param {string} all @param {string[]} values */
function fillChoices(name, all, values) {
  const options = [...new Set([...values, readParameter(name)])].filter(Boolean).map((value) => new Option(value, value));
  byId(`log-${name}`).replaceChildren(new Option(all, ""), ...options);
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
  fillChoices("node", "all nodes", [...table.nodes].sort(compare));
  fillChoices("program", "all programs", [...table.daemons].sort(compare));
  fillChoices("level", "any level", ["notice", "warning", "error"]);
  for (const name of [...CHOICES, "at"]) {
    const field = getField(`log-${name}`);
    field.addEventListener("change", () => navigate({ [name]: field.value, line: "", tab: "log" }));
    followAddress(() => { field.value = readParameter(name); });
  }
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
  if (range) chips.push(makeChip(`${range.map((end) => formatTime(end).slice(5, 19)).join(" to ")} ×`, { from: "", to: "" }));
  if (hidden) chips.push(makeChip(`${formatCount(hidden, "kind")} of line hidden ×`, { like: "" }));
  if (view) chips.push(makeChip(view === "files" ? "only files ×" : "only recognised lines ×", { view: "" }));
  if (readParameter("evidence")) chips.push(makeChip("only evidence ×", { evidence: "" }));
  if (inFiles && inFiles < rows.length) chips.push(makeChip(`${inFiles.toLocaleString("en")} of them in files`, { view: "files", line: "" }));
  if (filtered) chips.push(makeChip(`${filtered.toLocaleString("en")} more without the filters`, { ...NO_FILTERS, like: "", detail: "", q: typed.replace(/(?<!\S)(?:node|program|level):\S+/giu, "").trim() }));
  const isFolded = !showsDetail(table) && table.routine.includes(1);
  byId("log-count").textContent = (rows.length ? formatCount(rows.length, "row") : "No matching lines") + (isFolded ? ", without detail" : "");
  byId("log-chips").replaceChildren(...chips);
  const info = table.documents.find((one) => one.name === file);
  byId("log-note").replaceChildren(info?.at ? `${formatTime(Date.parse(info.at))}. ` : "", info?.note ?? "", " ", info?.source ? makeCitation(info.source) : "");
  byId("log-note").hidden = !byId("log-note").textContent?.trim();
  byId("log-scope").toggleAttribute("open", !rows.length || (Boolean(typed) && !table.isComplete));
}
