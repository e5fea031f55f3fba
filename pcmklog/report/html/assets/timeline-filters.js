/* What the timeline shows.  A pressed button shows what it names, and the address has what differs from the first view. */
import { navigate, readParameter, readParameters } from "./address.js";
import { byId, findAll } from "./dom.js";

const DEFAULT = "faulty";
/** @type {("daemons" | "resources")[]} */
export const CHOICES = ["daemons", "resources"];

export class Filters {
  /** The values that are hidden, by filter. @type {Record<string, Set<string>>} */
  hidden = { nodes: new Set(), severity: new Set(), family: new Set(), show: new Set() };
  /** Which of them have a lane. */
  chosen = { daemons: DEFAULT, resources: DEFAULT };
  buttons = findAll("#tools [data-filter]");

  /** @param {import("./timeline-figure.js").Figure} figure */
  constructor(figure) {
    this.figure = figure;
  }

  /** @param {number} node */
  showsNode = (node) => node < 0 || !this.hidden.nodes.has(String(node));

  /** @param {import("./timeline-figure.js").Finding} finding */
  showsFinding({ severity, family, lane, nodes }) {
    if (this.hidden.severity.has(severity) || this.hidden.family.has(family)) return false;
    return (lane < 0 || this.showsNode(this.figure.lanes[lane].node)) && (!nodes.length || nodes.some(this.showsNode));
  }

  /** @param {import("./timeline-figure.js").Lane} lane */
  showsLane({ node, kind, faulty }) {
    const isChosen = (/** @type {string} */ which) => which === "all" || (which === DEFAULT && faulty);
    if (!this.showsNode(node)) return false;
    if (kind === "corosync" || kind === "pacemaker") return this.chosen.daemons !== "none";
    if (kind === "daemon") return isChosen(this.chosen.daemons);
    if (kind === "resource") return isChosen(this.chosen.resources);
    return !this.hidden.show.has(kind);
  }

  /** @param {HTMLElement} button @param {boolean} isOn */
  press(button, isOn) {
    const { filter = "", value = "" } = button.dataset;
    button.setAttribute("aria-pressed", String(isOn));
    if (isOn) this.hidden[filter].delete(value);
    else this.hidden[filter].add(value);
  }

  clear() {
    for (const button of this.buttons) this.press(button, true);
  }

  /** A value that no button has is ignored. @param {"daemons" | "resources"} what @param {string} which */
  choose(what, which) {
    const buttons = findAll(`#tools [data-${what}]`);
    if (!buttons.some((button) => button.dataset[what] === which)) return;
    this.chosen[what] = which;
    for (const button of buttons) button.setAttribute("aria-pressed", String(button.dataset[what] === which));
  }

  /** The name of a filter in the address. @param {HTMLElement} button */
  name({ dataset: { filter, value = "" } }) {
    if (filter === "nodes") return `node:${this.figure.nodes[Number(value)].name}`;
    return filter === "show" ? value : `${filter}:${value}`;
  }

  writeAddress() {
    const [daemons, resources] = CHOICES.map((what) => (this.chosen[what] === DEFAULT ? "" : this.chosen[what]));
    const off = this.buttons.filter((button) => button.getAttribute("aria-pressed") === "false");
    navigate({ daemons, resources, hide: off.map((button) => this.name(button)) });
  }

  readAddress() {
    for (const what of CHOICES) this.choose(what, readParameter(what) || DEFAULT);
    const off = this.buttons.filter((button) => readParameters("hide").includes(this.name(button)));
    for (const button of this.buttons) this.press(button, !off.includes(button));
    if (off.length) byId("filters").toggleAttribute("open", true);
  }
}
