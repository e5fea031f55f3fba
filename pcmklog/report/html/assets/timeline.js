/* The zoomable timeline of the whole bundle, which Plotly draws.  Without scripts, the page shows the drawing for paper.
   This module moves the view and connects it with the findings and the log.  The other timeline-*.js draw it. */
import { followAddress, navigate, readParameters, readRange } from "./address.js";
import { followMoment } from "./axes.js";
import { openLine } from "./citations.js";
import { byId, findAll, findTarget, makeButton } from "./dom.js";
import { findTab } from "./pane.js";
import { findStory } from "./story.js";
import { formatIso } from "./time.js";
import { drawBars, drawDensity } from "./timeline-bars.js";
import { drawEvents } from "./timeline-events.js";
import { formatMoment, makeDecoration } from "./timeline-figure.js";
import { CHOICES, Filters } from "./timeline-filters.js";
import { drawFindings, listFirstFaultNotes } from "./timeline-findings.js";
import { buildLayout } from "./timeline-layout.js";
import { drawLegend, makeSwatch } from "./timeline-legend.js";
import { Scene } from "./timeline-scene.js";

/**
 * @typedef {{reveal: (id: string) => void, goTo: (element: HTMLElement) => void}} Sections
 * @typedef {HTMLElement & {on: (name: string, listener: (event: any) => void) => void}} Plot
 * @typedef {{react: (plot: HTMLElement, traces: object[], layout: object, config: object) => Promise<unknown>}} Plotly
 */

const CONFIG = { displayModeBar: false, scrollZoom: false, showTips: false, doubleClick: false };
const NEAR_MS = 120_000; // around a finding or an incident
const BURST_MS = 300; // moves that follow each other so quickly are one step for Back
const REST_MS = 200; // after which a picked moment is marked, because drawing takes longer than a key press
/** By which factor a move stretches the view, and by which share it shifts it. @type {Record<string, number[]>} */
const MOVES = { in: [0.5, 0], out: [2, 0], back: [1, -0.25], on: [1, 0.25] };
/** @type {Record<string, string>} */
const MOVE_KEYS = { ArrowLeft: "back", ArrowRight: "on", "+": "in", "=": "in", "-": "out" };

/** Plotly gives the end of a range as a number, or as a UTC time without the parts that are zero. @param {number | string} end */
function parseRangeEnd(end) {
  if (typeof end === "number") return end;
  return Date.parse(`${end.slice(0, 23).replace(" ", "T").padEnd(16, end.length < 12 ? "T00:00" : ":00")}Z`);
}

class Timeline {
  /** The most rows of findings that each lane has had. @type {Map<number, number>} */
  rows = new Map();
  /** The index of the chosen finding. @type {number | null} */
  current = null;
  /** @type {number | null} */
  moment = null;
  /** @type {Scene | null} */
  scene = null;
  address = "";
  movedAt = -Infinity;
  drawing = 0;
  marking = 0;

  /** @param {Plotly} plotly @param {import("./timeline-figure.js").Figure} figure @param {Sections} sections */
  constructor(plotly, figure, sections) {
    this.plotly = plotly;
    this.figure = figure;
    this.sections = sections;
    this.plot = /** @type {Plot} */ (byId("plot"));
    this.filters = new Filters(figure);
    this.view = figure.all;
  }

  async draw() {
    this.drawing = 0;
    const scene = new Scene(this.figure, this.filters, this.plot, this.view, this.rows);
    const traces = [
      ...drawDensity(scene),
      ...drawBars(scene),
      ...drawEvents(scene),
      ...drawFindings(scene, this.current),
      makeDecoration("axis", { mode: "markers", xaxis: "x2", x: [scene.since], y: [-100], marker: { opacity: 0 } }), // an axis needs a trace
    ];
    this.scene = scene;
    drawLegend(scene, traces);
    await this.plotly.react(this.plot, traces, buildLayout(scene, this.moment, listFirstFaultNotes(scene)), CONFIG);
    return traces.length;
  }

  drawSoon() {
    this.drawing ||= setTimeout(() => this.draw(), 15);
  }

