/* The tabs and the size of the pane, and the keys that lead into and out of it. */
import { followAddress, navigate, readParameter } from "./address.js";
import { returnToStory } from "./citations.js";
import { connectDivider } from "./divider.js";
import { byId, findAll, findTarget, getField } from "./dom.js";
import { NO_FILTERS } from "./filter.js";
import { chooseNeighbour, findStory } from "./story.js";

const TABS = ["log", "files", "leads"];

/** Return the open tab; nothing if the pane is closed, as it is unless the address asks for a tab or for lines. */
export function findTab() {
  const asked = readParameter("tab");
  if (asked) return TABS.includes(asked) ? asked : "";
  return location.hash === "#log" || asksForLines() ? "log" : "";
}

const asksForLines = () => [...Object.keys(NO_FILTERS), "line", "at"].some(readParameter);

/** Change the width of the page, and keep the clicked citation or the topmost text where it is. @param {() => void} resize */
function keepPlace(resize) {
  const isInView = (/** @type {HTMLElement} */ part) => part.getBoundingClientRect().top > 0 && part.getBoundingClientRect().top < innerHeight;
  const anchor = scrollY ? findAll("main .opened").find(isInView) ?? findAll("main :is(h2, h3, p, tr)").find(isInView) : undefined;
  const before = anchor?.getBoundingClientRect().top ?? 0;
  resize();
  if (anchor) scrollBy({ top: anchor.getBoundingClientRect().top - before, behavior: "instant" });
}

function showTab() {
  const lists = findAll("#leads [data-of]");
  for (const list of lists) list.hidden = list.dataset.of !== findStory()?.dataset.story;
  byId("leads-none").hidden = lists.some((list) => !list.hidden);
  const tab = findTab();
  for (const name of TABS) {
    byId(name).hidden = name !== tab;
    byId(`${name}-open`).setAttribute("aria-selected", String(name === tab));
    byId(`${name}-open`).tabIndex = name === tab || !tab ? 0 : -1;
  }
  if (document.body.matches(".pane-open") !== Boolean(tab)) keepPlace(() => document.body.classList.toggle("pane-open"));
  document.body.classList.toggle("pane-wide", Boolean(readParameter("wide")));
  byId("pane-wide").setAttribute("aria-pressed", String(Boolean(readParameter("wide"))));
}

/** Unless other lines were asked for, the log opens on the main line of the incident. @param {string} tab */
function openTab(tab) {
  navigate(tab === "log" && !asksForLines() ? { tab, line: findStory()?.dataset.line ?? "" } : { tab });
}

function closePane() {
  navigate({ tab: "none", wide: "" });
  returnToStory();
}

/** @param {KeyboardEvent} event */
function pressKey(event) {
  const tab = TABS.findIndex((name) => event.target === byId(`${name}-open`));
  if (event.metaKey || event.ctrlKey !== event.altKey) return; // both together are AltGr, which some keyboards need for [
  if (event.key === "Escape" && findTab() && !findTarget(event, "dialog, main :is(input, textarea, select)")) {
    closePane();
  } else if (event.target === byId("log-text") && ["Enter", "ArrowDown"].includes(event.key)) {
    byId("log-rows").focus();
  } else if (findTarget(event, "input:not([type=checkbox]), textarea, select")) {
    return;
  } else if (tab >= 0 && ["ArrowLeft", "ArrowRight"].includes(event.key)) {
    const next = byId(`${TABS.at(event.key === "ArrowLeft" ? tab - 1 : (tab + 1) % TABS.length)}-open`);
    next.click();
    next.focus();
  } else if (event.key === "/") {
    if (!findTab()) openTab("log");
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
  for (const tab of TABS) byId(`${tab}-open`).addEventListener("click", () => openTab(tab));
  document.addEventListener("click", (event) => {
    const tab = findTarget(event, "[data-tab]")?.dataset.tab;
    if (tab) openTab(tab);
  });
  byId("pane-wide").addEventListener("click", () => navigate({ wide: readParameter("wide") ? "" : "1" }));
  byId("pane-close").addEventListener("click", closePane);
  connectDivider();
  document.addEventListener("keydown", pressKey);
  followAddress(showTab);
}
