/* The commands that show what the page lacks.  Words are quoted for the filter language and for the shell. */
import { readParameter, readRange } from "./address.js";
import { byId } from "./dom.js";
import { readFilter } from "./filter.js";
import { ANCHOR } from "./query.js";
import { formatIso } from "./time.js";

/** @param {string} word */
const quoteForShell = (word) => (/^[\w@%+:,./-]+$/u.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** @param {string} word */
const quoteForFilter = (word) => `"${word.replace(/["\\]/gu, "\\$&")}"`;

/** @param {string} path */
const quotePath = (path) => quoteForShell(path.replace(/^-/u, "./-"));

const nameBundle = () => quotePath(byId("log").dataset.bundle || "BUNDLE");

/** The command searches whole lines, in which a space precedes the message. @param {import("./query.js").Term} term */
const writePattern = ({ source, isPattern }) => (isPattern ? source.replace(ANCHOR, String.raw`(?:^|\s)`) : source);

/** The same search in the whole bundle. @param {import("./query.js").Query} query */
export function writeSearchCommand(query) {
  const [since = "", until = ""] = readRange()?.map(formatIso) ?? [];
  const file = readParameter("file");
  const options = [
    ...query.terms.map((term) => [term.isExcluded ? "exclude" : "grep", writePattern(term)]),
    ["node", readFilter(query, "node")],
    ["daemon", readFilter(query, "program")],
    ["min-severity", readFilter(query, "level")],
    ["since", since],
    ["until", until],
    ["where", file && `file = ${quoteForFilter(file)}`],
  ];
  const given = options.filter(([, value]) => value).map(([name, value]) => `--${name} ${quoteForShell(value)}`);
  return ["pcmklog lines", nameBundle(), ...given].join(" ");
}

/** @param {string} place */
export const writeShowCommand = (place) => `pcmklog show ${nameBundle()} ${quotePath(place)}`;
