/* A list of any length, of which only the rows near the visible ones are in the document. */

const STEP = 50; // rows that are added at once
const MAX_ROWS = 300;
const NEAR_PX = 300;

export class RowList {
  /** @type {number[]} */
  rows = [];
  #first = 0;
  #picked = -1;
  #box;
  #draw;

  /** @param {HTMLElement} box @param {(row: number, above: number | undefined) => HTMLElement} draw */
  constructor(box, draw) {
    this.#box = box;
    this.#draw = draw;
    box.addEventListener("scroll", () => this.#extend());
  }

  /** Show rows, with the one at `place` a little below the middle. @param {number[]} rows @param {number} place */
  show(rows, place) {
    this.rows = rows;
    this.#first = Math.max(place - STEP, 0);
    this.#box.hidden = !rows.length;
    this.#box.replaceChildren(...this.#drawRange(this.#first, this.#first + 2 * STEP));
    const element = this.#find(rows[place]);
    if (element) this.#box.scrollTop = element.offsetTop - Math.max(this.#box.clientHeight - element.offsetHeight, 0) * 0.6;
  }

  /** Mark a row, or with -1 none, and scroll no more than it takes to see it. @param {number} row */
  pick(row) {
    const box = this.#box;
    this.#find(this.#picked)?.setAttribute("aria-selected", "false");
    this.#picked = row;
    box.removeAttribute("aria-activedescendant");
    if (!this.#find(row) && this.rows.includes(row)) this.show(this.rows, this.rows.indexOf(row));
    const element = this.#find(row);
    if (!element) return;
    element.setAttribute("aria-selected", "true");
    box.setAttribute("aria-activedescendant", element.id);
    box.scrollTop = Math.min(Math.max(box.scrollTop, element.offsetTop + element.offsetHeight - box.clientHeight), element.offsetTop);
  }

  /** The row so many below the picked one; without one, the first in view. @param {number} steps */
  findNeighbour(steps) {
    const place = this.rows.indexOf(this.#picked);
    const wanted = place < 0 && Number.isFinite(steps) ? this.#findFirstVisible() : place + steps;
    return this.rows[Math.min(Math.max(wanted, 0), this.rows.length - 1)];
  }

  /** @param {number} row */
  #find(row) {
    return document.getElementById(`row-${row}`);
  }

  #findFirstVisible() {
    const top = this.#box.getBoundingClientRect().top;
    return this.#first + [...this.#box.children].findIndex((element) => element.getBoundingClientRect().bottom > top);
  }

  /** @param {number} first @param {number} stop */
  #drawRange(first, stop) {
    return this.rows.slice(first, stop).map((row, offset) => {
      const element = this.#draw(row, this.rows[first + offset - 1]);
      element.id = `row-${row}`;
      element.dataset.row = String(row);
      element.setAttribute("role", "option");
      element.setAttribute("aria-selected", String(row === this.#picked));
      return element;
    });
  }

  #extend() {
    const box = this.#box;
    const stop = this.#first + box.children.length;
    const anchor = this.#find(this.rows[this.#findFirstVisible()]);
    if (!anchor) return;
    const offset = anchor.offsetTop - box.scrollTop;
    if (box.scrollTop < NEAR_PX && this.#first > 0) {
      const first = Math.max(this.#first - STEP, 0);
      box.prepend(...this.#drawRange(first, this.#first));
      this.#first = first;
      while (box.children.length > MAX_ROWS) box.lastElementChild?.remove();
    } else if (box.scrollHeight - box.scrollTop - box.clientHeight < NEAR_PX && stop < this.rows.length) {
      box.append(...this.#drawRange(stop, stop + STEP));
      for (; box.children.length > MAX_ROWS; this.#first += 1) box.firstElementChild?.remove();
    } else {
      return;
    }
    box.scrollTop = anchor.offsetTop - offset;
    if (!this.#find(this.#picked)) box.removeAttribute("aria-activedescendant");
  }
}
