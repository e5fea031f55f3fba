/* The traces of the timeline for its events, which are those that `pcmklog timeline` prints. */
import { formatLoggedTime, joinTimes } from "./time.js";
import { makeLabels, makeMarks, measureText, writeTooltip } from "./timeline-figure.js";

/**
 * @typedef {import("./timeline-scene.js").Scene} Scene
 * @typedef {import("./timeline-figure.js").Trace} Trace
 * @typedef {import("./timeline-figure.js").Bar} Bar
 */

const MAX_TICKS = 1500; // of one look near the view; beyond that, those on the same spot share a mark
const SPOT_WIDTH = 4; // pixels
const MAX_LISTED = 6; // events in one tooltip
const SERVICE_TICK_SIZE = 4; // a longer one would hide a short outage
const LABEL_SIZE = 10;
const LABEL_GAP = 14; // pixels
/** @type {Record<string, {symbol: string, size: number, width: number}>} */
const MARKERS = {
  event: { symbol: "line-ns", size: 9, width: 2 },
  failure: { symbol: "line-ns", size: 11, width: 3 },
  unfenced: { symbol: "x-thin", size: 8, width: 2 },
  fenced: { symbol: "triangle-down", size: 11, width: 1 },
};

/** @param {string} look */
export const isTick = (look) => look in MARKERS;

/** @param {Bar} tick */
function formatWhen({ since, until, isEstimate, isCoarse }) {
  return `${isEstimate ? "about " : ""}${joinTimes(formatLoggedTime(since, isCoarse), formatLoggedTime(until, isCoarse))}`;
}

/** Return the ticks of a lane that are drawn on the same spot, for each spot. @param {Scene} scene @param {Bar[]} ticks */
function groupBySpot(scene, ticks) {
  /** @type {Map<string, Bar[]>} */
  const spots = new Map();
  for (const tick of ticks) {
    const key = `${tick.lane} ${Math.floor(scene.toX(tick.since) / SPOT_WIDTH)}`;
    if (!spots.has(key)) spots.set(key, []);
    spots.get(key)?.push(tick);
  }
  return [...spots.values()];
}

/** The tooltip also lists the other events on the same spot, because the pointer finds only one. @param {Scene} scene @param {Bar} tick @param {Bar[]} spot */
function placeTick(scene, tick, spot) {
  const others = spot.slice(0, MAX_LISTED).filter((other) => other !== tick);
  const lines = others.map((other) => `Also at ${formatWhen(other).replace(/\d{4}-\d\d-\d\d /gu, "")}: ${other.labels[0] ?? ""}`);
  const further = spot.length - others.length - 1;
  if (further > 0) lines.push(`Zoom in to see ${further} more.`);
  const text = writeTooltip(scene, tick.labels[0] ?? "Event", formatWhen(tick), tick.place, ...lines);
  return { x: tick.since, y: scene.lanes[tick.lane].middle, data: ["line", tick.place, tick.since, tick.entry], text, tick };
}

/** Return a label after each tick that has room for one, in the lanes without labelled bars. @param {Scene} scene @param {Bar[]} ticks */
function labelTicks(scene, ticks) {
  const shown = ticks.filter(({ lane, since }) => scene.isInView(since) && ["fencing", "administration"].includes(scene.lanes[lane].kind));
  shown.sort((one, other) => one.lane - other.lane || one.since - other.since);
  return shown.flatMap(({ lane, since, look, labels }, place) => {
    const next = shown[place + 1];
    const room = (next?.lane === lane ? scene.toX(next.since) : scene.axisWidth) - scene.toX(since) - LABEL_GAP;
    const text = room > 0 && labels.find((one) => measureText(one, LABEL_SIZE) <= room);
    const colour = scene.paint(look === "event" ? "ink-2" : "fault-ink");
    return text ? [{ x: scene.toTime(scene.toX(since) + 3), y: scene.lanes[lane].middle, text, colour }] : [];
  });
}

/** @param {Scene} scene @returns {Trace[]} */
export function drawEvents(scene) {
  const ticks = scene.bars.filter(({ look }) => isTick(look));
  const spots = groupBySpot(scene, ticks);
  const traces = Object.entries(MARKERS).flatMap(([look, { symbol, size, width }]) => {
    const isCrowded = ticks.filter((tick) => tick.look === look).length > MAX_TICKS;
    const marks = spots.flatMap((spot) => {
      const own = spot.filter((tick) => tick.look === look);
      return (isCrowded ? own.slice(0, 1) : own).map((tick) => placeTick(scene, tick, spot));
    });
    const color = marks.map(({ tick }) => scene.paint(scene.figure.looks[look].fill, tick.colour));
    const sizes = marks.map(({ tick }) => (look === "event" && scene.lanes[tick.lane].kind === "service" ? SERVICE_TICK_SIZE : size));
    return marks.length ? [makeMarks(scene.figure, look, marks, { symbol, size: sizes, color, opacity: 1, line: { width, color } })] : [];
  });
  return [...traces, makeLabels("event labels", labelTicks(scene, ticks), LABEL_SIZE)];
}
