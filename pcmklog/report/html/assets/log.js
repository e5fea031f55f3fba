/* Keep the log in step with the address: search, filter, turn to a line or a time. */
import { followAddress, navigate, readParameter, readParameters, readRange } from "./address.js";
import { chooseRange, findTime, markMoment } from "./axes.js";
import { copyContent } from "./clipboard.js";
import { writeSearchCommand } from "./command.js";
import { connectFilters, showStatus } from "./controls.js";
import { byId, findAll, findTarget } from "./dom.js";
import { followDraft } from "./draft.js";
import { NO_FILTERS, selectRows } from "./filter.js";
import { listActions, showLine } from "./line.js";
import { RowList } from "./list.js";
import { listHits, matchTerms } from "./matching.js";
import { parseQuery } from "./query.js";
import { drawRow, writeRows } from "./row.js";
import { drawRuler } from "./ruler.js";
import { findStory } from "./story.js";
import { findRow, formatPlace } from "./table.js";
import { formatTime, parseTime } from "./time.js";

const REDRAWING = [...Object.keys(NO_FILTERS), "like", "detail", "as-logged", "wrap", "at", "incident"];
const MAX_NODE_LETTERS = 14;
const MOVES = new Map(Object.entries({ ArrowDown: 1, j: 1, ArrowUp: -1, k: -1, PageDown: 15, PageUp: -15, End: Infinity, Home: -Infinity }));

export class LogView {
  #table;
  #list;
  #query = parseQuery("");
  /** @type {import("./matching.js").Matches} */
  #matches = { passes: new Uint8Array(), spans: [] };
  /** @type {string | null} */
  #searched = null;
  #drawn = "";
  #picked = -1;
  #clicked = -1; // in the list, which then stays where it is
  #turn = 0;
  /** The numbers that the timeline of the chosen incident gives to lines. @type {Map<string | undefined, string | null>} */
  #marks = new Map();

  /** @param {import("./table.js").Table} table */
  constructor(table) {
    this.#table = table;
    this.#list = new RowList(byId("log-rows"), (row, above) => this.#drawRow(row, above));
  }

  /** @param {number} row @param {number | undefined} above */
  #drawRow(row, above) {
    const table = this.#table;
    const element = drawRow(table, row, above, listHits(table.texts[row], row, this.#query.terms, this.#matches));
    const mark = this.#marks.get(formatPlace(table, row));
    if (mark) element.dataset.mark = mark;
    return element;
  }

  /** Make the columns of the times and the nodes as wide as their contents. */
  #sizeColumns() {
    const { nodes, at, coarse } = this.#table;
    const { style } = byId("log-rows");
    style.setProperty("--node-width", `${Math.min(Math.max(1, ...nodes.map((name) => name.length)), MAX_NODE_LETTERS)}ch`);
    style.setProperty("--time-width", at.some((time, row) => time && !coarse[row]) ? "12ch" : "8ch");
  }

