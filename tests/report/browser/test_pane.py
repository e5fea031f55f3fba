"""Investigating in the page: one incident at a time, its citations, one time for all, durations and files."""

from importlib.resources import files

import pytest

from pcmklog.report.html import page as html
from tests.support.page import FENCED, LATE_DATABASE, PICKED, ROWS, render_sample
from tests.support.paths import SAMPLES, unpack_sample
from tests.support.report_large import many

pytestmark = pytest.mark.slow

STACKS = [
    "bundles/plugin-v0-child-killed.tar.bz2",
    "bundles/plugin-v1-stop-refused.tar.bz2",
    "bundles/cman-leave-refused.tar.gz",
    LATE_DATABASE,
]
OPEN_ALL = """(async () => {
  history.pushState = () => {};  // the browser allows only 200 in ten seconds
  const opened = {}, read = (selector) => document.querySelector(selector)?.textContent;
  for (const link of document.querySelectorAll('[data-place]')) {
    if (link.dataset.place in opened) continue;
    link.dispatchEvent(new MouseEvent('click', { bubbles: true, cancelable: true }));
    for (let turn = 0; turn < 5; turn += 1) await 0;
    opened[link.dataset.place] = [read('#line .file'), read('#line .whole'), read('[aria-selected=true] .words')];
  }
  return opened;
})()"""


@pytest.mark.parametrize("name", STACKS)
def test_every_citation_opens_its_own_line_and_the_story_stays(reader, tmp_path, name):
    unpack_sample(SAMPLES / name, tmp_path)
    reader.open(render_sample(name))
    opened, compared = reader.evaluate(OPEN_ALL), 0
    for place, (shown, whole, row) in opened.items():
        assert (shown, whole.endswith(row)) == (place, True)
        path, _, number = place.rpartition(":")
        if not path.endswith((".bz2", ".gz")) and "[hidden by" not in whole:
            assert whole == (tmp_path / path).read_text("utf-8").split("\n")[int(number) - 1]
            compared += 1
    assert compared > 20
    assert reader.evaluate("scrollY") == 0


def test_one_incident_is_shown_but_all_are_on_paper_and_without_scripts(reader):
    page = html.render(many(3))
    reader.open(page, scripts=False)
    every = reader.read(".postmortem > h2")
    assert len({*every}) == 3
    reader.open(page)
    assert (reader.read(".postmortem > h2"), len(reader.read(".overview tbody tr"))) == ([], 3)
    reader.open(page, query="#postmortem-3")
    assert reader.read(".postmortem > h2") == every[2:]
    reader.click(".chosen [rel=prev]")
    reader.reload()
    assert reader.read(".postmortem > h2") == every[1:2]
    reader.click("[data-choice=all]")
    assert (reader.read(".postmortem > h2"), len(reader.read("#overview > h2"))) == ([], 1)
    reader.go_back()
    reader.press("[")
    assert reader.read(".postmortem > h2") == every[:1]
    reader.preview_print()
    assert (reader.read(".postmortem > h2"), reader.read("#pane")) == (every, [])


@pytest.mark.also_in_firefox
def test_a_picked_line_has_its_meaning_the_state_and_a_mark_on_the_timeline(reader):
    reader.open(render_sample(LATE_DATABASE))
    reader.click("#log-open")  # it opens on the main line of the incident
    assert "Result of start operation for api on app2" in reader.read(PICKED)[0]
    assert "returned an error" in reader.read("#line .meaning")[0]
    view = "sees app1, app2 · quorum · DC app1"
    assert reader.read(".moment li") == [f"app1 {view}", f"app2 {view} · runs orders-ip"]
    assert reader.read(".time-chart .has-moment")
    marked = """(async () => {
      const find = () => plot.layout.shapes.find((one) => one.name === 'moment');
      while (!find()) await new Promise((done) => setTimeout(done, 50));
      return new Date(find().x0).toJSON(); })()"""
    assert reader.evaluate(marked) == "2026-12-26T10:52:34.253Z"


@pytest.mark.parametrize("axis", [".chosen .chart-plot", ".chart .strip", "#ruler", "#plot .nsewdrag"])
def test_the_log_follows_a_dragged_range_and_back_undoes_it(reader, axis):
    reader.open(render_sample(LATE_DATABASE), query="?tab=log")
    reader.click(".extra > summary", "Where the time went")
    before = reader.read("#log-count")
    reader.drag(axis, 0.4, 0.5, 0.6)
    since, until = reader.evaluate("['from', 'to'].map((name) => new URL(location).searchParams.get(name))")
    times = reader.read("#log-rows .at")
    assert since[11:23] <= min(times) <= max(times) <= until[11:23]
    assert reader.read("#log-count") != before
    reader.go_back()
    assert reader.read("#log-count") == before


