/* What scripts add to the charts of html/chart.py: other marks, another time zone, and a PNG file. */
import { placeTime } from "./axes.js";
import { findAll, findTarget, make } from "./dom.js";

const MARK_DISTANCE = 22; // pixels, as in chart/layout/labels.py
const MARK_RADIUS = 10;
const SIZES = ["s", "m", "l"];
const IMAGE_WIDTH = 1280;
const IMAGE_SCALE = 2;
const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];
/** @type {Record<string, number>} */
const CLOCK_LENGTHS = { tenth: 10, second: 8, minute: 5 };

/** @typedef {{number: number, at: string, text: string, node?: string | null, place?: string, isFault?: boolean}} Mark */

/** Return a time in milliseconds as `2026-11-22 06:46:37.632`, in the zone that the reader has chosen. @type {((ms: number) => string) | null} */
let formatInZone = null;
/** The row that the layout chose for each event of a chart. @type {WeakMap<Element, Map<string, Element>>} */
const homes = new WeakMap();

/** @param {string} key */
export const findChart = (key) => findAll(".time-chart").find((chart) => chart.dataset.chart === key) ?? null;

/** @param {string} at @param {string} place */
const identify = (at, place) => `${Date.parse(at)} ${place}`;

/** Return the track of the row in which a mark belongs. @param {HTMLElement} chart @param {Mark} mark */
function findTrack(chart, mark) {
  const lanes = findAll(".chart-lane", chart);
  const lane = lanes.find((one) => mark.node && one.dataset.node === mark.node) ?? lanes[0];
  const home = homes.get(chart)?.get(identify(mark.at, mark.place ?? ""));
  return home && !home.closest(".replaced") ? home : lane.querySelector(":scope > .is-head > .chart-track");
}

/** Move positions in percent apart, each group around its middle, like `spread_marks`. @param {number[]} sorted @param {number} width */
function spread(sorted, width) {
  const distance = (100 * MARK_DISTANCE) / width;
  const findFirst = (/** @type {number[]} */ group) => {
    const length = (group.length - 1) * distance;
    const middle = group.reduce((sum, x) => sum + x) / group.length;
    return Math.min(Math.max(middle - length / 2, distance / 2), 100 - length);
  };
  /** @type {number[][]} */
  const groups = [];
  for (const x of sorted) {
    let group = [x];
    for (let last = groups.at(-1); last && findFirst(last) + last.length * distance > findFirst(group); last = groups.at(-1)) {
      group = [...last, ...group];
      groups.pop();
    }
    groups.push(group);
  }
  return groups.flatMap((group) => group.map((_, place) => findFirst(group) + place * distance));
}

/** Hide the labels that a mark covers at the present width.  Their bars keep the tooltips. @param {Element} chart */
function hideCoveredLabels(chart) {
  for (const track of findAll(".chart-track", chart)) {
    const marks = findAll(".chart-mark", track).map((mark) => mark.getBoundingClientRect());
    for (const label of findAll(".chart-label", track)) {
      const box = label.getBoundingClientRect();
      label.classList.toggle("is-covered", marks.some((mark) => mark.left < box.right && mark.left + 2 * MARK_RADIUS > box.left));
    }
  }
}

const resizes = new ResizeObserver((entries) => entries.forEach(({ target }) => hideCoveredLabels(target)));

/** @param {Mark} mark @param {boolean} isOutside */
function makeMark(mark, isOutside) {
  const element = make("a", "chart-mark", String(mark.number));
  element.classList.toggle("is-fault", Boolean(mark.isFault));
  element.classList.toggle("is-outside", isOutside);
  element.href = "#log";
  element.title = `${mark.number}. ${mark.text}${isOutside ? "\nThis event is outside the period of the chart." : ""}\nTime: `;
  Object.assign(element.dataset, { at: mark.at, around: mark.at }, mark.place ? { place: mark.place } : {});
  return element;
}

