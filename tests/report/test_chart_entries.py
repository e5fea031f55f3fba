"""The chart of an incident shows the entries of its timeline, with the same times, nodes and lines."""

from contextlib import closing
from datetime import datetime

import pytest

from pcmklog.analyze import build_report
from pcmklog.incidents.period import select_entries
from pcmklog.pipeline import explain
from pcmklog.report.chart.colours import assign_node_colours
from pcmklog.report.chart.content.tracks import ALIKE_S
from pcmklog.report.chart.layout.plan import plan_chart
from pcmklog.report.document.writer import Writer
from pcmklog.report.narrative.prose import locate
from pcmklog.state.resources.service_outages import MOMENT_S
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import load_kinds
from tests.support.chart_invariants import ROUNDING_S, list_chart_faults, list_rows
from tests.support.chart_reading import find_row, get_chart, list_bars, spell
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once, sample_report
from tests.support.shared import shared

TRIO = "trials/trio/trio-logs.tar.xz"
CHILD_KILLED = "bundles/plugin-v0-child-killed.tar.bz2"
SAMPLES_BY_STACK = {
    "plugin-v0": [CHILD_KILLED, "bundles/plugin-v0-with-v1.tar.bz2"],
    "plugin-v1": ["bundles/plugin-v1-stop-refused.tar.bz2", "daemons/stop-refused-then-forced.tar.bz2"],
    "cman": ["bundles/cman-leave-refused.tar.gz", "old_stacks/cman-two-votes.tar.gz"],
    "corosync": [
        "bundles/corosync2-stopped-under-pacemaker.tar.gz",
        "bundles/corosync3-killed-and-fenced.tar.gz",
        "bundles/corosync3-partition.tar.bz2",
        "daemons/remote-cut-off.tar.gz",
        "ordering/late-database.tar.xz",
        "outages/fenced-in-turn.tar.xz",
        TRIO,
    ],
}
ALL_SAMPLES = [sample for samples in SAMPLES_BY_STACK.values() for sample in samples]


def seconds(text):
    return datetime.fromisoformat(text).timestamp()


def list_names(prose):
    return [part["text"] for part in prose if isinstance(part, dict) and part["kind"] == "name"]


def describe_entries(store, entries):
    """Return the entries about outages and fencing, each with the time at which a chart has to draw it."""
    described = []
    for entry in entries:
        kind, at = load_kinds()[entry.kind], entry.ts
        edge = "fencing" if entry.is_fencing or entry.kind == "fencing-failed" else kind.milestone
        if edge == "down" and entry.bounds and entry.bounds.earliest:
            is_range = entry.bounds.latest - entry.bounds.earliest > MOMENT_S
            at = entry.bounds.earliest if is_range else at
        if edge:
            names = {entry.node} if edge == "fencing" else {entry.details.service, entry.details.resource}
            line = locate(store.locate_lines(entry.proofs[:1])[0])
            described.append({"edge": edge, "kind": entry.kind, "at": at, "names": names, "line": line})
    return described


@shared
def read_incidents(sample):
    """Return the incidents of a sample by ID, each with its entries and with those of the whole timeline."""
    done = explain(examine_once(SAMPLES / sample))
    with closing(done.store):
        report = build_report(done, page=False)
        timeline = describe_entries(done.store, read_timeline(done.store))
        entries = {
            own.incident.id: describe_entries(done.store, select_entries(done.store, own)) for own in done.reports
        }
    assert list_chart_faults(report) == []
    incidents = [*report["postmortem"]["incidents"], *report["postmortem"]["other_incidents"]]
    return {
        incident["id"]: {**incident, "entries": entries[incident["id"]], "all_entries": timeline}
        for incident in incidents
        if incident.get("chart")
    }


