/* Compare startups or shutdowns: copy the lanes of their charts into one chart, whose axis counts from their first steps.
   chart/layout/ has placed everything already, so the parts only move to the common axis. */
import { placeTime, readTime } from "./axes.js";
import { findAll, make } from "./dom.js";

/** @typedef {{id: string, chart: HTMLElement, began: number}} Source A chart, and the time of its first step. */
/** @typedef {number[][]} Knots Pairs of a time and a position in percent.  Stretches and folds alternate between them. */

const FOLD_WIDTH = 2.4; // percent, as in chart/layout/scale.py
const TICK_DISTANCE = 76; // pixels
const LABEL_GAP = 4; // pixels
const [SECOND, MINUTE, HOUR] = [1000, 60_000, 3_600_000];
const STEPS = [100, 200, 500, ...[SECOND, MINUTE].flatMap((unit) => [1, 2, 5, 10, 15, 30].map((count) => count * unit)), HOUR, 6 * HOUR, 24 * HOUR];
const KINDS = ["state", "operation", "waiting", "silent", "planned", "fault"];

/** @param {string} selector @param {Element} root */
const findOne = (selector, root) => findAll(selector, root)[0];

/** The knots of a chart, with times that count from its first step. @param {Source} source @returns {Knots} */
function readKnots({ chart, began }) {
  /** @type {Knots} */
  const knots = JSON.parse(findOne(".chart-plot", chart).dataset.scale ?? "");
  return knots.map(([at, x]) => [at - began, x]);
}

/** @param {Knots} knots */
const listStretches = (knots) => knots.flatMap(([at], place) => (place % 2 ? [] : [[at, knots[place + 1][0]]]));

/** Return a scale that folds only what no chart shows. @param {Knots[]} scales @returns {Knots} */
function joinScales(scales) {
  /** @type {number[][]} */
  const stretches = [];
  for (const [begin, end] of scales.flatMap(listStretches).sort((one, other) => one[0] - other[0])) {
    const last = stretches.at(-1);
    if (last && begin <= last[1]) last[1] = Math.max(last[1], end);
    else stretches.push([begin, end]);
  }
  const foldWidth = Math.min(FOLD_WIDTH, 50 / stretches.length);
  const percentPerMs = (100 - foldWidth * (stretches.length - 1)) / stretches.reduce((sum, [begin, end]) => sum + end - begin, 0);
  let x = -foldWidth;
  return stretches.flatMap(([begin, end]) => {
    const left = x + foldWidth;
    x = left + (end - begin) * percentPerMs;
    return [[begin, left], [end, x]];
  });
}

/** `+1 min 30 s` @param {number} ms */
function formatOffset(ms) {
  const length = Math.abs(ms);
  const counts = { h: Math.floor(length / HOUR), min: Math.floor((length % HOUR) / MINUTE), s: (length % MINUTE) / SECOND };
  const parts = Object.entries(counts).flatMap(([unit, count]) => (count ? [`${count} ${unit}`] : []));
  return ms ? `${ms < 0 ? "−" : "+"}${parts.join(" ")}` : "0";
}

/** @param {string} className @param {number} left @param {number} [right] */
function makePlaced(className, left, right) {
  const element = make("span", className);
  element.style.left = `${left}%`;
  if (right !== undefined) element.style.width = `${right - left}%`;
  return element;
}

/** @param {HTMLElement} chart @param {Knots} knots */
function drawAxis(chart, knots) {
  const [axis, back] = [findOne(".chart-axis .chart-track", chart), findOne(".chart-back", chart)];
  const pixelsPerMs = (axis.clientWidth * (knots[1][1] - knots[0][1])) / (100 * (knots[1][0] - knots[0][0]));
  const step = STEPS.find((one) => one * pixelsPerMs >= TICK_DISTANCE) ?? Math.max(...STEPS);
  axis.replaceChildren();
  back.replaceChildren();
  let free = 0;
  for (const [begin, end] of listStretches(knots)) {
    for (let at = Math.ceil(begin / step) * step; at <= end; at += step) {
      const x = placeTime(knots, at);
      back.append(makePlaced(at ? "chart-grid" : "chart-grid is-origin", x));
      const isFree = x > free && x < 97;
      if (isFree) axis.append(Object.assign(makePlaced("chart-tick", x), { textContent: formatOffset(at) }));
      if (isFree) free = x + (90 * TICK_DISTANCE) / axis.clientWidth;
    }
  }
  for (let place = 1; place < knots.length - 1; place += 2) {
    const [[begin, left], [end, right]] = knots.slice(place);
    const length = formatOffset(Math.ceil((end - begin) / SECOND) * SECOND).slice(1);
    back.append(Object.assign(makePlaced("chart-fold", left, right), { title: `${length} skipped` }));
  }
}

