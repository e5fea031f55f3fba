/* Put the reader's draft in the place of our texts, by the rules of `--notes` (postmortem/notes.py).

   What the draft replaces gets the class `replaced`, and what it adds the class `drafted`, so both can be taken back. */
import { escapeControls, findAll, make } from "./dom.js";
import { FORM, draft, keepLetters, readReportNotes } from "./draft.js";
import { showEvents } from "./events.js";
import { drawEvidence, drawValue, drawWords } from "./noted-text.js";
import { writeActions } from "./noted-steps.js";
import { LABELS, isBlock, readPlace, splitValues } from "./notes-format.js";
import { hideChartLabels } from "./restatements.js";
import { listLines } from "./timeline-notes.js";

/** @typedef {import("./table.js").Table | null} Table @typedef {import("./draft.js").Section} Section */

const { words: WORDS } = FORM;
const [OPEN, DENIAL, AGREEMENT] = [FORM.phrases.open, FORM.phrases.denial, `${FORM.phrases.agreement}$`].map((pattern) => new RegExp(`^${pattern}`, "u"));
/** The fields whose text the customer does not see in notes that are about no incident. */
const INSTRUCTIONS = new Set(["rejected", "hidden_entries", "reworded_entries"]);
/** The parts of a chart that argue for our cause, as in chart/inferences.py. */
const ARGUMENTS = ".chart-stem, .chart-elbow, .chart-tip, .chart-label.in-callout, .chart-lane.of-comparison, .chart-row.is-unit, .chart-row:has(.chart-elbow):not(:has(.chart-bar))";

