"""The charts of many incidents in a real browser: every label is readable, and clicks, drags and exports work."""

import io
import re
from base64 import b64decode
from importlib.resources import files

import pytest
from PIL import Image

from pcmklog.analyze import analyze
from pcmklog.report import render
from pcmklog.report.html.chart import SIZES, render_chart
from pcmklog.report.html.scripts import link_modules, read_styles
from pcmklog.report.wording import measure_seconds
from tests.support import charts
from tests.support.generated_incidents import DAY_S, GENERATED
from tests.support.logs import bundle
from tests.support.page import FENCED, LATE_DATABASE, analyze_sample, render_sample
from tests.support.paths import SAMPLES
from tests.support.reports import list_missing_citations, sample_report

pytestmark = pytest.mark.slow

BUNDLES = [f"bundles/{path.name}" for path in sorted((SAMPLES / "bundles").iterdir()) if "healthy" not in path.name]
WITH_PAGE = [LATE_DATABASE, "trials/trio/trio-logs.tar.xz", *BUNDLES]
OLD_STACKS = sorted((SAMPLES / "old_stacks").iterdir())
WIDTHS = [*(size.width for size in SIZES), 1600]  # each size has the least room at its lower limit
INCIDENT_CHARTS = "[data-story] .time-chart"

FIND_DEFECTS = """(selector, widths) => {
  const defects = [], charts = [...document.querySelectorAll(selector)];
  const stage = document.body.appendChild(document.createElement('div'));
  stage.append(...charts.map((chart) => chart.cloneNode(true)));
  stage.querySelectorAll('details').forEach((details) => { details.open = true; });
  const measure = (root, parts) => [...root.querySelectorAll(parts)].filter((one) => one.checkVisibility())
    .map((one) => ({ one, box: one.getBoundingClientRect() }));
  const isInside = (inner, outer) => inner.left >= outer.left - 0.5 && inner.right <= outer.right + 0.5
    && inner.top >= outer.top - 0.5 && inner.bottom <= outer.bottom + 0.5;
  const overlaps = (one, other) => Math.min(one.right, other.right) - Math.max(one.left, other.left) > 0.5
    && Math.min(one.bottom, other.bottom) - Math.max(one.top, other.top) > 0.5;
  for (const width of widths) {
    stage.style.cssText = `position:absolute;top:0;left:0;width:${width + 2}px`;
    if (width < 1250) stage.style.setProperty('--sans', '"DejaVu Sans", sans-serif');  // the widest of the usual fonts
    for (const chart of stage.children) {
      const report = (kind, ...parts) =>
        defects.push([chart.dataset.chart, width, kind, ...parts.map((one) => one.textContent)]);
      const texts = measure(chart,
        '.chart-label, .chart-mark, .chart-tick, .chart-name > span, figcaption > b, li');
      const frame = chart.getBoundingClientRect(), scroller = chart.querySelector('.chart-scroll');
      const essentials = ['.chart-track > .chart-bar', '.chart-tick[data-at]'];
      if (essentials.some((part) => !measure(chart, part).length)) report('empty');
      if (scroller.scrollWidth > scroller.clientWidth) report('scrolls');
      texts.forEach(({ one, box }, place) => {
        const cell = one.closest('.chart-name')?.getBoundingClientRect() ?? frame;
        const isUnderNames = box.left < one.closest('.chart-track')?.getBoundingClientRect().left - 0.5;
        if (!isInside(box, cell) || isUnderNames || one.scrollWidth > one.clientWidth + 1) report('clipped', one);
        const kind = one.className.match(/in-(state|operation|waiting|silent|planned|fault)/)?.[1];
        const bars = measure(one.parentElement, `.as-${kind}`);
        if (kind && !bars.some((bar) => isInside(box, bar.box))) report('outside its bar', one);
        for (const other of texts.slice(place + 1)) if (overlaps(box, other.box)) report('overlap', one, other.one);
      });
    }
  }
  stage.remove();
  return { count: charts.length, defects };
}"""
UNPACK_ALL = """(async () => {
  for (const account of document.querySelectorAll('[data-story] [data-packed]')) {
    document.querySelector(`[data-choice="${account.closest('[data-story]').dataset.story}"]`).click();
    do await new Promise((done) => setTimeout(done, 5)); while (account.ariaBusy);
  }
})()"""
RUN_AXE = """async (selector, options) => {
  const stage = document.body.appendChild(document.createElement('div'));
  stage.style.cssText = 'position:absolute;z-index:9999;top:0;left:0;width:1300px;background:var(--page)';
  stage.append(...[...document.querySelectorAll(selector)].map((chart) => chart.cloneNode(true)));
  const { violations } = await axe.run(stage, { resultTypes: ['violations'], ...options });
  stage.remove();
  return violations.map((one) => [one.id, ...one.nodes.slice(0, 3).map((node) => node.html + node.failureSummary)]);
}"""