/** Replace the marks of a chart.  A mark that the chart had at first returns to its row. @param {HTMLElement} chart @param {Mark[]} marks */
export function redrawMarks(chart, marks) {
  const plot = /** @type {HTMLElement} */ (chart.querySelector(".chart-plot"));
  if (!plot.querySelector(".chart-lane")) return;
  const old = findAll(".chart-mark", chart);
  if (!homes.has(chart)) {
    homes.set(chart, new Map(old.map((one) => [identify(one.dataset.at ?? "", one.dataset.place ?? ""), /** @type {Element} */ (one.parentElement)])));
    resizes.observe(chart);
  }
  old.forEach((one) => one.remove());
  /** @type {number[][]} */
  const knots = JSON.parse(plot.dataset.scale ?? "");
  /** @type {number[]} */
  const widths = JSON.parse(plot.dataset.widths ?? "");
  const format = formatInZone ?? ((ms) => new Date(ms + Number(plot.dataset.offset)).toISOString().replace("T", " "));
  const placed = marks.map((mark) => ({ mark, x: placeTime(knots, Date.parse(mark.at)), track: findTrack(chart, mark) }));
  placed.sort((one, other) => one.x - other.x || one.mark.number - other.mark.number);
  for (const track of new Set(placed.map((one) => one.track))) {
    const own = placed.filter((one) => one.track === track);
    const positions = widths.map((width) => spread(own.map(({ x }) => Math.min(Math.max(x, 0), 100)), width));
    own.forEach(({ mark, x }, place) => {
      const element = makeMark(mark, x < 0 || x > 100);
      SIZES.forEach((size, index) => element.style.setProperty(`--x-${size}`, `${positions[index][place].toFixed(2)}%`));
      retitle(element, format);
      track?.append(element);
    });
  }
  for (const label of findAll(".chart-label.is-of-mark", chart)) {
    const words = label.textContent;
    label.hidden = !placed.some(({ mark, track }) => track === label.parentElement && mark.text.replace(/\.$/u, "") === words);
  }
  hideCoveredLabels(chart);
}

/** Write the time in the last line of a tooltip again. @param {HTMLElement} element @param {(ms: number) => string} format */
function retitle(element, format) {
  const { at = "", until } = element.dataset;
  const [first, last] = [at, until ?? at].map((iso) => format(Date.parse(iso)).slice(0, 23).replace(/\.000$/u, ""));
  const end = last.startsWith(first.slice(0, 10)) ? last.slice(11) : last;
  element.title = element.title.replace(/(\n\w+: )[^\n]*$/u, `$1${until ? `${first} – ${end}` : first}`);
}

/**
 * Show the times of all charts below `root` in another zone.
 * @param {(ms: number) => string} format returns `2026-11-22 06:46:37.632` @param {string} zone its name @param {ParentNode} root
 */
export function showChartsInZone(format, zone, root = document) {
  if (root === document) formatInZone = format;
  for (const element of findAll(".time-chart [data-at]", root)) {
    const { at = "", precision, dated } = element.dataset;
    if (!precision) {
      retitle(element, format);
      continue;
    }
    const stamp = format(Date.parse(at));
    const day = dated ? `${Number(stamp.slice(8, 10))} ${MONTHS[Number(stamp.slice(5, 7)) - 1]} ` : "";
    element.textContent = day + `${stamp}.0`.slice(11, 11 + CLOCK_LENGTHS[precision]);
  }
  for (const label of findAll(".chart-zone", root)) label.textContent = label.title = `Time (${zone})`;
}

