/* The traces of the timeline for what lasted: states, runs, failed operations, missing logs and the density of lines. */
import { HOVER, formatMoment, makeLabels, writeTooltip } from "./timeline-figure.js";

/**
 * @typedef {import("./timeline-scene.js").Scene} Scene
 * @typedef {import("./timeline-figure.js").Trace} Trace
 * @typedef {{since: number, until: number, y: number, thickness: number, colour: number, text: string, source?: string, label?: string}} Box
 */

/** @type {Record<string, number>} */
const THICKNESS = { band: 14, service: 12, resource: 11, life: 9 };
const LINE_THICKNESS = 3;
const LETTER_WIDTH = 5.4;
const BUCKETS = 200; // in a strip of the density

/** @param {Scene} scene @param {string} look @param {Box[]} boxes @returns {Trace} */
function makeBars(scene, look, boxes) {
  const { words, fill, outline, hatch } = scene.figure.looks[look];
  const least = (scene.length / scene.axisWidth) * (look === "failed" ? 4 : 2);
  /* Plotly draws a hatching in its own colours only if the whole trace has the same. */
  const paint = (/** @type {string} */ name) => (hatch ? scene.paint(name) : boxes.map(({ colour }) => scene.paint(name, colour)));
  return {
    type: "bar",
    orientation: "h",
    name: words,
    meta: look,
    base: boxes.map(({ since }) => since),
    x: boxes.map(({ since, until }) => Math.max(until - since, least)),
    y: boxes.map(({ y }) => y),
    width: boxes.map(({ thickness }) => thickness),
    marker: {
      color: paint(fill),
      line: outline ? { width: 1, color: paint(outline) } : { width: 0 },
      pattern: hatch ? { shape: hatch, size: 6, solidity: 0.16, fgcolor: paint(outline || "surface"), bgcolor: paint(fill) } : {},
    },
    customdata: boxes.map(({ source = "", since }) => ["line", source, since]),
    hovertext: boxes.map(({ text }) => text),
    hovertemplate: HOVER,
  };
}

/** The periods without logs, across the lanes of their nodes. @param {Scene} scene @returns {Trace[]} */
export function drawHoles(scene) {
  const boxes = scene.figure.holes.flatMap(([node, since, until, words]) => {
    const own = scene.lanes.filter((lane) => lane.isShown && lane.node === node && lane.kind !== "name");
    const text = writeTooltip(scene, `${scene.figure.nodes[node].name}: ${words}`, `${formatMoment(since)} to ${formatMoment(until)}`);
    const groups = [false, true].map((isDensity) => own.filter((lane) => (lane.kind === "lines") === isDensity));
    return groups.filter((lanes) => lanes.length).map((lanes) => {
      const [{ top }, last] = [lanes[0], lanes[lanes.length - 1]];
      const bottom = last.top + last.height;
      return { since, until, y: (top + bottom) / 2, thickness: bottom - top - 2, colour: 0, text };
    });
  });
  return boxes.length ? [makeBars(scene, "hole", boxes)] : [];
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

/** Yield each bar with its look.  A daemon is a line, and only its end shows how it ended. @param {Scene} scene @returns {Generator<[string, Box]>} */
function* listBoxes(scene) {
  const { bars, sources, bar_colours: colours } = scene.figure;
  for (const [index, [place, since, until, look, label, [head, ...lines]]] of bars.entries()) {
    const { isShown, kind, middle } = scene.lanes[place];
    if (!isShown || !scene.isNear(since, until) || (look === "unknown" && kind !== "life")) continue;
    const [begin, end] = sources[index];
    const text = writeTooltip(scene, head, `${formatMoment(since)} to ${formatMoment(until)}`, ...lines);
    const box = { since, until, source: begin || end, label, y: middle, thickness: THICKNESS[kind], colour: colours[index], text };
    if (look === "dc") yield [look, { ...box, y: middle + 6, thickness: 2 }];
    else if (kind !== "life" || look === "unknown") yield [look, box];
    else {
      const ending = look === "running" ? until : Math.max(since, until - scene.length / 100);
      yield ["running", { ...box, until: ending, thickness: LINE_THICKNESS }];
      if (look !== "running") yield [look, { ...box, since: ending, source: end }];
    }
  }
}

/** The labels of failed operations, after their bars where no other is. @param {Scene} scene @param {Box[]} boxes */
function labelFailures(scene, boxes) {
  /** @type {Map<number, number>} */
  const free = new Map();
  return boxes.filter(({ until }) => scene.isInView(until)).sort((one, other) => other.until - one.until).flatMap(({ since, until, y, label = "" }) => {
    const left = Math.max(scene.toX(until), scene.toX(since) + 4);
    const fits = left + label.length * LETTER_WIDTH + 8 < (free.get(y) ?? scene.axisWidth);
    free.set(y, scene.toX(since));
    return fits ? [{ x: scene.toTime(left), y, text: label, colour: scene.paint("fault-ink") }] : [];
  });
}

/** The label inside a bar, or its first part, if there is room. @param {Scene} scene @param {Box} box */
function labelInside(scene, { since, until, y, label = "" }) {
  const x = Math.max(since, scene.since);
  const room = scene.toX(Math.min(until, scene.until)) - scene.toX(x);
  const text = [label, label.split(",")[0]].find((one) => one && one.length * LETTER_WIDTH + 8 < room);
  return text ? [{ x, y, text, colour: scene.paint("ink-2") }] : [];
}

/** @param {Scene} scene @returns {Trace[]} */
export function drawBars(scene) {
  /** @type {Map<string, Box[]>} */
  const byLook = new Map(scene.figure.order.map((look) => [look, []]));
  for (const [look, box] of listBoxes(scene)) byLook.get(look)?.push(box);
  const used = [...byLook].filter(([, boxes]) => boxes.length);
  const labels = used.flatMap(([look, boxes]) => (look === "failed" ? labelFailures(scene, boxes) : boxes.flatMap((box) => labelInside(scene, box))));
  return [...used.map(([look, boxes]) => makeBars(scene, look, boxes)), makeLabels("text", labels, 10)];
}
