/* The traces of the timeline for findings.  Their shape and colour show the severity. */
import { SEVERITIES, formatMoment, makeDecoration, makeMarks, writeTooltip } from "./timeline-figure.js";
import { MAX_ROWS, ROW_HEIGHT } from "./timeline-scene.js";

/**
 * @typedef {import("./timeline-scene.js").Scene} Scene
 * @typedef {import("./timeline-scene.js").PlacedFinding} PlacedFinding
 * @typedef {import("./timeline-figure.js").Trace} Trace
 */

/** @type {Record<string, {symbol: string, size: number}>} */
const SYMBOLS = {
  critical: { symbol: "octagon", size: 20 },
  error: { symbol: "square", size: 17 },
  warning: { symbol: "diamond", size: 23 },
  info: { symbol: "circle", size: 18 },
};
const MAX_NAMED = 60;
const NOTE_DISTANCES = [40, 62, 84]; // pixels to the left of a first fault that have to be free for its note

/** @param {Scene} scene @param {number} lane @param {number} row */
const findY = (scene, lane, row) => scene.lanes[lane].top + (row + 0.5) * ROW_HEIGHT;

/** The lines to the ends of findings that last. @param {Scene} scene @param {PlacedFinding[]} placed @param {string} color */
function drawSpans(scene, placed, color) {
  const lasting = placed.filter(({ finding }) => finding.until > finding.at);
  const trace = makeDecoration("span", {
    mode: "lines+markers",
    opacity: 0.6,
    line: { width: 3, color },
    x: lasting.flatMap(({ finding }) => [finding.at, finding.until, null]),
    y: lasting.flatMap(({ finding, row }) => [findY(scene, finding.lane, row), findY(scene, finding.lane, row), null]),
    marker: { symbol: "line-ns", size: lasting.flatMap(() => [0, 11, 0]), line: { width: 3, color } },
  });
  return lasting.length ? [trace] : [];
}

/** @param {Scene} scene @param {PlacedFinding} placed */
function placeMark(scene, { finding, index, row }) {
  const { number, severity, code, rank, where, at, until } = finding;
  const head = `f${number} ${severity} ${code}${rank ? `, first fault ${rank}` : ""}`;
  const when = `${where}, ${formatMoment(at)}${until > at ? ` to ${formatMoment(until)}` : ""}`;
  const text = writeTooltip(scene, head, when, finding.title, finding.message, finding.place, "Click to open its line");
  return { x: at, y: findY(scene, finding.lane, row), data: ["finding", index], text };
}

/** @param {Scene} scene @param {string} severity @param {PlacedFinding[]} placed @param {string} color @returns {Trace} */
function drawNumbers(scene, severity, placed, color) {
  const findings = placed.map(({ finding }) => finding);
  const line = { width: findings.map(({ rank }) => (rank ? 2.5 : 1)), color: findings.map(({ rank }) => scene.paint(rank ? "ink" : "surface")) };
  return {
    ...makeMarks(scene.figure, severity, placed.map((one) => placeMark(scene, one)), { ...SYMBOLS[severity], color, opacity: 1, line }),
    mode: "markers+text",
    text: findings.map(({ number }) => `<b>f${number}</b>`),
    textposition: "middle center",
    textfont: { color: scene.paint("on-solid"), size: findings.map(({ number }) => (number > 99 ? 7 : number > 9 ? 8 : 10)) },
  };
}

/** The marks that count the findings without a row. @param {Scene} scene @returns {Trace[]} */
function drawCrowds(scene) {
  const crowds = scene.crowds.filter(({ lane }) => scene.lanes[lane].isShown);
  const marks = crowds.map(({ lane, indexes }) => {
    const findings = indexes.map((index) => scene.figure.findings[index]);
    const names = findings.map(({ number }) => number).sort((one, other) => one - other).slice(0, MAX_NAMED).map((n) => `f${n}`);
    const text = writeTooltip(scene, `${indexes.length} more findings`, names.join(", "), "Click to zoom in");
    return { x: findings[0].at, y: findY(scene, lane, MAX_ROWS), data: ["more", indexes], text };
  });
  const trace = {
    ...makeMarks(scene.figure, "event", marks, { symbol: "square", size: 20, color: scene.paint("sunken"), line: { width: 1, color: scene.paint("ink-3") } }),
    name: "",
    mode: "markers+text",
    text: crowds.map(({ indexes }) => `+${indexes.length}`),
    textposition: "middle center",
    textfont: { size: 9, color: scene.paint("ink") },
  };
  return crowds.length ? [trace] : [];
}

/** @param {Scene} scene @param {number | null} current The index of the finding that the reader has chosen. @returns {Trace[]} */
export function drawFindings(scene, current) {
  const ink = scene.paint("ink");
  const ring = scene.findings.filter(({ index }) => index === current).map(({ finding, row }) => {
    const marker = { symbol: "circle-open", size: 30, color: ink, line: { width: 2, color: ink } };
    return makeDecoration("chosen", { mode: "markers", x: [finding.at], y: [findY(scene, finding.lane, row)], marker });
  });
  const groups = [...SEVERITIES].reverse().flatMap((severity) => {
    const placed = scene.findings.filter(({ finding }) => finding.severity === severity);
    return placed.length ? [{ severity, placed, color: scene.paint(scene.figure.looks[severity].fill) }] : [];
  });
  return [
    ...ring,
    ...groups.flatMap(({ placed, color }) => drawSpans(scene, placed, color)),
    ...groups.map(({ severity, placed, color }) => drawNumbers(scene, severity, placed, color)),
    ...drawCrowds(scene),
  ];
}

/** The annotations that name the first faults, where there is room. @param {Scene} scene */
export function listFirstFaultNotes(scene) {
  const hasRoom = (/** @type {PlacedFinding} */ { finding, row, x }) => x > 96 && NOTE_DISTANCES.every((left) => scene.isFree(finding.lane, row, x - left));
  return scene.findings.filter((one) => one.finding.rank && hasRoom(one)).map(({ finding, row }) => ({
    x: finding.at,
    y: findY(scene, finding.lane, row),
    xanchor: "right",
    xshift: -13,
    text: `first fault ${finding.rank}`,
    showarrow: false,
    bgcolor: scene.paint("surface"),
    borderpad: 1,
    font: { size: 11, color: scene.paint("ink") },
  }));
}
