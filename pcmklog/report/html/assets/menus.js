/* Menus are `details.menu`.  One closes when the reader chooses an item, clicks elsewhere or presses Escape. */
import { findAll, findTarget, make } from "./dom.js";

/** @param {string} path */
export function makeIcon(path) {
  const namespace = "http://www.w3.org/2000/svg";
  const [icon, shape] = [document.createElementNS(namespace, "svg"), document.createElementNS(namespace, "path")];
  for (const [name, value] of Object.entries({ class: "icon", viewBox: "0 0 16 16", "aria-hidden": "true" })) icon.setAttribute(name, value);
  shape.setAttribute("d", path);
  icon.append(shape);
  return icon;
}

/** @param {(Node | string)[]} label @param {HTMLElement[]} items */
export const makeMenu = (label, items) => make("details", "menu", make("summary", "button", ...label), make("div", "menu-items", ...items));

export function connectMenus() {
  document.addEventListener("click", (event) => {
    const kept = findTarget(event, ".menu-items > button") ? null : findTarget(event, ".menu");
    for (const menu of findAll(".menu[open]")) menu.toggleAttribute("open", menu === kept);
  });
  document.addEventListener("keydown", (event) => {
    const menu = event.key === "Escape" ? document.querySelector(".menu[open]") : null;
    if (!menu) return;
    event.stopImmediatePropagation();
    menu.removeAttribute("open");
    menu.querySelector("summary")?.focus();
  }, { capture: true });
}
