/* The reader's notes.  The browser keeps them for this very page until they are discarded. */
import { byId } from "./dom.js";
import { LABELS, formatCitation, formatValue, readPlace } from "./notes-format.js";
import { findStory } from "./story.js";

/**
 * @typedef {{heading: string, title: string, incident?: string, fields: Record<string, string>}} Section
 * @typedef {{author: string, sections: Section[]}} Draft
 */

/** @type {(() => void)[]} */
const listeners = [];
let isStored = true;
const getKey = () => `pcmklog ${byId("raw-lines").dataset.key}`;

/** The notes with which the report was written; the first section is about the whole case. @returns {Draft} */
export function readReportNotes() {
  /** @type {{author: string, sections: (Section & {notes: Record<string, string | string[]> | null})[]}} */
  const form = JSON.parse(byId("notes").dataset.form ?? "");
  const sections = form.sections.map(({ heading, title, incident, notes }) => {
    const fields = Object.keys(LABELS).map((key) => [key, [notes?.[key] ?? []].flat().map(formatValue).join("\n")]);
    return { heading, title, incident, fields: Object.fromEntries(fields) };
  });
  return { author: form.author, sections };
}

export const draft = readReportNotes();

/** That of the chosen incident, or else that of the whole case. */
export const findSection = () => draft.sections.find((one) => one.incident && one.incident === findStory()?.dataset.story) ?? draft.sections[0];

/** Whether a reload would keep all that was written. */
export const isDraftStored = () => isStored;

/** Call a function now, and whenever the draft changes. @param {() => void} listener */
export function followDraft(listener) {
  listeners.push(listener);
  listener();
}

export function loadDraft() {
  try {
    const stored = JSON.parse(localStorage.getItem(getKey()) ?? "{}");
    Object.assign(draft, readReportNotes());
    draft.author = String(stored.author ?? draft.author);
    for (const { heading, fields } of draft.sections) {
      const own = stored.sections?.find((/** @type {Section} */ one) => one.heading === heading)?.fields;
      for (const key of Object.keys(fields)) fields[key] = String(own?.[key] ?? fields[key]);
    }
  } catch {
    /* Without storage, or with a damaged draft, the editor starts from the report. */
  }
  for (const listener of listeners) listener();
}

export function storeDraft() {
  const text = JSON.stringify(draft);
  const isUnchanged = text === JSON.stringify(readReportNotes());
  try {
    if (isUnchanged) localStorage.removeItem(getKey());
    else localStorage.setItem(getKey(), text);
    isStored = true;
  } catch {
    isStored = isUnchanged;
  }
  for (const listener of listeners) listener();
}

/** @param {string} place */
export const isPinned = (place) => findSection().fields.evidence.split("\n").some((line) => readPlace(line) === place);

/** @param {string} place @param {string} text */
export function togglePin(place, text) {
  const { fields } = findSection();
  const others = fields.evidence.split("\n").filter((line) => line.trim() && readPlace(line) !== place);
  fields.evidence = (isPinned(place) ? others : [...others, formatCitation(place, text)]).join("\n");
  storeDraft();
}

/* Another tab of the same page has changed it. */
addEventListener("storage", (event) => { if (event.key === getKey()) loadDraft(); });
