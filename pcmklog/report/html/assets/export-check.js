/* Before an export, ask the author about each text that seems to contain a password. */
import { byId, escapeControls, findAll, make } from "./dom.js";
import { FORM, changeDraft, draft } from "./draft.js";
import { original, readTexts } from "./edited-copy.js";

/** @typedef {import("./table.js").Table | null} Table */

const { names: NAMES, commands: COMMANDS, mask: MASK } = FORM.secretSigns;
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

/** @param {string} text @param {Table} table */
function seemsSecret(text, table) {
  return NAMED_VALUES.some((pattern) => new RegExp(pattern, "i").test(text)) || hasCommandWithPassword(text) || hasWordLikePassword(text, table);
}

/** Return the edits with a suspected password, each with its suspicious lines. @param {Table} table */
function listSuspects(table) {
  const splitLines = (/** @type {string[]} */ texts) => texts.flatMap((text) => text.replaceAll("\\\n", " ").split("\n"));
  /* pcmklog has already masked the texts with which the report was written. */
  const reported = [...FORM.edits, ...Object.values(original.rejections).flat()].flatMap((edit) => edit.texts);
  const checked = new Set(splitLines([...reported, ...findAll("[data-texts]", original.copy).flatMap(readTexts)]));
  const suspects = draft.edits.map((edit) => ({ edit, lines: splitLines(edit.texts).filter((line) => !checked.has(line) && seemsSecret(line, table)) }));
  return suspects.filter(({ edit, lines }) => lines.length && !edit.is_confirmed);
}

/** Call `write` at once, or after the author has confirmed that the draft has no password. @param {Table} table @param {() => void} write */
export function askAboutPasswords(table, write) {
  const suspects = listSuspects(table);
  if (!suspects.length) return write();
  const dialog = /** @type {HTMLDialogElement} */ (byId("password-question"));
  dialog.querySelector("ul")?.replaceChildren(...suspects.flatMap(({ lines }) => lines.map((line) => make("li", "", escapeControls(line)))));
  const confirm = Object.assign(make("button", "", "No, these lines have no password"), { type: "button", id: "password-confirm" });
  confirm.addEventListener("click", () => {
    dialog.close();
    changeDraft(draft.edits.map((edit) => (suspects.some((one) => one.edit === edit) ? { ...edit, is_confirmed: true } : edit)));
    write();
  });
  byId("password-answer").replaceChildren(confirm);
  return dialog.showModal();
}