@pytest.mark.also_in_firefox
def test_the_keyboard_leads_from_a_citation_through_the_log_and_back(reader):
    reader.open(render_sample(LATE_DATABASE))
    reader.evaluate("document.querySelector('.of-evidence .file[data-place$=\":688\"]').focus()")
    reader.press("Enter", "f", "ArrowDown", "j", "k")
    assert reader.read(f"{PICKED} .no") == ["689"]
    reader.press("Escape")
    assert (reader.read(":focus"), reader.read("#log")) == (["app2/syslog:688"], [])
    reader.press("/")
    assert reader.evaluate("document.activeElement.id") == "log-text"


def test_bars_show_the_database_coming_up_after_the_failed_start_and_open_their_lines(reader):
    reader.open(render_sample(LATE_DATABASE))
    reader.click(".extra > summary", "Where the time went")
    failed, late = '.chart .failed[title^="api on app2"]', '.chart .awaited[title^="mariadb.service"]'
    ends = [reader.locate(bar)["right"] for bar in (f"{late} + .good", failed, late)]
    assert ends == sorted(ends)
    assert not reader.read('.chart .plain[title^="orders-api"]')  # a failed start does not last until the next one
    for bar, words in ((late, "Started mariadb.service"), ('.chart a[title^="scheduler"]', "Calculated transition")):
        reader.click(bar)
        assert words in reader.read(PICKED)[0]


@pytest.mark.also_in_firefox
def test_a_mark_of_the_timeline_opens_its_line(reader):
    reader.open(render_sample(LATE_DATABASE), query="#timeline")
    reader.click("#plot .textpoint text", "f1")
    assert "Result of start operation for api on app2" in reader.read(PICKED)[0]


def test_a_click_in_the_timeline_lets_its_keys_work(reader):
    reader.open(render_sample(LATE_DATABASE), query="#timeline")
    reader.drag("#plot .nsewdrag", 0.3, 0.6)
    assert reader.evaluate("document.activeElement.id") == "plot"


def test_an_open_cause_leads_to_the_four_lists_which_a_narrow_window_has_below(reader):
    reader.open(render_sample(FENCED))
    reader.click(".opening [data-tab=leads]")
    assert reader.read("#leads h3") == ["What changed", "What differs", "What is new", "How things stood"]
    reader.open(render_sample(FENCED), size=(700, 900))
    assert reader.locate("#pane")["top"] > 800
    reader.click(".of-evidence .file")
    assert reader.locate(".chosen h2")["bottom"] < reader.locate("#pane")["top"] < reader.locate(PICKED)["top"] < 900


def test_files_have_differences_definitions_and_changes(reader):
    reader.open(render_sample("bundles/plugin-v0-with-v1.tar.bz2"), query="?tab=files")
    reader.click("#files button", "corosync.conf: node1")
    changed = [" ".join(text.split()) for text in reader.read(":is(.added, .removed) .words")]
    assert changed == ["- ver: 0", "+ ver: 1"]
    reader.open(render_sample(LATE_DATABASE), query="?tab=files")
    reader.click("#files button", "Resource api")
    assert "prefers node 'app2' with score 500" in "".join(reader.read(ROWS))
    reader.go_back()
    reader.click("#files button", "group orders added")
    assert '<primitive id="api"' in "".join(reader.read(".added"))


@pytest.mark.parametrize("dark", [False, True])
def test_axe_finds_no_fault_in_any_tab_or_the_story(reader, dark):
    reader.open(render_sample(LATE_DATABASE), dark=dark, query="?q=Result+api")
    reader.evaluate((files("axe_core_python") / "axe.min.js").read_text("utf-8"))
    reader.click(ROWS)
    reader.press("p")
    only = "runOnly: ['color-contrast']" if dark else ""  # in the dark only the colours are others
    for tab, part in (("log", "html"), ("leads", "#pane"), ("files", "#pane")):
        reader.click(f"#{tab}-open")
        script = f"""axe.run('{part}', {{ resultTypes: ['violations'], {only} }}).then(({{ violations }}) =>
          violations.map((one) => [one.id, ...one.nodes.slice(0, 3).map((node) => node.target.join(' '))]))"""
        assert reader.evaluate(script) == [], tab