/** Return a copy of a chart's lane on another scale. @param {Source} source @param {Knots} knots */
function moveLane(source, knots) {
  const own = readKnots(source);
  const move = (/** @type {number} */ x) => Number(placeTime(knots, readTime(own, x)).toFixed(2));
  const lane = /** @type {HTMLElement} */ (findOne(".chart-lane", source.chart).cloneNode(true));
  for (const part of findAll(".chart-track > *", lane)) {
    const left = Number(/([\d.]+)%/u.exec(part.style.left)?.[1] ?? 0);
    if (part.style.width) part.style.width = `${move(left + parseFloat(part.style.width)) - move(left)}%`;
    part.style.left = part.style.left.replace(/[\d.]+%/u, `${move(left)}%`);
  }
  const outside = [makePlaced("", 0, move(0)), makePlaced("", move(100), 100)];
  for (const part of outside) part.title = `This time is outside the chart of ${source.id}.`;
  lane.append(make("div", "chart-beyond", ...outside));
  return lane;
}

/** Hide the labels that no longer fit.  Their bars keep the tooltips. @param {HTMLElement} track */
function hideCrowdedLabels(track) {
  const area = track.getBoundingClientRect();
  const labels = findAll(".chart-label", track).filter((label) => label.offsetWidth);
  labels.sort((one, other) => Number(other.matches(".is-fault")) - Number(one.matches(".is-fault")));
  /** @type {DOMRect[]} */
  const taken = [];
  for (const label of labels) {
    const box = label.getBoundingClientRect();
    const overlaps = (/** @type {DOMRect} */ other) => other.left < box.right + LABEL_GAP && other.right > box.left - LABEL_GAP;
    const contains = (/** @type {DOMRect} */ other) => other.left <= box.left && box.right <= other.right;
    const measure = (/** @type {string} */ selector) => findAll(selector, track).map((bar) => bar.getBoundingClientRect());
    const kind = KINDS.find((one) => label.classList.contains(`in-${one}`));
    const coversBar = label.matches(".in-beside:not(.is-fault)") && measure(".as-operation, .as-waiting, .as-fault").some(overlaps);
    const fits = kind ? measure(`.as-${kind}`).some(contains) : contains(area) && !coversBar;
    if (fits && !taken.some(overlaps)) taken.push(box);
    else label.style.visibility = "hidden";
  }
}

/** Replace the content of `holder` with a chart of several sequences. @param {HTMLElement} holder @param {Source[]} sources */
export function drawComparison(holder, sources) {
  const knots = joinScales(sources.map(readKnots));
  const ids = sources.map(({ id }) => id);
  const chart = /** @type {HTMLElement} */ (sources[0].chart.cloneNode(true));
  const title = `${new Intl.ListFormat("en").format(ids)}, aligned at the first step of the cluster software`;
  chart.dataset.chart = ids.join("-");
  findOne(".chart-title", chart).textContent = title;
  findOne(".chart-scroll", chart).setAttribute("aria-label", `Chart: ${title}`);
  const entries = new Map(sources.flatMap((source) => findAll(".chart-legend li", source.chart)).map((entry) => [entry.textContent, entry]));
  chart.querySelector(".chart-legend")?.replaceChildren(...[...entries.values()].map((entry) => entry.cloneNode(true)));
  for (const name of ["--names-s", "--names-m", "--names-l"]) {
    const widths = sources.map((source) => parseFloat(findOne(".chart-body", source.chart).style.getPropertyValue(name)));
    findOne(".chart-body", chart).style.setProperty(name, `${Math.max(...widths)}px`);
  }
  const plot = findOne(".chart-plot", chart);
  plot.removeAttribute("data-scale"); // its times are not those of one clock
  plot.classList.remove("has-moment");
  Object.assign(findOne(".chart-axis .chart-name", chart), { textContent: "Relative time", title: "" });
  findOne(".chart-lanes", chart).replaceChildren(make("div", "chart-back"), ...sources.map((source) => moveLane(source, knots)));
  holder.replaceChildren(chart);
  if (!plot.clientWidth) return; // the section is closed
  drawAxis(chart, knots);
  const tidy = (/** @type {Element} */ root) => findAll(".chart-track", root).forEach(hideCrowdedLabels);
  tidy(chart);
  for (const details of findAll("details", chart)) details.addEventListener("toggle", () => tidy(details));
}