/** @param {string} text */
const simplify = (text) => text.trim().replace(/[*_"[\]<>)]|^\(/gu, "").replaceAll("’", "'").toLowerCase();

/** What the fields say about our cause. @param {Record<string, string>} fields */
function judgeCause(fields) {
  const [cause, rejection] = [simplify(fields.cause), simplify(fields.rejected)];
  const isRejected = Boolean(rejection) && !DENIAL.test(rejection) && !AGREEMENT.test(rejection);
  return { isRejected, isEstablished: Boolean(cause) && !OPEN.test(cause), isOverruled: isRejected || Boolean(cause) };
}

/** @typedef {ReturnType<typeof judgeCause>} Verdict */

/** @param {HTMLElement[]} elements */
function hide(elements) {
  for (const element of elements) element.classList.add("replaced");
}

/** @template {HTMLElement} Part @param {Part} element */
function markDrafted(element) {
  element.classList.add("drafted");
  return element;
}

/** @param {string} className @param {string} heading @param {HTMLElement[]} content */
const makeRow = (className, heading, content) => make("div", `row drafted ${className}`, make("h3", "", heading), make("div", "", ...content));

/** @param {string} heading @param {HTMLElement[]} items */
const makeList = (heading, items) => (items.length ? [make("div", "subsection", make("h4", "", heading), make("ul", "", ...items))] : []);

/** A line that cites nothing is not for the customer. @param {Table} table @param {string} citation */
function drawCitation(table, citation) {
  const item = drawEvidence(table, citation);
  if (!readPlace(citation)) item.dataset.internal = "";
  return item;
}

/** An entry without a time is not for the customer either. @param {string[]} lines */
function drawTimedValue(lines) {
  const blocks = drawValue(lines);
  if (!/^\d/u.test(lines[0])) for (const block of blocks) block.dataset.internal = "";
  return blocks;
}

/** Shows the notes on one incident. */
class StoryWriter {
  #story;
  #section;
  #reported;
  #table;
  #verdict;

  /** @param {HTMLElement} story @param {Section} section @param {Record<string, string>} reported the fields with which the report was written @param {Table} table */
  constructor(story, section, reported, table) {
    this.#story = story;
    this.#section = section;
    this.#reported = reported;
    this.#table = table;
    this.#verdict = judgeCause(section.fields);
  }

  /** @param {string[]} keys */
  #hasChanged(...keys) {
    return keys.some((key) => this.#section.fields[key].trim() !== this.#reported[key].trim());
  }

  /** @param {string} selector */
  #find(selector) {
    return findAll(selector, this.#story).filter((element) => !element.closest(".drafted"));
  }

  /** @param {string} key */
  #readLines(key) {
    return splitValues(key, this.#section.fields[key]).flat();
  }

  /** @param {string} selector @param {HTMLElement[]} elements */
  #replace(selector, ...elements) {
    const old = this.#find(selector);
    hide(old);
    if (old.length) old[0].after(...elements.map(markDrafted));
    else this.#find(".below-timeline")[0]?.append(...elements.map(markDrafted));
  }

  /** @param {string} selector @param {string} heading @param {HTMLElement[]} blocks */
  #answer(selector, heading, blocks) {
    hide(this.#find(`.answer${selector} > :not(h3)`));
    this.#find(`.answer${selector} > h3`)[0]?.after(make("div", "drafted", heading && make("p", "heading", heading), ...blocks));
  }

  /** @param {ParentNode} root the verdict, which may have a list of incidents */
  write(root) {
    const { isRejected, isOverruled, isEstablished } = this.#verdict;
    const replacesCause = isOverruled && this.#hasChanged("cause", "rejected");
    if (this.#hasChanged("summary", "cause", "rejected")) this.#writeHeadline(root, replacesCause);
    if (this.#hasChanged("impact") && this.#readLines("impact").length) this.#writeImpact();
    if (replacesCause) this.#writeCause();
    else if (this.#hasChanged("evidence")) this.#writeEvidence();
    if (this.#hasChanged("cause", "rejected", "now", "fix", "prevention", "impact", "actions")) this.#writeActions();
    if (this.#hasChanged("actions")) this.#writeDone();
    if (this.#hasChanged("remarks", "summary")) this.#writeRemarks();
    showEvents(this.#story, this.#section, this.#table, isRejected || (isOverruled && !isEstablished));
    hideChartLabels(this.#story);
    if (this.#hasChanged(...Object.keys(LABELS))) this.#writeAttribution();
  }

  #writeAttribution() {
    const author = escapeControls(draft.author.trim());
    hide(this.#find(".attribution"));
    this.#find(".row.of-summary > div")[0]?.append(make("p", "quiet attribution drafted", author ? WORDS.namedNotes.replace("{}", () => author) : WORDS.unnamedNotes));
    const tag = make("span", "tag caution drafted", "Your draft");
    tag.dataset.internal = "";
    this.#find(".story-tools")[0]?.before(tag);
  }

  /** @param {ParentNode} root @param {boolean} replacesCause */
  #writeHeadline(root, replacesCause) {
    const [summary, cause] = ["summary", "cause"].map((key) => this.#readLines(key).filter((line) => !isBlock(line)).join(" "));
    const { isEstablished, isOverruled } = this.#verdict;
    const title = (summary || (isEstablished && cause) || (isOverruled && this.#section.event) || "").replace(/\.$/u, "");
    if (!title) return;
    this.#replace(".headline", make("span", "headline", ...drawWords(title)));
    const { incident } = this.#section;
    for (const old of findAll(`[data-title-of="${incident}"], .of-urgent:has(> [data-choice="${incident}"]) .heading`, root)) {
      hide([old]);
      old.after(old.matches("p") ? make("p", "heading drafted", ...drawWords(title)) : make("span", "drafted", ...drawWords(title)));
    }
    for (const old of replacesCause ? findAll(`[data-cause-of="${incident}"]`, root) : []) {
      hide([old]);
      if (!isEstablished || summary) old.after(make("p", "incident-cause drafted", ...drawWords(isEstablished ? cause : WORDS.noCause)));
    }
  }

  #writeImpact() {
    this.#answer(".of-impact", "", drawValue(this.#readLines("impact")));
    this.#replace(".of-summary .impact", ...drawValue(this.#readLines("impact")));
    hide(this.#find(".row.of-impact"));
  }

  #drawEvidence() {
    return listLines(this.#section.fields.evidence).map((citation) => drawCitation(this.#table, citation));
  }

  #writeCause() {
    const { isEstablished, isRejected } = this.#verdict;
    const drawCause = () => drawValue(this.#readLines("cause").length ? this.#readLines("cause") : [`${WORDS.notEstablished}.`]);
    const kept = this.#find(`.of-cause :is(${isEstablished ? "" : ".changes,"} ${this.#section.hasOwnCause ? "" : ".factors"})`);
    const [changes, factors] = [".changes", ".factors"].map((kind) => kept.filter((part) => part.matches(kind)).map((part) => /** @type {HTMLElement} */ (part.cloneNode(true))));
    const ruledOut = makeList(WORDS.ruledOut, isRejected ? [make("li", "", ...drawValue(this.#readLines("rejected")))] : []);
    for (const part of ruledOut) part.dataset.internal = "";
    const content = [...drawCause(), ...changes, ...makeList(WORDS.evidence, this.#drawEvidence()), ...ruledOut, ...factors];
    this.#replace(".row.of-cause", makeRow("of-cause", isEstablished ? WORDS.cause : WORDS.openCause, content));
    this.#answer(".of-cause", isEstablished ? WORDS.authorsCause : WORDS.notEstablished, drawCause().slice(0, 1));
    hide([...this.#find(".waterfall .order"), ...findAll(ARGUMENTS, this.#story)]);
    if (isEstablished || this.#section.chainRestsOnCause) hide(this.#find(".of-summary .is-cause"));
  }

  #writeEvidence() {
    const [list] = this.#find(".of-cause .cited > ul");
    hide(this.#find(".of-cause :is(.noted-citation, .unverified)"));
    if (list) list.append(...this.#drawEvidence().map(markDrafted));
    else this.#find(".row.of-cause > div")[0]?.append(...makeList(WORDS.evidence, this.#drawEvidence()).map(markDrafted));
  }

  #writeActions() {
    const parts = writeActions(this.#story, this.#section, this.#reported, this.#verdict);
    hide(this.#find(".row.actions"));
    if (parts.length) this.#find(".beside-timeline")[0]?.append(makeRow("actions", WORDS.actions, parts));
    const part = parts.find((one) => one.querySelector("li"));
    const step = part?.querySelector("li");
    const heading = step?.matches(".precaution") ? WORDS.readWarning : part?.querySelector("h4")?.textContent;
    this.#answer(".of-action", heading ?? WORDS.noStep, step ? [/** @type {HTMLElement} */ (step.children[0].cloneNode(true))] : []);
    if (step) this.#find(".answer.of-action > .onto")[0]?.classList.remove("replaced");
  }

  #writeDone() {
    const items = splitValues("actions", this.#section.fields.actions).map((lines) => make("li", "", ...drawValue(lines)));
    this.#replace(".row.of-done", ...(items.length ? [makeRow("of-done", WORDS.done, [make("ul", "", ...items)])] : []));
  }

  /** A headline has no code, so a summary with code is repeated here. */
  #writeRemarks() {
    const summary = this.#readLines("summary");
    const blocks = [...(summary.some(isBlock) ? [summary] : []), ...splitValues("remarks", this.#section.fields.remarks)].flatMap(drawValue);
    this.#replace(".row.of-remarks", ...(blocks.length ? [makeRow("of-remarks", WORDS.remarks, blocks)] : []));
  }
}

/** Return notes that are about no incident, with their labels. @param {Section} section @param {Table} table */
function drawStatement({ heading, fields, isForEngineer }, table) {
  const rows = Object.entries(LABELS).filter(([key]) => fields[key].trim()).map(([key, label]) => {
    const values = splitValues(key, fields[key]);
    const blocks = key === "evidence" ? [make("ul", "", ...values.map(([line]) => drawCitation(table, line)))] : values.flatMap(drawValue);
    const row = makeRow("", label, key === "timeline" ? values.flatMap(drawTimedValue) : blocks);
    if (isForEngineer || INSTRUCTIONS.has(key)) row.dataset.internal = "";
    return row;
  });
  return make("article", "postmortem statement drafted", make("h2", "", escapeControls(heading) || "Notes"), ...rows);
}

/** Return the notes with a title that the report shows before the incidents. @param {HTMLElement} root @param {string} title */
export function findStatements(root, title) {
  return findAll(".statement:not(.drafted)", root).filter((one) => keepLetters(one.querySelector("h2")?.textContent ?? "") === keepLetters(title));
}

/** Return the groups of incidents whose common cause the notes reject. @param {Section[]} sections */
const listRejectedGroups = (sections) => new Set(sections.filter((one) => one.causeGroup && judgeCause(one.fields).isRejected).map((one) => one.causeGroup));

/** Take back what an earlier draft has changed. @param {ParentNode} root */
export function withdrawDraft(root) {
  for (const element of findAll(".drafted", root)) element.remove();
  for (const element of findAll(".replaced", root)) element.classList.remove("replaced");
}

/** Notes with which the report was written are part of it already. @param {HTMLElement} root the verdict or a copy of it @param {Table} table */
export function applyDraft(root, table) {
  withdrawDraft(root);
  const reported = readReportNotes().sections;
  const stories = new Map(findAll("[data-story]", root).map((story) => [story.dataset.story, story]));
  const [rejected, rejectedInReport] = [draft.sections, reported].map(listRejectedGroups);
  draft.sections.forEach((section, at) => {
    const story = section.incident && stories.get(section.incident);
    if (story) {
      const sharesRejection = rejected.has(section.causeGroup) && !rejectedInReport.has(section.causeGroup) && !judgeCause(section.fields).isOverruled;
      const fields = sharesRejection ? { ...section.fields, rejected: WORDS.rejectedElsewhere } : section.fields;
      new StoryWriter(story, { ...section, fields }, reported[at].fields, table).write(root);
    } else if (!section.incident && JSON.stringify(section.fields) !== JSON.stringify(reported[at].fields)) {
      hide(findStatements(root, section.heading || "Notes"));
      root.prepend(drawStatement(section, table));
    }
  });
}
