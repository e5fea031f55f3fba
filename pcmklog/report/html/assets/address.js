/* The whole view lives in the query of the page's address, so that a reload, a link and Back restore it.
   The fragment stays free for the anchors of sections and findings. */

let query = new URLSearchParams(location.search);
/** @type {(() => void)[]} */
const listeners = [];

/** @param {string} name */
export const readParameter = (name) => query.get(name) ?? "";

/** @param {string} name */
export const readParameters = (name) => query.getAll(name);

/** The chosen time range in milliseconds since 1970. @returns {[number, number] | null} */
export function readRange() {
  const from = Date.parse(readParameter("from"));
  const to = Date.parse(readParameter("to"));
  return from < to ? [from, to] : null;
}

/**
 * Set parameters, of which an empty value removes one.  With `replace`, Back does not stop at the present view.
 * @param {Record<string, string | string[]>} values
 */
export function navigate(values, { replace = false, hash = location.hash } = {}) {
  for (const [name, value] of Object.entries(values)) {
    query.delete(name);
    for (const one of [value].flat().filter(Boolean)) query.append(name, one);
  }
  query.sort();
  const address = new URL(location.href);
  address.search = query.toString().replaceAll("%3A", ":").replaceAll("%2F", "/");
  address.hash = hash;
  try {
    if (address.href !== location.href) history[replace ? "replaceState" : "pushState"](null, "", address);
  } catch {
    /* A preview in a sandbox has no address of its own; the page works without. */
  }
  for (const listener of listeners) listener();
}

/** Call a function now, and whenever the view changes. @param {() => void} listener */
export function followAddress(listener) {
  listeners.push(listener);
  listener();
}

addEventListener("popstate", () => {
  query = new URLSearchParams(location.search);
  for (const listener of listeners) listener();
});
