/* Put the reader's draft in the place of our texts, by the rule of `--notes`: a field replaces its whole part.

   What the draft replaces gets the class `replaced`, and what it adds the class `drafted`, so both can be taken back. */
import { escapeControls, findAll, make } from "./dom.js";
import { FORM, draft, keepLetters, readReportNotes } from "./draft.js";
import { STEP_FIELDS, judgeCause, listReplacedKinds, settleNotes } from "./draft-rules.js";
import { drawCaseSteps, drawIncidentSteps } from "./draft-steps.js";
import { showEvents } from "./events.js";
import { ITEM_MARKER, drawEvidence, drawValues, drawWords } from "./noted-text.js";
import { LABELS, TEXT_FIELDS, isBlock, isRemoval, splitValues } from "./notes-format.js";
import { hideChartLabels, removePassage } from "./restatements.js";
import { listLines } from "./timeline-notes.js";

/** @typedef {import("./table.js").Table | null} Table @typedef {import("./draft.js").Section} Section @typedef {Record<string, string>} Fields */

const { words: WORDS } = FORM;
/** The parts of a chart that argue for our cause, as in chart/inferences.py. */
const ARGUMENTS = ".chart-stem, .chart-elbow, .chart-tip, .chart-label.in-callout, .chart-lane.of-comparison, .chart-row.is-unit, .chart-row:has(.chart-elbow):not(:has(.chart-bar))";
/** The fields that a section on no incident prints behind their labels, in the order of notes/note_parts.py. */
const LABELLED_FIELDS = ["question", "timeline", ...STEP_FIELDS, "actions", "remarks", "impact", "state", "risks", "doubts"];

/** @param {HTMLElement[]} elements */
function hide(elements) {
  for (const element of elements) element.classList.add("replaced");
}

/** @param {Element} element */
const copy = (element) => /** @type {HTMLElement} */ (element.cloneNode(true));

/** @param {"ul" | "ol"} tag @param {HTMLElement[]} items */
const makeList = (tag, items) => (items.length ? [make(tag, "", ...items)] : []);

/** A list with a single item is an ordinary sentence. @param {string} key @param {string} text */
function drawText(key, text) {
  if (isRemoval(text)) return [];
  const values = splitValues(key, text);
  return drawValues(values.flat().length === 1 ? [[values[0][0].replace(ITEM_MARKER, "")]] : values);
}

/** Return the first paragraph on one line. @param {string[][]} values */
const spellOpening = ([lines = []]) => lines.filter((line) => !isBlock(line)).map((line) => line.replace(ITEM_MARKER, "")).join(" ");

/** Return a listing of some of our lines and of those that the author cites, and the remarks on them. @param {HTMLElement[]} ours @param {string} field @param {Table} table */
function drawListing(ours, field, table) {
  const cited = listLines(field).filter((line) => !isRemoval(line)).map((citation) => drawEvidence(table, citation));
  const lines = new Map(ours.map((line) => [findAll("[data-place]", line)[0]?.dataset.place, line]));
  for (const { place, line } of cited) if (line) lines.set(place, line);
  const listing = lines.size ? [make("div", "listed-lines", ...lines.values())] : [];
  return [...listing, ...makeList("ul", cited.flatMap(({ remark }) => remark ?? []))];
}

/** Return a text that changes whenever some fields have another effect on the steps. @param {Fields | undefined} fields */
const spellSteps = (fields) => fields && JSON.stringify([listReplacedKinds(fields), STEP_FIELDS.map((kind) => fields[kind].trim())]);

/** Shows the notes on one incident, or those on the whole case. */
class StoryWriter {
  #story;
  #section;
  #reported;
  #hasNewCaseSteps;
  #table;
  #verdict;

  /** @param {HTMLElement} story @param {Section} section @param {Section} reported the notes with which the report was written @param {Table} table */
  constructor(story, section, reported, table) {
    this.#story = story;
    this.#section = section;
    this.#reported = reported.fields;
    this.#hasNewCaseSteps = spellSteps(section.caseFields) !== spellSteps(reported.caseFields);
    this.#table = table;
    this.#verdict = judgeCause(section.incident ? section.fields : { ...section.fields, rejected: "" });
  }

  /** @param {string[]} keys */
  #hasChanged(...keys) {
    return keys.some((key) => this.#section.fields[key].trim() !== this.#reported[key].trim());
  }

  /** @param {string} selector */
  #find(selector) {
    return findAll(selector, this.#story).filter((element) => !element.closest(".drafted"));
  }

  /** Replace the content of a part; without any, remove the part. @param {string} name the class of its row @param {HTMLElement[]} blocks */
  #fill(name, blocks, className = "") {
    const [row] = this.#find(`.row.${name}`);
    if (!row) return; /* The account is still packed. */
    hide([row]);
    const heading = copy(row.children[0]);
    /* An author's conclusion is called "Cause" even where our own part is only the record. */
    if (name === "of-cause" && this.#section.incident) heading.textContent = WORDS.cause;
    if (blocks.length) row.after(make("div", `row drafted ${name} ${className}`, heading, make("div", "", ...blocks)));
  }

