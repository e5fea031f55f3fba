/* What scripts add to the charts of html/chart.py: another time zone, and a PNG file. */
import { findAll, findTarget, make } from "./dom.js";

const MARK_DISTANCE = 22; // pixels, as in chart/layout/labels.py
const IMAGE_WIDTH = 1280;
const IMAGE_SCALE = 2;
const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];
/** @type {Record<string, number>} */
const CLOCK_LENGTHS = { tenth: 10, second: 8, minute: 5 };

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
  const texts = story ? findAll(".headline, .line .when", story).reverse().map((part) => part.textContent ?? "") : [];
  if (texts.length) copy.prepend(make("div", "chart-heading", ...texts.map((text) => make("p", "", text))));
  const marks = findAll(".chart-mark", copy).sort((one, other) => Number(one.textContent) - Number(other.textContent));
  const events = new Set(marks.map(({ title }) => title.replace(/^(\d+\. )([^]*)\nTime: (.{19}).*$/u, "$1$3  $2")));
  if (events.size) copy.append(make("div", "chart-key", ...[...events].map((text) => make("p", "", text))));
}

/** Return a chart at its full width. @param {HTMLElement} chart @returns {Promise<Blob | null>} */
export async function drawChartImage(chart) {
  const copy = /** @type {HTMLElement} */ (chart.cloneNode(true));
  copy.querySelector(".chart-save")?.remove();
  addExplanations(copy, chart);
  copy.style.cssText = `width:${IMAGE_WIDTH}px;margin:0;box-shadow:none`;
  /* The picture is for a document or an email, so the dark colours get a condition that is never true. */
  const styles = findAll("style").map((sheet) => sheet.textContent).join("\n").replace(/prefers-color-scheme: ?dark/gu, "max-width: 0");
  const stage = make("div", "", copy);
  stage.style.cssText = "position:fixed;top:0;left:-9999px";
  document.body.append(stage);
  const height = Math.ceil(copy.getBoundingClientRect().height);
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
