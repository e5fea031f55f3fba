/* The traces of the timeline for what happened at one time: new memberships, steps, key events, changes and fencing. */
import { HOVER, formatMoment, makeDecoration, makeLabels, makeMarks, measureText, writeTooltip } from "./timeline-figure.js";

/**
 * @typedef {import("./timeline-scene.js").Scene} Scene
 * @typedef {import("./timeline-figure.js").Trace} Trace
 * @typedef {import("./timeline-figure.js").Mark} Mark
 * @typedef {import("./timeline-figure.js").Fencing} Fencing
 * @typedef {{at: number, until: number, times: number, node: string, daemon: string, title: string, said: string, place: string}} KeyEvent
 */

const MAX_RING_LINES = 60;
const MAX_MARKS = 1500;
const SAME_ATTEMPTS_PX = 120;
const MARKERS = { step: { symbol: "line-ns", size: 9 }, event: { symbol: "circle", size: 7 }, edit: { symbol: "square", size: 7 } };
const ARROW_HEADS = { fencing: "circle-open", unfenced: "x", fenced: "triangle-right" };

/** @param {Scene} scene @param {string} look */
const paintLook = (scene, look) => scene.paint(scene.figure.looks[look].fill);

/** @param {Scene} scene @returns {Trace[]} */
export function drawMemberships(scene) {
  const lane = scene.lanes.find((one) => one.kind === "rings" && one.isShown);
  if (!lane) return [];
  const { rings, ring_sources: sources } = scene.figure;
  const marks = rings.map(([x, lines], index) => ({ x, y: lane.middle, data: ["line", sources[index], x], text: writeTooltip(scene, ...lines) }));
  const seen = marks.filter(({ x }) => scene.isInView(x));
  const lines = makeDecoration("ring", {
    mode: "lines",
    x: seen.flatMap(({ x }) => [x, x, null]),
    y: seen.flatMap(() => [lane.middle, scene.height, null]),
    line: { width: 1, dash: "dot", color: paintLook(scene, "ring") },
    opacity: 0.55,
  });
  const diamonds = makeMarks(scene.figure, "ring", marks, { symbol: "diamond-tall", size: 11, color: paintLook(scene, "ring") });
  return seen.length <= MAX_RING_LINES ? [lines, diamonds] : [diamonds];
}

/** Return the key events that the page's log has, by lane. @param {import("./timeline-figure.js").Figure} figure @param {KeyEvent[]} events */
export function groupKeyEvents(figure, events) {
  const lanes = new Map(figure.lanes.flatMap((lane, index) => (lane.kind === "life" ? [[`${figure.nodes[lane.node].name} ${lane.label}`, index]] : [])));
  /** @type {Map<number, Mark[]>} */
  const byLane = new Map([...lanes.values()].map((lane) => [lane, []]));
  for (const { at, until, times, node, daemon, title, said, place } of events) {
    const lane = lanes.get(`${node} ${daemon}`) ?? -1;
    byLane.get(lane)?.push([lane, at, until, times, "event", title, said, place]);
  }
  return byLane;
}

/** Return the marks.  One that stands for several comes apart if the view is near enough. @param {Scene} scene @param {Map<number, Mark[]>} singles */
function separateMarks(scene, singles) {
  const { marks } = scene.figure;
  const replaced = new Set();
  /** @type {Set<Mark>} */
  const found = new Set();
  for (const mark of marks.filter(([, at, until, times, look]) => times > 1 && look === "event" && until > at && scene.isNear(at, until))) {
    const [lane, since, until, times] = mark;
    const own = (singles.get(lane) ?? []).filter(([, at]) => at >= since && at <= until);
    if (own.reduce((sum, one) => sum + one[3], 0) < times) continue; // the page does not have all of them
    replaced.add(mark);
    for (const one of own.filter(([, at]) => scene.isNear(at))) found.add(one);
    if (found.size > MAX_MARKS) return marks;
  }
  return [...marks.filter((mark) => !replaced.has(mark)), ...found];
}

/** @param {Scene} scene @param {Mark} mark */
function placeMark(scene, [index, at, until, times, look, title, said, place]) {
  const { node, label, middle } = scene.lanes[index];
  const isShared = times > 1;
  const logged = look === "step" && scene.figure.moved_steps.includes(at) ? at - (at % 1000) : at;
  const where = `${scene.figure.nodes[node]?.name ?? "cluster"}, ${label}, ${formatMoment(logged)}${isShared ? ` to ${formatMoment(until)}` : ""}`;
  const text = writeTooltip(scene, isShared ? `${times}× ${title}` : title, where, said, place);
  return { x: at, y: middle, data: ["line", place, at], text, isShared, colour: scene.getColour(node) };
}

