/* Start the page: first the story, then the lines, and last the drawn timeline. */
import { connectAxes } from "./axes.js";
import { connectCharts, watchCharts } from "./chart.js";
import { connectCitations } from "./citations.js";
import { connectSearchField } from "./controls.js";
import { byId } from "./dom.js";
import { connectEditor } from "./editor.js";
import { listFiles } from "./files.js";
import { LogView } from "./log.js";
import { preparePatterns } from "./matching.js";
import { connectMenus } from "./menus.js";
import { connectPane } from "./pane.js";
import { connectSections } from "./report.js";
import { connectSequences } from "./sequences.js";
import { connectStory, followUnpacking } from "./story.js";
import { unpackTable } from "./table.js";
import { drawTimeline } from "./timeline.js";
import { connectZones } from "./zones.js";

const MANY_LINES = 100_000;

async function loadLines() {
  await new Promise((resolve) => document.addEventListener("DOMContentLoaded", resolve));
  const table = await unpackTable().catch(() => null);
  if (table) {
    new LogView(table).connect();
    listFiles(table);
  } else {
    byId("log-count").textContent = "The lines cannot be unpacked: the file is cut off, or the browser is too old.";
  }
  await connectEditor(table);
  return table;
}

connectZones();
connectMenus();
connectStory();
connectPane();
connectSearchField();
connectAxes();
connectCharts();
connectSequences();
followUnpacking(watchCharts);
const unpacked = loadLines();
connectCitations(unpacked);
const sections = connectSections();
const logReady = unpacked.then(async (table) => {
  await new Promise((resolve) => setTimeout(resolve));
  await drawTimeline(sections);
  if (table && table.texts.length > MANY_LINES) preparePatterns(table.texts);
});
Object.assign(window, { report: { logReady } }); // for tests and benchmarks
