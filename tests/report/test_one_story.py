"""From many incidents to one: the overview, the whole span, the choice of an incident, and its post-mortem."""

import json
import re
from copy import deepcopy

import pytest
from markdown_it import MarkdownIt

from pcmklog.model import PcmklogError
from pcmklog.pipeline import assemble_report
from pcmklog.query.choice import choose_window
from pcmklog.query.notes.parse import parse_notes
from pcmklog.report import render
from pcmklog.timeline import Wanted
from tests.support.documents import fold, read_narrative, read_postmortem, read_summary
from tests.support.outage_invariants import list_outage_disagreements
from tests.support.page import driven
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once
from tests.support.shop import FAILED, write_shop

pytestmark = pytest.mark.slow

MASKED = "02:28:00"  # in the outage of cache, whose unit was masked


@pytest.fixture(scope="module")
def trio():
    return examine_once(SAMPLES / "trials/trio/trio-logs.tar.xz")


@pytest.fixture(scope="module")
def whole(trio):
    return assemble_report(trio, None)


def choose(done, wanted=None, incident=None, service=None, notes=""):
    chosen = done.keep_window(choose_window(done, wanted, incident, service))
    return assemble_report(chosen._replace(notes=parse_notes(notes) if notes else ()), None)


def find_id(report, cause):
    return next(row["ids"][0] for row in report["postmortem"]["overview"] if cause in row["cause"])


def test_the_terminal_lists_every_incident_by_time_and_then_tells_the_most_urgent(whole):
    screen = render(whole, "text")
    times = dict(re.findall(r"(?m)^ *(i\d+) +([\d:]{8}) ", screen))
    assert [*times.values()] == sorted(times.values())
    assert sorted(times) == sorted(row["id"] for row in whole["incidents"])
    (row,) = re.findall(rf"(?m)^ *{find_id(whole, 'was masked')} .*(?:\n {{4}}.*)*", screen)
    assert all(value in fold(row) for value in ("cache (23", "redis-server", "masked", "riga"))
    assert re.findall(r"(?m)^Incident (i\d+): ", screen) == ["i2"]  # both groups were down for nearly a minute


def test_the_services_have_the_outages_as_their_causes_bound_them(whole):
    assert list_outage_disagreements(whole) == []
    killed = next(row for row in whole["services"] if row["resource"] == "portal-httpd")["outages"][4]
    assert (round(killed["min_s"]), round(killed["max_s"])) == (5, 11)


def test_a_headline_names_all_nodes_that_could_not_run_the_services(whole):
    (sentence,) = (row["sentence"] for row in whole["incidents"] if "standby" in row["sentence"])
    assert {"bern", "oslo", "riga"} <= {*re.findall(r"\w+", sentence)}


def test_incidents_without_an_account_are_counted_and_an_open_one_is_explained(whole):
    report = deepcopy(whole)
    report["incidents"][-1]["open"] = True
    report["incidents"] += [whole["incidents"][0] | {"id": f"i{n}"} for n in range(101, 276)]
    screen = render(report, "text")
    assert "175 more incidents" in fold(screen)
    assert re.findall(r"(?m)^Incident (i\d+): ", screen) == [whole["incidents"][place]["id"] for place in (0, -1)]


def test_the_span_has_each_incident_and_sums_up_each_service(whole):
    span = whole["postmortem"]["span"]
    assert [lane["name"] for lane in span["lanes"]] == ["cache", "portal", "bern", "oslo", "riga", "cluster"]
    periods = [one for lane in span["lanes"] for one in lane["periods"]]
    assert {one["incident"] for one in periods} == {None, *(row["id"] for row in whole["incidents"])}
    cache = span["downtime"][0]
    own = [row["seconds"] for row in whole["impact"] if row["service"].startswith("cache")]
    assert cache["unplanned"]["downtime_s"] == pytest.approx(sum(own), abs=0.1)
    assert cache["planned"]["outages"] == 2


@pytest.mark.parametrize("width", [400, 1400])
def test_a_click_on_an_outage_opens_its_incident(whole, browser, width):
    script = """
    const links = [...document.querySelectorAll('.span a')];
    seen.broken = links.filter((one) => !document.querySelector(one.hash) || one.offsetWidth < 2).length;
    const first = document.querySelector('.span a[title*="portal: down, 2026-12-29 02:05"]');
    first.click();
    await new Promise((done) => setTimeout(done, 200));
    seen.text = document.querySelector(first.hash).innerText;
    seen.overflow = document.documentElement.scrollWidth - innerWidth;"""
    seen = driven(browser, render(whole, "html"), script, size=(width, 900), query="#overview")
    assert (seen["broken"], seen["overflow"] <= 0) == (0, True)
    assert "/usr/sbin/apache2 was not executable" in seen["text"]


def test_any_incident_is_told_alone_with_its_id_and_its_older_cause(trio, whole):
    report = choose(trio, incident=(name := find_id(whole, "in standby mode")))
    assert [row["id"] for row in report["incidents"]] == [name]
    assert f"Incident {name} " in read_summary(report)
    assert "standby oslo" in read_postmortem(report)
    assert not report["postmortem"]["planned"] + report["postmortem"]["other_stops"]


def test_a_group_has_the_incidents_of_its_members(trio, whole):
    wanted = {row["incident"] for row in whole["impact"] if row["service"].startswith("portal")}
    assert {one.id for one in trio.keep_window(choose_window(trio, None, None, "portal")).incidents} == wanted


