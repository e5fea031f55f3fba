/* The reader's notes.  The browser keeps them for this very page until they are discarded. */
import { byId } from "./dom.js";
import { getEntry, readStored, writeStored } from "./draft-storage.js";
import { LABELS, formatCitation, formatValue, readPlace } from "./notes-format.js";
import { findStory } from "./story.js";
import { REPORT_ZONE, canSwitchZone } from "./time.js";

/**
 * @typedef {{heading: string, title: string, incident?: string, began?: string, event?: string, hasOwnCause?: boolean, caseFields?: Record<string, string>,
 *   plainCause?: string, causeGroup?: string, isForEngineer?: boolean, keepsOthers?: boolean,
 *   withheld?: string[], fields: Record<string, string>}} Section
 * @typedef {{author: string, caseNumber?: string, zone: string, sections: Section[]}} Draft
 */

/**
 * What notes_form.py has written.
 * @type {{author: string, caseNumber?: string, sections: (Section & {notes: Record<string, string | string[]> | null})[],
 *   words: Record<string, string>, phrases: Record<string, string>, maxMarks: number,
 *   mainIncident: string | null, isByModel: boolean, disputedTitle: string, shortPaths: Record<string, string>,
 *   secretSigns: {names: string, commands: {program: string, before: string, flags: string}[], mask: string}}}
 */
export const FORM = JSON.parse(byId("notes").dataset.form ?? "");

/** @type {(() => void)[]} */
const listeners = [];
let isStored = true;
/** Reading and writing take time, so each waits for the one before it. */
let storageQueue = Promise.resolve();
let pendingWrites = 0;

/** The notes with which the report was written; the first section is about the whole case. @returns {Draft} */
export function readReportNotes() {
  const sections = FORM.sections.map(({ notes, ...section }) => {
    const fields = Object.keys(LABELS).map((key) => {
      const removal = [notes?.removed_parts].flat().includes(key) ? ["none"] : [];
      return [key, [...removal, ...[notes?.[key] ?? []].flat().map((value) => formatValue(key, value))].join("\n")];
    });
    return { ...section, withheld: [notes?.withheld ?? []].flat(), fields: Object.fromEntries(fields) };
  });
  return { author: FORM.author, caseNumber: FORM.caseNumber, zone: REPORT_ZONE, sections };
}

export const draft = readReportNotes();

/** @param {string} text */
export const keepLetters = (text) => text.replace(/[^\p{L}\d]/gu, "");
const reportedWords = keepLetters(draft.sections.flatMap(({ fields }) => Object.entries(fields)).map(([key, text]) => (key === "evidence" ? "" : text)).join(""));

/** Whether a text is from the notes with which the report was written.  A bare time is not. @param {string} text */
export const isAuthorsText = (text) => reportedWords !== "" && /\p{L}/u.test(text) && reportedWords.includes(keepLetters(text));

/** That of the chosen incident, or else that of the whole case. */
export const findSection = () => draft.sections.find((one) => one.incident && one.incident === findStory()?.dataset.story) ?? draft.sections[0];

/** The place of the section that the editor shows, and in which lines are pinned. */
export const edited = { place: 0 };

/** Whether the browser accepted the draft when it was last written. */
export const isDraftStored = () => isStored;

/** Whether the latest change is still being encrypted. */
export const isDraftPending = () => pendingWrites > 0;

export const waitForStorage = () => storageQueue;

function notifyListeners() {
  for (const listener of listeners) listener();
}

/** Call a function now, and whenever the draft changes. @param {() => void} listener */
export function followDraft(listener) {
  listeners.push(listener);
  listener();
}

export const loadDraft = () => (storageQueue = storageQueue.then(readDraft));

async function readDraft() {
  try {
    const stored = JSON.parse((await readStored()) ?? "{}");
    if (isDraftPending()) return; /* What was typed meanwhile is newer. */
    Object.assign(draft, readReportNotes());
    draft.author = String(stored.author ?? draft.author);
    /* A page for the same logs may have had another zone.  A draft without a zone is from a version that showed UTC. */
    if (stored.sections && canSwitchZone) draft.zone = String(stored.zone ?? "UTC");
    for (const { heading, fields } of draft.sections) {
      const own = stored.sections?.find((/** @type {Section} */ one) => one.heading === heading)?.fields;
      for (const key of Object.keys(fields)) fields[key] = String(own?.[key] ?? fields[key]);
    }
  } catch {
    /* Without storage, or with a damaged draft, the editor starts from the report. */
  }
  notifyListeners();
}

export function storeDraft() {
  const text = JSON.stringify(draft);
  const isUnchanged = text === JSON.stringify(readReportNotes());
  pendingWrites += 1;
  storageQueue = storageQueue.then(async () => {
    const wasStored = isStored;
    isStored = await writeStored(isUnchanged ? null : text).then(() => true, () => isUnchanged);
    pendingWrites -= 1;
    if (isStored !== wasStored) notifyListeners();
  });
  notifyListeners();
}

/** @param {string} place */
export const isPinned = (place) => draft.sections[edited.place].fields.evidence.split("\n").some((line) => readPlace(line) === place);

/** @param {string} place @param {string} text */
export function togglePin(place, text) {
  const { fields } = draft.sections[edited.place];
  const others = fields.evidence.split("\n").filter((line) => line.trim() && readPlace(line) !== place);
  fields.evidence = (isPinned(place) ? others : [...others, formatCitation(place, text)]).join("\n");
  storeDraft();
}

/* Another tab of the same page has changed it. */
addEventListener("storage", (event) => { if (event.key === getEntry()) loadDraft(); });