/** @param {Scene} scene @param {Map<number, Mark[]>} singles @returns {Trace[]} */
export function drawEvents(scene, singles) {
  const shown = separateMarks(scene, singles).filter(([lane]) => scene.lanes[lane].isShown);
  return Object.entries(MARKERS).flatMap(([look, { symbol, size }]) => {
    const marks = scene.filters.hidden.show.has(look) ? [] : shown.filter((mark) => mark[4] === look).map((mark) => placeMark(scene, mark));
    const line = {
      width: marks.map(({ isShared }) => (isShared ? 3 : 1.4)),
      color: marks.map(({ colour }) => scene.paint(scene.figure.looks[look].fill, colour)),
    };
    const marker = { symbol, size: marks.map(({ isShared }) => (isShared ? 10 : size)), color: scene.paint("surface"), line };
    return marks.length ? [makeMarks(scene.figure, look, marks, marker)] : [];
  });
}

/** Return the labels above the arrows.  Equal attempts in a row share one, and none covers another. @param {Scene} scene @param {Fencing[]} arrows */
function labelFencing(scene, arrows) {
  const attempts = arrows.map(({ points: [[since, lane], [until]], text, look }) => ({ lane, since, until, text, look, count: 1 }));
  /** @type {typeof attempts} */
  const runs = [];
  for (const attempt of attempts.sort((one, other) => one.lane - other.lane || one.since - other.since)) {
    const last = runs.at(-1);
    const isRepeated = last?.lane === attempt.lane && last.text === attempt.text && scene.toX(attempt.since) - scene.toX(last.until) < SAME_ATTEMPTS_PX;
    if (isRepeated) Object.assign(last, { until: attempt.until, count: last.count + 1 });
    else runs.push(attempt);
  }
  /** @type {{lane: number, left: number, right: number}[]} */
  const taken = [];
  return runs.flatMap(({ lane, since, until, text, look, count }) => {
    const words = count > 1 ? `${text} ${count} times` : text;
    const width = measureText(words, 11) + 12;
    const isFree = (/** @type {number} */ x) => !taken.some((other) => other.lane === lane && x < other.right && x + width > other.left);
    const left = [scene.toX(since), scene.toX(until), scene.toX(since) - width].map((x) => Math.max(0, Math.min(x, scene.axisWidth - width))).find(isFree);
    if (left === undefined) return [];
    taken.push({ lane, left, right: left + width });
    return [{ x: scene.toTime(left), y: scene.lanes[lane].middle - 6, text: words, colour: paintLook(scene, look) }];
  });
}

/** Each attempt is an arrow on the lane of its target, from the request to the result. @param {Scene} scene @returns {Trace[]} */
export function drawFencing(scene) {
  const arrows = scene.figure.fencing.filter(({ points: [[since, lane], [until]] }) => scene.lanes[lane].isShown && scene.isInView(since, until));
  const traces = Object.entries(ARROW_HEADS).flatMap(([look, head]) => {
    const own = arrows.filter((arrow) => arrow.look === look);
    const listPoints = (/** @type {(point: number[], arrow: Fencing) => unknown} */ read) => own.flatMap((arrow) => [...arrow.points.map((point) => read(point, arrow)), null]);
    const color = paintLook(scene, look);
    const trace = {
      type: "scatter",
      mode: "lines+markers",
      name: scene.figure.looks[look].words,
      meta: look,
      x: listPoints(([at]) => at),
      y: listPoints(([, lane]) => scene.lanes[lane].middle + 7),
      line: { color, width: 2, dash: look === "fenced" ? "solid" : "dot" },
      marker: { symbol: own.flatMap(() => ["circle", head, "circle"]), size: own.flatMap(() => [4, 11, 0]), color, opacity: 1, line: { width: 0 } },
      customdata: listPoints(([at], arrow) => ["line", arrow.place, at]),
      hovertext: listPoints(([at], arrow) => writeTooltip(scene, arrow.text, formatMoment(at), arrow.told)),
      hovertemplate: HOVER,
    };
    return own.length ? [trace] : [];
  });
  return [...traces, makeLabels("fencing words", labelFencing(scene, arrows), 11)];
}
