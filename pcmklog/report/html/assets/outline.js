/* Read rendered HTML as the blocks of a document, from which markdown.js and rich-text.js write their formats.
   It knows the kinds of elements, and nothing about what they say. */

/**
 * @typedef {{text: string, isCode: boolean, isStrong: boolean}} Run
 * @typedef {{kind: "heading", level: number, runs: Run[]} | {kind: "paragraph", runs: Run[]} | {kind: "code", text: string}
 *   | {kind: "list", start: number | null, items: Block[][]} | {kind: "table", rows: Run[][][]}} Block
 */

const BLOCK = "h1, h2, h3, h4, h5, h6, p, div, section, article, details, summary, figure, figcaption, ul, ol, dl, dt, dd, table, pre";
const OMITTED = "button, svg, template, .folders, .for-ears, [hidden]";
const STRONG = "b, strong, .strong, .is-milestone > .event-text";

/** @param {Node} node @returns {Run[]} */
function collectRuns(node, isCode = false, isStrong = false) {
  if (node instanceof Text) return [{ text: node.data, isCode, isStrong }];
  if (!(node instanceof Element) || node.matches(OMITTED)) return [];
  const runs = [...node.childNodes].flatMap((child) => collectRuns(child, isCode || node.matches("code, .file"), isStrong || node.matches(STRONG)));
  return node.matches(BLOCK) ? [{ text: " ", isCode, isStrong }, ...runs] : runs;
}

/** Return the text of some nodes on one line, in as few runs as possible. @param {Node[]} nodes */
export function readRuns(nodes) {
  /** @type {Run[]} */
  const runs = [];
  for (const run of nodes.flatMap((node) => collectRuns(node))) {
    const last = runs.at(-1);
    if (last?.isCode === run.isCode && last.isStrong === run.isStrong) last.text += run.text;
    else runs.push(run);
  }
  runs.forEach((run, at) => {
    run.text = run.text.replace(run.isCode ? /\n/gu : /\s+/gu, " ");
    if (at === 0) run.text = run.text.trimStart();
    if (at === runs.length - 1) run.text = run.text.trimEnd();
  });
  return runs.filter((run) => run.text);
}

/** Return quoted lines with their citations and times in columns. @param {Element} listing */
function alignLines(listing) {
  const spell = (/** @type {Element} */ part) => collectRuns(part).map((run) => run.text).join("");
  const lines = [...listing.children].map((line) => [...line.querySelectorAll(".file, .listed-time, code")].map(spell));
  const [placeWidth, timeWidth] = [0, 1].map((column) => Math.max(...lines.map((cells) => cells[column].length)));
  return lines.map(([place, time, text]) => `${place.padEnd(placeWidth)}  ${timeWidth ? time.padEnd(timeWidth + 1) : ""}${text}`).join("\n");
}

/** @param {Element} element @returns {Block[]} */
function readElement(element) {
  if (element.matches(OMITTED)) return [];
  if (element.matches("h1, h2, h3, h4, h5, h6")) return [{ kind: "heading", level: Number(element.tagName[1]), runs: readRuns([...element.childNodes]) }];
  if (element.matches(".command, pre")) return [{ kind: "code", text: (element.querySelector("code") ?? element).textContent ?? "" }];
  if (element.matches(".listed-lines")) return [{ kind: "code", text: alignLines(element) }];
  if (element instanceof HTMLTableElement) return [{ kind: "table", rows: [...element.rows].map((row) => [...row.cells].map((cell) => readRuns([cell]))) }];
  if (element.matches("ul, ol")) {
    const start = element instanceof HTMLOListElement ? element.start : null;
    return [{ kind: "list", start, items: [...element.children].map(readBlocks) }];
  }
  return element.matches("p") ? readParagraph([element]) : readBlocks(element);
}

/** @param {Node[]} nodes @returns {Block[]} */
function readParagraph(nodes) {
  const runs = readRuns(nodes);
  return runs.length ? [{ kind: "paragraph", runs }] : [];
}

/** Return the blocks in an element.  Commands that follow each other become one block of code. @param {Element} parent @returns {Block[]} */
export function readBlocks(parent) {
  /** @type {Block[]} */
  const blocks = [];
  /** @type {Node[]} */
  const inline = [];
  for (const node of parent.childNodes) {
    if (!(node instanceof Element && node.matches(BLOCK))) {
      inline.push(node);
      continue;
    }
    for (const block of [...readParagraph(inline.splice(0)), ...readElement(node)]) {
      const last = blocks.at(-1);
      if (last?.kind === "code" && block.kind === "code") last.text += `\n${block.text}`;
      else blocks.push(block);
    }
  }
  return [...blocks, ...readParagraph(inline)];
}
