/* One time for all charts.  An element with `data-scale` has the knots of time_scale.py: a range can be dragged on it,
   and it marks the picked moment. */
import { navigate } from "./address.js";
import { findAll, findTarget, make } from "./dom.js";
import { formatIso } from "./time.js";

const MIN_DRAG_PX = 6;
/** @type {((moment: number | null) => void)[]} */
const listeners = [];
/** @type {number | null} */
let marked = null;

/** @param {number[][]} knots @param {number} value @param {0 | 1} from */
function interpolate(knots, value, from) {
  let after = 1;
  while (after < knots.length - 1 && knots[after][from] < value) after += 1;
  const low = knots[after - 1];
  const high = knots[after];
  return low[1 - from] + ((high[1 - from] - low[1 - from]) * (value - low[from])) / (high[from] - low[from]);
}

/** The place of a time in percent. @param {number[][]} knots @param {number} ms */
export const placeTime = (knots, ms) => interpolate(knots, ms, 0);

/** The time at a place in percent. @param {number[][]} knots @param {number} x */
export const readTime = (knots, x) => interpolate(knots, x, 1);

/** The time under the pointer. @param {HTMLElement} axis @param {number} x */
export function findTime(axis, x) {
  const box = axis.getBoundingClientRect();
  return interpolate(JSON.parse(axis.dataset.scale ?? ""), Math.min(Math.max((100 * (x - box.left)) / box.width, 0), 100), 1);
}

/** @param {number} from @param {number} to */
export function chooseRange(from, to) {
  navigate({ from: formatIso(from), to: formatIso(Math.max(to, from + 1)), line: "", at: "", file: "", tab: "log" });
}

/** Mark a moment on all charts; 0 or NaN marks none. @param {number} moment */
export function markMoment(moment) {
  for (const axis of findAll("[data-scale]")) {
    const x = moment ? placeTime(JSON.parse(axis.dataset.scale ?? ""), moment) : -1;
    axis.classList.toggle("has-moment", x >= 0 && x <= 100);
    axis.style.setProperty("--moment", `${x}%`);
  }
  marked = moment || null;
  for (const listener of listeners) listener(marked);
}

/** Call a function now, and whenever a moment is marked. @param {(moment: number | null) => void} listener */
export function followMoment(listener) {
  listeners.push(listener);
  listener(marked);
}

/** @param {PointerEvent} start */
function followDrag(start) {
  const axis = findTarget(start, "[data-scale]");
  if (!axis || start.button !== 0) return;
  const box = (axis.closest(".chart, .span") ?? axis).getBoundingClientRect();
  const shade = make("div", "dragged");
  const drag = new AbortController();
  const { signal } = drag;
  signal.addEventListener("abort", () => shade.remove());
  addEventListener("pointermove", ({ clientX }) => {
    const width = Math.abs(clientX - start.clientX);
    shade.style.cssText = `left:${Math.min(clientX, start.clientX)}px;width:${width}px;top:${box.top}px;height:${box.height}px`;
    if (width >= MIN_DRAG_PX) document.body.append(shade);
  }, { signal });
  addEventListener("dragstart", (event) => event.preventDefault(), { signal });
  addEventListener("pointercancel", () => drag.abort(), { signal });
  addEventListener("pointerup", ({ clientX }) => {
    if (!shade.isConnected) return drag.abort();
    /* The click that ends a drag opens nothing. */
    addEventListener("click", (event) => { event.stopPropagation(); event.preventDefault(); }, { capture: true, signal });
    setTimeout(() => drag.abort());
    chooseRange(findTime(axis, Math.min(clientX, start.clientX)), findTime(axis, Math.max(clientX, start.clientX)));
  }, { signal });
}

export function connectAxes() {
  document.addEventListener("pointerdown", followDrag);
}
