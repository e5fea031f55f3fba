/* Times as the page shows them: in the zone of its <html data-zone>, which is UTC, UTC+08:00, a name such as Europe/Berlin,
   or `node time`: what the clocks of the nodes showed, reckoned as UTC. */
"use strict";
(() => {
  const zone = document.documentElement.dataset.zone || "UTC";
  const utc = (ms) => new Date(ms).toISOString().replace("T", " ").slice(0, 23);
  const fixed = /^UTC([+-])(\d\d):(\d\d)$/u.exec(zone);
  const parts = { year: "numeric", month: "2-digit", day: "2-digit", hour: "2-digit", minute: "2-digit", second: "2-digit", hourCycle: "h23" };
  const named = zone === "UTC" || zone === "node time" || fixed ? null : new Intl.DateTimeFormat("sv-SE", { ...parts, timeZone: zone });
  const shift = fixed ? Number(`${fixed[1]}1`) * (60 * fixed[2] + Number(fixed[3])) * 60_000 : 0;
  const stamp = (ms) => (named ? `${named.format(ms).replace(",", "")}.${utc(ms).slice(20)}` : utc(ms + shift));
  /* The moment that a time without a zone means here. */
  const moment = (words) => {
    const guess = Date.parse(`${words.trim().replace(" ", "T")}Z`);
    if (Number.isNaN(guess)) return guess;
    const ahead = (ms) => Date.parse(`${stamp(ms).replace(" ", "T")}Z`) - ms;
    return guess - ahead(guess - ahead(guess));
  };
  window.times = { stamp, utc, moment };
})();
