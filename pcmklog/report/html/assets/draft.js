/* The author's edits of the customer's copy.  The browser keeps them for this very page until they are discarded. */
import { byId } from "./dom.js";
import { getEntry, readStored, writeStored } from "./draft-storage.js";

/**
 * An edit as in notes/note_types.py.  An addition has an `id`, and an edit that rejects a cause has that `incident`.
 * @typedef {{action: "remove" | "replace" | "before" | "after", key: string, texts: string[], is_confirmed?: boolean,
 *   id?: string, incident?: string}} Edit
 */

/**
 * What notes_form.py has written.
 * @type {{notes: string[], edits: Edit[], isByModel: boolean, shortPaths: Record<string, string>,
 *   secretSigns: {names: string, commands: {program: string, before: string, flags: string}[], mask: string}}}
 */
export const FORM = JSON.parse(byId("editor").dataset.form ?? "");

/** @param {Edit} edit */
export const isAddition = (edit) => edit.action === "before" || edit.action === "after";

/** @param {Edit} edit */
export const hasText = (edit) => edit.texts.some((text) => text.trim());

export const makeId = () => `+${crypto.getRandomValues(new Uint32Array(2)).join("-")}`;

/** The edits with which the report was written. */
const REPORTED = JSON.stringify(FORM.edits.map((edit, at) => (isAddition(edit) ? { ...edit, id: `+${at}` } : edit)));

/** `isStored` is false if the browser has refused the draft.  `pendingWrites` are still being encrypted. */
export const draft = { edits: /** @type {Edit[]} */ (JSON.parse(REPORTED)), isStored: true, pendingWrites: 0 };

/** The earlier states of the edits, for Undo. @type {string[]} */
const earlier = [];
/** @type {(() => void)[]} */
const listeners = [];
/** Reading and writing take time, so each waits for the one before it. */
let storageQueue = Promise.resolve();

/** @param {string} text */
const keepLetters = (text) => text.replace(/[^\p{L}\d]/gu, "");
const reportedWords = keepLetters(FORM.notes.filter((field) => !field.startsWith("Evidence:")).join(""));

/** Whether a text is from the notes with which the report was written.  A bare time is not. @param {string} text */
export const isAuthorsText = (text) => reportedWords !== "" && /\p{L}/u.test(text) && reportedWords.includes(keepLetters(text));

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
    const stored = JSON.parse((await readStored()) ?? REPORTED);
    if (draft.pendingWrites) return; /* What was typed meanwhile is newer. */
    draft.edits = stored.map((/** @type {Edit} */ edit) => ({ ...edit, texts: edit.texts.map(String) }));
  } catch {
    /* Without storage, or with a damaged draft, the editor starts from the report. */
  }
  notifyListeners();
}

/** Replace all edits.  Undo skips a change that only `continues` the one before it. @param {Edit[]} edits */
export function changeDraft(edits, continues = false) {
  if (!continues) earlier.push(JSON.stringify(draft.edits));
  draft.edits = edits;
  const text = JSON.stringify(edits);
  draft.pendingWrites += 1;
  storageQueue = storageQueue.then(async () => {
    const wasStored = draft.isStored;
    draft.isStored = await writeStored(text === REPORTED ? null : text).then(() => true, () => text === REPORTED);
    draft.pendingWrites -= 1;
    if (draft.isStored !== wasStored) notifyListeners();
  });
  notifyListeners();
}

export const canUndo = () => earlier.length > 0;

export function undoChange() {
  const text = earlier.pop();
  if (text) changeDraft(JSON.parse(text), true);
}

export const discardDraft = () => changeDraft(JSON.parse(REPORTED));

/** Return the edit that has added the unit with this key, or that removes or replaces it. @param {string} key */
export const findEdit = (key) => draft.edits.filter((edit) => (isAddition(edit) ? edit.id : edit.key) === key).at(-1);

/* Another tab of the same page has changed it. */
addEventListener("storage", (event) => { if (event.key === getEntry()) loadDraft(); });