/** Add what makes a picture understandable without the page: the headline, the date and the numbered events. @param {HTMLElement} copy @param {HTMLElement} chart */
function addExplanations(copy, chart) {
  const story = chart.closest("article[data-story]");
  const texts = story ? findAll(".headline:not(.replaced), .line .when", story).reverse().map((part) => part.textContent ?? "") : [];
  if (texts.length) copy.prepend(make("div", "chart-heading", ...texts.map((text) => make("p", "", text))));
  const marks = findAll(".chart-mark", copy).sort((one, other) => Number(one.textContent) - Number(other.textContent));
  const events = new Set(marks.map(({ title }) => title.replace(/^(\d+\. )([^]*)\nTime: (.{19}).*$/u, "$1$3  $2")));
  if (events.size) copy.append(make("div", "chart-key", ...[...events].map((text) => make("p", "", text))));
}

/** Return a chart as the reader has changed it, at its full width. @param {HTMLElement} chart @returns {Promise<Blob | null>} */
export async function drawChartImage(chart) {
  const copy = /** @type {HTMLElement} */ (chart.cloneNode(true));
  copy.querySelector(".chart-save")?.remove();
  addExplanations(copy, chart);
  copy.style.cssText = `width:${IMAGE_WIDTH}px;margin:0;box-shadow:none`;
  const styles = findAll("style").map((sheet) => sheet.textContent).join("\n");
  const stage = make("div", "", copy);
  stage.style.cssText = "position:fixed;top:0;left:-9999px";
  document.body.append(stage);
  hideCoveredLabels(copy);
  const height = Math.ceil(copy.getBoundingClientRect().height);
  const theme = getComputedStyle(copy);
  for (const name of new Set(styles.match(/--[\w-]+(?=:)/gu))) copy.style.setProperty(name, theme.getPropertyValue(name));
  stage.remove();
  const serializer = new XMLSerializer();
  const content = serializer.serializeToString(make("style", "", styles)) + serializer.serializeToString(copy);
  const size = `width="${IMAGE_WIDTH}" height="${height}"`;
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" ${size}><foreignObject ${size}>${content}</foreignObject></svg>`;
  const image = new Image();
  image.src = `data:image/svg+xml;charset=utf-8,${encodeURIComponent(svg)}`;
  await image.decode();
  const canvas = Object.assign(make("canvas"), { width: IMAGE_WIDTH * IMAGE_SCALE, height: height * IMAGE_SCALE });
  canvas.getContext("2d")?.drawImage(image, 0, 0, canvas.width, canvas.height);
  return new Promise((resolve) => canvas.toBlob(resolve, "image/png"));
}

/** @param {MouseEvent} event */
async function saveClickedChart(event) {
  const button = findTarget(event, ".chart-save");
  const chart = /** @type {HTMLElement | null | undefined} */ (button?.closest(".time-chart"));
  if (!button || !chart) return;
  const image = await drawChartImage(chart).catch(() => null);
  if (image) Object.assign(make("a"), { download: `chart-${chart.dataset.chart}.png`, href: URL.createObjectURL(image) }).click();
  else button.textContent = "This browser cannot save the chart";
}

/** In a narrow window, scroll a chart to its first fault. @param {Element} scroller */
function revealFault(scroller) {
  const fault = scroller.querySelector(".chart-band, .chart-track > .is-fault");
  const names = scroller.querySelector(".chart-name");
  if (!fault || !names) return;
  const { left, right } = fault.getBoundingClientRect();
  if (right > scroller.getBoundingClientRect().right) scroller.scrollLeft += left - names.getBoundingClientRect().right - 2 * MARK_DISTANCE;
}

const firstViews = new IntersectionObserver((entries) => {
  for (const { target } of entries.filter((entry) => entry.isIntersecting)) {
    firstViews.unobserve(target);
    revealFault(target);
  }
});

/** Scroll each chart below `root` to its first fault when it comes into view. @param {ParentNode} root */
export function watchCharts(root) {
  findAll(".chart-scroll", root).forEach((scroller) => firstViews.observe(scroller));
}

export function connectCharts() {
  document.documentElement.classList.add("saves-charts");
  document.addEventListener("click", saveClickedChart);
  watchCharts(document);
}
