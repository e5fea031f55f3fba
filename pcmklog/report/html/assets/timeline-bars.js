/* The traces of the timeline for what lasted: states, outages, operations, missing logs and the density of lines. */
import { formatLoggedTime, joinTimes } from "./time.js";
import { isTick } from "./timeline-events.js";
import { HOVER, formatMoment, makeLabels, writeTooltip } from "./timeline-figure.js";

/**
 * @typedef {import("./timeline-scene.js").Scene} Scene
 * @typedef {import("./timeline-figure.js").Trace} Trace
 * @typedef {import("./timeline-figure.js").Bar} Bar
 */

const LINE_THICKNESS = 2;
const LANE_PADDING = 6; // pixels of a lane's height that its bars leave free
const LETTER_WIDTH = 5.6;
const BUCKETS = 200; // in a strip of the density

/** @param {Scene} scene @param {Bar} bar */
function describeBar(scene, { lane, since, until, look, labels, place, isEstimate, isCoarse }) {
  const [from, to] = [since, until].map((at) => formatLoggedTime(at, isCoarse || at % 1000 === 0));
  const head = `${scene.lanes[lane].label}: ${labels[0] ?? scene.figure.looks[look].words}`;
  return writeTooltip(scene, head, `${isEstimate ? "about " : ""}${joinTimes(from, to)}`, place);
}

/** @param {Scene} scene @param {string} look @param {Bar[]} bars @returns {Trace} */
function makeBars(scene, look, bars) {
  const { words, fill, outline, hatch } = scene.figure.looks[look];
  const least = (scene.length / scene.axisWidth) * (look === "fault" ? 5 : 2);
  /* Plotly draws a hatching in its own colours only if the whole trace has the same. */
  const paint = (/** @type {string} */ name) => (hatch ? scene.paint(name) : bars.map(({ colour }) => scene.paint(name, colour)));
  return {
    type: "bar",
    orientation: "h",
    name: words,
    meta: look,
    base: bars.map(({ since }) => since),
    x: bars.map(({ since, until }) => Math.max(until - since, least)),
    y: bars.map(({ lane }) => scene.lanes[lane].middle),
    width: bars.map(({ lane }) => (look === "running" ? LINE_THICKNESS : scene.lanes[lane].height - LANE_PADDING)),
    marker: {
      color: paint(fill),
      line: outline ? { width: 1, color: paint(outline) } : { width: 0 },
      pattern: hatch ? { shape: hatch, size: 6, solidity: 0.16, fgcolor: paint(outline || "surface"), bgcolor: paint(fill) } : {},
    },
    customdata: bars.map(({ place, since }) => ["line", place, since]),
    hovertext: bars.map((bar) => describeBar(scene, bar)),
    hovertemplate: HOVER,
  };
}

/** @param {Scene} scene @returns {Trace[]} */
export function drawDensity(scene) {
  const [whole, ...finer] = scene.figure.density;
  const strip = finer.find(({ began, step, nodes }) => nodes.length && began <= scene.since + 1 && began + BUCKETS * step >= scene.until - 1) ?? whole;
  if (!strip) return [];
  const most = Math.max(1, ...strip.nodes.flatMap(([, buckets]) => buckets.map(([, lines]) => lines)));
  return strip.nodes.flatMap(([node, buckets]) => {
    const lane = scene.lanes.find((one) => one.isShown && one.kind === "lines" && one.node === node);
    if (!lane) return [];
    const floor = lane.top + lane.height - 2;
    return ["lines", "severe"].flatMap((look, column) => {
      const corners = buckets.filter((bucket) => bucket[column + 1]).flatMap(([number, ...counts]) => {
        const [since, until] = [number, number + 1].map((edge) => strip.began + edge * strip.step);
        const level = floor - Math.max(2, (lane.height - 5) * Math.sqrt(counts[column] / most));
        const period = `in ${(strip.step / 1000).toPrecision(3)} s from ${formatMoment(since)}`;
        const text = writeTooltip(scene, scene.figure.nodes[node].name, `${counts[0].toLocaleString("en")} known lines, ${counts[1]} of them severe, ${period}`);
        return [[since, floor, text], [since, level, text], [until, level, text], [until, floor, text], [since, floor, text], [null, null, ""]];
      });
      const { words, fill } = scene.figure.looks[look];
      const colour = scene.paint(fill, scene.getColour(node));
      const [x, y, hovertext] = [0, 1, 2].map((part) => corners.map((corner) => corner[part]));
      const style = { mode: "lines", fill: "toself", hoveron: "points", line: { width: 0.5, color: colour }, fillcolor: colour };
      return corners.length ? [{ type: "scatter", name: words, meta: look, x, y, hovertext, hovertemplate: HOVER, ...style }] : [];
    });
  });
}

/** Return the longest label that fits into a bar, before the next tick. @param {Scene} scene @param {Bar} bar @param {number[]} ticks The times of those in its lane. */
function labelInside(scene, { lane, since, until, look, labels }, ticks) {
  const [from, to] = [Math.max(since, scene.since), Math.min(until, scene.until)];
  if (look === "running" || scene.toX(to) - scene.toX(from) < 4 * LETTER_WIDTH) return [];
  const edges = [from, ...ticks.filter((at) => at > from && at < to), to];
  for (const text of labels) {
    const x = edges.slice(0, -1).find((edge, place) => scene.toX(edges[place + 1]) - scene.toX(edge) > text.length * LETTER_WIDTH + 8);
    const colour = scene.paint(look === "fault" ? "on-solid" : look === "trouble" ? "fault-ink" : "ink-2");
    if (x !== undefined) return [{ x, y: scene.lanes[lane].middle, text, colour }];
  }
  return [];
}

/** @param {Scene} scene @returns {Trace[]} */
export function drawBars(scene) {
  const periods = scene.bars.filter(({ look }) => !isTick(look));
  const ticks = scene.lanes.map(() => /** @type {number[]} */ ([]));
  for (const { lane, since } of scene.bars.filter(({ look }) => isTick(look)).sort((one, other) => one.since - other.since)) ticks[lane].push(since);
  const traces = scene.figure.order.flatMap((look) => {
    const own = periods.filter((bar) => bar.look === look);
    return own.length ? [makeBars(scene, look, own)] : [];
  });
  return [...traces, makeLabels("text", periods.flatMap((bar) => labelInside(scene, bar, ticks[bar.lane])), 10)];
}
