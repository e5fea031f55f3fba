"""The layout of the page: its first screen, the list of incidents, the evidence pane, and paper."""

from importlib.resources import files

import pytest

from pcmklog.report import render
from pcmklog.report.html.packed_accounts import MAX_PLAIN
from pcmklog.report.html.page import MAX_PAGE_BYTES
from tests.support.page import FENCED, LATE_DATABASE, PICKED, ROWS, render_sample
from tests.support.report_large import many

pytestmark = pytest.mark.slow

WINDOW = (1440, 900)
THREE_OUTAGES = "outages/three-silent-outages.tar.xz"
AXE = """axe.run(document, { resultTypes: ['violations'] }).then(({ violations }) =>
  violations.map((one) => [one.id, ...one.nodes.slice(0, 3).map((node) => node.target.join(' '))]))"""


def measure_all(reader, selector, expression):
    return reader.evaluate(f"[...document.querySelectorAll('{selector}')].map((one) => {expression})")


@pytest.mark.parametrize("name", [LATE_DATABASE, FENCED, "bundles/plugin-v0-with-v1.tar.bz2"])
def test_the_first_screen_has_the_headline_the_answers_and_the_chart_beside_a_rail(reader, name):
    reader.open(render_sample(name), size=WINDOW)
    rail = reader.locate("#pane")
    assert (rail["width"], reader.read("#pane > [role=tabpanel]")) == (60, [])
    for part in ("h2", ".of-cause", ".of-impact", ".of-state", ".key-steps", ".time-chart"):
        box = reader.locate(f".chosen {part}")
        assert (box["bottom"] <= WINDOW[1], box["right"] <= rail["left"]) == (True, True), part
    assert reader.locate(".of-timeline")["top"] == reader.locate(".row.actions")["top"]


@pytest.mark.parametrize("width", [390, 800, 1440])
def test_the_navigation_is_one_line_and_the_page_does_not_scroll_sideways(reader, width):
    for query in ("", "?incident=i1", "?incident=i1&tab=log"):
        reader.open(render_sample(THREE_OUTAGES), size=(width, 900), query=query)
        assert len({*measure_all(reader, ".bar > .wide > a", "one.offsetTop")}) == 1
        assert reader.evaluate("document.documentElement.scrollWidth") <= width


def test_commands_are_folded_on_the_screen_but_the_warning_after_them_is_not(reader):
    page = render_sample(LATE_DATABASE)
    reader.open(page)
    assert reader.read(".row.actions .command") == []
    assert "ordering cycle" in reader.read(".row.actions .commands + p")[0]
    reader.click(".key-steps .onto")
    assert len(reader.read(".row.actions .command")) == 4
    reader.open(page, scripts=False)
    assert len(reader.read(".row.actions .command")) == 4
    reader.open(page)
    reader.preview_print()
    assert len(reader.read(".row.actions .command")) == 4


def test_the_list_is_in_order_of_time_and_says_what_is_still_down(reader):
    reader.open(render_sample(THREE_OUTAGES), size=WINDOW)
    assert reader.read(".overview td.when") == ["21:15:52", "21:19:38", "21:23:26"]
    assert reader.read(".overview .outcome") == ["Outage ended", "Still down", "Still down"]
    assert "nginx" in reader.read(".of-urgent")[0]
    reader.evaluate((files("axe_core_python") / "axe.min.js").read_text("utf-8"))
    assert reader.evaluate(AXE) == []
    reader.click(".overview a", "g-cache")
    assert reader.read(".headline em") == [" is down"]
    assert reader.evaluate(AXE) == []
    reader.click("#log-open")
    first = reader.read(PICKED)
    reader.click(".chosen [rel=next]")
    assert reader.read(PICKED) not in ([], first)


def test_an_incident_beyond_the_unpacked_ones_gets_the_same_view(reader):
    count = MAX_PLAIN + 2
    page = render(many(count), "html")
    assert (page.count('class="account" data-packed'), len(page.encode()) < MAX_PAGE_BYTES) == (2, True)
    views = []
    for incident in (2, count):
        reader.open(page, query=f"?incident=i{incident}")
        views.append(reader.read(".chosen .row > h3"))
        assert f"pcmk-{incident} " in reader.read(".headline")[0]
    assert views[1] == views[0]
    assert "What happened" in views[1]
    reader.open(page, scripts=False)
    assert len(reader.read(".postmortem > h2")) == count


@pytest.mark.also_in_firefox
def test_log_rows_are_single_lines_in_columns_with_the_numbers_of_the_timeline(reader):
    reader.open(render_sample(LATE_DATABASE), size=WINDOW)
    reader.click(".of-timeline .mark.fault")
    rows = f"{ROWS}:not([data-divider])"
    assert {*measure_all(reader, rows, "one.offsetHeight")} == {20}
    assert len({*measure_all(reader, f"{rows} .by", "one.offsetLeft")}) == 1
    assert measure_all(reader, PICKED, "one.dataset.mark") == reader.read(".of-timeline .mark.fault")[:1]
    assert reader.read("#ruler-names > *") == ["app1", "app2"]
    reader.click(".log-filters summary")
    reader.click("#log-wrap")
    assert max(measure_all(reader, rows, "one.offsetHeight")) > 20


def test_the_divider_follows_the_pointer_and_the_keys_and_survives_a_reload(reader):
    reader.open(render_sample(LATE_DATABASE), size=WINDOW, query="?tab=log")
    before = reader.locate("#pane")
    reader.use_mouse((before["left"], 400), (before["left"] - 50, 400), (before["left"] - 100, 400))
    reader.evaluate("document.getElementById('pane-divider').focus()")
    reader.press("ArrowLeft")
    reader.reload()
    after = reader.locate("#pane")
    assert after["width"] == pytest.approx(before["width"] + 140, abs=3)
    assert reader.locate("main")["right"] <= after["left"] + 1


def test_the_pane_keeps_the_readers_place_and_covers_neither_the_zones_nor_the_filters(reader):
    reader.open(render_sample(LATE_DATABASE), size=(1200, 700))
    citation = ".of-evidence .file"
    reader.evaluate(f"document.querySelector('{citation}').scrollIntoView({{ block: 'center', behavior: 'instant' }})")
    before = reader.locate(citation)["top"]
    reader.click(citation)
    assert reader.locate(citation)["top"] == pytest.approx(before, abs=2)
    reader.click("#zone-menu summary")
    box = reader.locate("#zone-other")
    assert reader.evaluate(f"document.elementFromPoint({box['x'] + 5}, {box['y'] + 5}).id") == "zone-other"
    reader.open(render_sample(LATE_DATABASE), size=(900, 900))
    reader.click(citation)
    assert reader.read(PICKED) != [] != reader.read("#log-node")


def test_on_paper_the_impact_precedes_the_chart_and_planned_work_is_ordinary_text(reader):
    reader.open(render_sample(LATE_DATABASE), size=(720, 1000))
    reader.preview_print()
    assert reader.locate(".of-impact")["bottom"] < reader.locate(".time-chart")["top"]
    sizes = measure_all(reader, ".work > summary, .of-cause p", "getComputedStyle(one).fontSize")
    assert len({*sizes}) == 1
