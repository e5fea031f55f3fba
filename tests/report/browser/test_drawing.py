"""The timeline in a real browser: what is drawn, that numbers are those of the text, filters and keys."""

import json
import re
from collections.abc import Callable
from html import unescape
from typing import Any

import pytest

from pcmklog.report.html import page as html
from pcmklog.report.html.environment import make_anchor
from tests.support.browser import Browser
from tests.support.page import LATE_DATABASE, render_sample
from tests.support.paths import ROOT
from tests.support.report_large import vast
from tests.support.report_samples import EVIL, Report, drawn, evil, healthy, minimal, rich
from tests.support.reports import sample_report

pytestmark = pytest.mark.slow

MOST_DRAWN = 5000
SAMPLE = ROOT / "sample_logs/bundles/corosync3-killed-and-fenced.tar.gz"


def asked(browser: Browser, page: str, script: str, **options: Any) -> Any:
    """Load the page, run a script in it that gives a value, after it has drawn; no complaint of the console."""
    driver = (
        "<script>addEventListener('load', () => setTimeout(async () => {"
        "await window.report.logReady; const plot = document.getElementById('plot');"
        "const soon = () => new Promise((done) => setTimeout(done, 400));"
        "const press = async (selector) => { document.querySelector(selector).click(); await soon(); };"
        "const key = async (key) => { plot.dispatchEvent(new KeyboardEvent('keydown', { key })); await soon(); };"
        "const marks = (name) => plot.data.filter((one) => one.name === name).flatMap((one) => one.text || []);"
        f"const value = await (async () => {{ {script} }})();"
        "document.documentElement.dataset.answer = JSON.stringify(value);"
        "}, 600));</script>"
    )
    page = re.sub(r"script-src ", f"script-src 'sha256-{html.hash_script(driver[8:-9])}' ", page, count=1)
    dom, console = browser.load(page.replace("</body>", driver + "</body>"), **options)
    assert console == ""
    answer = re.search(r'data-answer="([^"]*)"', dom)
    assert answer, "the script gave no answer"
    return json.loads(unescape(answer[1]))


def test_numbers_of_the_marks_are_those_of_the_text(browser: Browser) -> None:
    script = """
      await press('[data-range="all"]');
      const all = ['critical', 'error', 'warning', 'info'];
      const drawn = all.flatMap((severity) => marks(severity).map((text) => [text.replace(/<[^>]*>/g, ''), severity]));
      const told = [...document.querySelectorAll('article .number')].map((number) => [
        number.lastChild.textContent.trim(), all.find((severity) => number.classList.contains(severity))]);
      return [drawn, told];
    """
    marked, told = asked(browser, drawn(rich), script)
    assert len(told) == len(rich()["findings"])
    assert sorted(marked) == sorted(told)


def test_filters_hide_what_is_not_wanted_and_show_it_again(browser: Browser) -> None:
    script = """
      const seen = () => ['critical', 'error', 'warning'].map((severity) => marks(severity).length);
      const lanes = () => plot.layout.yaxis.ticktext.length;
      await press('[data-daemons="all"]');
      const told = [[...seen(), lanes()]];
      const filter = (name, value) => `[data-filter="${name}"][data-value="${value}"]`;
      const buttons = [filter('severity', 'critical'), filter('family', 'ORD'), filter('nodes', 1)];
      for (const selector of [...buttons, '[data-daemons="none"]', '[data-clear]']) {
        await press(selector);
        told.push([...seen(), lanes()]);
      }
      return told;
    """
    all_of_it, severe, family, node, daemons, again = asked(
        browser, drawn(rich), f"await press('[data-range=\"all\"]'); {script}"
    )
    assert all_of_it[:3] == [4, 3, 1]
    assert severe[:3] == [0, 3, 1]
    assert family[:3] == [0, 2, 1]
    assert node[:3] == [0, 0, 1]
    assert node[3] < family[3]
    assert daemons[3] < node[3]
    assert again[:3] == all_of_it[:3]


