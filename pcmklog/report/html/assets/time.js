/* Times as the page shows them.  A zone is UTC, an offset such as UTC+08:00, a name such as Europe/Berlin, or `node time`:
   what the clocks of the nodes showed, reckoned as UTC.

   The page was written in the zone of its <html data-zone>.  The parameter `zone` of its address chooses another. */

export const DAY_MS = 86_400_000;

/** @param {number} ms */
export const formatIso = (ms) => new Date(Math.round(ms)).toISOString();

/** Return a function that writes a moment as `2026-11-22 07:00:04.248`, or null for an unknown zone. @param {string} zone */
export function makeClock(zone) {
  const fixed = /^UTC(?:([+-])([01]?\d)(?::?([0-5]\d))?)?$|^node time$/u.exec(zone);
  const shift = fixed?.[1] ? Number(`${fixed[1]}1`) * (60 * Number(fixed[2]) + Number(fixed[3] ?? 0)) * 60_000 : 0;
  const formatFixed = (/** @type {number} */ ms) => formatIso(ms + shift).replace("T", " ").slice(0, 23);
  if (fixed) return formatFixed;
  try {
    const named = new Intl.DateTimeFormat("sv-SE", { dateStyle: "short", timeStyle: "medium", timeZone: zone });
    return (/** @type {number} */ ms) => `${named.format(Math.round(ms))}${formatFixed(ms).slice(19)}`;
  } catch {
    return null;
  }
}

/** @typedef {(ms: number) => string} Clock */

export const REPORT_ZONE = document.documentElement.dataset.zone ?? "UTC";
export const formatReportTime = /** @type {Clock} */ (makeClock(REPORT_ZONE) ?? makeClock("UTC"));

/** Without the zone of the logs, no time can be converted. */
export const canSwitchZone = REPORT_ZONE !== "node time" && makeClock(REPORT_ZONE) !== null;
const chosenZone = new URLSearchParams(location.search).get("zone") ?? "";
const chosenClock = canSwitchZone && chosenZone && chosenZone !== "node time" ? makeClock(chosenZone) : null;

export const ZONE = chosenClock ? chosenZone : REPORT_ZONE;

/** `2026-11-22 07:00:04.248` */
export const formatTime = chosenClock ?? formatReportTime;

/** The same without the fraction if a log has only the second. @param {number} ms @param {number | boolean} isCoarse */
export const formatLoggedTime = (ms, isCoarse) => formatTime(ms).slice(0, isCoarse ? 19 : 23);

/** A time range, or one time if both ends look the same. @param {string} from @param {string} to */
export const joinTimes = (from, to) => (from === to ? from : `${from} to ${to}`);

/** A chosen range without its year.  A range within one second needs its fractions. @param {number[]} range */
export function formatRange(range) {
  const [from, to] = range.map((end) => formatTime(end).slice(5));
  const [fromSecond, toSecond] = [from, to].map((time) => time.split(".")[0]);
  return fromSecond === toSecond ? joinTimes(from, to) : joinTimes(fromSecond, toSecond);
}

/**
 * The moment at which a clock shows a date and time; NaN if the text is none.
 * When summer time ends, a clock shows a time twice, and the moment that is closer to `near` is taken.
 * @param {string} shown @param {Clock} clock
 */
export function findMoment(shown, clock, near = 0) {
  const read = (/** @type {string} */ text) => Date.parse(`${text.replace(" ", "T")}Z`);
  const wanted = read(shown);
  /* A browser reads February 30 as a day in March. */
  if (Number.isNaN(wanted) || !formatIso(wanted).startsWith(shown.slice(0, 10))) return NaN;
  const candidates = [wanted - DAY_MS, wanted + DAY_MS].map((ms) => wanted - (read(clock(ms)) - ms));
  const exact = candidates.filter((ms) => read(clock(ms)) === wanted);
  return exact.sort((one, other) => Math.abs(one - near) - Math.abs(other - near))[0] ?? candidates[0];
}

/** The moment that a typed time means; NaN if it is none. @param {string} typed */
export function parseTime(typed) {
  const words = typed.trim().replace(" ", "T");
  return /T.*(?:Z|[+-]\d\d:?\d\d)$/u.test(words) ? Date.parse(words) : findMoment(words, formatTime);
}
