/* Show the reader's draft at the head of the story that it is about. */
import { byId, escapeControls, findAll, make, makeCitation } from "./dom.js";
import { draft, readReportNotes } from "./draft.js";
import { LABELS, readPlace } from "./notes-format.js";
import { findRow } from "./table.js";

/** @typedef {import("./table.js").Table | null} Table */

/** A pinned line as the bundle has it, whatever the notes quote. @param {Table} table @param {string} citation */
function drawEvidence(table, citation) {
  const place = readPlace(citation);
  const text = table?.texts[findRow(table, place)];
  if (text === undefined) return make("p", "", `${citation} (not checked: no such line in the page)`);
  const remark = citation.trim().slice(place.length).replace(/^\s*".*"/su, "");
  return make("div", "quoted", make("code", "", escapeControls(text)), " ", makeCitation(place), remark);
}

/** @param {Table} table @param {Record<string, string>} fields */
function drawConclusion(table, fields) {
  const rows = Object.entries(LABELS).filter(([key]) => fields[key].trim()).map(([key, label]) => {
    const text = fields[key].trim();
    const parts = key === "evidence" ? text.split(/\n+/u).map((line) => drawEvidence(table, line)) : [make("p", "", escapeControls(text))];
    return make("div", `row noted-${key}`, make("h3", "", label), make("div", "", ...parts));
  });
  return make("div", "conclusion", make("p", "meta", `Concluded by ${draft.author.trim() || "the reader"}, not by pcmklog`), ...rows);
}

/** Notes with which the report was written are part of the story already. @param {Table} table */
export function showConclusions(table) {
  for (const old of findAll(".conclusion")) old.remove();
  const written = readReportNotes().sections;
  draft.sections.forEach(({ incident, fields }, at) => {
    if (JSON.stringify(fields) === JSON.stringify(written[at].fields)) return;
    const story = findAll("[data-story]").find((one) => one.dataset.story === incident);
    (story?.querySelector(".account") ?? byId("verdict")).prepend(drawConclusion(table, fields));
  });
}
