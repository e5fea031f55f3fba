/* Write a finding of the page as plain text, as Markdown, or as a link. */
import { findAll } from "./dom.js";

/** @param {HTMLElement} element */
const copy = (element) => /** @type {HTMLElement} */ (element.cloneNode(true));

/** @param {Element} element */
const readWords = (element) => (element.textContent ?? "").replace(/\s+/gu, " ").trim();

/** @param {HTMLElement} root @param {string} selector */
const readText = (root, selector) => findAll(selector, root).map(readWords).join("\n");

/** @param {HTMLElement} block a paragraph, a list item or a command @param {boolean} isMarkdown */
function writeBlock(block, isMarkdown) {
  if (block.matches(".command")) {
    const indent = isMarkdown ? "\n   " : "   ";
    return `${block.closest("li") ? indent : ""}${readWords(block)}`;
  }
  const words = copy(block);
  const list = block.closest("ol");
  for (const command of findAll(".command", words)) command.remove();
  if (!block.matches("li")) return readWords(words);
  return `${list ? `${[...list.children].indexOf(block) + 1}.` : "-"} ${readWords(words)}`;
}

/** The paragraphs and lists of a part; in Markdown, code is in backticks. @param {HTMLElement} finding @param {string} selector @param {boolean} isMarkdown */
function writeProse(finding, selector, isMarkdown) {
  const [part] = findAll(`:scope > ${selector}`, finding);
  if (!part) return "";
  const whole = copy(part);
  for (const unwanted of findAll("h4, summary, .copy", whole)) unwanted.remove();
  if (isMarkdown) for (const code of findAll("code", whole)) code.textContent = `\`${code.textContent}\``;
  return findAll("p, li, .command", whole).map((block) => writeBlock(block, isMarkdown)).join("\n");
}

/** @param {HTMLElement} excerpt @param {boolean} isMarkdown */
function writeExcerpt(excerpt, isMarkdown) {
  const file = readText(excerpt, ".file");
  const lines = findAll(".l", excerpt).map((line) => {
    const [number, text] = [".no", ".tx"].map((selector) => line.querySelector(selector)?.textContent ?? "");
    return `${line.matches(".proof") ? ">" : " "} ${number.padStart(6)}  ${text}`;
  }).join("\n");
  const fence = "`".repeat(Math.max(3, ...[...lines.matchAll(/`+/gu)].map((run) => run[0].length + 1)));
  return isMarkdown ? `\`${file}\`\n\n${fence}text\n${lines}\n${fence}` : `${file}\n${lines}`;
}

/** @param {HTMLElement} finding @param {string | undefined} form `link`, `text` or `markdown` */
export function writeFinding(finding, form) {
  if (form === "link") return `${location.href.split("#")[0]}#${finding.id}`;
  const isMarkdown = form === "markdown";
  const head = ["badge", "code", "where"].map((name) => readText(finding, `header .line .${name}`)).join(" ");
  const title = readText(finding, "header h3");
  const when = readText(finding, "header .when").replace(/ · show on the timeline$/u, "");
  const [why, advice, against] = [".why", ".advice", ".against"].map((selector) => writeProse(finding, selector, isMarkdown));
  const evidence = findAll(":scope > .evidence .excerpt", finding).map((excerpt) => writeExcerpt(excerpt, isMarkdown));
  const parts = isMarkdown
    ? [`### ${title}`, `**${head}** · ${when}`, why, advice && `**Recommended actions**\n\n${advice}`, against, ...evidence, `Finding \`${finding.id}\``]
    : [title, `${head}, ${when}`, why, advice && `Recommended actions:\n${advice}`, against, ...evidence, `Finding ${finding.id}`];
  return `${parts.filter(Boolean).join("\n\n")}\n`;
}
