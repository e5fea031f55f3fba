/* Draw one row of the log or of a file. */
import { readParameter } from "./address.js";
import { escapeControls, formatCount, make } from "./dom.js";
import { findFinding, findMessageStart, weighLevel } from "./table.js";
import { formatLoggedTime, formatTime } from "./time.js";

/** @typedef {import("./table.js").Table} Table */

const MARKS = [
  null,
  ["rare", "Logged seldom, on this node only, shortly before an incident"],
  ["trouble", "Another program reports an error or a failure"],
  ["activity", "A login, a command or a package change near an incident"],
];
const SIGNS = new Map([["+", "added"], ["-", "removed"], ["@", "hunk"]]);

/** A part of a text, with its hits marked. @param {string} text @param {number[][]} hits @param {number} begin */
function markHits(text, hits, begin, end = text.length) {
  const pieces = [];
  let done = begin;
  for (const hit of hits) {
    const [from, to] = [Math.max(hit[0], done), Math.min(hit[1], end)];
    if (from >= to) continue;
    pieces.push(escapeControls(text.slice(done, from)), make("mark", "", escapeControls(text.slice(from, to))));
    done = to;
  }
  return [...pieces, escapeControls(text.slice(done, end))];
}

/** What stands above a row: a new day, a new file, or lines that are not shown. @param {Table} table @param {number} row @param {number | undefined} above */
function writeDivider(table, row, above) {
  if (readParameter("file")) {
    const skipped = above === undefined ? 0 : table.line[row] - table.line[above] - 1;
    return skipped > 0 ? `${formatCount(skipped, "line")} empty or not shown` : "";
  }
  const name = (/** @type {number} */ one) => (table.at[one] ? formatTime(table.at[one]).slice(0, 10) : table.files[table.file[one]]);
  return above === undefined || name(above) !== name(row) ? name(row) : "";
}

/** The time, node, program and level, in place of a line's own header. @param {Table} table @param {number} row @param {number[][]} hits */
function drawHeader(table, row, hits) {
  const text = table.texts[row];
  const drawName = (/** @type {string} */ name) => (text.includes(name) ? markHits(text, hits, text.indexOf(name), text.indexOf(name) + name.length) : [name]);
  const parts = [
    make("span", "at", formatLoggedTime(table.at[row], table.coarse[row]).slice(11)),
    make("span", "on", ...drawName(table.nodes[table.node[row]])),
    make("span", "by", ...drawName(table.daemons[table.daemon[row]].replace(/^pacemaker-/u, ""))),
  ];
  if (table.weights[table.level[row]] <= weighLevel("warning")) parts.push(make("span", "level", ...drawName(table.levels[table.level[row]])));
  return parts.flatMap((part) => [part, " "]);
}

/** @param {Table} table @param {number} row @param {number | undefined} above @param {number[][]} hits */
export function drawRow(table, row, above, hits) {
  const text = table.texts[row];
  const element = make("div", table.colours[table.node[row]]);
  const start = findMessageStart(table, row);
  const header = table.at[row] ? drawHeader(table, row, hits) : [];
  const showsHit = hits.some((hit) => hit[1] > start) || header.some((part) => typeof part !== "string" && part.childElementCount);
  const isSplit = header.length > 0 && (showsHit || !hits.length) && !(readParameter("as-logged") && table.header[row] >= 0);
  if (readParameter("file") || !table.at[row]) element.append(make("span", "no", String(table.line[row])), " ");
  if (isSplit) element.append(...header);
  element.append(make("span", "words", ...markHits(text, hits, isSplit ? start : 0)));
  const finding = findFinding(table, row);
  const mark = MARKS[table.mark[row]];
  const flags = make("span", "flags");
  if (finding) flags.append(" ", make("span", "flag", finding));
  if (mark) flags.append(" ", Object.assign(make("span", "flag", mark[0]), { title: mark[1] }));
  if (table.times[row]) flags.append(" ", make("span", "flag", formatCount(table.times[row], "time")));
  if (flags.childElementCount) element.append(flags);
  element.classList.toggle("proof", Boolean(finding));
  element.classList.toggle("severe", table.weights[table.level[row]] <= weighLevel("error"));
  const group = !table.at[row] && table.documents.find((one) => one.name === table.files[table.file[row]])?.group;
  if (group === "change" || group === "difference") element.classList.add(SIGNS.get(text[0]) ?? "same");
  const divider = writeDivider(table, row, above);
  if (divider) element.dataset.divider = divider;
  return element;
}

/** Return rows as text, with their times in the zone of the page unless they are shown as logged. @param {Table} table @param {number[]} rows */
export function writeRows(table, rows) {
  const isAsLogged = Boolean(readParameter("as-logged"));
  const lines = rows.map((row) => {
    if (!table.at[row] || (isAsLogged && table.header[row] >= 0)) return table.texts[row];
    const [program, level] = [table.daemons[table.daemon[row]], table.levels[table.level[row]]];
    const header = [formatLoggedTime(table.at[row], table.coarse[row]), table.nodes[table.node[row]], program && `${program}:`, level && `${level}:`];
    return [...header, table.texts[row].slice(findMessageStart(table, row))].filter(Boolean).join(" ");
  });
  return lines.map((line) => `${escapeControls(line)}\n`).join("");
}