def test_range_and_filters_come_back_from_the_address(browser: Browser) -> None:
    state = (
        "return [location.search, plot.layout.xaxis.range.map(Math.round), plot.layout.yaxis.ticktext, marks('error')];"
    )
    script = """
      await key('+'); await press('[data-daemons="all"]');
      await press('[data-filter="nodes"][data-value="0"]'); await press('[data-filter="severity"][data-value="error"]');
    """
    before = asked(browser, drawn(rich), script + state)
    assert "hide=node:pcmk-1" in before[0]
    assert asked(browser, drawn(rich), state, query=before[0]) == before


def test_at_first_only_daemons_with_a_fault_have_a_lane_and_the_legend_is_short(browser: Browser) -> None:
    script = """
      const lanes = () => plot.layout.yaxis.ticktext.map((label) => label.trim());
      const first = lanes(), legend = document.getElementById('legend').children.length;
      await press('[data-daemons="all"]');
      return [first, legend, lanes()];
    """
    first, legend, every = asked(browser, html.render(sample_report(SAMPLE)), script, query="?from=x&daemons=nonsense")
    assert first.count("Corosync") == 3
    assert (first.count("pacemaker-based"), every.count("pacemaker-based")) == (1, 3)
    assert 0 < legend <= 12


def test_keys_move_zoom_and_go_from_finding_to_finding(browser: Browser) -> None:
    script = """
      const range = () => plot.layout.xaxis.range.map(Number);
      const first = range();
      await key('+');
      const near = range();
      await key('ArrowRight');
      const later = range();
      await key('n');
      const said = document.getElementById('told').textContent;
      await key('Enter');
      return [first, near, later, said, document.activeElement.dataset.finding, plot.tabIndex];
    """
    first, near, later, said, active, index = asked(browser, drawn(rich), script)
    assert near[1] - near[0] < first[1] - first[0]
    assert later[0] > near[0]
    assert said.startswith("Finding f1, critical ORD101, pcmk-2")
    assert (active, index) == ("f1", 0)


def test_goes_from_the_text_to_the_mark(browser: Browser) -> None:
    script = """
      await press('button[data-finding="f6"]');
      const [from, to] = plot.layout.xaxis.range.map(Number), at = Date.parse('2026-11-22T06:40:20.900Z');
      return [document.activeElement.id, from < at && at < to, document.getElementById('told').textContent];
    """
    active, inside, said = asked(browser, drawn(rich), script)
    assert (active, inside) == ("plot", True)
    assert "FRK201" in said


def test_shows_the_sentence_of_a_mark_as_text(browser: Browser) -> None:
    script = """
      await press('[data-range="all"]');
      const trace = plot.data.find((one) => one.meta === 'event');
      plot.emit('plotly_click', { points: [{ customdata: trace.customdata[0] }] });
      await soon();
      return [document.images.length, trace.hovertext.join(''), window.hacked];
    """
    images, hovering, hacked = asked(browser, drawn(evil), script)
    assert "pcmk-1/corosync.log:12" in hovering
    assert "<img" not in hovering
    assert (images, hacked) == (0, None)


def test_draws_no_more_than_a_browser_moves_with_ease(browser: Browser) -> None:
    script = """
      await press('[data-range="all"]');
      return [document.querySelectorAll('#plot path, #plot text, #plot rect').length, marks('critical').length];
    """
    elements, findings = asked(browser, drawn(vast), script)
    assert elements < MOST_DRAWN
    assert findings >= 1


def test_marks_that_share_a_place_come_apart_when_the_view_is_near(browser: Browser) -> None:
    script = """
      const drawn = () => plot.data.find((one) => one.meta === 'event');
      const countInView = () => {
        const [from, to] = plot.layout.xaxis.range.map(Number);
        return drawn().x.filter((at) => at >= from && at <= to).length;
      };
      const near = countInView();
      await press('[data-range="all"]');
      return [near, countInView(), drawn().hovertext[1]];
    """
    minute = "?from=2026-11-22T06:10:00Z&to=2026-11-22T06:10:59.500Z"
    near, whole, tooltip = asked(browser, drawn(vast), script, query=minute)
    assert near == 3 * 60
    assert whole < 1000
    assert "Also at 06:00:" in tooltip


