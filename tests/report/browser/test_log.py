"""The raw lines of the page in a real browser: search, what it covered, the command for the rest, the address."""

import shlex

import pytest

from pcmklog.analyze import analyze
from pcmklog.report.html import page as html
from tests.support.diagnosis import BOUND, line, start
from tests.support.page import FENCED, LATE_DATABASE, PICKED, ROWS, render_sample

pytestmark = pytest.mark.slow

FAULT = 1205
UPS = "apcupsd[31]: UPS rack-2 is on battery"
ODD = r"""it's $HOME `id` a.b [x]^\d+ <b>{1}|(*?)"""


def write_bundle(folder, noise, *lines):
    folder.mkdir()
    own = sorted([*start(FAULT - 5, "error", BOUND), line(FAULT - 5, UPS), *lines], key=lambda text: text[:19])
    with (folder / "messages").open("w") as file:
        for second in range(FAULT - 60, FAULT + 30):
            head = line(second, "shop[77]: order")[:-1]
            file.write("".join(f"{head} {second * noise + n} took {n % 97} ms\n" for n in range(noise)))
            while own and own[0][:19] <= head[:19]:
                file.write(own.pop(0))
    return folder


@pytest.fixture(scope="module")
def small(tmp_path_factory):
    """A bundle with an awkward name, and its page."""
    lines = line(0, f"odd[1]: {ODD}"), line(1, f"odd[1]: {ODD.replace('a.b', 'axb')}")
    bundle = write_bundle(tmp_path_factory.mktemp("log") / "Bob's logs", 3)
    (bundle / "messages").write_text("".join(lines) + (bundle / "messages").read_text())
    return bundle, html.render(analyze([bundle], jobs=1))


def test_a_foreign_line_before_the_fault_is_found_among_a_million(reader, tmp_path):
    page = html.render(analyze([write_bundle(tmp_path / "logs", 11_112)], jobs=1))
    assert len(page.encode()) < 10_000_000
    reader.open(page, query="?tab=log")
    reader.fill("#log-text", "ups BATTERY")
    (found,) = reader.read(ROWS)
    assert found.startswith("10:20:00 n2 apcupsd UPS rack-2 is on battery")
    assert "only 80,000 of the 1,000,084 lines" in reader.read("#log-covered")[0]
    assert reader.read("#log-command") == ["pcmklog lines logs --grep ups --grep BATTERY"]
    reader.fill("#log-text", "")
    reader.click("#log-unusual")
    assert found.split() in [row.split() for row in reader.read(ROWS)]
    assert len(reader.read(ROWS)) < 5


@pytest.mark.parametrize("search", [f'"{ODD}" node:n2', r"/a\.b/ odd|none -axb"])
def test_the_command_of_a_search_finds_the_same_line_in_the_bundle(reader, small, run, search):
    bundle, page = small
    reader.open(page, query="?tab=log")
    reader.fill("#log-text", search)
    assert reader.read("#log-rows .words") == [ODD]
    reader.click("#log-scope > summary")
    program, *arguments = shlex.split(reader.read("#log-command")[0])
    (found,) = run(*arguments, cwd=bundle.parent).stdout.splitlines()
    assert (program, found.endswith(ODD)) == ("pcmklog", True)


def test_the_log_opens_at_the_incident_and_a_hit_leads_to_the_lines_around_it(reader, small):
    reader.open(small[1], query="#log")
    box = reader.locate("#log-rows")
    assert box["top"] < reader.locate(ROWS, "10:20:05 ")["top"] < box["bottom"]
    reader.fill("#log-text", "battery")
    reader.click(ROWS)
    reader.click("#line button", "Among all nodes")
    assert "on battery" in reader.read(PICKED)[0]
    assert len(reader.read(ROWS)) > 50


def test_a_range_within_one_second_is_labelled_with_its_fractions(reader, small):
    reader.open(small[1], query="?q=order&from=2026-11-22T06:10:13.100Z&to=2026-11-22T06:10:13.800Z")
    assert "06:10:13.100 to 11-22 06:10:13.800" in reader.read("#log-chips button")[0]


def test_like_lines_are_hidden_and_filters_come_back_from_the_address(reader, small):
    reader.open(small[1], query="?q=order+360&program=shop")
    assert 1 < len(reader.read(ROWS)) < 20
    reader.click(ROWS)
    reader.press("Enter", "h")
    rest = reader.read("#log-rows .by")
    assert ("shop" in rest, "apcupsd" in rest) == (False, True)
    reader.reload()
    assert reader.read("#log-rows .by") == rest
    reader.click("#log-chips button", "hidden")
    assert "shop" in reader.read("#log-rows .by")


