/* Decide which fields of a draft apply to which incident, as query/notes/grouping.py and notes/apply.py do. */
import { escapeControls } from "./dom.js";
import { FORM } from "./draft.js";
import { LABELS, TEXT_FIELDS } from "./notes-format.js";

/** @typedef {import("./draft.js").Section} Section @typedef {Record<string, string>} Fields */

export const STEP_FIELDS = ["now", "fix", "prevention"];
const [OPEN, DENIAL, AGREEMENT] = [FORM.phrases.open, FORM.phrases.denial, `${FORM.phrases.agreement}$`].map((pattern) => new RegExp(`^${pattern}`, "u"));
const NO_FIELDS = Object.fromEntries(Object.keys(LABELS).map((key) => [key, ""]));

/** @param {string} text */
const simplify = (text) => text.trim().replace(/^(?:-|\d{1,3}\.) /u, "").replace(/[*_"[\]<>)]|^\(/gu, "").replaceAll("’", "'").toLowerCase();

/** What the fields say about our cause. @param {Fields} fields */
export function judgeCause(fields) {
  const [cause, rejection] = [simplify(fields.cause), simplify(fields.rejected)];
  const isRejected = Boolean(rejection) && !DENIAL.test(rejection) && !AGREEMENT.test(rejection);
  return { isRejected, isEstablished: Boolean(cause) && !OPEN.test(cause), isOverruled: isRejected || Boolean(cause) };
}

/** Return the kinds of our steps that the steps in some fields replace. @param {Fields} fields */
export function listReplacedKinds(fields) {
  const written = STEP_FIELDS.filter((kind) => fields[kind].trim());
  const hasOwnPlan = fields.cause.trim() && written.some((kind) => kind !== "prevention");
  return hasOwnPlan ? STEP_FIELDS : written;
}

/** @param {Section} section */
const isFilled = ({ fields }) => Object.values(fields).some((text) => text.trim());

/** @param {string[]} texts */
const joinLines = (...texts) => texts.filter((text) => text.trim()).join("\n");

/** Return the fields of the main incident with those of the whole case, and the fields that stay apart. @param {Fields} general @param {Fields} own */
function moveIntoMain(general, own) {
  const [moved, kept] = [{ ...own }, { ...general }];
  for (const key of ["summary", ...TEXT_FIELDS]) if (!own[key].trim()) [moved[key], kept[key]] = [general[key], ""];
  for (const key of ["evidence", "timeline", "actions", ...STEP_FIELDS]) [moved[key], kept[key]] = [joinLines(general[key], own[key]), ""];
  return { moved, kept };
}

/** A report has one final state and one list of risks. @param {Fields} fields @param {Fields} general */
function inheritFromCase(fields, general) {
  return { ...fields, state: fields.state.trim() || general.state, risks: fields.risks.trim() || general.risks };
}

/** Return the line that says who wrote the conclusion, as in notes/authored.py. @param {string} author @param {Section[]} noted @param {boolean} hasMain */
function writeByline(author, noted, hasMain) {
  const concluded = noted.filter(({ incident, fields }) => (incident ? judgeCause(fields).isOverruled : fields.cause.trim()));
  const ids = concluded.map(({ incident }) => incident);
  const subject = `incident${ids.length > 1 ? "s" : ""} ${[ids.slice(0, -1).join(", "), ids.at(-1)].filter(Boolean).join(" and ")}`;
  let sentence = FORM.words.edited;
  if (concluded.length) sentence = hasMain || ids.includes(undefined) ? FORM.words.concluded : FORM.words.concludedSome;
  const values = [escapeControls(author.trim()), subject];
  return values[0] && noted.length ? sentence.replaceAll("{}", () => values.shift() ?? "") : "";
}

/**
 * Return the notes for each story of the page, of which the first is the whole case, and the notes that replace no part.
 * @param {import("./draft.js").Draft} notes
 */
export function settleNotes({ author, sections: [general, ...others] }) {
  let incidents = others.filter((section) => section.incident);
  const main = incidents.find((section) => section.incident === FORM.mainIncident);
  const hasMain = Boolean(main) && incidents.every((section) => section === main || !isFilled({ ...section, fields: { ...section.fields, summary: "" } }));
  let [caseFields, apartFields] = [general.fields, NO_FIELDS];
  if (main && hasMain) {
    const { moved, kept } = moveIntoMain(general.fields, main.fields);
    incidents = incidents.map((section) => (section === main ? { ...section, fields: moved } : section));
    const removals = Object.fromEntries(listReplacedKinds(moved).map((kind) => [kind, "none"]));
    [caseFields, apartFields] = [{ ...NO_FIELDS, state: moved.state, risks: moved.risks, ...removals }, kept];
  }
  const statements = [{ ...general, fields: apartFields }, ...others.filter((section) => !section.incident)];
  const noted = [...incidents, { ...general, fields: hasMain ? NO_FIELDS : caseFields }].filter(isFilled);
  const hasStatement = statements.some((section) => isFilled(section) && !section.isForEngineer);
  const rejected = new Set(incidents.filter(({ fields }) => judgeCause(fields).isRejected).map((section) => section.causeGroup));
  const repeats = incidents.filter((section) => section.causeGroup && rejected.has(section.causeGroup) && !judgeCause(section.fields).isOverruled);
  const stories = incidents.map((section) => {
    const fields = repeats.includes(section) ? { ...section.fields, rejected: FORM.words.rejectedElsewhere } : section.fields;
    return { ...section, fields: inheritFromCase(fields, caseFields), caseFields, keepsOthers: hasMain && !repeats.length };
  });
  const byline = writeByline(author, hasStatement ? [...noted, { ...general, fields: NO_FIELDS }] : noted, hasMain);
  return { stories: [{ ...general, fields: caseFields }, ...stories], statements, byline };
}