  connect() {
    byId("log-covered").textContent = this.#table.scope;
    connectFilters(this.#table);
    this.#sizeColumns();
    byId("log-rows").addEventListener("click", (event) => {
      const element = findTarget(event, "[data-row]");
      if (element && !String(getSelection())) this.#pick(Number(element.dataset.row), false);
    });
    byId("log-rows").addEventListener("keydown", (event) => this.#pressKey(event));
    byId("log-copy").addEventListener("click", () => copyContent({ text: writeRows(this.#table, this.#list.rows) }, byId("log-copy")));
    byId("ruler").addEventListener("click", (event) => navigate({ at: formatTime(findTime(byId("ruler"), event.clientX)), line: "", tab: "log" }));
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => drawRuler(this.#table, this.#list.rows));
    followAddress(() => this.#update());
    followDraft(() => showLine(this.#table, this.#picked, this.#findMoment()));
  }

  /** Take the numbers from the timeline, and correct the rows that are drawn already. */
  #readMarks() {
    this.#marks = new Map(findAll(".chosen .of-timeline .mark").map((mark) => [mark.dataset.place, mark.textContent]));
    for (const element of findAll("[data-row]", byId("log-rows"))) {
      const mark = this.#marks.get(formatPlace(this.#table, Number(element.dataset.row)));
      if (mark) element.dataset.mark = mark;
      else delete element.dataset.mark;
    }
  }

  /** @param {number} row @param {boolean} replace */
  #pick(row, replace) {
    this.#clicked = row;
    navigate({ line: formatPlace(this.#table, row), tab: "log" }, { replace });
  }

  /** @param {KeyboardEvent} event */
  #pressKey(event) {
    if (event.ctrlKey || event.altKey || event.metaKey) return;
    const steps = MOVES.get(event.key);
    const action = this.#picked >= 0 && listActions(this.#table, this.#picked).find(({ key }) => key === event.key);
    const at = this.#table.at[this.#picked];
    const [from, to] = [-Infinity, Infinity].map((x) => (at ? findTime(byId("ruler"), x) : 0));
    if (steps) this.#pick(this.#list.findNeighbour(steps), this.#picked === this.#clicked);
    else if (action) action.act();
    else if (at && event.key === ",") chooseRange(at, to);
    else if (at && event.key === ".") chooseRange(from, at);
    else return;
    event.preventDefault();
  }

  #findMoment() {
    return this.#table.at[this.#picked] || parseTime(readParameter("at"));
  }

  async #update() {
    const turn = (this.#turn += 1);
    const typed = readParameter("q");
    let problem = "";
    if (typed !== this.#searched) {
      byId("log").setAttribute("aria-busy", "true");
      this.#searched = null;
      try {
        const query = parseQuery(typed);
        const matches = await matchTerms(this.#table, query.terms);
        if (turn === this.#turn) [this.#query, this.#matches, this.#searched] = [query, matches, typed];
      } catch (error) {
        problem = /** @type {Error} */ (error).message;
      }
    }
    if (turn !== this.#turn) return;
    byId("log-text").setAttribute("aria-invalid", String(Boolean(problem)));
    if (problem) this.#showProblem(problem);
    else this.#draw();
    byId("log").setAttribute("aria-busy", "false");
  }

  /** @param {string} problem */
  #showProblem(problem) {
    this.#drawn = "";
    this.#list.show([], 0);
    byId("log-count").textContent = problem;
    byId("log-chips").replaceChildren();
  }

  #draw() {
    const table = this.#table;
    const picked = findRow(table, readParameter("line"));
    const view = JSON.stringify([REDRAWING.map(readParameters), byId("log").clientWidth]);
    const isOpened = picked >= 0 && picked !== this.#picked && !(picked === this.#clicked && this.#list.rows.includes(picked));
    this.#picked = picked;
    showLine(table, picked, this.#findMoment());
    if (view !== this.#drawn || isOpened) {
      this.#drawn = view;
      const { rows, filtered } = selectRows(table, this.#query, this.#matches.passes, picked);
      showStatus(table, rows, filtered);
      byId("log-command").textContent = writeSearchCommand(this.#query);
      drawRuler(table, rows);
      this.#readMarks();
      byId("log-rows").classList.toggle("wrapped", Boolean(readParameter("wrap")));
      this.#list.show(rows, this.#findPlace(rows));
    }
    this.#list.pick(picked);
    markMoment(this.#findMoment());
  }

  /** Where the list opens: at the picked line, the asked time, the begin of the range, or the incident. @param {number[]} rows */
  #findPlace(rows) {
    if (this.#picked >= 0) return rows.indexOf(this.#picked);
    const moment = this.#findMoment() || readRange()?.[0] || Date.parse(findStory()?.dataset.at ?? "") || Infinity;
    const place = rows.findIndex((row) => (this.#table.at[row] || Infinity) >= moment);
    return place < 0 ? rows.length - 1 : place;
  }
}