  /** Return a copy of the content of our own part, with nothing folded. @param {string} name */
  #copyContent(name) {
    const [content = make("div")] = this.#find(`.row.${name} > div`).map(copy);
    for (const button of findAll(".unfold", content)) button.remove();
    for (const folded of findAll("[data-folded]", content)) delete folded.dataset.folded;
    return content;
  }

  /** Remove some pieces of our own part. @param {string} name @param {string} selector */
  #thinOut(name, selector) {
    const content = this.#copyContent(name);
    const passages = findAll(selector, content);
    passages.forEach(removePassage);
    if (passages.length) this.#fill(name, findAll(":scope > :not(template)", content), "has-ours");
  }

  /** @param {ParentNode} root the verdict, which may have a list of incidents @param {string} byline */
  write(root, byline) {
    const { fields } = this.#section;
    const { isRejected, isOverruled, isEstablished } = this.#verdict;
    const replacesCause = isOverruled && this.#hasChanged("cause", "rejected");
    if (this.#hasChanged("summary", "rejected", ...TEXT_FIELDS)) this.#writeTitle(root, replacesCause);
    for (const key of TEXT_FIELDS) if (this.#hasChanged(key)) this.#fill(`of-${key}`, drawText(key, fields[key]));
    if (replacesCause) this.#withdrawDiagnosis();
    if (replacesCause || this.#hasChanged("evidence")) this.#writeEvidence();
    if (replacesCause || this.#hasNewCaseSteps || this.#hasChanged(...STEP_FIELDS)) this.#writeSteps(root);
    if (this.#hasChanged("actions")) this.#fill("of-done", makeList("ul", splitValues("actions", fields.actions).map((lines) => make("li", "", ...drawValues([lines])))));
    if (this.#hasChanged("remarks", "summary")) this.#writeRemarks();
    this.#withdrawRepetitions(root);
    showEvents(this.#story, this.#section, this.#table, Boolean(this.#section.incident) && (isRejected || (isOverruled && !isEstablished)));
    hideChartLabels(this.#story);
    this.#writeByline(byline);
  }

  /** @param {string} byline */
  #writeByline(byline) {
    if (JSON.stringify(draft) === JSON.stringify(readReportNotes())) return;
    const [old] = this.#find(".attribution");
    if (old) hide([old]);
    if (byline) old?.after(make("div", "attribution drafted", make("p", "quiet", byline)));
    const tag = make("span", "tag caution drafted", "Your draft");
    tag.dataset.internal = "";
    if (this.#hasChanged(...Object.keys(LABELS))) this.#find(".story-tools")[0]?.before(tag);
  }

  /** Return the author's title, or else what remains of ours; nothing if ours stays. */
  #chooseTitle() {
    const { fields, incident, event = "" } = this.#section;
    const summary = splitValues("summary", fields.summary).flat().filter((line) => !isBlock(line)).join(" ");
    const cause = this.#verdict.isEstablished ? spellOpening(splitValues("cause", fields.cause)) : "";
    const own = isRemoval(summary) ? "" : summary || cause;
    if (incident) return own || (summary || this.#verdict.isOverruled ? event : "");
    const isDisputed = ["summary", "cause", "impact", "state"].some((key) => fields[key].trim());
    return own || this.#section.heading || (isDisputed ? FORM.disputedTitle : "");
  }

  /** @param {ParentNode} root @param {boolean} replacesCause */
  #writeTitle(root, replacesCause) {
    const title = this.#chooseTitle().replace(/\.$/u, "");
    const { incident, fields } = this.#section;
    for (const old of title ? [...this.#find(".headline"), ...findAll(`[data-title-of="${incident}"]`, root)] : []) {
      hide([old]);
      old.after(make("span", `${old.matches(".headline") ? "headline " : ""}drafted`, ...drawWords(title)));
    }
    for (const old of this.#hasChanged("summary") ? findAll(`p:has(> .title-of-${incident})`, root) : []) {
      const [time = ""] = /^ \([^)]*\)/u.exec(old.firstElementChild?.nextSibling?.textContent ?? "") ?? [];
      hide([old]);
      if (!isRemoval(fields.summary)) old.after(make("p", "drafted", ...drawWords(title), `${time}.`));
    }
    for (const old of replacesCause ? findAll(`[data-cause-of="${incident}"]`, root) : []) {
      const cause = this.#verdict.isEstablished ? spellOpening(splitValues("cause", fields.cause)) : WORDS.noCause;
      hide([old]);
      old.after(make("p", "incident-cause drafted", ...drawWords(/[.?!…:]$/u.test(cause) ? cause : `${cause}.`)));
    }
  }

  /** Remove what holds only together with our cause. */
  #withdrawDiagnosis() {
    const { fields, incident } = this.#section;
    if (!incident) return hide(this.#find(".row:is(.of-work, .of-findings, .of-limits)"));
    if (!fields.cause.trim()) this.#fill("of-cause", [make("p", "", WORDS.notEstablished)]);
    if (!fields.doubts.trim()) this.#fill("of-doubts", []);
    if (!fields.risks.trim()) this.#thinOut("of-risks", ".of-diagnosis");
    return hide([...this.#find(".row:is(.of-step-table, .of-comparisons)"), ...findAll(ARGUMENTS, this.#story)]);
  }

  /** Remove what says elsewhere what a replaced part has said. @param {ParentNode} root */
  #withdrawRepetitions(root) {
    const { fields, incident } = this.#section;
    if (fields.doubts.trim()) hide(this.#find(".row.of-limits"));
    if (!this.#section.keepsOthers) hide(this.#find(".row.of-others"));
    else if (fields.risks.trim()) this.#thinOut("of-others", ".of-risk");
    for (const downtime of fields.impact.trim() ? findAll(`[data-downtime-of="${incident}"]`, root) : []) {
      hide([downtime]);
      downtime.after(make("span", "drafted", "–"));
    }
  }

  #writeEvidence() {
    const { evidence } = this.#section.fields;
    const keepsOurs = !this.#verdict.isOverruled && !listLines(evidence).some(isRemoval);
    const earlier = listLines(this.#reported.evidence).map((citation) => drawEvidence(this.#table, citation).place);
    const isOurs = (/** @type {HTMLElement} */ line) => !earlier.includes(findAll("[data-place]", line)[0]?.dataset.place ?? "");
    this.#fill("of-evidence", drawListing(keepsOurs ? this.#find(".of-evidence .listed-line").filter(isOurs).map(copy) : [], evidence, this.#table));
  }

  /** @param {ParentNode} root */
  #writeSteps(root) {
    const { fields, incident } = this.#section;
    hide([...this.#find(".key-steps"), ...findAll(`[data-steps-of="${incident}"]`, root)]);
    const isDisproved = !incident && this.#verdict.isEstablished && this.#story.closest(".healthy");
    const content = isDisproved ? make("div") : this.#copyContent("actions");
    this.#fill("actions", incident ? drawIncidentSteps(this.#section, content) : drawCaseSteps(fields, this.#reported, content));
  }

  /** A headline has no code, so a summary with code is repeated here. */
  #writeRemarks() {
    const { summary, remarks } = this.#section.fields;
    const lines = splitValues("summary", summary).flat();
    this.#fill("of-remarks", drawValues([...(lines.some(isBlock) ? [lines] : []), ...splitValues("remarks", remarks)]));
  }
}

/** Return notes that are about no incident and replace no part, with their labels. @param {Section} section @param {Table} table */
function drawStatement({ heading, fields, isForEngineer }, table) {
  const drawLabelled = (/** @type {string} */ key) => splitValues(key, fields[key]).flatMap(([first, ...rest]) => drawValues([[`${LABELS[/** @type {"cause"} */ (key)]}:`, first, ...rest]]));
  const blocks = [...drawValues(splitValues("summary", fields.summary)), ...drawLabelled("cause"), ...drawListing([], fields.evidence, table), ...LABELLED_FIELDS.flatMap(drawLabelled)];
  const statement = make("article", "postmortem statement drafted", make("h2", "", escapeControls(heading) || "Notes"), make("div", "", ...blocks));
  if (isForEngineer) statement.dataset.internal = "";
  return blocks.length ? [statement] : [];
}

/** Return the notes with a title that the report shows before the incidents. @param {HTMLElement} root @param {string} title */
export function findStatements(root, title) {
  return findAll(".statement:not(.drafted)", root).filter((one) => keepLetters(one.querySelector("h2")?.textContent ?? "") === keepLetters(title));
}

/** Take back what an earlier draft has changed. @param {ParentNode} root */
export function withdrawDraft(root) {
  for (const element of findAll(".drafted", root)) element.remove();
  for (const element of findAll(".replaced", root)) element.classList.remove("replaced");
}

/** Notes with which the report was written are part of it already. @param {HTMLElement} root the verdict or a copy of it @param {Table} table */
export function applyDraft(root, table) {
  withdrawDraft(root);
  const [drafted, reported] = [draft, readReportNotes()].map(settleNotes);
  const stories = new Map(findAll("[data-story]", root).map((story) => [story.dataset.story, story]));
  drafted.stories.forEach((section, at) => {
    const story = stories.get(section.incident ?? "all");
    if (story) new StoryWriter(story, section, reported.stories[at], table).write(root, drafted.byline);
  });
  drafted.statements.forEach((section, at) => {
    if (JSON.stringify(section.fields) === JSON.stringify(reported.statements[at].fields)) return;
    hide(findStatements(root, section.heading || "Notes"));
    (stories.values().next().value ?? root.lastElementChild)?.before(...drawStatement(section, table));
  });
}
