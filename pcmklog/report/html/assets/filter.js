/* Choose the rows that the address asks for. */
import { readParameter, readParameters, readRange } from "./address.js";
import { findStory } from "./story.js";
import { findFinding, weighLevel } from "./table.js";

/** @typedef {import("./table.js").Table} Table @typedef {import("./query.js").Query} Query */

/** The parameters that narrow the log, each with the value that clears it. */
export const NO_FILTERS = { q: "", node: "", program: "", level: "", file: "", unusual: "", evidence: "", view: "", from: "", to: "" };
const FEW_ROWS = 500; // of which the detail logs are shown from the start

/** A filter that was typed into the search, or else chosen. @param {Query} query @param {string} name */
export const readFilter = (query, name) => query.fields[name] ?? readParameter(name);

/** Unless the reader has chosen, the cluster's detail shows in a short log and wherever lines are sought. @param {Table} table */
export function showsDetail(table) {
  if (readParameter("detail")) return readParameter("detail") !== "0";
  return table.texts.length < FEW_ROWS || ["q", "file", "program", "evidence", "view"].some(readParameter);
}

/** For each file whether it lists the configuration at another incident; a search leaves these out. @param {Table} table */
function findOtherListings(table) {
  const listings = table.documents.filter((one) => one.incident);
  const own = (listings.find((one) => one.incident === findStory()?.dataset.story) ?? listings[0])?.incident;
  return table.files.map((name) => name !== readParameter("file") && listings.some((one) => one.name === name && one.incident !== own));
}

/** A line with a timestamp in whole seconds can be from any part of its second. @param {Table} table @param {number} row @param {[number, number]} range */
function isInRange(table, row, [from, to]) {
  const at = table.at[row];
  const latest = table.coarse[row] ? Math.floor(at / 1000) * 1000 + 999 : at;
  return from <= latest && at <= to;
}

/** @param {string} name @param {string} typed */
const isSameName = (name, typed) => name.toLowerCase() === typed.toLowerCase();

/** @param {Table} table @param {Query} query */
function listTests(table, query) {
  /** @type {((row: number) => boolean)[]} */
  const tests = [];
  const [node, program, level, file, view] = ["node", "program", "level", "file", "view"].map((name) => readFilter(query, name));
  const range = readRange();
  const hidden = new Set(readParameters("like").map(Number));
  const isNode = table.nodes.map((name) => isSameName(name, node));
  const isProgram = table.daemons.map((name) => isSameName(name, program) || isSameName(name, `pacemaker-${program}`));
  const least = weighLevel(level);
  if (node) tests.push((row) => isNode[table.node[row]]);
  if (program) tests.push((row) => isProgram[table.daemon[row]]);
  if (level) tests.push((row) => table.weights[table.level[row]] <= least);
  if (file) tests.push((row) => table.files[table.file[row]] === file);
  if (range) tests.push((row) => !table.at[row] || isInRange(table, row, range));
  if (hidden.size) tests.push((row) => !hidden.has(table.like[row]));
  if (view === "events") tests.push((row) => table.meaning[row] > 0);
  if (view === "files") tests.push((row) => !table.at[row]);
  if (readParameter("unusual")) tests.push((row) => table.mark[row] > 0 || table.weights[table.level[row]] <= weighLevel("warning"));
  if (readParameter("evidence")) tests.push((row) => findFinding(table, row) !== undefined);
  if (!query.terms.length && !file && view !== "files") tests.push((row) => table.at[row] > 0);
  if (!showsDetail(table)) tests.push((row) => !table.routine[row] || findFinding(table, row) !== undefined);
  return tests;
}

/**
 * Return the rows in order, one for each message and always the `picked` one, and how many hits the filters hide.
 * @param {Table} table @param {Query} query @param {Uint8Array} hits @param {number} picked
 */
export function selectRows(table, query, hits, picked) {
  const tests = listTests(table, query);
  const isOther = findOtherListings(table);
  const getMessage = (/** @type {number} */ row) => (table.original[row] < 0 ? row : table.original[row]);
  const [NO_HIT, FILTERED] = [-2, -1];
  const chosen = new Int32Array(hits.length).fill(NO_HIT); // the row of each message
  for (let row = 0; row < hits.length; row += 1) {
    if (!hits[row] || isOther[table.file[row]]) continue;
    const message = getMessage(row);
    const other = chosen[message];
    if (!tests.every((test) => test(row))) chosen[message] = Math.max(other, FILTERED);
    else if (other < 0 || findFinding(table, row) || (row === message && !findFinding(table, other))) chosen[message] = row;
  }
  if (picked >= 0) chosen[getMessage(picked)] = picked;
  const rows = table.order.filter((row) => chosen[getMessage(row)] === row);
  if (readParameter("file")) rows.sort((one, other) => table.line[one] - table.line[other]);
  return { rows, filtered: query.terms.length ? chosen.filter((row) => row === FILTERED).length : 0 };
}
