/* Write the blocks of outline.js as HTML with inline styles, because mail programs and wikis drop style sheets. */
import { make } from "./dom.js";

/** @typedef {import("./outline.js").Block} Block @typedef {import("./outline.js").Run} Run */

const MONOSPACE = "font-family:Consolas,Menlo,monospace;font-size:90%;background:#f3f4f7;color:#14171f";
const CELL = "padding:4px 10px;border:1px solid #d5d9e0;text-align:left;vertical-align:top";
const LIST = "margin:8px 0;padding-left:24px";
/** @type {Record<string, string>} */
const STYLES = {
  div: "font-family:Arial,Helvetica,sans-serif;font-size:14px;line-height:1.45",
  h1: "margin:0 0 8px;font-size:21px", h2: "margin:18px 0 6px;font-size:17px", h3: "margin:14px 0 4px;font-size:14px",
  p: "margin:6px 0", ul: LIST, ol: LIST,
  code: `${MONOSPACE};padding:1px 3px`, pre: `${MONOSPACE};margin:6px 0;padding:8px 10px;white-space:pre-wrap`,
  table: "margin:8px 0;border-collapse:collapse;font-size:13px", th: `${CELL};background:#f3f4f7;color:#14171f`, td: CELL,
};

/** @param {string} tag @param {(Node | string)[]} children */
function makeStyled(tag, children) {
  const element = make(/** @type {"div"} */ (tag), "", ...children);
  if (STYLES[tag]) element.setAttribute("style", STYLES[tag]);
  return element;
}

/** @param {Run[]} runs */
const drawRuns = (runs) => runs.map(({ text, isCode, isStrong }) => {
  const node = isCode ? makeStyled("code", [text]) : text;
  return isStrong ? make("b", "", node) : node;
});

/** @param {Block} block @returns {HTMLElement} */
function drawBlock(block) {
  switch (block.kind) {
    case "heading": return makeStyled(`h${block.level}`, drawRuns(block.runs));
    case "paragraph": return makeStyled("p", drawRuns(block.runs));
    case "code": return makeStyled("pre", [block.text]);
    case "list": {
      const list = makeStyled(block.start === null ? "ul" : "ol", block.items.map((blocks) => make("li", "", ...blocks.map(drawBlock))));
      if (block.start !== null) list.setAttribute("start", String(block.start));
      return list;
    }
    default: {
      const rows = block.rows.map((row, at) => make("tr", "", ...row.map((cell) => makeStyled(at ? "td" : "th", drawRuns(cell)))));
      return makeStyled("table", [make("thead", "", rows[0]), make("tbody", "", ...rows.slice(1))]);
    }
  }
}

/** @param {Block[]} blocks */
export const writeRichText = (blocks) => makeStyled("div", blocks.map(drawBlock)).outerHTML;
