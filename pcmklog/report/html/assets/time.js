/* Times as the page shows them: in the zone of its <html data-zone>, which is UTC, UTC+08:00, a name such as Europe/Berlin,
   or `node time`: what the clocks of the nodes showed, reckoned as UTC. */

export const ZONE = document.documentElement.dataset.zone ?? "UTC";
const fixed = /^UTC([+-])(\d\d):(\d\d)$/u.exec(ZONE);
const shift = fixed ? Number(`${fixed[1]}1`) * (60 * Number(fixed[2]) + Number(fixed[3])) * 60_000 : 0;
const isNamed = !(ZONE === "UTC" || ZONE === "node time" || fixed);
const named = isNamed ? new Intl.DateTimeFormat("sv-SE", { dateStyle: "short", timeStyle: "medium", timeZone: ZONE }) : null;

/** @param {number} ms */
export const formatIso = (ms) => new Date(Math.round(ms)).toISOString();

/** `2026-11-22 07:00:04.248` @param {number} ms */
export function formatTime(ms) {
  const plain = formatIso(ms + shift).replace("T", " ").slice(0, 23);
  return named ? `${named.format(ms)}${plain.slice(19)}` : plain;
}

/** The same without the fraction if a log has only the second. @param {number} ms @param {number | boolean} isCoarse */
export const formatLoggedTime = (ms, isCoarse) => formatTime(ms).slice(0, isCoarse ? 19 : 23);

/** The moment that a typed time means; NaN if it is none. @param {string} typed */
export function parseTime(typed) {
  const words = typed.trim().replace(" ", "T");
  if (/T.*(?:Z|[+-]\d\d:?\d\d)$/u.test(words)) return Date.parse(words);
  const guess = Date.parse(`${words}Z`);
  if (Number.isNaN(guess)) return guess;
  const measureOffset = (/** @type {number} */ ms) => Date.parse(`${formatTime(ms).replace(" ", "T")}Z`) - ms;
  return guess - measureOffset(guess - measureOffset(guess));
}