def find_defects(reader, selector=".time-chart", widths=WIDTHS):
    return reader.evaluate(f"({FIND_DEFECTS})({selector!r}, {widths})")


def find_violations(reader, selector=".time-chart", *, only_colours=False):
    """The charts are copied out of the page, which shows one incident at a time.  Other tests check its landmarks."""
    reader.evaluate((files("axe_core_python") / "axe.min.js").read_text("utf-8"))
    options = "{ runOnly: ['color-contrast'] }" if only_colours else "{ rules: { region: { enabled: false } } }"
    return reader.evaluate(f"({RUN_AXE})({selector!r}, {options})")


def show_alone(*contents):
    """Return a page with nothing but charts, in which `chart` has the functions of chart.js."""
    writer = charts.make_writer("app1", "app2", *(f"node{number}" for number in range(4)))
    cards = "".join(render_chart(writer, *content, key=str(number)) for number, content in enumerate(contents))
    script = link_modules("chart.js").removesuffix("}\n") + 'window.chart = modules["chart.js"]; }'
    style = read_styles()
    return f'<!doctype html><meta charset="utf-8"><style>{style}</style><body>{cards}<script>{script}</script>'


def list_incidents(report):
    return [*report["postmortem"]["incidents"], *report["postmortem"].get("other_incidents", ())]


def list_pages(folder):
    yield from ((name, analyze_sample(name), render_sample(name)) for name in WITH_PAGE)
    reports = {path.name: sample_report(path) for path in OLD_STACKS}
    reports |= {name: analyze([bundle(folder / name, make())], jobs=1) for name, make in GENERATED.items()}
    yield from ((name, report, render(report, "html")) for name, report in reports.items())


def test_sixty_incidents_of_all_stacks_have_readable_and_accessible_charts(reader, tmp_path):
    problems, reports = {}, {}
    for name, report, page in list_pages(tmp_path):
        reader.open(page)
        reader.evaluate(UNPACK_ALL)
        found = find_defects(reader, INCIDENT_CHARTS)
        missing = ["a chart is missing"] * (found["count"] != len(list_incidents(report)))
        missing += list_missing_citations(page) if "raw_lines" in report else []
        violations = find_violations(reader, INCIDENT_CHARTS) if found["count"] else []
        problems[name] = [*missing, *found["defects"], *violations, *filter(None, [reader.leave()])]
        reports[name] = report
    assert {name: found for name, found in problems.items() if found} == {}
    charted = [report for report in reports.values() if list_incidents(report)]
    assert sum(len(list_incidents(report)) for report in charted) >= 60
    assert {report["cluster"]["stack"] for report in charted} >= {"plugin-v0", "plugin-v1", "cman", "corosync"}
    assert {len(report["nodes"]) for report in charted} >= {1, 16}
    bands = [band for one in list_incidents(reports["days"]) for band in one["chart"]["bands"]]
    assert max(measure_seconds(band["began"], band["ended"]) for band in bands) > 2 * DAY_S
    assert all(re.search(r":\d\d(\.0+)?Z", row["at"]) for row in reports["whole-seconds"]["findings"] if row["at"])


def test_crowded_random_charts_are_readable(reader):
    reader.open(show_alone(*map(charts.make_random_chart, range(40))))
    defects = find_defects(reader)["defects"]
    assert [defect for defect in defects if defect[2] != "empty"] == []  # some have no bars


