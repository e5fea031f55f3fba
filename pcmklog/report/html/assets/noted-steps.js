/* Merge an author's steps with ours, by the rules of `--notes` (postmortem/notes.py and document/actions.py). */
import { findAll, make } from "./dom.js";
import { FORM } from "./draft.js";
import { drawValue } from "./noted-text.js";
import { splitValues } from "./notes-format.js";

/** @typedef {import("./draft.js").Section} Section @typedef {import("./conclusion.js").Verdict} Verdict */

/** Return a copy of a part of our actions, with all its commands unfolded. @param {HTMLElement} story @param {string} name @param {string} heading */
function copyPart(story, name, heading) {
  const part = /** @type {HTMLElement} */ (story.querySelector(`.row.actions .${name}`)?.cloneNode(true) ?? make("div", `subsection ${name}`, make("h4", "", heading)));
  for (const button of findAll(".unfold", part)) button.remove();
  for (const folded of findAll("[data-folded]", part)) delete folded.dataset.folded;
  return part;
}

/** Return the selectors of our steps and remarks that the notes withdraw. @param {Section} section @param {Record<string, string>} reported @param {Verdict} verdict @param {boolean} hasOurFix */
function listWithdrawn({ fields, hasOwnCause }, reported, { isRejected, isOverruled, isEstablished }, hasOurFix) {
  const hasOwnSteps = Boolean(fields.now.trim() || fields.fix.trim());
  const dropsAll = isRejected || (isOverruled && hasOwnSteps);
  const drops = (/** @type {string} */ key) => dropsAll || Boolean(fields[key].trim() || reported[key]);
  const needsPrecautions = hasOurFix && !drops("fix");
  const reasons = {
    [needsPrecautions ? ".now" : ".now, .precaution, .closing-step"]: drops("now"),
    ".fix": drops("fix"),
    ".prevention": drops("prevention") || (isEstablished && !hasOwnCause),
    ".prevent li:not([class]), .prevent > p:not(.quiet)": isOverruled,
    ".check, .subsection > p.quiet": hasOwnSteps || isRejected,
    ".restore li:not([class])": hasOwnSteps,
  };
  return Object.keys(reasons).filter((selector) => reasons[selector]);
}

/**
 * Return the parts of the recommended actions.
 * @param {HTMLElement} story @param {Section} section @param {Record<string, string>} reported @param {Verdict} verdict
 */
export function writeActions(story, section, reported, verdict) {
  const [restore, prevent] = [copyPart(story, "restore", FORM.words.restore), copyPart(story, "prevent", FORM.words.prevent)];
  const both = make("div", "", restore, prevent);
  if (!both.querySelector(".check")) { /* Our text omits the last check only where it says that no action is needed. */
    const checks = (section.checks ?? []).map((check) => make("li", "check", ...drawValue(check.split("\n"))));
    findAll(".fix", prevent).at(-1)?.after(...checks);
  }
  for (const selector of listWithdrawn(section, reported, verdict, Boolean(prevent.querySelector(".fix")))) {
    for (const element of findAll(selector, both)) element.remove();
  }
  const drawSteps = (/** @type {string} */ key) => make("ol", "", ...splitValues(key, section.fields[key]).map((lines) => make("li", key, ...drawValue(lines))));
  const precaution = findAll(".precaution", restore).at(-1);
  if (precaution) precaution.after(...drawSteps("now").children);
  else restore.firstElementChild?.after(drawSteps("now"));
  (prevent.querySelector(":scope > p:not(.quiet)") ?? prevent.firstElementChild)?.after(drawSteps("fix"));
  prevent.insertBefore(drawSteps("prevention"), prevent.querySelector(":scope > p.quiet"));
  for (const empty of findAll("ol:not(:has(li))", both)) empty.remove();
  for (const list of findAll("ol + ol", both)) {
    list.previousElementSibling?.append(...list.children);
    list.remove();
  }
  for (const lead of findAll(".subsection > p:not(.quiet):not(:has(+ ol))", both)) lead.remove();
  let next = 1;
  for (const list of findAll("ol", both)) {
    list.setAttribute("start", String(next));
    next += list.children.length;
  }
  return [restore, prevent].filter((part) => part.querySelector("li"));
}
