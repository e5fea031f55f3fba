/* The view in which the author edits the customer's copy.  Every key that is typed changes the draft at once. */
import { followAddress, navigate, readParameter } from "./address.js";
import { byId, findAll, findTarget, formatCount, make, makeButton, saveFile } from "./dom.js";
import { FORM, canUndo, changeDraft, discardDraft, draft, findEdit, followDraft, hasText, isAddition, loadDraft, makeId, undoChange } from "./draft.js";
import { drawCopy, isTitle, original, readTexts, unpackCopy } from "./edited-copy.js";
import { askAboutPasswords } from "./export-check.js";
import { writeNotes } from "./notes-format.js";
import { addTimelineMenus, copyPart, saveCustomerPage } from "./sharing.js";
import { findStory, followUnpacking } from "./story.js";
import { REPORT_ZONE, ZONE } from "./time.js";

/** @typedef {import("./draft.js").Edit} Edit @typedef {import("./table.js").Table | null} Table */

const [sheet, tools, form] = ["editor-sheet", "unit-tools", "unit-form"].map(byId);
/** The key of the unit to which the tools and the form belong. */
let selected = "";
let savedNotes = "";

const isOpen = () => Boolean(readParameter("edit"));
const findSelected = () => findAll("[data-key]", sheet).find((unit) => unit.dataset.key === selected && unit.checkVisibility());

/** Put an edit in the place of the one that the selected unit has. @param {Edit | null} edit */
function putEdit(edit, continues = false) {
  const old = findEdit(selected);
  const edits = old ? draft.edits.map((one) => (one === old ? edit : one)) : [...draft.edits, edit];
  changeDraft(edits.filter((one) => one !== null), continues);
}

/** Move the tools or the form to the selected unit. */
function placeTools() {
  const unit = FORM.isByModel ? undefined : findSelected();
  for (const other of findAll(".is-selected", sheet)) other.classList.remove("is-selected");
  tools.hidden = !unit || !form.hidden;
  if (!unit) return;
  unit.classList.add("is-selected");
  const [box, origin] = [(unit.matches("section") ? unit.children[0] : unit).getBoundingClientRect(), sheet.getBoundingClientRect()];
  [tools.style.top, form.style.top] = [`${box.top - origin.top}px`, `${box.bottom - origin.top}px`];
  const edit = findEdit(selected);
  const isLabel = Boolean(unit.closest(".time-chart"));
  byId("unit-edit").hidden = !unit.dataset.texts;
  byId("unit-remove").hidden = isTitle(unit) || unit.matches(".is-removed");
  byId("unit-restore").hidden = !edit || isAddition(edit);
  byId("unit-before").hidden = isLabel || isTitle(unit);
  byId("unit-after").hidden = isLabel;
}

/** Return a name for each text of a unit. @param {HTMLElement} unit */
function nameTexts(unit) {
  if (unit.matches("tr")) return findAll("th", unit.closest("table") ?? unit).map((head) => head.textContent || "Mark");
  if (unit.matches(".listed-line")) return ["Source", `Time (${REPORT_ZONE})`, "Log message"];
  return [unit.matches("section") ? "Heading" : "Text"];
}

/** @param {boolean} isNew whether the unit was just added, so that Undo takes back the addition and the text together */
function openForm(isNew) {
  const unit = findSelected();
  if (!unit?.dataset.texts) return;
  const [ours, old] = [readTexts(unit), findEdit(selected)];
  const fields = ours.map((text, at) => Object.assign(make("textarea"), { value: old && hasText(old) ? old.texts[at] ?? "" : text }));
  const names = nameTexts(unit);
  let continues = isNew;
  const store = () => {
    const texts = fields.map((field) => field.value);
    if (old && isAddition(old)) putEdit({ action: old.action, key: old.key, id: old.id, texts }, continues);
    else putEdit(texts.every((text, at) => text === ours[at]) ? null : { action: "replace", key: selected, texts }, continues);
    continues = true;
  };
  const longest = ours.indexOf([...ours].sort((one, other) => other.length - one.length)[0]);
  byId("unit-fields").replaceChildren(...fields.map((field, at) => make("label", /^(?:Time|Node|Source|Mark)/u.test(names[at]) ? "is-short" : "", names[at], field)));
  for (const field of fields) field.addEventListener("input", store);
  form.hidden = false;
  placeTools();
  fields[longest].focus();
}

