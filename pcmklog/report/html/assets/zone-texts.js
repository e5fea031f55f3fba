/* Rewrite the times of the page's own texts in the zone that the reader has chosen.

   A time is converted only if the page states its moment:
   - a `<time datetime>` has the moment itself;
   - a time after a date, or at the end of a range that begins with one, is of that date;
   - any other time is of the day of the nearest `data-day` around it, because `words.clock` dates all other times.
   A time without any of these stays, and gets the name of the report's zone.  Log messages, commands and the words of an
   author never change. */
import { byId, findAll } from "./dom.js";
import { isAuthorsText } from "./draft.js";
import { REPORT_ZONE, ZONE, findMoment, formatReportTime, formatTime } from "./time.js";

const VERBATIM = "code, pre, kbd, script, style, svg, textarea, .quote, .quoted, .excerpt, .file, .chart-tick, [data-verbatim], #log-rows";
const BLOCKS = ".event-words, p, li, td, th, dd, dt, h2, h3, h4, summary, label, figcaption, div";
const DATE = String.raw`\d{4}-\d\d-\d\d`;
const REPORT_ZONE_NAME = String.raw`${REPORT_ZONE.replaceAll("+", String.raw`\+`)}(?![+-]\d|\w)`;
const SYSLOG_DATE = String.raw`\b[A-Z][a-z]{2} +\d\d? `; /* Only logs write "Dec 26 10:52:34". */
const OTHER_ZONE = String.raw` ?(?:[+-]\d\d:?\d\d(?![:\d])|Z\b|UTC[+-]|[A-Z]{2,4}T\b)`;
const TOKEN = new RegExp(
  String.raw`(?<quoted>"[^"]*"|“[^”]*”|\x60[^\x60]*\x60)|(?<![\w:/=-]|${SYSLOG_DATE})(?:` +
    String.raw`(?:(?<day>${DATE})(?<joint> | at |, at | from | between ))?(?<clock>(?:[01]\d|2[0-3]):[0-5]\d(?::[0-5]\d(?:\.\d{3})?)?)(?!\w|[:.]\d)` +
    String.raw`|(?<date>${DATE})(?![\w-]))(?:(?<zone> ${REPORT_ZONE_NAME})|(?<foreign>${OTHER_ZONE}))?`,
  "gu",
);
const RANGE_JOINT = /^(?: [–-] | to | until | and | or after )$/u;
const MINUTE_LENGTH = "10:52".length;
/** Parts of log messages that have a time and appear without quotation marks. @type {string[]} */
const QUOTED_TIMES = JSON.parse(byId("zone-menu").dataset.quoted ?? "[]");

/** @param {number} ms */
const formatDay = (ms) => formatTime(ms).slice(0, 10);

/** @typedef {{moment: number, day: string, newDay: string}} Day  A moment, with its date in the report's zone and in the chosen one. */

/** @param {number} moment @returns {Day | null} */
const describeDay = (moment) => (Number.isNaN(moment) ? null : { moment, day: formatReportTime(moment).slice(0, 10), newDay: formatDay(moment) });

/** Return a text with its times in the chosen zone. @param {string} text @param {Day | null} scope */
function convertText(text, scope) {
  /** @type {(Day & {end: number}) | null} */
  let lastDated = null;
  /* The day of the time before, which the reader would assume for the next. */
  let lastDay = scope?.newDay;
  const logged = QUOTED_TIMES.filter((part) => text.includes(part));
  return text.replace(TOKEN, (whole, ...rest) => {
    const { quoted, day, joint, clock, date, zone, foreign } = rest.at(-1);
    const start = rest.at(-3);
    const zoneName = zone ? ` ${ZONE}` : "";
    const value = clock?.slice(0, 8) ?? date;
    const isLogged = logged.some((part) => part.includes(value) && text.slice(Math.max(start - part.length, 0), start + whole.length + part.length).includes(part));
    if (quoted || foreign || isLogged) return whole;
    if (date) return date === scope?.day ? `${scope?.newDay}${zoneName}` : whole;
    const endsRange = lastDated && RANGE_JOINT.test(text.slice(lastDated.end, start));
    if (clock.length === MINUTE_LENGTH && !day && !endsRange) return whole; /* It may be a duration. */
    const context = endsRange ? lastDated : scope;
    const moment = findMoment(`${day ?? context?.day} ${clock}`, formatReportTime, context?.moment);
    const own = describeDay(moment);
    if (!own) return `${day ? day + joint : ""}${clock} ${REPORT_ZONE}`;
    if (day) lastDated = { ...own, end: start + whole.length };
    const needsDay = day || own.newDay !== lastDay || (!endsRange && own.newDay !== scope?.newDay);
    lastDay = own.newDay;
    return `${needsDay ? own.newDay + (joint ?? " ") : ""}${formatTime(moment).slice(11, 11 + clock.length)}${zoneName}`;
  });
}

