/* Draw an author's text, as `read_blocks` in editing/units.py reads it. */
import { escapeControls, make } from "./dom.js";

const MARKUP = /^(?<fence>`{3,})[\w+#-]*\n(?<code>[^]*?)(?:\n\k<fence>$|(?![^]))|^(?<marker>## |- |\d{1,3}\. )?(?<line>.*\S.*)/gmu;

/** @param {string} text */
export const flatten = (text) => escapeControls(text).replace(/\s+/gu, " ").trim();

/** Return one line, in which backticks mark code. @param {string} text */
export const drawWords = (text) => flatten(text).split(/`([^`]+)`/u).map((part, at) => (at % 2 ? make("code", "", part) : part));

/** @param {HTMLElement[]} blocks @param {string} marker @param {HTMLElement} paragraph */
function addItem(blocks, marker, paragraph) {
  const tag = marker === "- " ? "ul" : "ol";
  if (!blocks.at(-1)?.matches(tag)) blocks.push(Object.assign(make(tag), tag === "ol" ? { start: Number.parseInt(marker, 10) } : {}));
  blocks.at(-1)?.append(make("li", "", paragraph));
}

/** Each line is a paragraph, a list item or a heading of some `level`, unless it is in a code fence. @param {string} text @param {number} level */
export function drawBlocks(text, level) {
  /** @type {HTMLElement[]} */
  const blocks = [];
  for (const found of escapeControls(text).matchAll(MARKUP)) {
    const { fence, code, marker, line } = found.groups ?? {};
    if (fence) blocks.push(make("pre", "", make("code", "", code)));
    else if (marker === "## ") blocks.push(make(/** @type {"h2"} */ (`h${Math.min(level, 6)}`), "", ...drawWords(line)));
    else if (marker) addItem(blocks, marker, make("p", "", ...drawWords(line)));
    else blocks.push(make("p", "", ...drawWords(line)));
  }
  return blocks;
}
