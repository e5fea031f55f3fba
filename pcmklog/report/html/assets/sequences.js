/* The section Sequences shows the chosen startup or shutdown, or compares the ticked ones.  The address has the choice. */
import { followAddress, navigate, readParameter, readParameters } from "./address.js";
import { showChartsInZone } from "./chart.js";
import { drawComparison } from "./comparison.js";
import { findAll, findTarget } from "./dom.js";
import { inflate } from "./table.js";
import { ZONE, formatTime } from "./time.js";

const LEADING_COLUMNS = 2; // of a step table: the mark and the title
const UNUSED = ["", "not used"];

const section = document.getElementById("sequences");
const comparison = document.getElementById("sequence-comparison");
const walks = new Map(findAll("#sequences .walk[data-sequence]").map((walk) => [walk.dataset.sequence ?? "", walk]));
const boxes = /** @type {HTMLInputElement[]} */ (findAll(".sequence-list input"));
/** @type {WeakMap<Element, Promise<void>>} */
const unpackings = new WeakMap();
let shown = "";

function listChosen() {
  const asked = [...new Set(readParameters("sequence"))].filter((id) => walks.has(id));
  const linked = location.hash.replace("#sequence-", "");
  return asked.length ? asked : [walks.has(linked) ? linked : (section?.dataset.first ?? "")];
}

/** Put in the chart that sequence_charts.py has compressed. @param {HTMLElement} holder */
async function unpackChart(holder) {
  holder.innerHTML = await inflate(holder.dataset.packed ?? "").catch(() => ""); // html/chart.py has escaped it
  if (readParameter("zone")) showChartsInZone(formatTime, ZONE, holder);
}

/** @param {HTMLElement} walk */
function prepareChart(walk) {
  const [holder] = findAll("[data-packed]", walk);
  if (holder && !unpackings.has(walk)) unpackings.set(walk, unpackChart(holder));
  return unpackings.get(walk);
}

/**
 * Show the columns of the chosen sequences, with the rows that any of them uses.
 * A single faulty sequence has a table of its own, with its comparisons.
 * @param {HTMLElement} holder @param {string[]} chosen
 */
function chooseColumns(holder, chosen) {
  const isChosen = (holder.dataset.columns ?? "").split(" ").map((id) => chosen.includes(id));
  const hasOwnTable = chosen.length === 1 && Boolean(walks.get(chosen[0])?.querySelector(".step-table"));
  holder.hidden = hasOwnTable || !isChosen.includes(true);
  if (holder.hidden) return;
  for (const row of /** @type {HTMLTableRowElement[]} */ (findAll("tr", holder))) {
    const cells = [...row.cells].slice(LEADING_COLUMNS);
    for (const [place, cell] of cells.entries()) cell.hidden = !isChosen[place];
    row.hidden = cells.every((cell) => cell.hidden || UNUSED.includes(cell.textContent?.trim() ?? ""));
  }
}

/** @param {string[]} chosen */
function compare(chosen) {
  const sources = chosen.flatMap((id) => {
    const walk = walks.get(id);
    const chart = walk?.querySelector(".time-chart");
    return walk && chart instanceof HTMLElement ? [{ id, chart, began: Date.parse(walk.dataset.began ?? "") }] : [];
  });
  section?.classList.toggle("compares", sources.length > 1);
  if (comparison && sources.length > 1) drawComparison(comparison, sources);
  else comparison?.replaceChildren();
}

async function showChosen() {
  const chosen = listChosen();
  for (const box of boxes) box.checked = chosen.includes(box.value);
  if (chosen.join() === shown) return;
  shown = chosen.join();
  for (const [id, walk] of walks) walk.classList.toggle("chosen", chosen.includes(id));
  for (const holder of findAll("#sequences [data-columns]")) chooseColumns(holder, chosen);
  section?.setAttribute("aria-busy", "true");
  await Promise.all([...walks].filter(([id]) => chosen.includes(id)).map(([, walk]) => prepareChart(walk)));
  section?.removeAttribute("aria-busy");
  if (chosen.join() === shown) compare(chosen);
}

/** A link outside the section also leads to it. @param {MouseEvent} event */
function chooseClicked(event) {
  const link = findTarget(event, "[data-sequences]");
  if (!link || event.ctrlKey || event.metaKey) return;
  if (section?.contains(link)) event.preventDefault();
  navigate({ sequence: link.dataset.sequences?.split(" ") ?? [] });
}

/** @param {HTMLInputElement} box */
function toggleChoice(box) {
  const others = listChosen().filter((id) => id !== box.value);
  navigate({ sequence: box.checked || !others.length ? [...others, box.value] : others });
}

/** Keep the chosen row in view without scrolling the page. */
function revealChosenRow() {
  const row = boxes.find((box) => box.checked)?.closest("tr");
  const list = row?.closest(".scroll");
  if (row && list) list.scrollTop = row.offsetTop - list.clientHeight / 2;
}

export function connectSequences() {
  if (!section || !comparison || !walks.size) return;
  for (const box of boxes) box.addEventListener("change", () => toggleChoice(box));
  document.addEventListener("click", chooseClicked);
  addEventListener("hashchange", showChosen);
  followAddress(showChosen);
  let width = 0;
  new ResizeObserver(() => {
    if (section.clientWidth === width) return;
    if (!width) revealChosenRow();
    width = section.clientWidth;
    if (width && !section.hasAttribute("aria-busy")) compare(listChosen());
  }).observe(section);
}
