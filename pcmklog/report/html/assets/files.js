/* The list of the files, listings and diffs that the page holds. */
import { followAddress, navigate } from "./address.js";
import { byId, findAll, make, makeButton } from "./dom.js";
import { NO_FILTERS } from "./filter.js";
import { findStory } from "./story.js";
import { formatTime } from "./time.js";

/** @typedef {import("./table.js").FileInfo} FileInfo */

const HEADINGS = {
  listing: "The configuration at that time",
  difference: "Differences between the nodes",
  configuration: "Configuration files",
  part: "Other files, in part",
  change: "Changes of the CIB, the latest first",
  log: "Logs",
  undated: "Logs without times",
};

/** @param {FileInfo} info */
function drawEntry(info) {
  const open = () => {
    navigate({ ...NO_FILTERS, file: info.name, line: "", at: info.at ? formatTime(Date.parse(info.at)) : "", tab: "log" });
    byId("log-rows").focus({ preventScroll: true });
  };
  const entry = make("li", "", makeButton(info.summary ?? info.name, open, "link"));
  if (info.at) entry.prepend(make("span", "t", formatTime(Date.parse(info.at)).slice(5, 19)), " ");
  if (info.same_as) entry.append(make("small", "", `equal to ${info.same_as}`));
  if (info.incident) entry.dataset.of = info.incident;
  return entry;
}

/** @param {import("./table.js").Table} table */
export function listFiles(table) {
  const known = new Set(table.documents.filter((one) => one.group in HEADINGS).map((one) => one.name));
  const logs = table.files.filter((name) => !known.has(name)).sort().map((name) => ({ name, group: "log" }));
  for (const [group, heading] of Object.entries(HEADINGS)) {
    const entries = [...table.documents, ...logs].filter((one) => one.group === group).map(drawEntry);
    if (group === "change") entries.reverse();
    if (entries.length) byId("files").append(make("h2", "", heading), make("ul", "", ...entries));
  }
  byId("files").append(make("p", "meta", make("code", "", "pcmklog show BUNDLE"), " lists all files of the bundle."));
  followAddress(() => {
    const entries = findAll("#files [data-of]");
    const own = entries.filter((entry) => entry.dataset.of === findStory()?.dataset.story);
    for (const entry of entries) entry.hidden = own.length > 0 && !own.includes(entry);
  });
}