@pytest.mark.also_in_firefox
def test_a_bad_pattern_is_refused_or_stopped_and_the_next_one_works(reader, small):
    reader.open(small[1], query="?tab=log")
    reader.fill("#log-text", "/(open/")
    assert reader.read("#log-count") == ["/(open/ is not a valid regular expression."]
    reader.fill("#log-text", r"/(.*)*(.*)*\1\2#/")
    assert "was stopped" in reader.read("#log-count")[0]
    reader.fill("#log-text", r"rack-\d")
    assert reader.read("#log-rows mark") == ["rack-2"]


def test_a_typed_filter_is_applied_or_refused(reader):
    reader.open(render_sample(FENCED), query="?q=level:error+node:pcmk-2")
    rows = reader.read(ROWS)
    reader.fill("#log-text", "Level:ERR NODE:PCMK-2")
    assert reader.read(ROWS) == rows != []
    refusals = {"level:loud": "is not a level", "-node:pcmk-2": "cannot be negated", "node:a node:b": "only once"}
    for search, refusal in refusals.items():
        reader.fill("#log-text", search)
        assert refusal in reader.read("#log-count")[0]


def test_a_range_that_begins_inside_a_second_has_the_lines_with_whole_seconds(reader):
    reader.open(render_sample("bundles/plugin-v0-with-v1.tar.bz2"), query="?tab=log")
    second = next(time for time in reader.read("#log-rows .at") if "." not in time)
    day = reader.evaluate("document.body.dataset.day")[:10]
    reader.evaluate(f"history.pushState(null, '', '?from={day}T{second}.998Z&to={day}T{second}.999Z')")
    reader.evaluate("dispatchEvent(new Event('popstate'))")
    reader.press("Shift")
    assert second in reader.read("#log-rows .at")


def test_one_search_covers_logs_and_configuration_with_one_row_for_a_message(reader):
    reader.open(render_sample(LATE_DATABASE), query="?tab=log")
    reader.fill("#log-text", "mariadb|redis program:systemd")
    assert {hit.lower() for hit in reader.read("#log-rows mark")} == {"mariadb", "redis"}
    reader.fill("#log-text", "mariadb -systemd")
    assert {"mariadbd", "systemd"}.intersection(reader.read("#log-rows .by")) == {"mariadbd"}
    reader.fill("#log-text", '"Result of start operation for api"')
    seconds = [time[:8] for time in reader.read("#log-rows .at")]
    assert len(seconds) == len({*seconds}) > 5
    colours = "new Set([...document.querySelectorAll('#log-rows .on')].map((one) => getComputedStyle(one).color)).size"
    assert reader.evaluate(colours) == 2
    reader.fill("#log-text", "cluster_name:")
    assert [text.strip() for text in reader.read("#log-rows .words")] == ["cluster_name: orders"]


@pytest.mark.also_in_firefox
def test_the_log_is_filtered_and_turned_to_a_moment(reader):
    reader.open(render_sample(FENCED), query="#log")
    reader.fill("#log-node", "pcmk-2")
    reader.fill("#log-level", "error")
    assert {*reader.read("#log-rows .on")} == {"pcmk-2"}
    assert len(reader.read("#log-rows .severe")) == len(reader.read(ROWS))
    reader.click(".log-filters summary")
    reader.click("#log-as-logged")
    assert all(row.startswith(("Nov 22", "2026-11-22")) for row in reader.read(ROWS))
    reader.fill("#log-at", "yesterday")
    assert reader.read("#log-at[aria-invalid=true]") == [""]
    reader.click(".bar a", "Findings")
    reader.click(".finding [data-around]")
    assert "Connection to the CPG API failed" in "".join(reader.read(ROWS))


def test_scrolling_through_a_file_skips_no_line(reader):
    reader.open(render_sample(LATE_DATABASE), query="?file=orders-after/app1/var/log/syslog&at=2020-01-01+00:00")
    seen = set()
    for _ in range(12):
        seen.update(map(int, shown := reader.read("#log-rows .no")))
        assert len(shown) <= 300
        reader.evaluate("document.getElementById('log-rows').scrollTop = 1e6")
        reader.press("Shift")
    assert seen == {*range(1, 559)}
