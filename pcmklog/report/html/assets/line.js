/* The picked line: its whole text, what it means, the state of the cluster then, and what can be done with it. */
import { navigate, readParameter, readParameters } from "./address.js";
import { writeShowCommand } from "./command.js";
import { byId, escapeControls, findAll, make, makeButton } from "./dom.js";
import { FORM } from "./draft.js";
import { NO_FILTERS } from "./filter.js";
import { findPin, togglePin } from "./pins.js";
import { findFinding, formatPlace } from "./table.js";
import { ZONE, formatLoggedTime, formatTime } from "./time.js";

/** @typedef {import("./table.js").Table} Table */

/** The actions on a row, each with its key. @param {Table} table @param {number} row */
export function listActions(table, row) {
  const hide = () => navigate({ like: [...readParameters("like"), String(table.like[row])], line: "", at: table.at[row] ? formatTime(table.at[row]) : "" });
  const actions = [
    { key: "Enter", label: "Among all nodes", act: () => navigate(NO_FILTERS) },
    { key: "f", label: "In its file", act: () => navigate({ ...NO_FILTERS, file: table.files[table.file[row]] }) },
    { key: "h", label: "Hide lines like this", act: hide },
    ...(FORM.isByModel ? [] : [{ key: "p", label: findPin(table, row) ? "Unpin" : "Pin", act: () => togglePin(table, row) }]),
  ];
  return table.at[row] ? actions : actions.slice(1);
}

/** @param {Table} table @param {number} moment @param {number} isCoarse */
function drawState(table, moment, isCoarse) {
  const now = table.intervals.filter(([since, until]) => since <= moment && moment < until);
  /** @param {string} name @param {string} wanted */
  const list = (name, wanted) => now.filter(([, , node, aspect]) => node === name && aspect === wanted).map((one) => one[4]).join(", ");
  const rows = table.members.map((node) => {
    const resources = list(node, "resource");
    const state = `${list(node, "view") || "membership not known"}${resources ? ` · runs ${resources}` : ""}`;
    return make("li", table.colours[table.nodes.indexOf(node)], make("span", "on", node), ` ${state}`);
  });
  return make("div", "moment", make("b", "", `At ${formatLoggedTime(moment, isCoarse)} ${ZONE}`), ` ${list("", "remark")}`, make("ul", "", ...rows));
}

/** @param {string | undefined} id */
function linkFinding(id) {
  const article = findAll("article[data-finding]").find((one) => one.dataset.finding === id);
  return article ? [" ", Object.assign(make("a", "", `Finding ${id}`), { href: `#${article.id}` })] : [];
}

/** @param {Table} table @param {number} row */
function drawLine(table, row) {
  const buttons = listActions(table, row).map(({ key, label, act }) => {
    const press = () => {
      act();
      byId("log-rows").focus({ preventScroll: true });
    };
    return Object.assign(makeButton(label, press), { title: `Key: ${key}` });
  });
  const meaning = table.meanings[table.meaning[row]];
  return [
    make("p", "actions", ...buttons, ...linkFinding(findFinding(table, row)), makeButton("Close", () => navigate({ line: "" }), "link")),
    make("p", "file", formatPlace(table, row), table.header[row] < 0 ? " (the page has only its message)" : ""),
    make("p", "whole", escapeControls(table.texts[row])),
    ...(meaning ? [make("p", "meaning", ...meaning.split("`").map((part, at) => (at % 2 ? make("code", "", part) : part)))] : []),
  ];
}

/** `row` is -1 and `moment` is 0 or NaN where there is none. @param {Table} table @param {number} row @param {number} moment */
export function showLine(table, row, moment) {
  const place = readParameter("line");
  /** @type {HTMLElement[]} */
  const parts = row < 0 ? [] : drawLine(table, row);
  if (place && row < 0) parts.push(make("p", "", "This line is not in the page. To see it, run ", make("code", "", writeShowCommand(place))));
  if (moment && table.members.length) parts.push(drawState(table, moment, table.at[row] === moment ? table.coarse[row] : 0));
  byId("line").replaceChildren(...parts);
  byId("line").hidden = !parts.length;
}
