/* Give the lanes and findings of the timeline their places for one view.  `y` counts pixels from the top. */
import { SEVERITIES, isNarrow, measureText, readBar, readPalette } from "./timeline-figure.js";

/**
 * @typedef {import("./timeline-figure.js").Figure} Figure
 * @typedef {import("./timeline-figure.js").Finding} Finding
 * @typedef {import("./timeline-filters.js").Filters} Filters
 * @typedef {import("./timeline-figure.js").Lane & {isShown: boolean, top: number, middle: number}} PlacedLane
 * @typedef {{finding: Finding, index: number, row: number, x: number}} PlacedFinding
 */

export const NODE_GAP = 8;
export const ROW_HEIGHT = 24;
export const MAX_ROWS = 4; // of findings in one lane; one more row counts the rest
export const RIGHT_MARGIN = 12;
const FINDING_DISTANCE = 21;

/** The width of the labels' column, by font size. @type {Map<number, number>} */
const margins = new Map();

export class Scene {
  paint = readPalette();
  /** @type {PlacedFinding[]} */
  findings = [];
  /** The findings that share a mark because they found no row. @type {{lane: number, indexes: number[]}[]} */
  crowds = [];
  /** @type {PlacedLane[]} */
  lanes = [];
  height = 0;
  /** @type {Map<string, number>} */
  #spots = new Map();

  /**
   * @param {Figure} figure @param {Filters} filters @param {HTMLElement} plot @param {number[]} view
   * @param {Map<number, number>} rows The most rows that each lane has had.  It keeps them, so that lanes do not jump.
   */
  constructor(figure, filters, plot, view, rows) {
    this.figure = figure;
    this.filters = filters;
    this.since = view[0];
    this.until = view[1];
    this.length = this.until - this.since;
    this.isNarrow = isNarrow(plot);
    this.fontSize = this.isNarrow ? 10 : 11;
    this.width = plot.clientWidth;
    this.left = this.#measureLabels();
    this.axisWidth = Math.max(this.width - this.left - RIGHT_MARGIN, 100);
    this.#placeLanes(rows, this.#stackFindings(rows));
    /** The bars and ticks that are drawn. */
    this.bars = figure.bars.filter(([lane, since, until]) => this.lanes[lane].isShown && this.isNear(since, until)).map(readBar);
  }

  /** The position of a time on the axis in pixels. @param {number} at */
  toX = (at) => ((at - this.since) / this.length) * this.axisWidth;

  /** @param {number} x */
  toTime = (x) => this.since + (x / this.axisWidth) * this.length;

  /** @param {number} since */
  isInView = (since, until = since) => since <= this.until && until >= this.since;

  /** What is less than a screen away is drawn too, so that it appears while the reader drags. @param {number} since */
  isNear = (since, until = since) => this.isInView(since - this.length, until + this.length);

  /** @param {string} label */
  shortenLabel = (label) => (this.isNarrow ? label.replace(/^pacemaker-/u, "") : label);

  /** The number of a node's colour, or 0 for grey. @param {number} node */
  getColour = (node) => this.figure.nodes[node]?.colour ?? 0;

  /** Whether no finding is near a position. @param {number} lane @param {number} row @param {number} x */
  isFree(lane, row, x) {
    return [-1, 0, 1].every((side) => {
      const other = this.#spots.get(`${lane} ${row} ${Math.floor(x / FINDING_DISTANCE) + side}`);
      return other === undefined || Math.abs(other - x) >= FINDING_DISTANCE;
    });
  }

  #measureLabels() {
    if (!margins.has(this.fontSize)) {
      const labels = new Set(this.figure.lanes.filter((lane) => lane.kind !== "name").map((lane) => this.shortenLabel(lane.label)));
      const widest = Math.max(48, ...[...labels].map((label) => measureText(label, this.fontSize)));
      margins.set(this.fontSize, Math.min(widest + 16, this.isNarrow ? 100 : 180));
    }
    return margins.get(this.fontSize) ?? 0;
  }

  /** Put findings that are near each other into rows, and return the lanes that have any. @param {Map<number, number>} rows */
  #stackFindings(rows) {
    const shown = this.figure.findings.flatMap((finding, index) => (this.filters.showsFinding(finding) ? [{ finding, index }] : []));
    const rank = (/** @type {Finding} */ one) => SEVERITIES.indexOf(one.severity) - (one.rank ? SEVERITIES.length : 0);
    shown.sort(({ finding: one }, { finding: other }) => rank(one) - rank(other) || one.at - other.at);
    /** @type {Map<string, PlacedFinding[]>} */
    const crowds = new Map();
    for (const { finding, index } of shown) {
      const { lane, at } = finding;
      const x = this.toX(at);
      let row = 0;
      while (this.isNear(at) && row < MAX_ROWS && !this.isFree(lane, row, x)) row += 1;
      if (this.isInView(at) || row === MAX_ROWS) rows.set(lane, Math.max(rows.get(lane) ?? 1, row + 1));
      if (row < MAX_ROWS) {
        this.#spots.set(`${lane} ${row} ${Math.floor(x / FINDING_DISTANCE)}`, x);
        this.findings.push({ finding, index, row, x });
        continue;
      }
      const key = `${lane} ${Math.round(x / (2 * FINDING_DISTANCE))}`;
      if (!crowds.has(key)) crowds.set(key, []);
      crowds.get(key)?.push({ finding, index, row, x });
    }
    for (const crowd of crowds.values()) {
      if (crowd.length === 1) this.findings.push(crowd[0]);
      else this.crowds.push({ lane: crowd[0].finding.lane, indexes: crowd.map(({ index }) => index) });
    }
    return new Set(shown.map(({ finding }) => finding.lane));
  }

  /** @param {Map<number, number>} rows @param {Set<number>} withFindings */
  #placeLanes(rows, withFindings) {
    let top = 0;
    for (const [index, lane] of this.figure.lanes.entries()) {
      const isShown = this.filters.showsLane(lane) && (lane.kind !== "findings" || withFindings.has(index));
      const height = lane.kind === "findings" ? (rows.get(index) ?? 1) * ROW_HEIGHT : lane.height;
      if (lane.kind === "name" && top) top += NODE_GAP;
      this.lanes.push({ ...lane, isShown, top, height, middle: top + height / 2 });
      if (isShown) top += height;
    }
    this.height = top + 4;
  }
}
