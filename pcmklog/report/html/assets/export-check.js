/* Refuse to export a draft that seems to contain a password or a misplaced instruction.  Only `--notes` can remove these. */
import { byId, escapeControls, make } from "./dom.js";
import { FORM, draft, findSection, readReportNotes } from "./draft.js";
import { readCitation } from "./noted-text.js";
import { LABELS } from "./notes-format.js";
import { listLines, readEdit } from "./timeline-notes.js";

/** @typedef {import("./table.js").Table | null} Table */

const { names: NAMES, commands: COMMANDS, mask: MASK } = FORM.secretSigns;
const PRIVATE_FIELDS = new Set(["rejected", "hidden_entries"]);
const MIN_PASSWORD = 8; /* characters */
/** A value that is not masked already, and is no placeholder, variable, path or short number. */
const VALUE = String.raw`["'\x60]?(?!${MASK.replace(/\W/gu, "\\$&")}|[<$/*]|\d{1,5}(?:m?s)?\b)[^\s"'\x60]`;
const NAME = String.raw`(?:${NAMES})[\w.-]*`;
/** In prose, only a quoted word, or one with a digit or a symbol, is taken for the value. */
const UNUSUAL_WORD = String.raw`(?=["']|\S*[\d!@#%^&+])`;
const NAMED_VALUES = [
  String.raw`${NAME}["']?\s*[=:]\s*${VALUE}`,
  String.raw`(?<!\S)--?[\w-]*${NAME}\s+(?!-)${VALUE}`,
  String.raw`(?:passw|passphrase|secret)\w*\s+(?:(?:is|was|to|now|still)\s+)*${UNUSUAL_WORD}${VALUE}`,
  String.raw`(?:passw|passphrase)\w*\s+(?:(?:is|was|to|now|still)\s+)+\x60${VALUE}`,
  String.raw`\bidentified\s+by\s+(?=["'])${VALUE}`,
  String.raw`://[^\s/:@]*:${VALUE}[^\s/]*@`,
  String.raw`\bcurl\b.*\s(?:-u|--user)\s*[^\s:]+:${VALUE}`,
  String.raw`\becho\s+${VALUE}.*\|.*passwd`,
  "PRIVATE KEY-----",
];

/** @param {string} text */
function hasCommandWithPassword(text) {
  return COMMANDS.some(({ program, before, flags }) => {
    const commands = text.match(new RegExp(program, "gi")) ?? [];
    return commands.some((command) => new RegExp(`${before}${VALUE}`, flags).test(command));
  });
}

/** The logs in the page are masked, so a word that they contain is no password. @param {string} text @param {Table} table */
function hasWordLikePassword(text, table) {
  const words = text.match(/[\p{L}\d!@#$%^&+]+/gu) ?? [];
  const isMixed = (/** @type {string} */ word) => [/\p{Lu}/u, /\p{Ll}/u, /\d/u].every((kind) => kind.test(word));
  return words.some((word) => word.length >= MIN_PASSWORD && isMixed(word) && !table?.texts.some((line) => line.includes(word)));
}

/** Return why a text must not reach the customer, or "". @param {string} text @param {Table} table */
function findObjection(text, table) {
  const hasNamedValue = NAMED_VALUES.some((pattern) => new RegExp(pattern, "i").test(text));
  if (hasNamedValue || hasCommandWithPassword(text) || hasWordLikePassword(text, table)) return "This line seems to contain a password";
  const hasLabel = [...text.matchAll(new RegExp(FORM.phrases.misplaced, "g"))].some(([, label]) => label);
  return hasLabel ? "This line contains an instruction that belongs in another field" : "";
}

/** Return the part of a line that the author has written for the customer. @param {string} key @param {string} line @param {Table} table */
function selectAuthorsWords(key, line, table) {
  if (key === "reworded_entries") return readEdit(line).text;
  if (key !== "evidence") return line;
  const { row, remark } = readCitation(table, line);
  return row < 0 ? "" : remark; /* The customer does not see a citation that is not verified. */
}

/** The lines with which the report was written have been checked by pcmklog. @param {Table} table */
function listObjections(table) {
  const reported = readReportNotes().sections;
  const chosen = findSection().incident;
  const isChanged = JSON.stringify(draft) !== JSON.stringify(readReportNotes());
  const objections = FORM.isByModel && isChanged ? ["A language model wrote these notes, so only pcmklog can apply your changes with the necessary warnings."] : [];
  for (const [at, { incident, fields }] of draft.sections.entries()) {
    if (chosen && incident && incident !== chosen) continue;
    for (const [key, label] of Object.entries(LABELS).filter(([name]) => !PRIVATE_FIELDS.has(name))) {
      const checked = new Set(listLines(reported[at].fields[key]));
      for (const line of listLines(fields[key].replace(/\\\n/gu, " ")).filter((one) => !checked.has(one))) {
        const objection = findObjection(selectAuthorsWords(key, line, table), table);
        if (objection) objections.push(`${objection} (${incident ? `incident ${incident}, ` : ""}${label}): ${line}`);
      }
    }
  }
  return objections;
}

/** Return whether the draft may be exported.  If not, a dialog says why. @param {Table} table */
export function checkExport(table) {
  const objections = listObjections(table);
  if (!objections.length) return true;
  const dialog = /** @type {HTMLDialogElement} */ (byId("not-exported"));
  dialog.querySelector("ul")?.replaceChildren(...objections.map((text) => make("li", "", escapeControls(text))));
  dialog.showModal();
  return false;
}