  /** @param {number[]} range */
  show([from, to]) {
    const middle = (from + to) / 2;
    const half = Math.max((to - from) / 2, 5);
    const replace = performance.now() - this.movedAt < BURST_MS;
    this.movedAt = performance.now();
    const tab = findTab() || "none"; // a range alone would open the pane, which covers the plot in a narrow window
    navigate({ from: formatIso(Math.max(middle - half, 0)), to: formatIso(Math.min(middle + half, 1e14)), line: "", at: "", file: "", tab }, { replace });
  }

  /** @param {string} how @param {number} pivot The share of the axis that keeps its time. */
  move(how, pivot = 0.5) {
    const [factor, shift] = MOVES[how];
    const length = this.view[1] - this.view[0];
    const fixed = this.view[0] + length * (pivot + shift);
    this.show([fixed - length * factor * pivot, fixed + length * factor * (1 - pivot)]);
  }

  /** Choose a finding, and describe it below the plot. @param {number} index */
  choose(index) {
    const { number, severity, code, where, at, title } = this.figure.findings[index];
    this.current = index;
    byId("told").replaceChildren(`Finding f${number}, ${severity} ${code}, ${where}, ${formatMoment(at)}: ${title} `, makeButton("read it", () => this.read(index), "link"));
    this.drawSoon();
  }

  /** Go to the text of a finding. @param {number} index */
  read(index) {
    this.choose(index);
    this.sections.reveal(this.figure.findings[index].id);
  }

  /** Go from the text of a finding to its mark. @param {string} id */
  goToFinding(id) {
    const index = this.figure.findings.findIndex((finding) => String(finding.id) === id);
    if (index < 0) return;
    const finding = this.figure.findings[index];
    const [since, until] = this.view;
    const half = Math.min(until - since, NEAR_MS) / 2;
    if (!this.filters.showsFinding(finding)) this.changeFilters(() => this.filters.clear());
    if (finding.at < since || finding.at > until || until - since > NEAR_MS) this.show([finding.at - half, finding.at + half]);
    this.choose(index);
    this.sections.goTo(byId("timeline"));
    this.plot.focus({ preventScroll: true });
  }

  /** Choose the next or the previous finding. @param {number} by */
  step(by) {
    const { findings } = this.figure;
    const shown = [...findings.keys()].filter((index) => this.filters.showsFinding(findings[index])).sort((one, other) => findings[one].number - findings[other].number);
    if (!shown.length) return;
    const place = shown.indexOf(this.current ?? -1);
    const next = shown[(Math.max(place, by > 0 ? -1 : 0) + by + shown.length) % shown.length];
    const { at } = findings[next];
    const length = this.view[1] - this.view[0];
    if (at < this.view[0] + length * 0.05 || at > this.view[1] - length * 0.05) this.show([at - length / 2, at + length / 2]);
    this.choose(next);
  }

  /** @param {() => void} change */
  changeFilters(change) {
    change();
    this.rows.clear();
    this.filters.writeAddress();
  }

  /** Without a range in the address, the view is that of the chosen one of several incidents, or of the findings. */
  findFirstView() {
    const story = document.getElementById("overview") && findStory();
    const at = Date.parse(story?.dataset.at ?? "");
    /** @type {number[][]} */
    const knots = story && at ? JSON.parse(findAll(".time-chart [data-scale]", story)[0]?.dataset.scale ?? "[]") : [];
    if (knots.length === 2) return knots.map(([time]) => time); // the range of its chart, unless that has folds
    return at ? [at - NEAR_MS, at + NEAR_MS] : (this.figure.near ?? this.figure.all);
  }

  readAddress() {
    const address = JSON.stringify(["from", "to", "daemons", "resources", "hide", "incident"].map(readParameters));
    if (address === this.address) return;
    if (this.address) this.drawSoon();
    this.address = address;
    this.view = readRange() ?? this.findFirstView();
    this.filters.readAddress();
  }

  /** @param {number | null} moment */
  markMoment(moment) {
    if (moment === this.moment) return;
    const [since, until] = this.view;
    const half = (until - since) / 2;
    this.moment = moment;
    if (moment && !readRange() && (moment < since || moment > until)) this.view = [moment - half, moment + half];
    clearTimeout(this.marking);
    this.marking = setTimeout(() => this.drawSoon(), REST_MS);
  }

