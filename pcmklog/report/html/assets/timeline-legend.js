/* The legend of the timeline.  It has only what is in view and does not explain itself. */
import { byId, make } from "./dom.js";
import { SEVERITIES, nameToken } from "./timeline-figure.js";

/** The name of their lane or their own label explains these looks. */
const SELF_EXPLAINING = ["running", "state", "lines", "severe"];
const BAR = "M.5 3.5H15.5V12.5H.5Z";
/** @type {Record<string, string>} */
const SHAPES = { critical: "M5 1H11L15 5V11L11 15H5L1 11V5Z", error: "M2 2H14V14H2Z", warning: "M8 0L16 8L8 16L0 8Z", info: "M8 1A7 7 0 1 0 8.01 1Z", fenced: "M2 3H14L8 14Z" };
/** @type {Record<string, string>} */
const OPEN_SHAPES = { event: "M8 2V14", failure: "M8 2V14", unfenced: "M3 3L13 13M3 13L13 3" };
/** @type {Record<string, string>} */
const HATCHES = { "/": "M0 13L8 3M8 13L16 3" };

/** @param {string} tag @param {Record<string, string>} attributes */
function makeSvg(tag, attributes) {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  return element;
}

/** @param {string} d @param {string} fill @param {string} stroke */
function makePath(d, fill, stroke, width = 1) {
  const paint = (/** @type {string} */ name) => (name ? `var(${nameToken(name)})` : "none");
  return makeSvg("path", { d, style: `fill:${paint(fill)};stroke:${paint(stroke)};stroke-width:${width}` });
}

/** @param {import("./timeline-figure.js").Figure} figure @param {string} look */
export function makeSwatch(figure, look) {
  const { fill, outline, hatch } = figure.looks[look];
  const swatch = makeSvg("svg", { viewBox: "0 0 16 16", "aria-hidden": "true" });
  swatch.append(look in OPEN_SHAPES ? makePath(OPEN_SHAPES[look], "", fill, 2) : makePath(SHAPES[look] ?? BAR, fill, outline));
  if (hatch) swatch.append(makePath(HATCHES[hatch], "", outline || "surface", 1.4));
  return swatch;
}

/** @param {import("./timeline-scene.js").Scene} scene @param {import("./timeline-figure.js").Trace[]} traces */
export function drawLegend(scene, traces) {
  const { figure } = scene;
  const isInView = (/** @type {import("./timeline-figure.js").Trace} */ { x, base }) =>
    x.some((/** @type {number} */ value, /** @type {number} */ index) => (base ? scene.isInView(base[index], base[index] + value) : scene.isInView(value)));
  const used = new Set(traces.filter((trace) => trace.name === figure.looks[trace.meta]?.words && isInView(trace)).map((trace) => trace.meta));
  const looks = [...new Set([...SEVERITIES, ...figure.order])].filter((look) => used.has(look) && !SELF_EXPLAINING.includes(look));
  byId("legend").replaceChildren(...looks.map((look) => make("li", "", makeSwatch(figure, look), figure.looks[look].words)));
}
