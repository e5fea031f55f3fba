/* The state of the timeline and the log in the query of the page's address, so that a reload or a link restores it.
   The fragment stays free for the anchors of findings. */
"use strict";
(() => {
  const query = new URLSearchParams(location.search);

  /* Sets parameters to a text or a list of texts; an empty value removes one. */
  function write(values) {
    Object.entries(values).forEach(([name, value]) => {
      query.delete(name);
      [value].flat().filter(Boolean).forEach((one) => query.append(name, one));
    });
    const address = new URL(location.href);
    address.search = query.toString().replaceAll("%3A", ":");
    try {
      if (address.href !== location.href) history.replaceState(history.state, "", address);
    } catch {
      /* A preview in a sandbox has no address of its own; the page works without. */
    }
  }

  window.address = { write, get: (name) => query.get(name) || "", all: (name) => query.getAll(name) };
})();