def test_the_incident_at_a_time_comes_before_graver_ones_near_it(trio, whole):
    chosen = trio.keep_window(choose_window(trio, Wanted(around=MASKED, within="6min"), None, None))
    assert chosen.incidents[0].id == find_id(whole, "was masked")
    assert any(one.severity == "critical" for one in chosen.incidents)


def test_a_quiet_time_names_the_incidents_before_and_after_it(trio):
    report = choose(trio, Wanted(around="02:21:10", within="10s"))
    before, after = report["window"]["nearest"]
    assert (before["at"][11:16], after["at"][11:16]) == ("02:18", "02:22")
    assert f"{after['id']} began at 2026-12-29 02:22" in render(report, "text")


@pytest.mark.parametrize(
    ("choice", "sentence"),
    [
        ((None, "i99", None), "There is no incident i99: the bundle has i1 to i2"),
        ((None, None, "portl"), "The bundle has no service portl, but portal"),
        ((Wanted(around=MASKED), "i1", None), "leave out the time range"),
    ],
)
def test_a_wrong_choice_gets_one_sentence(trio, choice, sentence):
    with pytest.raises(PcmklogError, match=sentence):
        choose_window(trio, *choice)


def test_the_files_of_an_incident_include_the_post_mortem_and_have_their_own_name(tmp_path, run):
    write_shop(tmp_path / "shop", *FAILED)
    assert run("analyze", tmp_path / "shop", "--incident", "1", "--output", tmp_path / "out").returncode == 1
    assert {path.name for path in (tmp_path / "out").iterdir()} == {
        "shop-i1.html",
        "shop-i1.json",
        "shop-i1.postmortem.md",
    }


def test_the_post_mortem_is_one_story_in_one_zone_with_its_repair(trio, whole):
    text = render(choose(trio, incident=find_id(whole, "was masked")), "postmortem")
    assert {*re.findall(r"\b(\d\d):\d\d:\d\d", text)} == {"02"}  # the nodes log 03
    assert re.search(r"\| 02:28:28 \|.*systemctl unmask redis-server", text)
    assert not re.search(r"```sh|Still needed", text)
    assert "portal" not in text.partition("## Timeline")[0]  # only the timeline has the outage that overlaps
    assert re.search(r"\| 02:27:27 \|.*mask", text)


def test_the_post_mortem_of_a_whole_bundle_has_a_section_for_each_incident(whole):
    text = render(whole, "postmortem")
    by_time = sorted(whole["incidents"], key=lambda row: (not row["open"], row["began"]))
    assert re.findall(r"(?m)^## Incident (\w+):", text) == [row["id"] for row in by_time]
    assert "redis-server was masked on riga" in fold(text)
    assert "details of the other incidents" not in text


def test_the_post_mortem_of_a_time_only_counts_the_incidents_outside_it(trio, whole):
    report = choose(trio, Wanted(around=MASKED, within="6min"))
    text, inside = render(report, "postmortem"), len(report["incidents"])
    assert text.count("\n## Incident ") == inside
    assert f"leaves out {len(whole['incidents']) - inside} incidents" in text


def test_the_overview_has_whole_causes_and_the_figures_of_the_headlines(whole):
    screen, postmortem = render(whole, "text"), whole["postmortem"]
    titles = {one["id"]: one["title"]["text"] for one in postmortem["incidents"] + postmortem["other_incidents"]}
    assert max(map(len, screen.splitlines())) <= 80
    table = render(whole, "postmortem").partition("## Environment")[0]
    for number in range(len(titles)):
        sentences = fold(read_narrative(whole, "cause", number)).split(". ")  # an explanation may stand between two
        assert [sentence for sentence in sentences if sentence not in fold(table)] == []
    timed = [row for row in postmortem["overview"] if not row["ids"][1:] and " down " in titles[row["ids"][0]][:30]]
    assert len(timed) > 5
    for row in timed:
        assert titles[row["ids"][0]].startswith(row["brief"])


@pytest.mark.parametrize("cause", ["was in maintenance mode", "password"])
def test_no_repair_is_advised_for_what_has_been_corrected(whole, cause):
    every = whole["postmortem"]["incidents"] + whole["postmortem"]["other_incidents"]
    steps = next(one["actions"] for one in every if one["id"] == find_id(whole, cause))
    assert not steps


def test_notes_choose_the_story_and_nothing_contradicts_them(trio, whole):
    name, twin = next(row["ids"] for row in whole["postmortem"]["overview"] if "stopped outside" in row["cause"])
    notes = f"## {name}\nCause: The licence had expired.\nRejected: Nobody did that.\nFix: Renew it."
    report = choose(trio, Wanted(until="02:09"), notes=notes)
    text = render(report, "postmortem")
    assert "**Cause:** The licence had expired.\n" in text
    assert re.search(rf"For incident {name}:\n\n\d+\. Renew it\.\n(\n|\Z)", text)
    assert not re.search(r"[Ii]ncident \d", text)
    assert not re.search(r"Rejected|Nobody did|automatic|stopped outside", text)
    assert next(one for one in report["postmortem"]["incidents"] if one["id"] == twin)["cause"] == []


def test_foreign_text_stays_text_in_the_post_mortem_and_the_overview(whole):
    report = json.loads(json.dumps(whole).replace("cache", "<b>x</b> | [a](b) \\u001b[2J"))
    assert not re.search(r"<b>x|<a ", MarkdownIt().enable("table").render(render(report, "postmortem")))
    assert "<b>x" not in render(report, "html")
    assert "\x1b" not in render(report, "text") + render(report, "postmortem")
