/* Withdraw what restates a hidden, reworded or rejected entry of a timeline, by the rules of `--notes`
   (notes/restatements.py and notes/withdrawal.py). */
import { findAll } from "./dom.js";
import { draft, isAuthorsText } from "./draft.js";
import { listRows, readMoment, readSource } from "./events.js";
import { drawWords } from "./noted-text.js";
import { formatReportTime, formatTime } from "./time.js";

/** @typedef {{place: string, at: number, clocks: string[], phrases: string[], isEdited: boolean}} Traces */

const SAME_MOMENT_MS = 1000;
/** The classes of a sentence are those of part_rows.py. */
const PASSAGES = ".sentence, .listed-line:not(.noted-citation), .of-comparisons li, .of-doubts li, .of-work li";

/** @param {string} text */
const joinWords = (text) => ` ${(text.toLowerCase().match(/[\p{L}\p{N}_]+/gu) ?? []).join(" ")} `;

/** Return the traces of our entries that the notes withdraw from an incident. @param {HTMLElement} story @returns {Traces[]} */
function listWithdrawn(story) {
  return listRows(story).flatMap((row) => {
    const isEdited = row.matches(".is-hidden") || Boolean(row.dataset.noted);
    if (!row.dataset.phrases || !(isEdited || row.matches(".is-dropped"))) return [];
    const at = readMoment(row);
    const clocks = [formatTime, formatReportTime].map((format) => format(at).slice(11, 19));
    return [{ place: readSource(row), at, clocks, phrases: row.dataset.phrases.split(","), isEdited }];
  });
}

/** @param {string} text @param {Traces} entry */
const hasPhrase = (text, entry) => entry.phrases.some((phrase) => joinWords(text).includes(` ${phrase} `));

/** @param {string} text @param {Traces} entry */
const hasClock = (text, entry) => entry.clocks.some((clock) => text.includes(clock));

/** @param {HTMLElement} passage @param {Traces[]} own the entries of its incident @param {Traces[]} edited those of all incidents */
function isRestatement(passage, own, edited) {
  const text = (passage.matches(".listed-line") ? passage.querySelector("code") : passage)?.textContent ?? "";
  if (passage.closest(".replaced, .drafted:not(.of-evidence, .has-ours)") || isAuthorsText(text)) return false;
  const places = new Set(findAll("[data-place]", passage).map((link) => link.dataset.place));
  const suspected = passage.matches(".anywhere") ? edited : own;
  const isOwn = !passage.matches(".elsewhere") && suspected.some((entry) => places.has(entry.place) || hasClock(text, entry) || hasPhrase(text, entry));
  return isOwn || edited.some((entry) => places.has(entry.place) || (hasClock(text, entry) && hasPhrase(text, entry)));
}

/** @param {HTMLElement} bar @param {Traces} entry */
function isShownByBar(bar, entry) {
  const { place, at = "", until = "" } = bar.dataset;
  const isAtEdge = [at, until].some((edge) => Math.abs(Date.parse(edge) - entry.at) < SAME_MOMENT_MS);
  return (place === entry.place && isAtEdge && !bar.closest(".of-service")) || hasPhrase(bar.title, entry);
}

/** @param {HTMLElement} story @param {Traces[]} entries */
const listShowingBars = (story, entries) => findAll(".chart-track > .chart-bar", story).filter((bar) => entries.some((entry) => isShownByBar(bar, entry)));

/** Hide the labels of the bars that restate an entry, so that a saved picture lacks them too. @param {HTMLElement} story */
export function hideChartLabels(story) {
  const bars = listShowingBars(story, listWithdrawn(story).filter((entry) => entry.isEdited));
  for (const track of new Set(bars.map((bar) => /** @type {HTMLElement} */ (bar.parentElement)))) {
    const others = findAll(".chart-bar", track).filter((bar) => !bars.includes(bar));
    for (const label of findAll(".chart-label:not(.is-of-mark, .in-callout)", track)) {
      const isOfOtherBar = others.some((bar) => bar.title.includes(label.textContent ?? ""));
      if (!isOfOtherBar) label.classList.add("replaced");
    }
  }
}

/** Remove a passage, and the paragraph, item or list that it leaves empty. @param {HTMLElement} passage */
export function removePassage(passage) {
  let part = passage;
  const isAlone = (/** @type {HTMLElement} */ child) => child.parentElement?.textContent?.trim() === child.textContent?.trim();
  while (part.parentElement?.matches("p, li, ul, ol, .listed-lines") && isAlone(part)) part = part.parentElement;
  if (part.matches(".of-doubts ul")) part.previousElementSibling?.remove(); /* It introduces the list. */
  part.remove();
}

/** @param {HTMLElement} root @param {HTMLElement} story @param {Traces[]} own @param {Traces[]} edited */
function withdrawFromStory(root, story, own, edited) {
  const { incident, event = "", plainCause = "" } = draft.sections.find((one) => one.incident === story.dataset.story) ?? {};
  const select = (/** @type {string} */ selector, /** @type {HTMLElement} */ parent) => findAll(selector, parent).filter((part) => isRestatement(part, own, edited));
  if (incident) {
    for (const title of [...select(".headline", story), ...select(`[data-title-of="${incident}"]`, root)]) title.replaceChildren(...drawWords(event));
    for (const cause of [...select(".leading", story), ...select(`[data-cause-of="${incident}"]`, root)]) cause.replaceChildren(...drawWords(plainCause));
  }
  select(PASSAGES, story).forEach(removePassage);
  for (const bar of listShowingBars(story, own.filter((entry) => entry.isEdited))) bar.removeAttribute("title");
}

/** Change a copy of the verdict, which has all incidents and the draft. @param {HTMLElement} root */
export function withdrawRestatements(root) {
  const stories = findAll("[data-story]", root).map((story) => ({ story, own: listWithdrawn(story) }));
  const edited = stories.flatMap(({ own }) => own.filter((entry) => entry.isEdited));
  for (const { story, own } of stories) if (own.length || edited.length) withdrawFromStory(root, story, own, edited);
}
