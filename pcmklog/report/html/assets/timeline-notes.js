/* Read and change the fields of the notes that edit a timeline.  Each line of such a field is one entry. */
import { DAY_MS, findMoment, formatIso, makeClock } from "./time.js";

/** @typedef {Record<string, string>} Fields */

const TIME = /^(?:(\d{4}-\d\d-\d\d)[T ])?(\d\d?):(\d\d(?::\d\d(?:\.\d+)?)?)(?: ?([ap])m\b)?(?: ?(Z|(?:UTC|GMT)(?:[+-][\d:]+)?|[+-]\d\d:?\d\d|(?:Africa|America|Asia|Atlantic|Australia|Europe|Indian|Pacific|Etc|US)\/[\w/+-]+)(?=[:,]?\s|$))?(?:[:,]?\s+(?:[-–—] )?(.*))?$/iu;
/** Only pcmklog knows the abbreviations of zones. */
const OTHER_ZONE = /^[([]?(?:[A-Z]{1,4}T|MSK|\w+ time)\b/u;
const KEY = /^`?(.+?:\d+Z?(?:#\d+)?)`?(?:[:,;.]?(?:\s+|$)|[,;])(.*)$/u;
/** A further key has no spaces and at least one letter, as in query/notes/entry_keys.py. */
const FURTHER_KEY = /^(?:(?:and|[,;&+])\s+)?`?([^\s`,;:]*\p{L}[^\s`,;:]*(?::\d\d)?:\d+Z?(?:#\d+)?)`?(?:[:,;.]?(?:\s+|$)|[,;])(.*)$/u;

/** @param {string} text */
export const listLines = (text) => text.split("\n").map((line) => line.trim()).filter(Boolean);

/**
 * Read a time and the text after it.  A time without a date is on the day that is nearest to `near`.
 * @param {string} line @param {import("./time.js").Clock} usualClock for a time without a zone @param {number} near
 */
export function readTimedLine(line, usualClock, near) {
  const [, day, hour, rest, half, zone, text = ""] = TIME.exec(line) ?? [];
  const clock = zone ? makeClock(zone.replace(/^(?:Z|UTC|GMT)(?![a-z])|^(?=[+-])/iu, "UTC")) : usualClock;
  if (!hour || !clock || (!zone && OTHER_ZONE.test(text))) return { at: NaN, text };
  const hours = half ? (Number(hour) % 12) + (half.toLowerCase() === "p" ? 12 : 0) : hour;
  const days = day ? [day] : [-1, 0, 1].map((shift) => clock((near || 0) + shift * DAY_MS).slice(0, 10));
  const moments = days.map((one) => findMoment(`${one} ${String(hours).padStart(2, "0")}:${rest}`, clock, near));
  return { at: moments.sort((one, other) => Math.abs(one - near) - Math.abs(other - near))[0], text };
}

/** The time is written in UTC, so that it means the same whichever zone a later report has. @param {number} at @param {string} text */
export const formatTimedLine = (at, text) => `${formatIso(at).replace(".000", "")} ${text}`;

/** Replace a line of a field.  An empty `before` adds one, and an empty `after` removes one. @param {Fields} fields @param {string} name @param {string} before @param {string} after */
export function replaceLine(fields, name, before, after) {
  const lines = listLines(fields[name]);
  const place = lines.indexOf(before);
  lines[place < 0 ? lines.length : place] = after;
  fields[name] = lines.filter(Boolean).join("\n");
}

/** Whether a key in the notes, whose path may be as short as in the post-mortem, means an entry. @param {string} written @param {string} key @param {string} node */
function matchesKey(written, key, node) {
  const end = node && written.startsWith(`${node}/`) ? written.slice(node.length) : `/${written}`;
  return `/${key}`.endsWith(end);
}

/** Return the keys with which a line begins, and the text after them. @param {string} line @param {boolean} allowsSeveral */
export function readEdit(line, allowsSeveral = false) {
  const keys = [];
  let text = line;
  for (let found = KEY.exec(line); found; found = allowsSeveral ? FURTHER_KEY.exec(text) : null) {
    keys.push(found[1]);
    text = found[2];
  }
  return { keys, text };
}

/**
 * Return the lines of a field that are about an entry, each with its text and its other keys.
 * @param {Fields} fields @param {string} name @param {string} key @param {string} node
 */
export function findEdits(fields, name, key, node) {
  return listLines(fields[name]).flatMap((line) => {
    const { keys, text } = readEdit(line, name === "hidden_entries");
    const otherKeys = keys.filter((written) => !matchesKey(written, key, node));
    return key && otherKeys.length < keys.length ? [{ line, text, otherKeys }] : [];
  });
}
