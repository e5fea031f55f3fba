/* Write the notes of the report and the author's edits as a file for `analyze --notes` (docs/reference/notes.md). */
import { escapeControls } from "./dom.js";
import { FORM, draft, hasText, isAddition } from "./draft.js";
import { REPORT_ZONE } from "./time.js";

/** @typedef {import("./draft.js").Edit} Edit */

const LABELS = { remove: "Remove part", replace: "Replace part", before: "Add before", after: "Add after" };

/** Each line is a string of its own, so that the file stays readable. @param {string} text */
const quote = (text) => escapeControls(text).split("\n").map((line) => JSON.stringify(line)).join("\n  ");

/** @param {Edit} edit */
function writeEdit(edit) {
  if (!hasText(edit)) return isAddition(edit) ? [] : [`${LABELS.remove}: ${quote(edit.key)}`];
  return [`${LABELS[edit.action]}: ${quote(edit.key)} => ${edit.texts.map(quote).join(" | ")}${edit.is_confirmed ? " (no password)" : ""}`];
}

export function writeNotes() {
  const edits = draft.edits.flatMap(writeEdit);
  const zone = edits.length && REPORT_ZONE !== "node time" ? [`Report zone: ${REPORT_ZONE}`] : [];
  return `${[...FORM.notes, "", ...zone, ...edits].join("\n").trim()}\n`;
}
