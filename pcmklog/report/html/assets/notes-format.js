/* Notes as the text of their fields, and as a file for `analyze --notes` (docs/reference/notes.md). */

export const LABELS = {
  cause: "Cause", evidence: "Evidence", summary: "Summary", impact: "Impact", rejected: "Rejected", now: "Now", fix: "Fix",
  prevention: "Prevent", actions: "Action", timeline: "Timeline", remarks: "Remark",
};

/** The lines that are not empty; a fenced block counts as one. @param {string} text */
const splitLines = (text) => text.match(/^ *(`{3,}|~{3,})[\w-]*\n[^]*?\n *\1 *$|^.*\S.*/gmu) ?? [];

/** @param {string} line */
const isBlock = (line) => line.includes("\n");

/** A value of the report's key `case_notes` as text. @param {string | Record<string, string>} one */
export function formatValue(one) {
  if (typeof one === "string") return splitLines(one).map((line, at) => (at && !isBlock(line) ? `  ${line}` : line)).join("\n");
  return (one.source ? `${one.source} "${one.quote}" ${one.remark}` : `${one.at} ${one.text}`).trim();
}

/** @param {string} place @param {string} text */
export function formatCitation(place, text) {
  const quote = text.replace(/ … \(cut\)$/u, "").replace(/\s+/gu, " ").replace(/\p{C}/gu, "...").trim();
  return quote ? `${place} "${quote}"` : place;
}

/** The `file:line` with which a citation begins. @param {string} citation */
export const readPlace = (citation) => /^\s*(.+?:\d+)(?!\S)/u.exec(citation)?.[1] ?? "";

/**
 * Each line gets the label, so that none passes for a heading or another field; commands and indented prose continue.
 * @param {string} label @param {string} text
 */
function writeField(label, text) {
  /** @param {string} line */
  const continues = (line) => !["Evidence", "Timeline"].includes(label) && /^\s*`[^`]+`\s*$|^ +(?!\w+(?: \w+)?[*_]* ?:)\p{L}/u.test(line);
  return splitLines(text).map((line, at) => {
    if (isBlock(line)) return at ? line : `${label}:\n${line}`;
    return `${at && continues(line) ? " " : `${label}:`} ${line.trim()}`;
  });
}

/** @param {import("./draft.js").Draft} draft */
export function writeNotes({ author, caseNumber, sections }) {
  const written = sections.flatMap(({ heading, fields }, at) => {
    const lines = Object.entries(LABELS).flatMap(([key, label]) => writeField(label, fields[key]));
    /* Without any heading, notes on the case would pass for notes on its only incident. */
    return at === 1 || (at && lines.length) ? ["", `## ${heading}`, ...lines] : lines;
  });
  return [`Author: ${author}`, ...(caseNumber ? [`Case: ${caseNumber}`] : []), ...written, ""].join("\n");
}
