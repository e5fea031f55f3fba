/* Export what is on the screen: the customer's copy, or the timeline of an incident in the report. */
import { copyContent } from "./clipboard.js";
import { findAll, make, makeButton, saveFile } from "./dom.js";
import { clone } from "./edited-copy.js";
import { writeMarkdown } from "./markdown.js";
import { makeIcon, makeMenu } from "./menus.js";
import { readBlocks } from "./outline.js";
import { writeRichText } from "./rich-text.js";

const COPY_ICON = "M5.5 5.5h8v8h-8zM10.5 3.5v-1h-8v8h1";
const POLICY = "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'";

/** Return a part of the page without what was removed, and without the attributes that have the original texts. @param {Element} part */
function takeShown(part) {
  const shown = clone(part);
  for (const element of findAll(".is-removed, .tool", shown)) element.remove();
  for (const element of findAll("*", shown)) {
    if (element.dataset.key) for (const name of ["title", "tabindex"]) element.removeAttribute(name);
    for (const name of Object.keys(element.dataset)) if (name !== "mark") delete element.dataset[name];
    element.classList.remove("is-written", "is-selected");
  }
  return shown;
}

/** Make the heading of a part the bold opening of its first paragraph. @param {HTMLElement} heading */
function runInHeading(heading) {
  const label = make("b", "", ...heading.childNodes);
  const first = heading.nextElementSibling?.firstElementChild;
  if (first?.matches("p")) first.prepend(label, " ");
  heading.replaceWith(first?.matches("p") ? "" : make("p", "", label));
}

/** Copy a part of the page as Markdown, and if `isRich` also as HTML.  Neither has a chart. @param {Element} part @param {boolean} isRich @param {Node} label */
export function copyPart(part, isRich, label) {
  const shown = takeShown(part);
  for (const element of findAll(".of-chart, .event-mark", shown)) element.remove();
  findAll(".is-inline > :first-child", shown).forEach(runInHeading);
  const blocks = readBlocks(shown);
  copyContent({ text: writeMarkdown(blocks), html: isRich ? writeRichText(blocks) : "" }, label);
}

/** @param {Element} copy */
export function saveCustomerPage(copy) {
  const shown = takeShown(copy);
  const page = document.implementation.createHTMLDocument(shown.querySelector("h1")?.textContent ?? "");
  page.documentElement.lang = "en";
  page.head.prepend(...findAll("meta[charset], meta[name=viewport]").map(clone), Object.assign(make("meta"), { httpEquiv: "Content-Security-Policy", content: POLICY }));
  page.head.append(clone(findAll("head > style")[0]));
  page.body.append(make("main", "", shown));
  saveFile("post-mortem.html", `<!doctype html>\n${page.documentElement.outerHTML}\n`, "text/html");
}

/** Add a menu that copies the table to each timeline in a part of the report. @param {ParentNode} root */
export function addTimelineMenus(root) {
  for (const row of findAll(".row.of-timeline", root)) {
    const label = make("span", "", "Copy");
    const items = [makeButton("Copy as Markdown", () => copyPart(row, false, label)), makeButton("Copy as rich text", () => copyPart(row, true, label))];
    row.firstElementChild?.after(make("div", "timeline-tools tool", makeMenu([makeIcon(COPY_ICON), label], items)));
  }
}
