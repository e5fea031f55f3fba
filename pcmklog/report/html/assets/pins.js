/* Pin a line of the log: add it to the evidence in the customer's copy. */
import { findAll } from "./dom.js";
import { FORM, changeDraft, draft, findEdit, isAddition, makeId } from "./draft.js";
import { original } from "./edited-copy.js";
import { findStory } from "./story.js";
import { findMessageStart } from "./table.js";
import { formatReportTime } from "./time.js";

/** @typedef {import("./table.js").Table} Table */

/** @param {Table} table @param {number} row */
function cite(table, row) {
  const file = table.files[table.file[row]];
  return `${FORM.shortPaths[file] ?? file}:${table.line[row]}`;
}

/** @param {Table} table @param {number} row */
export function findPin(table, row) {
  const citation = cite(table, row);
  return draft.edits.find((edit) => isAddition(edit) && (edit.texts[0] === citation || edit.texts[0].startsWith(`\`\`\`\n${citation} `)));
}

/** Return the last line under Evidence of the chosen incident.  Without one, return the last unit about the incident. */
function findAnchor() {
  const isKept = (/** @type {HTMLElement} */ unit) => findEdit(unit.dataset.key ?? "")?.action !== "remove";
  const sections = findAll("[data-incident]", original.copy).filter((section) => section.dataset.incident === findStory()?.dataset.story);
  const parts = findAll(":scope > [data-key]", sections.find(isKept) ?? findAll("section", original.copy)[0]);
  const evidence = parts.filter(isKept).find((part) => part.dataset.key?.endsWith("Evidence"));
  return (evidence && findAll(".listed-line", evidence).at(-1)) ?? parts[parts.length - 1];
}

/** @param {Table} table @param {number} row */
export function togglePin(table, row) {
  const pin = findPin(table, row);
  if (pin) return changeDraft(draft.edits.filter((edit) => edit !== pin));
  const [anchor, daemon] = [findAnchor(), table.daemons[table.daemon[row]]];
  const message = table.texts[row].slice(findMessageStart(table, row)).trim();
  const time = table.at[row] ? formatReportTime(table.at[row]).slice(document.body.dataset.day ? 11 : 0, 19) : "";
  const cells = [cite(table, row), time, daemon ? `${daemon}: ${message}` : message];
  const texts = anchor.matches(".listed-line") ? cells : [`\`\`\`\n${cells.filter(Boolean).join("  ")}\n\`\`\``];
  return changeDraft([...draft.edits, { action: "after", key: anchor.dataset.key ?? "", texts, id: makeId() }]);
}
