/* Write the blocks of outline.js as Markdown (CommonMark with tables), in which no text is markup. */

/** @typedef {import("./outline.js").Block} Block @typedef {import("./outline.js").Run} Run */

/** Return backticks that are longer than any in a text. @param {string} text @param {number} least */
const makeFence = (text, least) => "`".repeat((text.match(/`+/gu) ?? []).reduce((most, run) => Math.max(most, run.length + 1), least));

/** @param {string} text */
function formatCodeSpan(text) {
  const [fence, padding] = [makeFence(text, 1), /^`|`$/u.test(text) ? " " : ""];
  return `${fence}${padding}${text}${padding}${fence}`;
}

/** @param {string} text */
function formatCodeBlock(text) {
  const fence = makeFence(text, 3);
  return `${fence}\n${text}\n${fence}`;
}

/** An underscore within a word is no markup. @param {string} text */
const escapeText = (text) => text.replace(/[\\`*[\]<>~]|&(?=[#\w]+;)|(?<![\p{L}\d])_|_(?![\p{L}\d])/gu, "\\$&");

/** @param {Run[]} runs */
function formatRuns(runs) {
  const parts = runs.map((run, at) => {
    const text = run.isCode ? formatCodeSpan(run.text) : escapeText(run.text);
    const opened = run.isStrong && !runs[at - 1]?.isStrong ? text.replace(/^\s*/u, "$&**") : text;
    return run.isStrong && !runs[at + 1]?.isStrong ? opened.replace(/\s*$/u, "**$&") : opened;
  });
  return parts.join("").replace(/^[#+=-]/u, "\\$&").replace(/^(\d+)([.)])(?= |$)/u, "$1\\$2");
}

/** @param {Run[][][]} rows */
function formatTable(rows) {
  const [heads, ...body] = rows.map((row) => row.map((cell) => formatRuns(cell).replaceAll("|", "\\|")));
  return [heads, heads.map(() => "---"), ...body].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

/** @param {Block[][]} items @param {number | null} start */
function formatList(items, start) {
  const written = items.map((blocks, at) => {
    const marker = start === null ? "- " : `${start + at}. `;
    return marker + blocks.map(formatBlock).join("\n\n").replace(/\n(?=.)/gu, `\n${" ".repeat(marker.length)}`);
  });
  return written.join(items.every((blocks) => blocks.length === 1) ? "\n" : "\n\n");
}

/** @param {Block} block @returns {string} */
function formatBlock(block) {
  switch (block.kind) {
    case "heading": return `${"#".repeat(block.level)} ${formatRuns(block.runs)}`;
    case "paragraph": return formatRuns(block.runs);
    case "code": return formatCodeBlock(block.text);
    case "list": return formatList(block.items, block.start);
    default: return formatTable(block.rows);
  }
}

/** @param {Block[]} blocks */
export const writeMarkdown = (blocks) => `${blocks.map(formatBlock).join("\n\n")}\n`;