@pytest.mark.parametrize("dark", [False, True])
def test_all_node_colours_have_enough_contrast(reader, dark):
    nodes = ["app1", "app2", *(f"node{number}" for number in range(4)), "grey"]
    lanes = []
    for node, is_fault in [*((node, False) for node in nodes), ("app1", True)]:
        kinds = enumerate(charts.KINDS)
        bars = [charts.bar(kind, 2 * at, 2 * at + 2, node, "Label", is_fault=is_fault) for at, kind in kinds]
        lanes.append(charts.lane("node", node, charts.row(f"{node}{is_fault}", "host", node, *bars)))
    reader.open(show_alone((charts.chart(0, 16, *lanes), []), charts.make_late_start()), dark=dark)
    assert find_violations(reader, only_colours=True) == []


def test_without_scripts_daemons_expand_and_names_stay_in_view(reader):
    reader.open(show_alone(charts.make_late_start()), size=(420, 900), scripts=False)
    assert not reader.read(".chart-save, .is-forked")
    box = reader.locate("summary")
    reader.evaluate("document.querySelector('summary').click()")
    assert reader.read(".is-forked") == ["pacemakerd", "based", "controld"]
    assert reader.evaluate("document.querySelector('.chart-scroll').scrollLeft = 200") == 200
    assert reader.locate("summary")["x"] == box["x"]
    assert reader.locate(".chart-name", "app1")["x"] == box["x"]


@pytest.mark.also_in_firefox
def test_a_bar_and_a_mark_open_their_lines_and_a_drag_chooses_a_range(reader):
    reader.open(render_sample(LATE_DATABASE), size=(1440, 900))
    for part in ("a.chart-bar.as-operation[title*=Boot]", "a.chart-mark.is-fault"):
        place = reader.evaluate(f"document.querySelector('{INCIDENT_CHARTS} {part}').dataset.place")
        reader.click(f"{INCIDENT_CHARTS} {part}")
        assert reader.evaluate("document.querySelector('#line .file').textContent") == place
    band, axis = reader.locate(f"{INCIDENT_CHARTS} .chart-band"), reader.locate(f"{INCIDENT_CHARTS} .chart-axis")
    reader.use_mouse((band["left"], axis["y"] + 9), (band["right"], axis["y"] + 9))
    chosen = reader.evaluate("['from', 'to'].map((name) => new URLSearchParams(location.search).get(name))")
    assert [time[11:19] for time in chosen] == ["10:52:28", "10:52:39"]


def test_ticks_and_tooltips_follow_another_time_zone(reader):
    reader.open(show_alone(charts.make_late_start()))
    before = reader.read(".chart-tick[data-at]")
    shift = "(ms) => new Date(ms + 8 * 3600e3).toISOString().replace('T', ' ').slice(0, 23)"
    reader.evaluate(f"chart.showChartsInZone({shift}, 'UTC+08:00')")
    assert reader.read(".chart-tick[data-at]") == [f"18{time[2:]}" for time in before]
    assert reader.read(".chart-zone") == ["Time (UTC+08:00)"]
    tooltip = reader.evaluate("document.querySelector('.chart-track > .as-fault').title")
    assert re.findall(r"\d\d:[\d:.]+", tooltip) == ["18:52:27.300", "18:52:41.200"]


def test_the_page_saves_a_chart_as_png_in_its_colours(reader):
    reader.open(render_sample(FENCED), size=(800, 900))
    reader.evaluate("""window.saved = new Promise((done) => { URL.createObjectURL = (blob) => {
      Object.assign(new FileReader(), { onload: ({ target }) => done(target.result) }).readAsDataURL(blob);
      HTMLAnchorElement.prototype.click = () => {}; }; }); 0""")
    reader.evaluate("""void new MutationObserver(([{ addedNodes }]) => { window.drawn ??= addedNodes[0].textContent; })
      .observe(document.body, { childList: true })""")
    reader.click(f"{INCIDENT_CHARTS} .chart-save")
    drawn, (headline,) = reader.evaluate("drawn"), reader.read(".headline")
    assert drawn.startswith(f"{headline}2026-11-22")
    assert "1. 2026-11-22" in drawn
    with Image.open(io.BytesIO(b64decode(reader.evaluate("saved").partition(",")[2]))) as image:
        counts = {colour: count for count, colour in image.convert("RGB").getcolors(1 << 20)}
        assert image.width == 2560
    assert counts[0xCF, 0x24, 0x40] > 5000
