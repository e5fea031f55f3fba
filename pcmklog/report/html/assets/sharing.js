/* The menus that copy the post-mortem or its timeline, as the customer's copy has them. */
import { copyContent } from "./clipboard.js";
import { prepareCustomerCopy, writeCustomerPage } from "./customer.js";
import { findAll, make, makeButton, saveFile } from "./dom.js";
import { checkExport } from "./export-check.js";
import { writeMarkdown } from "./markdown.js";
import { makeIcon, makeMenu } from "./menus.js";
import { readBlocks } from "./outline.js";
import { writeRichText } from "./rich-text.js";

/** @typedef {import("./table.js").Table | null} Table */

const COPY_ICON = "M5.5 5.5h8v8h-8zM10.5 3.5v-1h-8v8h1";
/** What only makes sense next to the chart. */
const PAGE_ONLY = ".time-chart, .event-mark, .extent, .line > :is(.badge, .tag), figure.span";

/** Make the heading of a part the bold opening of its first paragraph. @param {HTMLElement} heading */
function runInHeading(heading) {
  const label = make("b", "", ...heading.childNodes, ":");
  const first = heading.nextElementSibling?.firstElementChild;
  if (first?.matches("p")) first.prepend(label, " ");
  heading.replaceWith(first?.matches("p") ? "" : make("p", "", label));
}

/** @param {Table} table @param {string} selector */
function readDocument(table, selector) {
  const root = prepareCustomerCopy(table);
  for (const element of findAll(PAGE_ONLY, root)) element.remove();
  findAll(".opening .row > h3", root).forEach(runInHeading);
  for (const headline of findAll(".line + h2", root)) headline.previousElementSibling?.before(headline);
  for (const title of findAll(".what:has(.incident-cause) > a", root)) title.append("."); /* A cell of a table has only one line. */
  const blocks = readBlocks(selector ? make("div", "", ...findAll(selector, root)) : root);
  return blocks.map((block) => (block.kind === "heading" ? { ...block, level: Math.max(block.level - 1, 1) } : block));
}

/** @param {Table} table @param {string} title @param {string} selector the part to copy, or "" for all @param {HTMLElement[]} further */
function makeCopyMenu(table, title, selector, ...further) {
  const label = make("span", "", title);
  const copy = (/** @type {boolean} */ isRich) => {
    if (!checkExport(table)) return;
    const blocks = readDocument(table, selector);
    copyContent({ text: writeMarkdown(blocks), html: isRich ? writeRichText(blocks) : "" }, label);
  };
  const [markdown, rich] = [makeButton("Copy as Markdown", () => copy(false)), makeButton("Copy as rich text", () => copy(true))];
  markdown.append(make("small", "", "For a ticket or a repository"));
  rich.append(make("small", "", "For a mail or a wiki"));
  return makeMenu([makeIcon(COPY_ICON), label], [markdown, rich, ...further]);
}

/** Return whether the page was saved. @param {Table} table */
export function saveCustomerPage(table) {
  if (!checkExport(table)) return false;
  saveFile("post-mortem.html", writeCustomerPage(table), "text/html");
  return true;
}

/** @param {Table} table */
export function makeStoryMenu(table) {
  const save = makeButton("Save a page for the customer", () => saveCustomerPage(table));
  save.append(make("small", "", "With the chart, and without the logs"));
  return makeCopyMenu(table, "Copy post-mortem", "", save);
}

/** @param {Table} table */
export const makeTimelineMenu = (table) => makeCopyMenu(table, "Copy", ".row.of-timeline");
