/* Change the width of the evidence pane with the pointer or the keyboard.  The address keeps it in percent. */
import { followAddress, navigate, readParameter } from "./address.js";
import { byId } from "./dom.js";

const MIN_PANE_PX = 360; // both as in pane.css
const MIN_STORY_PX = 480;
const STEPS_PX = new Map(Object.entries({ ArrowLeft: 40, ArrowRight: -40, Home: -Infinity, End: Infinity }));

/** @param {number} pixels */
function toPercent(pixels) {
  const width = Math.min(Math.max(pixels, MIN_PANE_PX), innerWidth - MIN_STORY_PX);
  return Math.round((1000 * width) / innerWidth) / 10;
}

/** Without a width, the pane has its usual one. @param {number} percent */
function showWidth(percent) {
  document.documentElement.style.setProperty("--pane", percent > 0 ? `${percent}vw` : "");
  if (percent > 0) byId("pane-divider").setAttribute("aria-valuenow", String(Math.round(percent)));
}

/** @param {number} pixels */
const keepWidth = (pixels) => navigate({ pane: String(toPercent(pixels)) }, { replace: true });

/** @param {PointerEvent} start */
function followDrag(start) {
  if (start.button !== 0) return;
  start.preventDefault();
  const width = byId("pane").offsetWidth;
  const measure = (/** @type {PointerEvent} */ event) => width + start.clientX - event.clientX;
  const drag = new AbortController();
  const { signal } = drag;
  addEventListener("pointermove", (event) => showWidth(toPercent(measure(event))), { signal });
  addEventListener("pointercancel", () => drag.abort(), { signal });
  addEventListener("pointerup", (event) => {
    drag.abort();
    keepWidth(measure(event));
  }, { signal });
}

/** @param {KeyboardEvent} event */
function pressKey(event) {
  const step = STEPS_PX.get(event.key);
  if (!step) return;
  event.preventDefault();
  keepWidth(byId("pane").offsetWidth + step);
}

export function connectDivider() {
  const divider = byId("pane-divider");
  divider.addEventListener("pointerdown", followDrag);
  divider.addEventListener("keydown", pressKey);
  divider.addEventListener("dblclick", () => navigate({ pane: "" }, { replace: true }));
  followAddress(() => showWidth(Number(readParameter("pane"))));
}
