/* Notes as the text of their fields, and as a file for `analyze --notes` (docs/reference/notes.md). */

export const LABELS = {
  cause: "Cause", evidence: "Evidence", summary: "Summary", question: "Question", impact: "Impact", state: "Final state",
  risks: "Still at risk", rejected: "Rejected", now: "Now", fix: "Fix", prevention: "Prevent", doubts: "Open questions",
  actions: "Action", remarks: "Remark", timeline: "Timeline", hidden_entries: "Hide entry", reworded_entries: "Reword entry",
};
/** The fields that are the whole text of a part.  Each of their lines is a paragraph. */
export const TEXT_FIELDS = ["question", "cause", "impact", "state", "risks", "doubts"];
/** The fields in which each line is a value, and those whose values the report shows as a list. */
const ONE_LINE = new Set(["evidence", "timeline", "hidden_entries", "reworded_entries"]);
const LISTS = new Set(["now", "fix", "prevention", "actions"]);
const LIST_MARKER = /^\s*(?:[-*+•]|\d{1,3}[.)])\s+/u;
/** The time and the process with which some programs begin a message.  The report's quotations omit them. */
const OWN_PREFIX = /^\s*(?:\[?\d{4}[-/]\d\d[-/]\d\d[ T][ \d]\d:\d\d:\d\d\S*(?: (?:UTC|[A-Z]{2,3}T))? +)?(?:\[[\d-]+\] )*/u;

/** The lines that are not empty; a fenced block counts as one. @param {string} text */
const splitLines = (text) => text.match(/^ *(`{3,}|~{3,})[\w-]*\n[^]*?\n *\1 *$|^.*\S.*/gmu) ?? [];

/** @param {string} line */
export const isBlock = (line) => line.includes("\n");

/** @param {string} line */
export const isCommand = (line) => /^\s*`[^`\n]+`\s*$/u.test(line);

/** Whether a text only removes its part. @param {string} text */
export const isRemoval = (text) => /^none\.?$/iu.test(text.trim());

/** A value of the report's key `case_notes` as text. @param {string} key @param {string | Record<string, any>} one */
export function formatValue(key, one) {
  const indent = TEXT_FIELDS.includes(key) || key === "remarks" ? "" : "  ";
  if (typeof one === "string") return splitLines(one).map((line, at) => (at && !isBlock(line) ? indent + line : line)).join("\n");
  if (!one.source) return `${one.line ? `${one.line.file}:${one.line.line}` : one.entry ?? one.at} ${one.text}`;
  const place = one.line ? `${one.line.file}:${one.line.line}` : one.source;
  return [place, one.quote && `"${one.quote}"`, one.remark].filter(Boolean).join(" ");
}

/** Return a message or a whole line without the time with which it begins. @param {string} text */
export const dropTimestamp = (text) => text.replace(OWN_PREFIX, "").replace(/^[A-Z][a-z]{2} +\d\d? [\d:.]{8,} +/u, "").replace(/\s+/gu, " ").trim();

/** @param {string} place @param {string} text */
export function formatCitation(place, text) {
  const quote = text.replace(OWN_PREFIX, "").replace(/ … \(cut\)$/u, "").replace(/\s+/gu, " ").replace(/\p{C}/gu, "...").trim();
  return quote ? `${place} "${quote}"` : place;
}

/** The `file:line` with which a citation begins. @param {string} citation */
export const readPlace = (citation) => /^\s*(.+?:\d+)(?!\S)/u.exec(citation)?.[1] ?? "";

/**
 * Return the values of a field, each as its lines.  Code, a command, indented prose and the list in a step continue a value.
 * @param {string} key @param {string} text
 */
export function splitValues(key, text) {
  /** @type {string[][]} */
  const values = [];
  for (const line of splitLines(text)) {
    const isNested = LISTS.has(key) && /^ +(?:-|\d{1,3}\.) /u.test(line) && Boolean(values.at(-1)?.[0].endsWith(":"));
    const continues = isNested || isBlock(line) || (!ONE_LINE.has(key) && (isCommand(line) || /^ +(?!\w+(?: \w+)?[*_]* ?:)\p{L}/u.test(line)));
    const words = isBlock(line) ? line : (LISTS.has(key) && !isNested ? line.replace(LIST_MARKER, "") : line).trim();
    if (continues && values.length) values.at(-1)?.push(words);
    else values.push([words]);
  }
  return values;
}

/** Each value gets the label, so that none passes for a heading or another field. @param {string} label @param {string[]} lines */
function writeValue(label, lines) {
  return lines.map((line, at) => {
    if (isBlock(line)) return at ? line : `${label}:\n${line}`;
    return `${at ? " " : `${label}:`} ${line}`;
  });
}

/** @param {import("./draft.js").Draft} draft */
export function writeNotes({ author, caseNumber, zone, sections }) {
  const written = sections.flatMap(({ heading, fields, withheld = [] }, at) => {
    const lines = Object.entries(LABELS).flatMap(([key, label]) => splitValues(key, fields[key]).flatMap((value) => writeValue(label, value)));
    /* What pcmklog did not understand has no field, and must not get lost. */
    lines.push(...withheld.map((text) => `<!-- ${text.replaceAll("-->", "-- >")} -->`));
    /* Without any heading, notes on the case would pass for notes on its only incident. */
    return at === 1 || (heading && lines.length) ? ["", `## ${heading}`, ...lines] : lines;
  });
  return [`Author: ${author}`, ...(caseNumber ? [`Case: ${caseNumber}`] : []), `Time zone: ${zone}`, ...written, ""].join("\n");
}
