/* The editor of the draft, with the buttons that save and discard it. */
import { followAddress } from "./address.js";
import { showConclusions } from "./conclusion.js";
import { writeCustomerPage } from "./customer.js";
import { byId, getField, make, makeButton, saveFile } from "./dom.js";
import { draft, findSection, followDraft, isDraftPending, isDraftStored, loadDraft, readReportNotes, storeDraft } from "./draft.js";
import { LABELS, writeNotes } from "./notes-format.js";

/** @type {Record<string, string>} */
const HINTS = { evidence: 'FILE:LINE "quotation", or pin a line in the log', rejected: "Why pcmklog's cause is wrong", timeline: "14:20 the customer called" };
const about = getField("notes-about");
const status = byId("notes-status");
const getFields = () => draft.sections[Number(about.value)].fields;

function fillFields() {
  for (const [key, text] of Object.entries({ ...getFields(), author: draft.author })) {
    if (getField(`notes-${key}`).value !== text) getField(`notes-${key}`).value = text;
  }
}

function addFields() {
  about.append(...draft.sections.map((section, at) => new Option(section.title, String(at))));
  about.addEventListener("change", fillFields);
  for (const [key, label] of Object.entries(LABELS)) {
    const field = Object.assign(make("textarea"), { id: `notes-${key}`, spellcheck: false, placeholder: HINTS[key] ?? "" });
    field.addEventListener("input", () => {
      getFields()[key] = field.value;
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

/** @param {import("./table.js").Table | null} table */
export async function connectNotes(table) {
  let saved = "";
  await loadDraft();
  addFields();
  followAddress(() => {
    about.value = String(draft.sections.indexOf(findSection()));
    fillFields();
  });
  followDraft(() => {
    fillFields();
    showConclusions(table);
    if (!isDraftStored()) status.textContent = "This browser does not keep the draft. Save it before you leave.";
  });
  byId("notes-save").addEventListener("click", () => {
    saved = writeNotes(draft);
    saveFile("notes.md", saved, "text/markdown");
    status.textContent = "Next, run: pcmklog analyze BUNDLE --notes notes.md";
  });
  byId("notes-page").addEventListener("click", () => {
    saveFile("post-mortem.html", writeCustomerPage(table), "text/html");
    status.textContent = "The saved page has the story in view and its cited lines. Read it before you send it.";
  });
  byId("notes-discard").addEventListener("click", discardDraft);
  addEventListener("beforeunload", (event) => { if ((isDraftPending() || !isDraftStored()) && writeNotes(draft) !== saved) event.preventDefault(); });
}