def list_outage_edges(chart):
    """Yield each beginning and end of an outage in the rows of services.  A range is part of its outage."""
    for row in (row for row in list_rows(chart) if row["kind"] == "service"):
        names = set(list_names(row["title"]))
        if not names:  # a summary of the rows in its details
            continue
        bars = [bar for bar in row["bars"] if bar["kind"] in ("fault", "planned") or bar.get("is_estimate")]
        for before, bar in zip([None, *bars], bars, strict=False):
            # Services with the same course share a row, whose bars span those of all.
            slack = ALIKE_S if len(names) > 1 else ROUNDING_S
            common = {"names": names, "slack": slack, "is_red": bar["kind"] != "planned", "bar": bar}
            if not (before and before["kind"] == "waiting" and before["ended"] == bar["began"]):
                yield {"edge": "down", "at": seconds(bar["began"]), **common}
            if bar["kind"] != "waiting":
                yield {"edge": "up", "at": seconds(bar["ended"]), **common}


def list_fencing_marks(chart):
    """Yield the result of each attempt in the rows of fencing operations."""
    for row in (row for row in list_rows(chart) if row["kind"] == "fencing"):
        for bar in (bar for bar in row["bars"] if bar["kind"] != "event"):
            names = set(list_names(bar["labels"][0]))
            yield {"edge": "fencing", "at": seconds(bar["ended"]), "names": names, "slack": ROUNDING_S, "bar": bar}


def shows(mark, entry):
    if mark["edge"] != entry["edge"] or mark["names"].isdisjoint(entry["names"]):
        return False
    if mark["edge"] == "fencing":
        is_same_result = (mark["bar"]["kind"] == "fault") == (entry["kind"] == "fencing-failed")
        if not is_same_result or mark["bar"]["line"] != entry["line"]:
            return False
    return abs(mark["at"] - entry["at"]) <= mark["slack"]


def is_cut_off(chart, mark):
    """Return whether a bar continues beyond the chart, or is an outage whose end is not logged."""
    if min(abs(mark["at"] - seconds(chart[key])) for key in ("began", "ended")) <= ROUNDING_S:
        return True
    following = (bar for row in list_rows(chart) if mark["bar"] in row["bars"] for bar in row["bars"])
    return mark["edge"] == "up" and not any(
        bar["kind"] == "state" and bar["began"] >= mark["bar"]["ended"] for bar in following
    )


@pytest.mark.parametrize("sample", ALL_SAMPLES)
def test_each_outage_and_each_result_of_fencing_in_an_incident_is_drawn(sample):
    incidents = read_incidents(sample)
    assert incidents
    for key, incident in incidents.items():
        marks = [*list_outage_edges(incident["chart"]), *list_fencing_marks(incident["chart"])]
        missing = [entry for entry in incident["entries"] if not any(shows(mark, entry) for mark in marks)]
        assert missing == [], key


@pytest.mark.parametrize("sample", ALL_SAMPLES)
def test_each_outage_and_each_result_of_fencing_in_a_chart_is_an_entry(sample):
    """A red outage is an entry of the incident.  The margins of a chart can show other entries of the timeline."""
    for key, incident in read_incidents(sample).items():
        chart, invented = incident["chart"], []
        for mark in (*list_outage_edges(chart), *list_fencing_marks(chart)):
            entries = incident["entries"] if mark.get("is_red") else incident["all_entries"]
            if not is_cut_off(chart, mark) and not any(shows(mark, entry) for entry in entries):
                invented.append(mark)
        assert invented == [], key


@pytest.mark.parametrize("sample", ALL_SAMPLES)
def test_a_node_is_shown_as_fenced_from_the_entry_of_its_fencing(sample):
    for incident in read_incidents(sample).values():
        fencings = [entry for entry in incident["all_entries"] if entry["kind"] == "fenced"]
        for row in (row for row in list_rows(incident["chart"]) if row["kind"] == "membership"):
            for bar in (bar for bar in row["bars"] if spell(bar["labels"][-1]) == "Fenced"):
                entry = next(entry for entry in fencings if entry["line"] == bar["line"])
                assert (entry["names"], seconds(bar["began"]) >= entry["at"] - ROUNDING_S) == ({bar["node"]}, True)


@pytest.mark.parametrize("stack", SAMPLES_BY_STACK)
def test_the_samples_of_each_stack_have_outages_to_compare(stack):
    incidents = [incident for sample in SAMPLES_BY_STACK[stack] for incident in read_incidents(sample).values()]
    assert {"down", "up"} <= {entry["edge"] for incident in incidents for entry in incident["entries"]}


