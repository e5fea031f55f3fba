/* The strip above the log: when each node logged the shown lines, and where the incidents are. */
import { readRange } from "./address.js";
import { placeTime } from "./axes.js";
import { byId, findAll, make } from "./dom.js";
import { findStory } from "./story.js";
import { weighLevel } from "./table.js";
import { formatTime } from "./time.js";

const COLUMNS = 220;
const LANE_PX = 24;
const MAX_LANES = 6; // more nodes share one
const DAY_MS = 86_400_000;

/** @param {string} text @param {number} x */
function makeLabel(text, x, className = "") {
  const label = make("span", className, text);
  label.style.left = `${x}%`;
  return label;
}

/** @param {import("./table.js").Table} table @param {number[]} rows @param {number[][]} knots */
function paintCounts(table, rows, knots) {
  const names = table.members.length && table.members.length <= MAX_LANES ? table.members : [""];
  const lanes = table.nodes.map((node) => Math.max(names.indexOf(node), 0));
  const counts = new Uint32Array(names.length * COLUMNS);
  const severe = new Uint8Array(counts.length);
  const error = weighLevel("error");
  for (const row of rows) {
    const column = Math.round((placeTime(knots, table.at[row]) * (COLUMNS - 1)) / 100);
    if (column < 0 || column >= COLUMNS) continue;
    const cell = lanes[table.node[row]] * COLUMNS + column;
    counts[cell] += 1;
    if (table.weights[table.level[row]] <= error) severe[cell] = 1;
  }
  const canvas = /** @type {HTMLCanvasElement} */ (byId("ruler").firstElementChild);
  const brush = Object.assign(canvas, { width: COLUMNS, height: names.length * LANE_PX }).getContext("2d");
  if (!brush) return;
  const labels = names.map((name) => make("div", `on ${table.colours[table.nodes.indexOf(name)] ?? ""}`, name || "all nodes"));
  byId("ruler-names").replaceChildren(...labels);
  canvas.style.setProperty("--lanes", String(names.length));
  const red = getComputedStyle(canvas).getPropertyValue("--fault");
  const colours = labels.map((label) => getComputedStyle(label).color);
  const most = Math.max(...counts);
  counts.forEach((count, cell) => {
    const lane = Math.floor(cell / COLUMNS);
    brush.fillStyle = severe[cell] ? red : colours[lane];
    if (count) brush.fillRect(cell % COLUMNS, (lane + 1) * LANE_PX, 1, -Math.max(4, (LANE_PX - 2) * Math.sqrt(count / most)));
  });
}

/** It spans the chosen range, or else the whole time. @param {import("./table.js").Table} table @param {number[]} rows */
export function drawRuler(table, rows) {
  const ruler = byId("ruler");
  const range = readRange();
  /** @type {number[][]} */
  const knots = range ? [[range[0], 0], [range[1], 100]] : JSON.parse(ruler.dataset.whole ?? "");
  ruler.dataset.scale = JSON.stringify(knots);
  ruler.hidden = !knots[0][0];
  byId("ruler-whole").hidden = Boolean(range);
  byId("ruler-range").hidden = !range;
  if (range) {
    const length = range[1] - range[0];
    const cut = length > DAY_MS ? [5, 16] : [11, length < 10_000 ? 23 : 19];
    byId("ruler-range").replaceChildren(...[10, 37, 63, 90].map((x) => makeLabel(formatTime(range[0] + (length * x) / 100).slice(...cut), x)));
  }
  const chosen = findStory();
  byId("ruler-marks").replaceChildren(...findAll("[data-story][data-at]").flatMap((story) => {
    const x = placeTime(knots, Date.parse(story.dataset.at ?? ""));
    return x >= 0 && x <= 100 ? [makeLabel(story === chosen ? (story.dataset.story ?? "") : "", x)] : [];
  }));
  paintCounts(table, rows, knots);
}
