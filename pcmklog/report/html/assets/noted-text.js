/* Draw an author's text as the report would: paragraphs, lists, commands, blocks of code and cited lines. */
import { escapeControls, make, makeCitation } from "./dom.js";
import { FORM } from "./draft.js";
import { dropTimestamp, isBlock, isCommand, readPlace } from "./notes-format.js";
import { findMessageStart, findRow, formatPlace } from "./table.js";
import { formatTime } from "./time.js";

/** @typedef {import("./table.js").Table | null} Table */

const MAX_QUOTE = 300; /* characters, as in blocks/writer.py */
const MAX_WHOLE_MESSAGE = 200; /* as in narrative/keys/types.py */
const BOLD = /(`[^`]+`)|(?<![\w*/])\*\*(?![\s*/])((?:`[^`]+`|[^`]){1,300}?)(?<![\s/])\*\*(?![\w*])/gu;
export const ITEM_MARKER = /^(?:-|(\d{1,3})\.) /u;
/** What Pacemaker's detail log has for developers, as in report/quotations.py. */
const DETAIL = / \| (?:[\w-]+=|graph action |action \d+$).*/u;

/** Return one line, in which backticks mark code.  The form decides what is bold. @param {string} text */
export function drawWords(text) {
  const words = escapeControls(text).replace(BOLD, (_, code, bold) => code ?? bold);
  return words.split(/`([^`]+)`/u).map((part, at) => (at % 2 ? make("code", "", part) : part));
}

/** @param {string} code */
function drawCode(code) {
  const button = Object.assign(make("button", "copy", "Copy"), { type: "button" });
  button.dataset.copy = "";
  return make("div", "command", make("code", "", escapeControls(code)), button);
}

/** Add an item to the last of some blocks if that is a list of its kind, or else begin a list. @param {HTMLElement[]} blocks @param {string} line */
function addItem(blocks, line) {
  const number = ITEM_MARKER.exec(line)?.[1];
  if (!blocks.at(-1)?.matches(number ? "ol" : "ul")) blocks.push(number ? Object.assign(make("ol"), { start: Number(number) }) : make("ul"));
  blocks.at(-1)?.append(make("li", "", make("p", "", ...drawWords(line.replace(ITEM_MARKER, "")))));
}

/** Return the values of a field.  The lines of prose in a value are one paragraph. @param {string[][]} values */
export function drawValues(values) {
  /** @type {HTMLElement[]} */
  const blocks = [];
  for (const lines of values) {
    lines.forEach((line, at) => {
      const last = blocks.at(-1);
      if (isBlock(line)) blocks.push(drawCode(line.split("\n").slice(1, -1).join("\n")));
      else if (isCommand(line)) blocks.push(drawCode(line.slice(1, -1)));
      else if (ITEM_MARKER.test(line)) addItem(blocks, line);
      else if (at && last?.matches("p, ol, ul")) (last.querySelector("li:last-child > p") ?? last).append(" ", ...drawWords(line));
      else blocks.push(make("p", "", ...drawWords(line)));
    });
  }
  return blocks;
}

/** @param {string} message */
export function drawQuotation(message) {
  const text = dropTimestamp(message).replace(/(?<!\.)\.$/u, "");
  return ['"', make("span", "quote", escapeControls(text.length > MAX_QUOTE ? `${text.slice(0, MAX_QUOTE - 1)}…` : text)), '"'];
}

/** @param {string} text */
const simplify = (text) => text.replace(/\s+/gu, " ").trim().replace(/['`“”„‘’«»]/gu, '"').toLowerCase();

/** Whether a line has a quotation, which may omit some words and the pid of its program. @param {string} line @param {string} quote */
function hasQuotation(line, quote) {
  let rest = simplify(line);
  return quote.replace(/^([\w.()@/-]+): /u, "$1…").split(/\[(?:\.\.\.|…)\]|\.\.\.|…/u).map(simplify).every((part) => {
    const place = rest.indexOf(part);
    rest = rest.slice(place + part.length);
    return place >= 0;
  });
}

/** Return the row of `file:line`, whose path may be as short as in the post-mortem; -1 if no single file fits. @param {import("./table.js").Table} table @param {string} place */
export function findCitedRow(table, place) {
  const [, name = "", line = ""] = /^(.*)(:\d+)$/su.exec(place) ?? [];
  if (table.files.includes(name)) return findRow(table, place);
  const files = table.files.filter((file) => file.endsWith(`/${name}`) || FORM.shortPaths[file] === name);
  return files.length === 1 ? findRow(table, files[0] + line) : -1;
}

/** Read a value of Evidence.  Its `row` is -1 unless the page has that line with that quotation. @param {Table} table @param {string} citation */
export function readCitation(table, citation) {
  const place = readPlace(citation);
  const words = citation.slice(citation.indexOf(place) + place.length).trim();
  /* Words without quotation marks are a quotation too. */
  const [, quote = words, remark = ""] = /^["“](.*)["”][\s:,.–—-]*(.*)$/su.exec(words) ?? /^['`](.*)['`][\s:,.–—-]*(.*)$/su.exec(words) ?? [];
  const row = table && place ? findCitedRow(table, place) : -1;
  const line = table?.texts[row] ?? "";
  const isVerified = row >= 0 && hasQuotation(line, quote);
  return { place: table && row >= 0 ? formatPlace(table, row) : place, quote: quote || line, remark, row: isVerified ? row : -1 };
}

/** Return a citation in its short form. @param {import("./table.js").Table} table @param {number} row @param {string} place */
export function drawSource(table, row, place) {
  const [node, file] = [table.nodes[table.node[row]], table.files[table.file[row]]];
  const name = file.slice(file.lastIndexOf("/") + 1);
  const short = FORM.shortPaths[file] ?? (node && file.split("/").includes(node) ? `${node}/${name}` : name);
  const folders = file.endsWith(`/${short}`) ? [make("span", "folders", file.slice(0, -short.length))] : [];
  const link = makeCitation(place);
  link.replaceChildren(...folders, short + place.slice(file.length));
  return link;
}

/** Return the program and the message of a line, in which a quotation is visible. @param {import("./table.js").Table} table @param {number} row @param {string} quote */
function shortenLine(table, row, quote) {
  const flatten = (/** @type {string} */ text) => text.replace(/\s+/gu, " ").trim();
  const text = table.texts[row];
  if (!table.at[row]) return flatten(text);
  const [header, message] = [text.slice(0, findMessageStart(table, row)), text.slice(findMessageStart(table, row))];
  const [, program, afterProgram = ""] = /(\S+)\[\d+\]: (.*)$/u.exec(header) ?? [];
  const whole = flatten(`${program ?? table.daemons[table.daemon[row]]}: ${afterProgram}${message}`);
  if (whole.length <= MAX_WHOLE_MESSAGE && quote !== text && whole.includes(quote)) return whole;
  if (quote === text || !whole.includes(quote)) return whole.replace(DETAIL, " ...");
  return [whole.startsWith(quote) ? "" : "...", quote, whole.endsWith(quote) ? "" : "..."].filter(Boolean).join(" ");
}

/**
 * Return the line that a value of Evidence cites, and the author's remark on it.  Only an engineer sees a citation that fails its check.
 * @param {Table} table @param {string} citation @returns {{place: string, line?: HTMLElement, remark?: HTMLElement}}
 */
export function drawEvidence(table, citation) {
  const { place, quote, remark, row } = readCitation(table, citation);
  if (!table || row < 0) {
    const item = make("li", "unverified", make("p", "", `Citation not verified: ${escapeControls(citation)}`));
    item.dataset.internal = "";
    return { place, remark: item };
  }
  const time = table.at[row] ? formatTime(table.at[row]).slice(document.body.dataset.day ? 11 : 0, 19) : "";
  const words = make("span", "", make("span", "listed-time", time), " ", make("code", "", escapeControls(shortenLine(table, row, quote))));
  const line = make("div", "listed-line noted-citation", drawSource(table, row, place), " ", words);
  if (!remark) return { place, line };
  return { place, line, remark: make("li", "", make("p", "", ...drawWords(remark.replace(/\.$/u, "")), " (", drawSource(table, row, place), ").")) };
}
