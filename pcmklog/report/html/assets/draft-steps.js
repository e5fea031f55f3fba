/* Join an author's steps with those of ours that stay, as notes/note_steps.py and narrative/parts/actions.py do.

   html/part_rows.py gives each of our steps the class of its kind. */
import { findAll, make } from "./dom.js";
import { FORM } from "./draft.js";
import { STEP_FIELDS, judgeCause, listReplacedKinds } from "./draft-rules.js";
import { drawValues } from "./noted-text.js";
import { isRemoval, splitValues } from "./notes-format.js";

/** @typedef {Record<string, string>} Fields @typedef {import("./draft.js").Section} Section */
/** @typedef {{lead: string, items: HTMLElement[]}} Run some steps, and the words that introduce them */

const { words: WORDS } = FORM;

/** Return a function that draws an author's steps of one kind, without those that it has drawn before. */
function makeStepDrawer() {
  const drawn = new Set();
  const isNew = (/** @type {string[]} */ lines) => !drawn.has(String(lines)) && drawn.add(String(lines));
  return (/** @type {Fields | undefined} */ fields, /** @type {string} */ kind) => splitValues(kind, fields?.[kind] ?? "")
    .filter((lines) => !isRemoval(lines.join("\n")) && isNew(lines))
    .map((lines) => make("li", "", ...drawValues([lines])));
}

/** Return numbered lists.  A run without a lead continues the list before it. @param {Run[]} runs */
function drawRuns(runs) {
  /** @type {HTMLElement[]} */
  const blocks = [];
  let number = 1;
  for (const { lead, items } of runs.filter((run) => run.items.length)) {
    if (lead) blocks.push(make("p", "", lead));
    if (lead || !blocks.length) blocks.push(Object.assign(make("ol"), { start: number }));
    blocks.at(-1)?.append(...items);
    number += items.length;
  }
  return blocks;
}

/** Return the kinds of our steps that stay. @param {Section} section @param {boolean} isDataAtRisk */
function chooseKeptSteps({ fields, caseFields, hasOwnCause }, isDataAtRisk) {
  const { isRejected, isOverruled, isEstablished } = judgeCause(fields);
  const replaced = new Set(isRejected ? STEP_FIELDS : [...listReplacedKinds(fields), ...(caseFields ? listReplacedKinds(caseFields) : [])]);
  if (replaced.has("prevention") && !isDataAtRisk) replaced.add("fix");
  if (isOverruled && !(isEstablished && hasOwnCause)) replaced.add("prevention");
  const kept = STEP_FIELDS.filter((kind) => !replaced.has(kind));
  return new Set([...kept, ...(kept.includes("fix") && !isOverruled ? ["test"] : [])]);
}

/** Return the steps of an incident. @param {Section} section @param {HTMLElement} content a copy of the report's steps */
export function drawIncidentSteps(section, content) {
  const { fields, caseFields } = section;
  const find = (/** @type {string} */ selector) => findAll(`:scope > ol > li${selector}`, content);
  const isDataAtRisk = find(".precaution").length > 0;
  const kept = chooseKeptSteps(section, isDataAtRisk);
  const keep = (/** @type {string} */ kind, selector = `.${kind}`) => (kept.has(kind) ? find(selector) : []);
  const draw = makeStepDrawer();
  const ourFix = keep("fix");
  const guard = (/** @type {string} */ name) => (ourFix.length && !kept.has("now") ? find(`.now.${name}`) : []);
  const [before, after, ourNow] = [guard("precaution"), guard("follow-up"), keep("now")];
  const isGuarded = before.length > 0;
  const first = isGuarded ? [] : draw(caseFields, "now");
  const now = [...first, ...ourNow, ...before, ...draw(fields, "now"), ...after, ...draw(caseFields, "now")];
  const ownFix = [...draw(caseFields, "fix"), ...draw(fields, "fix")];
  const work = keep("now", ".open-work");
  const isWorkLate = ownFix.length > 0 || find(".open-work.late").length > 0;
  const earlyWork = isWorkLate ? [] : work;
  const hasOurs = ourNow.length + ourFix.length > 0;
  const prevention = [...keep("prevention"), ...draw(fields, "prevention"), ...draw(caseFields, "prevention")];
  const blocks = drawRuns([
    { lead: "", items: now },
    { lead: WORDS.openWork, items: earlyWork },
    { lead: "", items: [...ownFix, ...ourFix, ...keep("test"), ...prevention] },
    { lead: WORDS.lateWork, items: isWorkLate ? work : [] },
  ]);
  return [...blocks, ...(hasOurs ? findAll(":scope > p.quiet", content) : [])];
}

/** @param {Fields} fields */
function drawAllKinds(fields) {
  const draw = makeStepDrawer();
  return STEP_FIELDS.flatMap((kind) => draw(fields, kind));
}

/**
 * Return the steps of the whole case.  Ours count as steps that restore the service, and a single step has no number.
 * @param {Fields} fields @param {Fields} reported the fields whose steps end the `content` @param {HTMLElement} content a copy of the report's steps
 */
export function drawCaseSteps(fields, reported, content) {
  const blocks = findAll(":scope > :not(template)", content);
  const isList = blocks[0]?.matches("ol");
  const shown = isList || !blocks.length ? findAll(":scope > ol > li", content) : [make("li", "", ...blocks)];
  const ours = listReplacedKinds(fields).includes("now") ? [] : shown.slice(0, Math.max(0, shown.length - drawAllKinds(reported).length));
  const items = [...ours, ...drawAllKinds(fields)];
  return items.length === 1 ? findAll(":scope > *", items[0]) : drawRuns([{ lead: "", items }]);
}
