/* The controls with which the reader edits the timeline of an incident.  They only change the draft of notes. */
import { navigate } from "./address.js";
import { findAll, formatCount, make, makeButton } from "./dom.js";
import { storeDraft } from "./draft.js";
import { listRows, readMoment, readNode } from "./events.js";
import { makeIcon } from "./menus.js";
import { isRemoval } from "./notes-format.js";
import { readRuns } from "./outline.js";
import { ZONE, formatTime } from "./time.js";
import { findEdits, formatTimedLine, listLines, readEdit, readTimedLine, replaceLine } from "./timeline-notes.js";

/** @typedef {import("./draft.js").Section} Section */

const EYE = "M1.5 8S3.8 3.8 8 3.8 14.5 8 14.5 8 12.2 12.2 8 12.2 1.5 8 1.5 8zM8 6.3a1.7 1.7 0 1 0 0 3.4 1.7 1.7 0 0 0 0-3.4z";
const ICONS = {
  add: "M8 3v10M3 8h10",
  edit: "m2.5 13.5.7-3.2 8-8 2.5 2.5-8 8zM9.7 3.8l2.5 2.5",
  hide: `${EYE}M2.5 13.5l11-11`,
  show: EYE,
  remove: "M3 4.5h10M6.3 4.5v-2h3.4v2M4.3 4.5l.6 9h6.2l.6-9",
};

/** @param {string} label @param {string} icon @param {() => void} act */
function makeIconButton(label, icon, act) {
  const button = Object.assign(makeButton("", act, "button bare"), { title: label });
  button.setAttribute("aria-label", label);
  button.append(makeIcon(icon));
  return button;
}

/** Return the text of an element as the notes would have it, with code in backticks. @param {Element} element */
const spellWords = (element) => readRuns([...element.childNodes]).map(({ text, isCode }) => (isCode ? `\`${text}\`` : text)).join("");

/** @param {string} label @param {string} className @param {string} value */
function makeField(label, className, value) {
  const input = Object.assign(make("input"), { value, required: true, autocomplete: "off" });
  input.addEventListener("input", () => input.setCustomValidity(""));
  return { input, label: make("label", className, label, input) };
}

export class EventEditor {
  #story;
  #findSection;
  #list;
  #status = make("p", "event-status");
  #adder = makeButton("Add entry", () => this.#openForm(null), "button");
  /** The line of the entry that was removed last. */
  #removed = "";