function closeForm() {
  if (form.hidden) return;
  form.hidden = true;
  const edit = findEdit(selected);
  if (edit && isAddition(edit) && !hasText(edit)) putEdit(null, true);
}

/** @param {"before" | "after"} action */
function addBeside(action) {
  const [neighbour, id] = [findEdit(selected), makeId()];
  const edits = [...draft.edits];
  /* Additions at the same place keep the order in which the draft has them. */
  if (neighbour && isAddition(neighbour)) {
    edits.splice(edits.indexOf(neighbour) + Number(action === "after"), 0, { action: neighbour.action, key: neighbour.key, texts: [""], id });
  } else {
    edits.splice(action === "after" ? 0 : edits.length, 0, { action, key: selected, texts: [""], id });
  }
  selected = id;
  changeDraft(edits);
  openForm(true);
}

function removeSelected() {
  const edit = findEdit(selected);
  putEdit(edit && isAddition(edit) ? null : { action: "remove", key: selected, texts: [] });
}

/** Reject the cause of an incident, or take that back.  A unit that the author has edited stays as it is. @param {string} incident */
function toggleRejection(incident) {
  const others = draft.edits.filter((edit) => edit.incident !== incident);
  if (others.length < draft.edits.length) return changeDraft(others);
  const isFree = (/** @type {Edit} */ edit) => isAddition(edit) || !findEdit(edit.key) || findEdit(edit.key)?.incident;
  return changeDraft([...others, ...original.rejections[incident].filter(isFree).map((edit) => ({ ...edit, incident, id: makeId() }))]);
}

/** @param {string} incident */
function removeOtherIncidents(incident) {
  const others = findAll("[data-incident]:not(.is-removed)", sheet).filter((section) => section.dataset.incident !== incident);
  changeDraft([...draft.edits, ...others.map(({ dataset }) => /** @type {Edit} */ ({ action: "remove", key: dataset.key, texts: [] }))]);
}

/** Carry out a command, and keep the focus in the copy. @param {() => void} command */
function run(command) {
  closeForm();
  command();
  placeTools();
  if (form.hidden) (findSelected() ?? sheet).focus({ preventScroll: true });
}

/** @param {HTMLElement} section */
function addIncidentTools(section) {
  const { incident = "" } = section.dataset;
  const buttons = make("p", "tool");
  const add = (/** @type {string} */ label, /** @type {(incident: string) => void} */ command) => {
    buttons.append(makeButton(label, () => {
      closeForm();
      selected = section.dataset.key ?? "";
      run(() => command(incident));
    }), " ");
  };
  const isRejected = draft.edits.some((edit) => edit.incident === incident);
  if (original.rejections[incident]?.length) add(isRejected ? "Undo the rejection" : "Reject pcmklog's cause", toggleRejection);
  if (!isTitle(section)) add("Remove the sections on other incidents", removeOtherIncidents);
  const hasNewCause = section.querySelector(':scope > [data-key$="Cause"] > .is-written');
  if (hasNewCause && !isRejected && original.rejections[incident]) buttons.append("The title, the chart and the steps still follow pcmklog's cause.");
  section.children[0].after(buttons);
}

function showDraft() {
  if (!isOpen()) return;
  const { copy, unmatched } = drawCopy();
  if (!FORM.isByModel) {
    for (const unit of findAll("[data-key]", copy)) unit.tabIndex = 0;
    findAll("[data-incident]", copy).forEach(addIncidentTools);
  }
  sheet.replaceChildren(...copy.children);
  const doubts = findAll("[data-doubt]", sheet).length;
  const remarks = [
    doubts ? `Check ${formatCount(doubts, "highlighted part")} for text that refers to something you removed.` : "",
    ZONE === REPORT_ZONE ? "" : `All times in this copy are in ${REPORT_ZONE}. For another zone, create the report with --display-tz ${ZONE}.`,
    draft.isStored ? "" : "This browser does not keep the draft. Save it before you leave.",
    ...unmatched.map(({ key }) => `Your notes edit "${key}", but the copy has no such part. Text that you removed or replaced may be back.`),
  ];
  byId("editor-status").replaceChildren(...remarks.filter(Boolean).map((text) => make("p", "", text)));
  byId("editor-undo").toggleAttribute("disabled", !canUndo());
  placeTools();
}

