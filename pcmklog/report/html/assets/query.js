/* Read what was typed into the search field. */
import { LEVELS } from "./table.js";

/**
 * @typedef {{source: string, isPattern: boolean, isExcluded: boolean}} Term
 *   `source` is a regular expression; only one that `isPattern` can take long.
 * @typedef {{terms: Term[], fields: Record<string, string>}} Query
 */

const TOKEN = /(-(?=[^\s-]))?(?:"([^"]+)"(?!\S)|\/((?:\\.|[^/\\])+)\/(?!\S)|(\S+))/gu;
const FIELD = /^(node|program|level):(.+)$/iu;
/** A `^` that is neither escaped nor the negation of a character class. */
export const ANCHOR = /(?<![[\\])\^/gu;

/** In a form that RE2 reads too. @param {string} text */
const escapeText = (text) => text.replace(/[\\^\]]/gu, "\\$&").replace(/[.*+?(){}|$[]/gu, "[$&]");

/** @param {string} source */
function isValid(source) {
  try {
    return Boolean(new RegExp(source));
  } catch {
    return false;
  }
}

/** Return the level that a word or its beginning means, as in `warn` or `critical`. @param {string} word */
function findLevel(word) {
  const name = word.toLowerCase();
  const level = LEVELS.find((one) => name.startsWith(one) || (name.length > 2 && one.startsWith(name)));
  if (!level) throw new Error(`"${word}" is not a level. Use one of ${LEVELS.join(", ")}.`);
  return level;
}

/** Return a search without its filters of these names. @param {string} typed @param {string[]} names */
export function removeFilters(typed, names) {
  const tokens = typed.match(TOKEN) ?? [];
  const kept = tokens.filter((token) => !names.includes(FIELD.exec(token)?.[1].toLowerCase() ?? ""));
  return kept.length === tokens.length ? typed : kept.join(" ");
}

/** Throws an Error with a sentence for the reader if an expression or a filter is not valid. @param {string} typed @returns {Query} */
export function parseQuery(typed) {
  /** @type {Query} */
  const query = { terms: [], fields: {} };
  for (const [, minus, phrase, pattern, word = ""] of typed.matchAll(TOKEN)) {
    const isExcluded = Boolean(minus);
    const field = FIELD.exec(word);
    if (pattern && !isValid(pattern)) throw new Error(`/${pattern}/ is not a valid regular expression.`);
    if (field && isExcluded) throw new Error(`The filter ${word} cannot be negated. To exclude these words, put them in quotation marks.`);
    if (field) {
      const name = field[1].toLowerCase();
      if (name in query.fields) throw new Error(`The filter ${name}: can be used only once.`);
      query.fields[name] = name === "level" ? findLevel(field[2]) : field[2];
    } else if (pattern || (/\.[*+]|\\[bdsw.]|\(.*\|.*\)/u.test(word) && isValid(word))) {
      query.terms.push({ source: pattern ?? word, isPattern: true, isExcluded });
    } else {
      const choices = phrase ? [phrase] : word.split("|").filter(Boolean);
      query.terms.push({ source: choices.map(escapeText).join("|") || escapeText(word), isPattern: false, isExcluded });
    }
  }
  return query;
}
