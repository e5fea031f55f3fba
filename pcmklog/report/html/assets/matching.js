/* Find the lines that have the terms of a search.  A reader's own expressions run in a worker, which can be stopped. */
import { ANCHOR } from "./query.js";
import { findMessageStart } from "./table.js";

/**
 * @typedef {import("./query.js").Term} Term
 * @typedef {{passes: Uint8Array, spans: Uint32Array[]}} Matches
 *   `spans` has, for each expression that must match, the begin and the end of its first hit in each line.
 */

const LIMIT_S = 3;
/** @type {Worker | null} */
let worker = null;
/** @type {(() => void) | null} */
let cancelSearch = null;

/**
 * The worker runs this too, so it uses nothing outside of itself.
 * With `starts`, an expression is also tried on the message alone, because the page does not show the header as it was logged.
 * @param {string[]} texts @param {{terms: Term[], starts?: Uint32Array}} search @returns {Matches}
 */
function scan(texts, { terms, starts }) {
  const passes = new Uint8Array(texts.length).fill(1);
  const spans = [];
  for (const { source, isPattern, isExcluded } of terms) {
    const pattern = new RegExp(source, "i");
    const own = isPattern && !isExcluded ? new Uint32Array(2 * texts.length) : null;
    for (let row = 0; row < texts.length; row += 1) {
      if (!passes[row]) continue;
      let hit = pattern.exec(texts[row]);
      const start = !hit && isPattern && starts ? starts[row] : 0;
      if (start) hit = pattern.exec(texts[row].slice(start));
      if (Boolean(hit) === isExcluded) passes[row] = 0;
      if (own && hit) {
        own[2 * row] = start + hit.index;
        own[2 * row + 1] = start + hit.index + hit[0].length;
      }
    }
    if (own) spans.push(own);
  }
  return { passes, spans };
}

/** Hand the lines to the worker ahead of time, since that takes as long as a search. @param {string[]} texts */
export function preparePatterns(texts) {
  try {
    worker ??= startWorker(texts);
  } catch {
    /* A search for an expression tries again, and then says what is wrong. */
  }
}

/** @param {string[]} texts */
function startWorker(texts) {
  const code = `let texts; onmessage = ({ data }) => { if (texts) postMessage((${scan})(texts, data)); else texts = data; };`;
  const started = new Worker(URL.createObjectURL(new Blob([code], { type: "text/javascript" })));
  started.postMessage(texts);
  return started;
}

/** A new search ends the one before it, which is then rejected. @param {import("./table.js").Table} table @param {Term[]} terms @returns {Promise<Matches>} */
export function matchTerms(table, terms) {
  const { texts } = table;
  cancelSearch?.();
  if (!terms.some((term) => term.isPattern)) return Promise.resolve(scan(texts, { terms }));
  const hasAnchor = terms.some((term) => term.isPattern && term.source.match(ANCHOR));
  const starts = hasAnchor ? Uint32Array.from(texts, (_, row) => findMessageStart(table, row)) : undefined;
  return new Promise((resolve, reject) => {
    const own = (worker ??= startWorker(texts));
    const timer = setTimeout(() => fail(`The expression was stopped after ${LIMIT_S} s. Try a simpler one.`), LIMIT_S * 1000);
    /** @param {string} reason */
    function fail(reason) {
      clearTimeout(timer);
      own.terminate();
      worker = cancelSearch = null;
      reject(new Error(reason));
    }
    cancelSearch = () => fail("Another search has begun.");
    own.onerror = () => fail("This browser could not run the expression.");
    own.onmessage = ({ data }) => {
      clearTimeout(timer);
      cancelSearch = null;
      resolve(data);
    };
    own.postMessage({ terms, starts });
  });
}

/** The begins and ends of the hits in one line, in order. @param {string} text @param {number} row @param {Term[]} terms @param {Matches} matches */
export function listHits(text, row, terms, matches) {
  const words = terms.filter((term) => !term.isPattern && !term.isExcluded);
  const found = words.flatMap((term) => [...text.matchAll(new RegExp(term.source, "gi"))]);
  const hits = found.map((hit) => [hit.index, hit.index + hit[0].length]);
  return [...hits, ...matches.spans.map((own) => [own[2 * row], own[2 * row + 1]])].sort((one, other) => one[0] - other[0]);
}