def test_a_node_that_is_fenced_for_a_failed_stop_responds_until_it_is_fenced():
    chart = read_incidents(TRIO)["i1"]["chart"]
    assert spell(chart["title"]) == "Failure of cache-kv and fencing of oslo"
    assert list_bars(find_row(chart, "oslo"), "waiting") == [
        ("waiting", "37:13", "37:34", "Fenced by bern"),
        ("waiting", "37:34", "37:36", "Not rejoined yet"),
        ("waiting", "37:36", "37:44", "No quorum, 1 of 3 nodes"),
    ]
    assert list_bars(find_row(chart, "cache")) == [
        ("state", "36:50", "37:12", "On oslo"),
        ("fault", "37:12", "37:40", "Down for 28 s"),
        ("state", "37:40", chart["ended"][14:19], "Recovered on bern"),
    ]


def test_the_outage_of_one_member_has_its_name_and_it_does_not_run_while_it_may_be_down():
    chart = read_incidents(TRIO)["i7"]["chart"]
    assert list_bars(find_row(chart, "portal-httpd"), "waiting", "fault") == [
        ("waiting", "39:04", "39:14", "Went down in this period"),
        ("fault", "39:14", "39:20", "Down for 6 to 16 s"),
    ]
    assert [bar[:3] for bar in list_bars(find_row(chart, "bern", "portal-httpd"))[:2]] == [
        ("running", chart["began"][14:19], "39:04"),
        ("silent", "39:04", "39:14"),
    ]


def test_nothing_runs_on_a_paused_machine_and_its_service_is_unresponsive():
    chart = read_incidents(TRIO)["i22"]["chart"]
    assert spell(chart["title"]) == "Pause of riga"
    assert list_bars(find_row(chart, "portal"), "fault") == [("fault", "09:53", "10:09", "Unresponsive for 16 to 20 s")]
    titles = ("Host", "Corosync", "Pacemaker", "portal")
    assert [list_bars(find_row(chart, "riga", title), "silent", "waiting") for title in titles] == [
        [("silent", "09:49", "10:09", "No log messages")],
        [("waiting", "09:49", "10:09", "Not scheduled for 20 s")],
        [("silent", "09:49", "10:09", "No log messages")],
        [("silent", "09:49", "10:09", "Paused with its node")],
    ]


def test_each_failed_attempt_to_fence_is_drawn():
    bars = list_bars(find_row(read_incidents(TRIO)["i2"]["chart"], "bern", "Fencing"))
    assert [bar[3] for bar in bars] == [*["Fencing riga failed"] * 10, "Reboot riga"]


def test_a_refused_stop_of_corosync_is_not_drawn_as_a_stop():
    chart = get_chart("bundles/plugin-v1-stop-refused.tar.bz2")
    assert spell(chart["arrows"][0]["labels"][0]) == (
        "Broken order: Corosync was asked to stop 41 s too early, and refused"
    )
    assert list_bars(find_row(chart, "node1", "Corosync"), "operation", "waiting") == [
        ("waiting", "20:33", "21:14", "Refused to stop while Pacemaker was running")
    ]


@pytest.mark.parametrize("daemon", ["attrd", "pengine", "lrmd", "stonith-ng", "cib", "crmd"])
def test_the_mark_of_a_killed_daemon_is_in_the_row_of_that_daemon(daemon):
    report = sample_report(SAMPLES / CHILD_KILLED)
    incident = report["postmortem"]["incidents"][0]
    events = incident["narrative"]["timeline"]
    killed = next(
        event for event in events if list_names(event["text"]) == [daemon] and "killed" in spell(event["text"])
    )
    plan = plan_chart(Writer(report, "engineer"), incident["chart"], [killed], assign_node_colours(report))
    marked = [row for lane in plan.lanes for row in lane.rows if row.marks]
    assert [(row.kind, row.title[0].text) for row in marked] == [("daemon", daemon)]
