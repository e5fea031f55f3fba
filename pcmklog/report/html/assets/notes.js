/* The editor of the draft, with the buttons that save and discard it. */
import { followAddress } from "./address.js";
import { applyDraft } from "./conclusion.js";
import { byId, findAll, findTarget, getField, make, makeButton, saveFile } from "./dom.js";
import { draft, edited, findSection, followDraft, isDraftPending, isDraftStored, loadDraft, readReportNotes, storeDraft } from "./draft.js";
import { EventEditor } from "./event-editor.js";
import { checkExport } from "./export-check.js";
import { LABELS, TEXT_FIELDS, writeNotes } from "./notes-format.js";
import { makeStoryMenu, makeTimelineMenu, saveCustomerPage } from "./sharing.js";
import { followUnpacking, unpackStory } from "./story.js";

/** @type {Record<string, string>} */
const HINTS = {
  cause: 'Begin an unconfirmed cause with "Not established"', summary: "The headline; without it, the cause is the headline",
  question: "What the customer asked", state: "The nodes and services at the end of the logs",
  risks: "What would break the next failover, start or reboot", doubts: 'Replaces "Not established"',
  impact: "Who was affected, and how", now: "Steps that restore the service, one on each line", fix: "Steps that remove the cause",
  prevention: "Steps that avoid a recurrence. They replace pcmklog's fix and preventive steps", actions: "What was done or agreed",
  evidence: 'FILE:LINE "quotation", or pin a line in the log', rejected: "Why pcmklog's cause is wrong",
  hidden_entries: "FILE:LINE, or use the buttons in the timeline",
  reworded_entries: "FILE:LINE and the new text",
};
/** If the report was written with these fields, it no longer has our own texts for them. */
const IRREVERSIBLE = [...TEXT_FIELDS, "rejected", "summary", "now", "fix", "prevention"];
/** @type {EventEditor[]} */
const editors = [];
const about = getField("notes-about");
const status = byId("notes-status");
const getFields = () => draft.sections[edited.place].fields;

function fillFields() {
  getField("notes-timeline").placeholder = `14:20 the customer called (times are in ${draft.zone})`;
  for (const [key, text] of Object.entries({ ...getFields(), author: draft.author })) {
    if (getField(`notes-${key}`).value !== text) getField(`notes-${key}`).value = text;
  }
}

function addFields() {
  about.append(...draft.sections.map((section, at) => new Option(section.title, String(at))));
  about.addEventListener("change", () => {
    edited.place = Number(about.value);
    fillFields();
  });
  for (const [key, label] of Object.entries(LABELS)) {
    const field = Object.assign(make("textarea"), { id: `notes-${key}`, spellcheck: false, placeholder: HINTS[key] ?? "" });
    field.addEventListener("input", () => {
      getFields()[key] = field.value;
      const isWithdrawn = !field.value.trim() && readReportNotes().sections[edited.place].fields[key];
      if (isWithdrawn && IRREVERSIBLE.includes(key)) status.textContent = "To get pcmklog's own text back, save the notes and run pcmklog again.";
      storeDraft();
    });
    byId("notes-fields").append(make("label", "", label, field));
  }
  byId("notes-author").addEventListener("input", () => {
    draft.author = getField("notes-author").value;
    storeDraft();
  });
}

function discardDraft() {
  const before = { ...draft };
  const undo = () => {
    Object.assign(draft, before);
    status.textContent = "The draft is back.";
    storeDraft();
  };
  Object.assign(draft, readReportNotes());
  storeDraft();
  status.replaceChildren("The draft is discarded. ", makeButton("Undo", undo, "link"));
}

/** Add the controls to the timelines in a part of the page. @param {ParentNode} root @param {import("./table.js").Table | null} table */
function addTimelineTools(root, table) {
  for (const row of findAll("[data-story] .row.of-timeline", root)) {
    const story = /** @type {HTMLElement} */ (row.closest("[data-story]"));
    const place = draft.sections.findIndex((section) => (section.incident ?? "all") === story.dataset.story);
    const tools = make("div", "timeline-tools", makeTimelineMenu(table));
    row.firstElementChild?.after(tools);
    if (place >= 0) editors.push(new EventEditor(story, () => draft.sections[place], tools));
  }
}

/** @param {import("./table.js").Table | null} table */
function showDraft(table) {
  /* The entries that the draft edits must be known for the copies of the list and of other incidents. */
  for (const { incident, fields } of draft.sections) if (incident && (fields.hidden_entries || fields.reworded_entries)) unpackStory(incident);
  applyDraft(byId("verdict"), table);
  for (const editor of editors) editor.update();
}

/** @param {import("./table.js").Table | null} table */
export async function connectNotes(table) {
  let saved = "";
  let placeOfStory = -1;
  await loadDraft();
  addFields();
  addTimelineTools(document, table);
  for (const tools of findAll(".story-tools")) tools.append(makeStoryMenu(table));
  followUnpacking((account) => {
    addTimelineTools(account, table);
    showDraft(table);
  });
  followAddress(() => {
    const place = draft.sections.indexOf(findSection());
    if (place === placeOfStory) return; /* The choice under "About" holds until the reader goes to another incident. */
    edited.place = placeOfStory = place;
    about.value = String(place);
    fillFields();
  });
  followDraft(() => {
    fillFields();
    showDraft(table);
    if (!isDraftStored()) status.textContent = "This browser does not keep the draft. Save it before you leave.";
  });
  byId("notes-save").addEventListener("click", () => {
    saved = writeNotes(draft);
    saveFile("notes.md", saved, "text/markdown");
    status.textContent = "Next, run: pcmklog analyze BUNDLE --notes notes.md";
  });
  byId("notes-page").addEventListener("click", () => {
    if (!saveCustomerPage(table)) return;
    status.textContent = "The saved page has the post-mortem that is in view. Read it before you send it.";
  });
  /* A picture of a chart has the author's entries as labels. */
  byId("verdict").addEventListener("click", (event) => { if (findTarget(event, ".chart-save") && !checkExport(table)) event.stopPropagation(); });
  byId("notes-discard").addEventListener("click", discardDraft);
  addEventListener("beforeunload", (event) => { if ((isDraftPending() || !isDraftStored()) && writeNotes(draft) !== saved) event.preventDefault(); });
}
