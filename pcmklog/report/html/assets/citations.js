/* Open in the pane what a citation, step, bar or mark stands for.  The story stays where it is. */
import { navigate, readParameter, readRange } from "./address.js";
import { byId, findTarget } from "./dom.js";
import { NO_FILTERS } from "./filter.js";
import { findRow } from "./table.js";
import { formatTime } from "./time.js";

/** @type {Promise<import("./table.js").Table | null>} */
let unpacked = Promise.resolve(null);
/** @type {HTMLElement | null} */
let opener = null;

/** Open a line among all nodes, or in its file if it has no time; without a line, open the log at the moment. @param {string} place */
export async function openLine(place, moment = NaN) {
  const table = await unpacked;
  const row = table ? findRow(table, place) : -1;
  const at = table?.at[row] || moment;
  const range = readRange();
  const kept = range && range[0] <= at && at <= range[1] ? ["from", "to"] : [];
  navigate({
    ...NO_FILTERS,
    ...Object.fromEntries(kept.map((name) => [name, readParameter(name)])),
    tab: "log",
    line: place,
    at: at && !table?.at[row] ? formatTime(at) : "",
    file: table && row >= 0 && !table.at[row] ? table.files[table.file[row]] : "",
    detail: table?.routine[row] ? "1" : "",
  });
}

/** @param {MouseEvent} event */
async function openClicked(event) {
  const clicked = findTarget(event, '[data-place], [data-around], .quoted');
  if (!clicked || (!clicked.matches("a, button") && String(getSelection()))) return;
  const { place = "", around = "" } = /** @type {HTMLElement} */ (clicked.querySelector("[data-place], [data-around]") ?? clicked).dataset;
  if (!place && !around) return;
  event.preventDefault();
  opener?.classList.remove("opened");
  opener = clicked;
  opener.classList.add("opened");
  await openLine(place, Date.parse(around));
  byId("log-rows").focus({ preventScroll: true });
}

/** Give the focus back to what opened the line. */
export function returnToStory() {
  opener?.classList.remove("opened");
  (opener?.matches("main :is(a, button)") ? opener : byId("verdict")).focus({ preventScroll: true });
}

/** @param {typeof unpacked} table */
export function connectCitations(table) {
  unpacked = table;
  document.addEventListener("click", openClicked);
}