/** @param {KeyboardEvent} event */
function pressKey(event) {
  const hasControl = event.ctrlKey || event.metaKey;
  if (findTarget(event, "#unit-form")) {
    const isOneLine = findSelected()?.matches("section, tr, .listed-line");
    if (event.isComposing || !(event.key === "Escape" || (event.key === "Enter" && (hasControl || isOneLine)))) return;
    run(() => {});
  } else if (hasControl && event.key === "z") {
    run(undoChange);
  } else {
    const isOnUnit = event.target instanceof Element && event.target.matches("[data-key]") && !hasControl && !event.altKey;
    const button = isOnUnit && findAll("button:not([hidden])", tools).find((one) => one.getAttribute("aria-keyshortcuts")?.split(" ").includes(event.key));
    if (!button) return;
    button.click();
  }
  event.preventDefault();
  event.stopPropagation();
}

function connectUnits() {
  /** @type {Record<string, () => void>} */
  const commands = {
    "unit-edit": () => openForm(false), "unit-remove": removeSelected, "unit-restore": () => putEdit(null), "unit-done": () => {},
    "unit-before": () => addBeside("before"), "unit-after": () => addBeside("after"), "editor-undo": undoChange, "editor-discard": discardDraft,
  };
  for (const [id, command] of Object.entries(commands)) byId(id).addEventListener("click", () => run(command));
  sheet.addEventListener("focusin", (event) => {
    const key = findTarget(event, ".tool") ? "" : findTarget(event, "[data-key]")?.dataset.key;
    if (!key) return;
    closeForm();
    selected = key;
    placeTools();
  });
  sheet.addEventListener("dblclick", (event) => { if (!FORM.isByModel && !findTarget(event, ".tool")) openForm(false); });
  byId("editor").addEventListener("keydown", pressKey);
  byId("editor-preview").addEventListener("click", () => run(() => byId("editor-preview").setAttribute("aria-pressed", String(sheet.classList.toggle("hides-removed")))));
  new ResizeObserver(placeTools).observe(sheet);
}

/** @param {Table} table */
function connectExports(table) {
  const getCopy = () => sheet.children[0];
  /** @type {Record<string, (button: HTMLElement) => void>} */
  const exports = {
    "editor-markdown": (button) => copyPart(getCopy(), false, button),
    "editor-rich": (button) => copyPart(getCopy(), true, button),
    "editor-page": () => saveCustomerPage(getCopy()),
    "editor-print": () => print(),
    "editor-save": () => saveFile("notes.md", (savedNotes = writeNotes()), "text/markdown"),
  };
  for (const [id, write] of Object.entries(exports)) byId(id).addEventListener("click", () => askAboutPasswords(table, () => write(byId(id))));
  addEventListener("beforeunload", (event) => { if ((draft.pendingWrites || !draft.isStored) && writeNotes() !== savedNotes) event.preventDefault(); });
}

function openEditor() {
  navigate({ edit: "1" }, { hash: "" });
  scrollTo(0, 0);
  const section = findAll("section [data-incident]", sheet).find((one) => one.dataset.incident === findStory()?.dataset.story);
  section?.scrollIntoView({ block: "start" });
  (section ?? sheet).focus({ preventScroll: true });
}

/** @param {Table} table */
export async function connectEditor(table) {
  addTimelineMenus(document);
  followUnpacking(addTimelineMenus);
  if (!(await unpackCopy().then(() => true, () => false))) return;
  await loadDraft();
  for (const place of findAll(".story-tools")) place.append(makeButton("Edit the customer's copy", openEditor, "button"));
  connectUnits();
  connectExports(table);
  byId("editor-close").addEventListener("click", () => navigate({ edit: "" }));
  /* These links lead to parts of the report, which the editor covers. */
  document.addEventListener("click", (event) => { if (isOpen() && findTarget(event, 'a[href^="#"]:not([href="#log"])')) navigate({ edit: "" }); }, { capture: true });
  followAddress(() => {
    if (byId("editor").hidden !== isOpen()) return;
    byId("editor").hidden = !isOpen();
    showDraft();
  });
  followDraft(showDraft);
}
