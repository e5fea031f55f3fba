/* Find and make elements.  Texts only ever become text nodes. */

/** @param {string} id */
export const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** @param {string} id */
export const getField = (id) => /** @type {HTMLInputElement} */ (byId(id));

/** @param {string} selector @param {ParentNode} root */
export const findAll = (selector, root = document) => /** @type {HTMLElement[]} */ ([...root.querySelectorAll(selector)]);

/** @param {Event} event @param {string} selector @returns {HTMLElement | null} */
export const findTarget = (event, selector) => (event.target instanceof Element ? event.target.closest(selector) : null);

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag @param {string} className @param {(Node | string)[]} children
 */
export function make(tag, className = "", ...children) {
  const element = document.createElement(tag);
  if (className) element.className = className;
  element.append(...children);
  return element;
}

/** @param {string} label @param {() => void} act */
export function makeButton(label, act, className = "") {
  const button = make("button", className, label);
  button.type = "button";
  button.addEventListener("click", act);
  return button;
}

/** A link that opens a line. @param {string} place */
export function makeCitation(place) {
  const slash = place.lastIndexOf("/") + 1;
  const link = make("a", "file short", make("span", "folders", place.slice(0, slash)), place.slice(slash));
  link.href = "#log";
  link.title = link.dataset.place = place;
  return link;
}

/** Write out what cannot be seen or turns the direction of writing, as `wording.escape_controls` does. @param {string} text */
export function escapeControls(text) {
  return text.replace(/(?![\t\n])[\p{C}\p{Zl}\p{Zp}]/gu, (letter) => {
    const code = letter.codePointAt(0) ?? 0;
    const digits = code.toString(16);
    if (code <= 0xff) return `\\x${digits.padStart(2, "0")}`;
    return code <= 0xffff ? `\\u${digits.padStart(4, "0")}` : `\\U${digits.padStart(8, "0")}`;
  });
}

/** @param {number} count @param {string} noun */
export const formatCount = (count, noun) => `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;

/** @param {string} name @param {string} text @param {string} type */
export function saveFile(name, text, type) {
  Object.assign(make("a"), { download: name, href: URL.createObjectURL(new Blob([text], { type })) }).click();
}
