/* The data of the timeline, which picture/plot_data.py writes into #figure, and the colours and texts of all its parts.
   Times are milliseconds since 1970.  Lanes and nodes are identified by their index, and the cluster is the node -1. */
import { formatLoggedTime } from "./time.js";

/**
 * @typedef {{node: number, kind: string, label: string, faulty: boolean, height: number}} Lane
 * @typedef {[lane: number, since: number, until: number, look: string, colour: number, labels: string[], place: string, entry: string,
 *   isEstimate: boolean, isCoarse: boolean]} StoredBar
 * @typedef {{lane: number, since: number, until: number, look: string, colour: number, labels: string[], place: string, entry: string,
 *   isEstimate: boolean, isCoarse: boolean}} Bar A period, or the tick of an event if it has the kind of an `entry`.
 * @typedef {{id: string, number: number, lane: number, nodes: number[], at: number, until: number, severity: string, family: string,
 *   code: string, title: string, where: string, rank: number, message: string, place: string}} Finding
 * @typedef {{began: number, step: number, nodes: [node: number, buckets: number[][]][]}} Density
 * @typedef {{words: string, fill: string, outline: string, hatch: string}} Look
 * @typedef {{all: number[], near: number[] | null, nodes: {name: string, note: string, colour: number}[], lanes: Lane[],
 *   order: string[], looks: Record<string, Look>, bars: StoredBar[], findings: Finding[], density: Density[]}} Figure
 * @typedef {Record<string, any>} Trace What Plotly draws.  Its `meta` is a look, or else says what the trace is for.
 */

export const SEVERITIES = ["critical", "error", "warning", "info"];
export const HOVER = "%{hovertext}<extra></extra>";
const NARROW = 620; // pixels
const PALE = "73"; // the opacity of a node's pale colour, in hexadecimal
/** @type {Record<string, string>} */
const GREYS = { node: "edge", fill: "line", pale: "sunken" };

/** @type {CanvasRenderingContext2D | null} */
let ruler = null;

/** @param {StoredBar} stored @returns {Bar} */
export const readBar = ([lane, since, until, look, colour, labels, place, entry, isEstimate, isCoarse]) => ({ lane, since, until, look, colour, labels, place, entry, isEstimate, isCoarse });

/** @param {HTMLElement} plot */
export const isNarrow = (plot) => plot.clientWidth < NARROW;

/** Return the name of a token of tokens.css, like `paint` in picture/palette.py. @param {string} name @param {number} colour */
export function nameToken(name, colour = 0) {
  if (!(name in GREYS)) return `--${name}`;
  return colour ? `--${name === "node" ? "node" : "fill"}-${colour}` : `--${GREYS[name]}`;
}

/** Return a function that gives the value of a token in the present theme. */
export function readPalette() {
  const theme = getComputedStyle(document.documentElement);
  /** @type {Map<string, string>} */
  const known = new Map();
  return (/** @type {string} */ name, colour = 0) => {
    const token = nameToken(name, colour);
    if (!known.has(token)) known.set(token, theme.getPropertyValue(token).trim());
    return `${known.get(token)}${name === "pale" && colour ? PALE : ""}`;
  };
}

/** A full second has no fraction, because its log almost certainly has none. @param {number} at */
export const formatMoment = (at) => formatLoggedTime(at, at % 1000 === 0);

/** Plotly reads a kind of HTML, so every foreign text has to go through here. @param {string} text */
export const escapeText = (text) => String(text).replace(/[&<>"]/gu, (letter) => `&#${letter.charCodeAt(0)};`);

/** @param {string} text @param {number} most */
export const cutText = (text, most) => (text.length > most ? `${text.slice(0, Math.max(most - 1, 1))}…` : text);

/** Return the width of a text in pixels. @param {string} text @param {number} size */
export function measureText(text, size) {
  ruler ??= /** @type {CanvasRenderingContext2D} */ (document.createElement("canvas").getContext("2d"));
  ruler.font = `${size}px ${getComputedStyle(document.body).fontFamily}`;
  return ruler.measureText(text).width;
}

/** Shorten a label in its middle, because host names differ at their ends. @param {string} text @param {number} room @param {number} size */
export function fitText(text, room, size) {
  if (measureText(text, size) <= room) return text;
  for (let kept = text.length - 1; kept > 2; kept -= 1) {
    const shown = `${text.slice(0, Math.ceil(kept / 2))}…${text.slice(text.length - Math.floor(kept / 2))}`;
    if (measureText(shown, size) <= room) return shown;
  }
  return cutText(text, 3);
}

/** @param {{isNarrow: boolean}} scene @param {string[]} lines The first one is bold. */
export function writeTooltip(scene, ...[head, ...lines]) {
  const length = scene.isNarrow ? 44 : 96;
  const wrap = (/** @type {string} */ line) => {
    const rows = [];
    for (let at = 0; at < line.length && at < length * 5; at += length) rows.push(escapeText(line.slice(at, at + length)));
    return rows;
  };
  return [`<b>${wrap(head).join("<br>")}</b>`, ...lines.filter(Boolean).flatMap(wrap)].join("<br>");
}

/** A trace that the pointer ignores, and that has no entry in the legend. @param {string} meta @param {Trace} more @returns {Trace} */
export const makeDecoration = (meta, more) => ({ type: "scatter", name: "", meta, hoverinfo: "skip", ...more });

/** @param {string} meta @param {{x: number, y: number, text: string, colour: string}[]} labels @param {number} size */
export function makeLabels(meta, labels, size) {
  return makeDecoration(meta, {
    mode: "text",
    x: labels.map(({ x }) => x),
    y: labels.map(({ y }) => y),
    text: labels.map(({ text }) => `&nbsp;${escapeText(text)}`),
    textposition: "middle right",
    textfont: { size, color: labels.map(({ colour }) => colour) },
  });
}

/**
 * @param {Figure} figure @param {string} look @param {{x: number, y: number, text: string, data: unknown[]}[]} marks
 * @param {object} marker @returns {Trace}
 */
export function makeMarks(figure, look, marks, marker) {
  return {
    type: "scatter",
    mode: "markers",
    name: figure.looks[look].words,
    meta: look,
    x: marks.map(({ x }) => x),
    y: marks.map(({ y }) => y),
    marker,
    hovertext: marks.map(({ text }) => text),
    hovertemplate: HOVER,
    customdata: marks.map(({ data }) => data),
    cliponaxis: true,
  };
}