  /** @param {HTMLElement} story @param {() => Section} findSection @param {HTMLElement} tools */
  constructor(story, findSection, tools) {
    this.#story = story;
    this.#findSection = findSection;
    [this.#list] = findAll(".event-list", story);
    this.#adder.prepend(makeIcon(ICONS.add));
    tools.prepend(this.#adder);
    this.#status.setAttribute("role", "status");
    this.#list.append(this.#status);
  }

  get #fields() {
    return this.#findSection().fields;
  }

  /** Add the controls to the rows that the draft has now. */
  update() {
    const rows = listRows(this.#story);
    for (const old of findAll(".event-tools, .event-origin", this.#list)) old.remove();
    this.#list.querySelector("th:last-child")?.before(Object.assign(make("th", "event-tools", "Edit"), { scope: "col" }));
    for (const row of rows) {
      const origin = row.matches(".is-noted") ? (row.dataset.key ? "Pinned" : "Added") : row.dataset.noted && "Reworded";
      row.classList.remove("is-edited");
      row.querySelector(".event-source")?.before(make("td", "event-tools", ...this.#makeButtons(row)));
      if (origin) row.querySelector(".event-text")?.append(make("span", "event-origin", origin));
    }
    this.#showStatus(rows);
  }

  /** @param {HTMLElement} row */
  #makeButtons(row) {
    const { key, line = "" } = row.dataset;
    if (row.matches(".is-hidden")) return [makeIconButton("Show this entry again", ICONS.show, () => this.#change(row, "hidden_entries", ""))];
    const remove = () => {
      this.#removed = line;
      replaceLine(this.#fields, "timeline", line, "");
      this.#store(null);
    };
    return [
      makeIconButton("Reword this entry", ICONS.edit, () => this.#openForm(row)),
      key ? makeIconButton("Hide this entry", ICONS.hide, () => this.#change(row, "hidden_entries", key)) : makeIconButton("Remove this entry", ICONS.remove, remove),
    ];
  }

  /** Replace what a field says about an entry. @param {HTMLElement} row @param {string} name @param {string} line */
  #change(row, name, line) {
    for (const old of findEdits(this.#fields, name, row.dataset.key ?? "", readNode(row))) {
      replaceLine(this.#fields, name, old.line, old.otherKeys.length ? `${old.otherKeys.join(", ")} ${old.text}`.trim() : "");
    }
    replaceLine(this.#fields, name, "", line);
    this.#store(row);
  }

  /** Store the draft, and keep the focus near the changed row. @param {HTMLElement | null} row */
  #store(row) {
    storeDraft();
    const candidates = [...(row ? findAll(".event-tools button", row) : []), ...findAll("button", this.#status), this.#adder];
    candidates.find((button) => button.offsetParent)?.focus({ preventScroll: true });
  }

  /** @param {HTMLElement[]} rows */
  #showStatus(rows) {
    const hidden = rows.filter((row) => row.matches(".is-hidden:not(.replaced)")).length;
    if (!hidden) this.#list.classList.remove("shows-hidden");
    const describe = () => (this.#list.matches(".shows-hidden") ? "Collapse the hidden entries" : `Show ${formatCount(hidden, "hidden entry").replace("ys", "ies")}`);
    const toggle = makeButton(describe(), () => {
      this.#list.classList.toggle("shows-hidden");
      toggle.textContent = describe();
    }, "link");
    const removed = this.#removed;
    const undo = () => {
      replaceLine(this.#fields, "timeline", "", removed);
      this.#store(null);
    };
    this.#removed = "";
    const undoing = removed ? [make("span", "", "The entry was removed. ", makeButton("Undo", undo, "link"))] : [];
    const isEdited = rows.some((row) => row.dataset.phrases && (row.matches(".is-hidden") || row.dataset.noted));
    const notice = isEdited ? [make("span", "", "The customer's copy also omits the passages that repeat a hidden or reworded entry.")] : [];
    this.#status.replaceChildren(...undoing, ...(hidden ? [toggle] : []), ...notice, ...this.#listProblems(rows).map((text) => make("span", "problem", text)));
  }

  /** Return a sentence for each line of the draft that has no effect here. @param {HTMLElement[]} rows */
  #listProblems(rows) {
    const fields = this.#fields;
    const untimed = listLines(fields.timeline).filter((line) => !isRemoval(line) && !rows.some((row) => row.dataset.line === line));
    const hidden = listLines(fields.hidden_entries).flatMap((line) => {
      const { keys } = readEdit(line, true);
      return keys.length > 1 ? keys : [line];
    });
    const edits = [...hidden, ...listLines(fields.reworded_entries)];
    const unmatched = edits.filter((line) => !rows.some((row) => findEdits({ line }, "line", row.dataset.key ?? "", readNode(row)).length));
    return [
      ...untimed.map((line) => `The page cannot place "${line}". Begin it with a time such as 14:20 or 14:20 UTC+1.`),
      ...unmatched.map((line) => `The timeline has no entry that matches "${line}".`),
    ];
  }

  #closeForm() {
    this.#list.querySelector(".event-editor")?.remove();
    for (const row of findAll(".is-edited", this.#list)) row.classList.remove("is-edited");
  }

  /** Open the form in the place of a row, or for a new entry above all rows. @param {HTMLElement | null} row */
  #openForm(row) {
    this.#closeForm();
    const began = Date.parse(this.#findSection().began ?? "") || Date.now();
    const near = row ? readMoment(row) : began;
    const shownTime = formatTime(near).slice(0, 19);
    const ours = row?.dataset.key ? spellWords(row.querySelector(".event-original") ?? findAll(".event-words", row)[0]) : "";
    const text = makeField("What happened", "event-what", row?.dataset.noted || ours);
    const time = row?.dataset.key ? null : makeField(`Time (${ZONE})`, "event-when", shownTime);
    const cancel = () => {
      this.#closeForm();
      (row?.querySelector("button") ?? this.#adder).focus();
    };
    const save = (/** @type {Event} */ event) => {
      event.preventDefault();
      const words = text.input.value.trim();
      const at = !time || time.input.value === shownTime ? near : readTimedLine(time.input.value.trim(), formatTime, near).at;
      time?.input.setCustomValidity(Number.isNaN(at) ? "Enter a time such as 14:20, or a date and a time." : "");
      text.input.setCustomValidity(words ? "" : "Describe what happened.");
      if (!form.reportValidity()) return;
      if (row?.dataset.key) return this.#change(row, "reworded_entries", words === ours ? "" : `${row.dataset.key} ${words}`);
      replaceLine(this.#fields, "timeline", row?.dataset.line ?? "", formatTimedLine(at, words));
      this.#store(null);
    };
    const submit = Object.assign(make("button", "", row ? "Save" : "Add"), { type: "submit" });
    const form = make("form", "", time?.label ?? "", text.label, make("p", "", submit, makeButton("Cancel", cancel), this.#makeAlternative(row)));
    submit.addEventListener("click", save);
    form.addEventListener("keydown", (event) => {
      event.stopPropagation();
      if (event.key === "Escape") cancel();
      else if (event.key === "Enter" && !event.isComposing && event.target instanceof HTMLInputElement) save(event);
    });
    const editor = make("tr", "event-editor", Object.assign(make("td", "", form), { colSpan: 6 }));
    if (row) row.after(editor);
    else this.#list.querySelector("tbody")?.prepend(editor);
    row?.classList.add("is-edited");
    text.input.focus();
  }

  /** @param {HTMLElement | null} row */
  #makeAlternative(row) {
    if (!row) return makeButton("To add a log line, pin it in the log", () => navigate({ tab: "log" }), "link");
    return row.dataset.key && row.dataset.noted ? makeButton("Restore the original text", () => this.#change(row, "reworded_entries", ""), "link") : "";
  }
}