def test_a_finding_that_lasts_has_a_line_to_its_end(browser: Browser) -> None:
    report = sample_report(SAMPLE)
    lasting = [row for row in report["findings"] if row["at"] and row["until"] and row["until"] > row["at"]]
    script = """
      return plot.data.filter((one) => one.meta === 'span').flatMap((one) => one.x.filter((at) => at !== null));
    """
    ends = asked(browser, html.render(report), script)
    assert len(ends) == 2 * len(lasting) > 0


@pytest.mark.parametrize("dark", [False, True])
def test_bars_have_the_colours_of_their_nodes_and_a_failed_start_is_red(browser: Browser, *, dark: bool) -> None:
    script = """
      const token = (name) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
      const find = (look) => plot.data.find((one) => one.meta === look);
      const serving = find('state');
      const fills = ['app1', 'app2'].map((node) => [...new Set(
        serving.marker.color.filter((_, at) => serving.hovertext[at].includes(`: On ${node}`)))]);
      const failed = find('fault');
      const at = failed.hovertext.findIndex((text) => text.includes('Start failed'));
      const tokens = ['--fill-1', '--fill-2', '--fault'].map(token);
      return [fills, [failed.marker.color[at]], failed.customdata[at][1], tokens];
    """
    fills, failed, place, (first, second, red) = asked(browser, render_sample(LATE_DATABASE), script, dark=dark)
    assert (fills, failed) == ([[f"{first}73"], [f"{second}73"]], [red])  # with the opacity of a pale colour
    assert place.endswith("app2/var/log/syslog:654")


def test_narrow_screens_need_no_scrolling_sideways(browser: Browser) -> None:
    script = """
      const page = document.documentElement;
      const drawn = document.querySelector('#plot .main-svg').clientWidth;
      return [page.scrollWidth - page.clientWidth, plot.clientWidth, drawn, document.getElementById('filters').open];
    """
    over, wide, plotted, opened = asked(browser, drawn(rich), script, size=(500, 900))
    assert over <= 0
    assert plotted <= wide
    assert opened is False


@pytest.mark.parametrize("make", [rich, evil, vast, healthy, minimal], ids=lambda maker: maker.__name__)
def test_browser_draws_the_page_without_a_complaint(make: Callable[[], Report], browser: Browser) -> None:
    dom, console = browser.load(drawn(make))
    assert console == ""
    assert ("data-drawn=" in dom) == (make is not minimal)
    assert ("main-svg" in dom) == (make is not minimal)


def test_browser_runs_nothing_that_came_with_the_logs(browser: Browser) -> None:
    probe = "<script>document.documentElement.dataset.probe = String(window.hacked);document.onload</script>"
    page = html.render(evil())
    told = re.sub(r"script-src ", f"script-src 'sha256-{html.hash_script(probe[8:-9])}' ", page, count=1)
    dom, console = browser.load(told.replace("</body>", probe + "</body>"))
    assert console == ""
    assert 'data-probe="undefined"' in dom
    refused = page.replace("</body>", EVIL + "</body>")
    dom, console = browser.load(refused)
    assert "Content Security Policy" in console


def test_browser_goes_to_the_finding_of_a_mark(browser: Browser) -> None:
    driver = """<script>addEventListener('load', () => setTimeout(async () => {
      await window.report.logReady;
      const plot = document.getElementById('plot');
      const trace = plot.data.find((one) => one.name === 'critical');
      const number = document.querySelector('#finding-f4 .number').lastChild.textContent.trim();
      const mark = trace.text.indexOf(`<b>${number}</b>`);
      plot.emit('plotly_click', { points: [{ customdata: trace.customdata[mark] }] });
      document.querySelector('#told button').click();
      document.documentElement.dataset.active = document.activeElement.id;
      setTimeout(() => {
        const top = document.activeElement.getBoundingClientRect().top;
        document.documentElement.dataset.seen = String(top >= 0 && top < innerHeight);
      }, 2000);
    }, 800));</script>"""
    page = re.sub(
        r"script-src ", f"script-src 'sha256-{html.hash_script(driver[8:-9])}' ", html.render(rich()), count=1
    )
    dom, console = browser.load(page.replace("</body>", driver + "</body>"))
    assert console == ""
    assert f'data-active="{make_anchor({"id": "f4"})}"' in dom
    assert 'data-seen="true"' in dom
