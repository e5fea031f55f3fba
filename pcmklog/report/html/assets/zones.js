/* The switch of the time zone.  It loads the page again, so every script simply draws in the zone of time.js. */
import { navigate, readParameter } from "./address.js";
import { showChartsInZone } from "./chart.js";
import { byId, findAll, getField } from "./dom.js";
import { waitForStorage } from "./draft.js";
import { followUnpacking } from "./story.js";
import { REPORT_ZONE, ZONE, canSwitchZone, formatIso, formatTime, makeClock, parseTime } from "./time.js";
import { convertTimes, explainCommands } from "./zone-texts.js";

const listZoneNames = () => Intl.supportedValuesOf?.("timeZone") ?? [];

/** @param {string} zone */
async function switchZone(zone) {
  const moment = parseTime(readParameter("at"));
  navigate({ zone: zone === REPORT_ZONE ? "" : zone, at: moment ? formatIso(moment) : "" }, { replace: true, hash: "" });
  await waitForStorage();
  location.reload();
}

/** Return the zone that a typed name, city or offset means. @param {string} typed */
function findZone(typed) {
  const name = typed.trim().replaceAll(" ", "_").toLowerCase();
  const listed = listZoneNames().find((zone) => `/${zone.toLowerCase()}`.endsWith(`/${name}`));
  const written = typed.trim().replace(/^(?:utc|gmt)|^(?=[+-])/iu, "UTC");
  const isClear = /^UTC|\//u.test(written); /* A browser would also take abbreviations with several meanings, such as IST. */
  return listed ?? (isClear && makeClock(written) ? written : "");
}

/** @param {HTMLElement} menu */
function connectMenu(menu) {
  const [field, own] = [getField("zone-other"), byId("zone-own")];
  const ownZone = new Intl.DateTimeFormat().resolvedOptions().timeZone;
  own.hidden = findAll("[data-zone]", menu).some((button) => button.dataset.zone === ownZone);
  own.prepend((own.dataset.zone = ownZone));
  for (const button of findAll("[data-zone]", menu)) {
    button.setAttribute("aria-current", String(button.dataset.zone === ZONE));
    button.addEventListener("click", () => switchZone(button.dataset.zone ?? ""));
  }
  menu.addEventListener("toggle", () => byId("zone-names").append(...listZoneNames().map((zone) => new Option(zone))), { once: true });
  const submit = () => {
    const zone = findZone(field.value);
    byId("zone-problem").hidden = Boolean(zone);
    field.setAttribute("aria-invalid", String(!zone));
    if (zone) switchZone(zone);
  };
  field.addEventListener("keydown", (event) => { if (event.key === "Enter") submit(); });
  byId("zone-apply").addEventListener("click", submit);
  menu.hidden = false;
}

/** @param {HTMLElement} root */
function showInZone(root) {
  convertTimes(root);
  showChartsInZone(formatTime, ZONE, root === document.body ? document : root);
  const remark = document.querySelector("#zone-menu .command-zone");
  if (remark instanceof HTMLElement) explainCommands(root, remark);
}

/** This has to run before any script writes a time into the page. */
export function connectZones() {
  if (!canSwitchZone) return;
  connectMenu(byId("zone-menu"));
  /* Back returns to an earlier view, but stays in this zone. */
  addEventListener("popstate", () => navigate({ zone: ZONE === REPORT_ZONE ? "" : ZONE }, { replace: true }));
  if (ZONE === REPORT_ZONE) return;
  document.body.classList.add("other-zone");
  showInZone(document.body);
  followUnpacking(showInZone);
  getField("log-at").placeholder = formatTime(Date.parse(byId("zone-menu").dataset.began ?? "") || 0).slice(0, 19);
}
