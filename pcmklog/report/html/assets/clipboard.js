/* Copy text, or text with formatting.  Where a browser forbids that, the text is shown selected, to be copied manually. */
import { byId } from "./dom.js";

const CONFIRMATION_MS = 1500;

/** @typedef {{text: string, html?: string}} Content */

/** This older way needs no secure context, so it also works on a page that is served over plain HTTP. @param {Content} content */
function copyWithEvent({ text, html }) {
  let isCopied = false;
  const fill = (/** @type {ClipboardEvent} */ event) => {
    event.clipboardData?.setData("text/plain", text);
    if (html) event.clipboardData?.setData("text/html", html);
    event.preventDefault();
    isCopied = Boolean(event.clipboardData);
  };
  document.addEventListener("copy", fill);
  document.execCommand("copy");
  document.removeEventListener("copy", fill);
  return isCopied;
}

/** @param {Content} content */
function writeClipboard({ text, html }) {
  if (!html) return navigator.clipboard.writeText(text);
  const blobs = Object.entries({ "text/plain": text, "text/html": html }).map(([type, data]) => [type, new Blob([data], { type })]);
  return navigator.clipboard.write([new ClipboardItem(Object.fromEntries(blobs))]);
}

/** @param {string} text */
function offerManualCopy(text) {
  const dialog = /** @type {HTMLDialogElement} */ (byId("by-hand"));
  const area = /** @type {HTMLTextAreaElement} */ (dialog.querySelector("textarea"));
  area.value = text;
  dialog.showModal();
  area.focus();
  area.select();
}

/** Copy something, and confirm that in the text of `label`. @param {Content} content @param {Node} label */
export async function copyContent(content, label) {
  try {
    await writeClipboard(content);
  } catch {
    if (!copyWithEvent(content)) return offerManualCopy(content.text);
  }
  const words = label.textContent;
  if (words === "Copied") return;
  label.textContent = "Copied";
  setTimeout(() => { label.textContent = words; }, CONFIRMATION_MS);
}
