/* The lines of all logs and files, as embedded_lines.py has packed them. */
import { byId } from "./dom.js";

/**
 * @typedef {{name: string, group: string, node?: string, note?: string, at?: string, source?: string, summary?: string,
 *   incident?: string, same_as?: string}} FileInfo
 * @typedef {Record<"file" | "node" | "daemon" | "level" | "at" | "turn" | "coarse" | "line" | "header" | "meaning" | "mark" | "like" | "routine" | "original", number[]>
 *   & Record<"files" | "nodes" | "daemons" | "levels" | "texts" | "meanings" | "members", string[]>
 *   & {times: Record<number, number>, evidence: Record<string, Record<number, string>>, documents: FileInfo[], scope: string,
 *     isComplete: boolean, intervals: [number, number, string, string, string][], node_colours: [string, number][]}} Packed
 * @typedef {Packed & {order: number[], weights: number[], colours: string[]}} Table
 *   `order` has the rows by time, and those without one (`at` is 0) last.
 */

export const LEVELS = ["emerg", "alert", "crit", "error", "warning", "notice", "info", "debug", "trace"];

/** The lower, the more severe; a line without a level counts as `info`. @param {string} level */
export const weighLevel = (level) => LEVELS.indexOf(LEVELS.includes(level) ? level : "info");

/** @returns {Promise<Table>} */
export async function unpackTable() {
  /** @type {Packed} */
  const packed = JSON.parse(await inflate(byId("raw-lines").textContent ?? ""));
  const { at, turn, line } = packed;
  for (let row = 1; row < at.length; row += 1) {
    at[row] += at[row - 1];
    line[row] += line[row - 1];
  }
  const order = [...at.keys()].sort((one, other) => (at[one] || Infinity) - (at[other] || Infinity) || turn[one] - turn[other] || one - other);
  const numbers = new Map(packed.node_colours);
  const colours = packed.nodes.map((node) => (numbers.has(node) ? `n${numbers.get(node)}` : ""));
  return { ...packed, order, colours, weights: packed.levels.map(weighLevel) };
}

/** @param {string} base64 */
export async function inflate(base64) {
  const letters = atob(base64);
  const bytes = new Uint8Array(letters.length);
  for (let at = 0; at < bytes.length; at += 1) bytes[at] = letters.charCodeAt(at);
  const stream = new ReadableStream({ start(queue) { queue.enqueue(bytes); queue.close(); } });
  return await new Response(stream.pipeThrough(new DecompressionStream("deflate"))).text();
}

/** `file:line` @param {Table} table @param {number} row */
export const formatPlace = (table, row) => `${table.files[table.file[row]]}:${table.line[row]}`;

/** The row of `file:line`, or the first of a file; -1 if the page lacks it. @param {Table} table @param {string} place */
export function findRow(table, place) {
  const [, name = place, digits] = /^(.*):(\d+)$/su.exec(place) ?? [];
  const file = place ? table.files.indexOf(name) : -1;
  const line = Number(digits);
  if (file < 0) return -1;
  return table.file.findIndex((own, row) => own === file && (!line || table.line[row] === line));
}

/** The id of the finding that cites a row. @param {Table} table @param {number} row */
export function findFinding(table, row) {
  const file = table.files[table.file[row]];
  return Object.hasOwn(table.evidence, file) ? table.evidence[file][table.line[row]] : undefined;
}

/** Where the message of a row begins, behind its time, host and program. @param {Table} table @param {number} row */
export function findMessageStart(table, row) {
  const words = /\s*\S+\s+/uy;
  for (let count = 0; count < table.header[row]; count += 1) {
    if (!words.test(table.texts[row])) return 0;
  }
  return words.lastIndex;
}