  /** @param {KeyboardEvent} event */
  followKey(event) {
    const { key } = event;
    if (event.ctrlKey || event.altKey || event.metaKey) return;
    if (key in MOVE_KEYS) this.move(MOVE_KEYS[key]);
    else if (key === "0" || key === "Home") this.show(this.figure.all);
    else if (key === "n" || key === "p") this.step(key === "n" ? 1 : -1);
    else if (key === "Enter" && this.current !== null) this.read(this.current);
    else return;
    event.preventDefault();
  }

  /** @param {WheelEvent} event */
  followWheel(event) {
    if (!(event.ctrlKey || event.shiftKey) || !this.scene) return;
    event.preventDefault();
    const pivot = (event.clientX - this.plot.getBoundingClientRect().left - this.scene.left) / this.scene.axisWidth;
    this.move((event.deltaY || event.deltaX) < 0 ? "in" : "out", Math.min(Math.max(pivot, 0), 1));
  }

  /** @param {{points: {customdata?: any[]}[]}} event */
  followClick({ points }) {
    const [kind, target, at] = points.map((point) => point.customdata).find(Boolean) ?? [];
    if (kind === "line") openLine(target, at);
    if (kind === "finding") {
      this.choose(target);
      openLine(this.figure.findings[target].place, this.figure.findings[target].at);
    }
    if (kind === "more") this.openCrowd(target);
  }

  /** Zoom in on findings that share a mark.  If they have the same time, go to the first. @param {number[]} indexes */
  openCrowd(indexes) {
    const times = indexes.map((index) => this.figure.findings[index].at);
    const [first, last] = [Math.min(...times), Math.max(...times)];
    if (last - first > 200) this.show([first - (last - first) / 4, last + (last - first) / 4]);
    else this.read(indexes[0]);
  }

  /** @param {HTMLElement} button */
  followTool(button) {
    const { range, move, step, filter, clear } = button.dataset;
    const what = CHOICES.find((one) => button.dataset[one]);
    if (range) this.show((range === "near" && this.figure.near) || this.figure.all);
    else if (move) this.move(move);
    else if (step) this.step(Number(step));
    else if (what) this.changeFilters(() => this.filters.choose(what, button.dataset[what] ?? ""));
    else if (filter) this.changeFilters(() => this.filters.press(button, button.getAttribute("aria-pressed") !== "true"));
    else if (clear) this.changeFilters(() => this.filters.clear());
  }

  connect() {
    const { plot } = this;
    byId("tools").hidden = false;
    for (const button of findAll("#tools button")) button.addEventListener("click", () => this.followTool(button));
    for (const button of findAll("button[data-finding]")) button.parentElement?.removeAttribute("hidden");
    document.addEventListener("click", (event) => this.goToFinding(findTarget(event, "button[data-finding]")?.dataset.finding ?? ""));
    plot.on("plotly_click", (event) => this.followClick(event));
    plot.on("plotly_relayout", (change) => {
      if ("xaxis.range[0]" in change) this.show([change["xaxis.range[0]"], change["xaxis.range[1]"]].map(parseRangeEnd));
    });
    // Plotly cancels the event with which the browser would move the focus.
    plot.addEventListener("pointerdown", () => plot.focus({ preventScroll: true }), true);
    plot.addEventListener("keydown", (event) => this.followKey(event));
    plot.addEventListener("wheel", (event) => this.followWheel(event), { passive: false });
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.drawSoon());
    new ResizeObserver(() => {
      if (!plot.clientWidth || plot.clientWidth === this.scene?.width) return;
      this.rows.clear();
      this.drawSoon();
    }).observe(plot);
  }
}

/** @param {Sections} sections */
export async function drawTimeline(sections) {
  const { Plotly: plotly } = /** @type {{Plotly?: Plotly}} */ (window);
  const source = document.getElementById("figure");
  if (!source || !plotly) return;
  const timeline = new Timeline(plotly, JSON.parse(source.textContent ?? ""), sections);
  followAddress(() => timeline.readAddress());
  followMoment((moment) => timeline.markMoment(moment));
  for (const button of findAll("[data-swatch]")) button.prepend(makeSwatch(timeline.figure, button.dataset.swatch ?? ""));
  const traces = await timeline.draw();
  timeline.connect();
  timeline.plot.dataset.drawn = String(traces);
}
