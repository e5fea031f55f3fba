/* The tabs and the size of the pane, and the keys that lead into and out of it. */
import { followAddress, navigate, readParameter } from "./address.js";
import { returnToStory } from "./citations.js";
import { byId, findAll, findTarget, getField } from "./dom.js";
import { NO_FILTERS } from "./filter.js";
import { chooseNeighbour, findStory } from "./story.js";

const TABS = ["log", "leads", "files", "notes"];

/** Unless the address says otherwise, an incident without a cause opens with its leads. */
function showTab() {
  const story = findStory();
  const lists = findAll("#leads [data-of]");
  for (const list of lists) list.hidden = list.dataset.of !== story?.dataset.story;
  const hasLeads = lists.some((list) => !list.hidden);
  byId("leads-none").hidden = hasLeads;
  const asked = readParameter("tab");
  const asksForLog = location.hash === "#log" || [...Object.keys(NO_FILTERS), "line", "at"].some(readParameter);
  const usual = hasLeads && story?.hasAttribute("data-open-cause") && !asksForLog ? "leads" : "log";
  const tab = TABS.includes(asked) ? asked : usual;
  for (const name of TABS) {
    byId(name).hidden = name !== tab;
    byId(`${name}-open`).setAttribute("aria-selected", String(name === tab));
    byId(`${name}-open`).tabIndex = name === tab ? 0 : -1;
  }
  document.body.classList.toggle("pane-open", asked ? TABS.includes(asked) : asksForLog);
  document.body.classList.toggle("pane-wide", Boolean(readParameter("wide")));
  byId("pane-wide").setAttribute("aria-pressed", String(Boolean(readParameter("wide"))));
}

/** @param {KeyboardEvent} event */
function pressKey(event) {
  const tab = TABS.findIndex((name) => event.target === byId(`${name}-open`));
  if (event.metaKey || event.ctrlKey !== event.altKey) return; // both together are AltGr, which some keyboards need for [
  if (event.key === "Escape" && findTarget(event, "#pane")) {
    returnToStory();
  } else if (event.target === byId("log-text") && ["Enter", "ArrowDown"].includes(event.key)) {
    byId("log-rows").focus();
  } else if (findTarget(event, "input:not([type=checkbox]), textarea, select")) {
    return;
  } else if (tab >= 0 && ["ArrowLeft", "ArrowRight"].includes(event.key)) {
    const next = byId(`${TABS.at(event.key === "ArrowLeft" ? tab - 1 : (tab + 1) % TABS.length)}-open`);
    next.click();
    next.focus();
  } else if (event.key === "/") {
    getField("log-text").focus();
    getField("log-text").select();
  } else if (["[", "]"].includes(event.key)) {
    chooseNeighbour(event.key === "[" ? -1 : 1);
  } else {
    return;
  }
  event.preventDefault();
}

export function connectPane() {
  for (const tab of TABS) byId(`${tab}-open`).addEventListener("click", () => navigate({ tab }));
  byId("pane-wide").addEventListener("click", () => navigate({ wide: readParameter("wide") ? "" : "1" }));
  byId("pane-close").addEventListener("click", () => navigate({ tab: "none", wide: "" }));
  document.addEventListener("keydown", pressKey);
  followAddress(showTab);
}