/** Keep the form of a time, and add its date if that is no longer the one that the reader would assume. @param {HTMLElement} element @param {Day | null} scope */
function convertTimeElement(element, scope) {
  const own = describeDay(Date.parse(element.getAttribute("datetime") ?? ""));
  if (!own) return;
  const [text, stamp] = [element.textContent ?? "", formatTime(own.moment)];
  const assumed = own.day === scope?.day ? scope.newDay : own.day;
  const added = text.includes(own.day.slice(5)) || element.closest(".ticks") || own.newDay === assumed ? "" : `${own.newDay} `;
  const redated = text.replace(own.day, own.newDay).replace(new RegExp(`^${own.day.slice(5)}`, "u"), own.newDay.slice(5));
  element.textContent = redated.replace(/\d\d:\d\d/u, added + stamp.slice(11, 16));
  if (element.title) element.title = convertText(element.title, null);
  const next = element.nextSibling;
  if (next instanceof Text) next.data = next.data.replace(new RegExp(`^ ${REPORT_ZONE_NAME}`, "u"), ` ${ZONE}`);
}

/** @param {Text} node @param {Day | null} scope */
function convertTextNode(node, scope) {
  const block = node.parentElement?.closest(BLOCKS);
  if (block?.matches("th, dt, label")) node.data = node.data.replace(`(${REPORT_ZONE})`, `(${ZONE})`);
  if (/\d\d[:-]\d\d/u.test(node.data) && !isAuthorsText(block?.textContent ?? "")) node.data = convertText(node.data, scope);
}

/** @param {Node} parent @param {Day | null} scope */
function convertChildren(parent, scope) {
  for (const node of parent.childNodes) {
    if (node instanceof Text) convertTextNode(node, scope);
    else if (node instanceof HTMLElement && !node.matches(VERBATIM)) convertElement(node, scope);
  }
}

/** @param {HTMLElement} element @param {Day | null} outer */
function convertElement(element, outer) {
  const scope = element.dataset.day === undefined ? outer : describeDay(Date.parse(element.dataset.day));
  if (element.matches(".span .strip > [title], .chart-bar[title]")) element.title = convertText(element.title, scope);
  if (element.matches("time[datetime]")) convertTimeElement(element, scope);
  else if (element.matches(".zone-name")) element.textContent = ZONE;
  else convertChildren(element, scope);
}

/** Convert a part of the page, which must not have been converted before. @param {HTMLElement} root */
export function convertTimes(root) {
  const scope = /** @type {HTMLElement | null} */ (root.closest("[data-day]"));
  convertChildren(root, describeDay(Date.parse(scope?.dataset.day ?? "")));
}

/** Say below each command with a time that this time is the node's. @param {ParentNode} root @param {HTMLElement} remark */
export function explainCommands(root, remark) {
  for (const command of findAll("div.command", root)) {
    const words = command.querySelector("code")?.textContent ?? "";
    if (/\d{4}-\d\d-\d\d \d\d:\d\d/u.test(words) && !words.startsWith("pcmklog ")) command.after(remark.cloneNode(true));
  }
}
