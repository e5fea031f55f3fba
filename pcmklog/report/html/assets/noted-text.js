/* Draw an author's text as the report would: paragraphs, commands and blocks of code. */
import { escapeControls, make, makeCitation } from "./dom.js";
import { isBlock, isCommand, readPlace } from "./notes-format.js";
import { findRow } from "./table.js";

/** @typedef {import("./table.js").Table | null} Table */

const MAX_QUOTE = 300; /* characters, as in document/writer.py */

/** Return one line, in which backticks mark code. @param {string} text */
export const drawWords = (text) => escapeControls(text).split(/`([^`]+)`/u).map((part, at) => (at % 2 ? make("code", "", part) : part));

/** @param {string} code */
function drawCode(code) {
  const button = Object.assign(make("button", "copy", "Copy"), { type: "button" });
  button.dataset.copy = "";
  return make("div", "command", make("code", "", escapeControls(code)), button);
}

/** Return the lines of a value.  Lines of prose that follow each other are one paragraph. @param {string[]} lines */
export function drawValue(lines) {
  /** @type {HTMLElement[]} */
  const blocks = [];
  for (const line of lines) {
    const last = blocks.at(-1);
    if (isBlock(line)) blocks.push(drawCode(line.split("\n").slice(1, -1).join("\n")));
    else if (isCommand(line)) blocks.push(drawCode(line.slice(1, -1)));
    else if (last?.matches("p")) last.append(" ", ...drawWords(line));
    else blocks.push(make("p", "", ...drawWords(line)));
  }
  return blocks;
}

/** @param {string} message */
export function drawQuotation(message) {
  const text = message.replace(/(?<!\.)\.$/u, "");
  return ['"', make("span", "quote", escapeControls(text.length > MAX_QUOTE ? `${text.slice(0, MAX_QUOTE - 1)}…` : text)), '"'];
}

/** @param {string} text */
const simplify = (text) => text.toLowerCase().replace(/[^\p{L}\d]/gu, "");

/** Read a value of Evidence.  Its `row` is -1 unless the page has that line with that quotation. @param {Table} table @param {string} citation */
export function readCitation(table, citation) {
  const place = readPlace(citation);
  const [, quote = "", remark = ""] = /^\s*(?:"(.*)")?\s*(.*)$/su.exec(citation.slice(place.length)) ?? [];
  const row = table && place ? findRow(table, place) : -1;
  const line = table?.texts[row] ?? "";
  const isVerified = row >= 0 && quote.split(/\.\.\.|…/u).every((part) => simplify(line).includes(simplify(part)));
  return { place, quote: quote || line, remark, row: isVerified ? row : -1 };
}

/** Return a citation with its node and the name of its file. @param {import("./table.js").Table} table @param {number} row @param {string} place */
export function drawSource(table, row, place) {
  const link = makeCitation(place);
  const [node, name] = [table.nodes[table.node[row]], place.slice(place.lastIndexOf("/") + 1)];
  if (node && place.split("/").includes(node)) link.replaceChildren(`${node}/${name}`);
  return link;
}

/** @param {Table} table @param {string} citation */
export function drawEvidence(table, citation) {
  const { place, quote, remark, row } = readCitation(table, citation);
  if (!table || row < 0) return make("li", "unverified", make("p", "", `Citation not verified: ${escapeControls(citation)}`));
  return make("li", "", make("p", "", ...drawQuotation(quote), " (", drawSource(table, row, place), "). ", ...drawWords(remark)));
}
