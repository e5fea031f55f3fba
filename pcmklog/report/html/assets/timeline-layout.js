/* Plotly's layout of the timeline: its axes, the names of the nodes, and the line of the picked moment. */
import { ZONE, formatTime } from "./time.js";
import { cutText, escapeText, fitText } from "./timeline-figure.js";
import { NODE_GAP, RIGHT_MARGIN } from "./timeline-scene.js";

/** @typedef {import("./timeline-scene.js").Scene} Scene */

const [SECOND, MINUTE, HOUR, DAY] = [1000, 60_000, 3_600_000, 86_400_000];
const STEPS = [
  1, 2, 5, 10, 20, 50, 100, 200, 500,
  ...[SECOND, MINUTE].flatMap((unit) => [1, 2, 5, 10, 15, 30].map((count) => count * unit)),
  ...[1, 2, 6, 12, 24].map((count) => count * HOUR),
];
const DATE_WIDTH = 120; // pixels from the left edge in which a tick's label would touch the date
const CLEAR = "rgba(0,0,0,0)";

/** Round times in view and a screen to each side.  A new day shows its date. @param {Scene} scene */
function listTicks(scene) {
  const most = Math.max(2, Math.floor(scene.axisWidth / (scene.isNarrow ? 74 : 96)));
  const step = STEPS.find((one) => scene.length / one <= most) ?? Math.ceil(scene.length / most / DAY) * DAY;
  const [tickvals, ticktext] = [/** @type {number[]} */ ([]), /** @type {string[]} */ ([])];
  let day = "";
  for (let at = Math.ceil((scene.since - scene.length) / step) * step; at < scene.until + scene.length; at += step) {
    const [date, clock] = formatTime(at).split(" ");
    const isNewDay = date !== day && at >= scene.since;
    const text = step >= DAY || (isNewDay && day) ? date.slice(5) : clock.slice(0, step >= MINUTE ? 5 : step >= SECOND ? 8 : 12);
    if (isNewDay) day = date;
    tickvals.push(at);
    ticktext.push(at >= scene.since && scene.left + scene.toX(at) < DATE_WIDTH ? "" : text);
  }
  return { tickvals, ticktext };
}

/** The names of the nodes, and the date above them. @param {Scene} scene */
function listHeadings(scene) {
  const { paint, fontSize } = scene;
  const most = Math.floor((scene.width - 32) / 7);
  const atLeftEdge = { xref: "paper", x: 0, xanchor: "left", xshift: 4 - scene.left, showarrow: false };
  const names = scene.lanes.filter((lane) => lane.isShown && lane.kind === "name").map((lane) => {
    const node = scene.figure.nodes[lane.node];
    const name = cutText(lane.label, most);
    const swatch = node ? `<span style="color:${paint("node", node.colour)}">■</span> ` : "";
    const hasNote = node?.note && name.length + node.note.length < most - 2;
    const note = hasNote ? `  <span style="font-size:${fontSize}px;color:${paint("ink-3")}">${escapeText(node.note)}</span>` : "";
    const text = `${swatch}<b>${escapeText(name)}</b>${note}`;
    return { ...atLeftEdge, y: lane.middle + 2, text, bgcolor: paint("surface"), borderpad: 0, font: { size: 13, color: paint("ink") } };
  });
  const days = new Set([scene.since, scene.until].map((end) => formatTime(end).slice(0, 10)));
  const text = `${[...days].join(" –<br>")} ${escapeText(ZONE)}`;
  return [...names, { ...atLeftEdge, yref: "paper", y: 1, yanchor: "bottom", yshift: 4, text, align: "left", font: { size: fontSize, color: paint("ink-3") } }];
}

/** @param {Scene} scene @param {number | null} moment */
function listLines(scene, moment) {
  const dividers = scene.lanes.filter((lane) => lane.isShown && lane.kind === "name" && lane.top).map(({ top }) => {
    const y = top - NODE_GAP / 2;
    return { type: "line", xref: "paper", x0: -scene.left / scene.axisWidth, x1: 1, y0: y, y1: y, line: { width: 1, color: scene.paint("line") } };
  });
  const picked = { type: "line", name: "moment", yref: "paper", x0: moment, x1: moment, y0: 0, y1: 1, line: { width: 1.5, color: scene.paint("ink-2") } };
  return moment ? [...dividers, picked] : dividers;
}

/** @param {Scene} scene @param {number | null} moment @param {object[]} notes */
export function buildLayout(scene, moment, notes) {
  const { paint, fontSize: size } = scene;
  const labelled = scene.lanes.filter((lane) => lane.isShown && lane.kind !== "name");
  const axis = {
    type: "date",
    range: [scene.since, scene.until],
    zeroline: false,
    tickmode: "array",
    ...listTicks(scene),
    tickfont: { size, color: paint("ink-3") },
    gridcolor: paint("grid"),
    linecolor: paint("line"),
    tickcolor: paint("line"),
  };
  return {
    width: scene.width,
    height: scene.height + 66,
    margin: { l: scene.left, r: RIGHT_MARGIN, t: 36, b: 30 },
    barmode: "overlay",
    hovermode: "closest",
    hoverdistance: 14,
    showlegend: false,
    dragmode: matchMedia("(pointer: coarse)").matches ? false : "zoom",
    paper_bgcolor: CLEAR,
    plot_bgcolor: CLEAR,
    font: { size, color: paint("ink"), family: getComputedStyle(document.body).fontFamily },
    hoverlabel: { bgcolor: paint("surface"), bordercolor: paint("ink-3"), align: "left", font: { color: paint("ink"), size: 12 } },
    xaxis: { ...axis, side: "top" },
    xaxis2: { ...axis, side: "bottom", overlaying: "x", matches: "x", showgrid: false },
    yaxis: {
      range: [scene.height, 0],
      tickvals: labelled.map((lane) => lane.middle),
      ticktext: labelled.map((lane) => `${escapeText(fitText(scene.shortenLabel(lane.label), scene.left - 12, size))} `),
      fixedrange: true,
      zeroline: false,
      showgrid: false,
      tickfont: { size, color: paint("ink-2") },
    },
    shapes: listLines(scene, moment),
    annotations: [...listHeadings(scene), ...notes],
  };
}
