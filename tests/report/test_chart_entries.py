"""The chart of an incident shows the entries of its timeline, with the same times, nodes and lines."""

from contextlib import closing
from datetime import datetime

import pytest

from pcmklog.analyze import build_report
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.incidents.grouping.selection import Selection
from pcmklog.pipeline import examine, explain
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.chart.colours import assign_node_colours
from pcmklog.report.chart.layout.plan import plan_chart
from pcmklog.report.narrative.prose import locate
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import load_kinds
from pcmklog.timeline.phases.fencing import is_fencing_result
from tests.support.chart_invariants import ROUNDING_S, list_chart_faults, list_rows
from tests.support.chart_reading import find_row, get_chart, list_bars, spell
from tests.support.logs import bundle
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once, sample_report
from tests.support.shared import shared

TRIO = "trials/trio/trio-logs.tar.xz"
CHILD_KILLED = "bundles/plugin-v0-child-killed.tar.bz2"
SAMPLES_WITH_INCIDENTS = [
    CHILD_KILLED,
    "bundles/plugin-v0-with-v1.tar.bz2",
    "bundles/plugin-v1-stop-refused.tar.bz2",
    "daemons/started-twice.tar.bz2",  # the plugin with `ver: 1`
    "bundles/cman-leave-refused.tar.gz",
    "old_stacks/beside-cman.tar.bz2",
    "bundles/corosync2-stopped-under-pacemaker.tar.gz",
    "bundles/corosync3-killed-and-fenced.tar.gz",
    "bundles/corosync3-partition.tar.bz2",
    "daemons/remote-cut-off.tar.gz",
    "ordering/late-database.tar.xz",
    "outages/fenced-in-turn.tar.xz",
    TRIO,
]
MCP_ADVICE = "Use the Pacemaker init script to complete Pacemaker startup"
OLD_STARTUPS = {
    "plugin-v0": [
        "corosync[30]:   [pcmk  ] info: pcmk_startup: CRM: Initialized",
        "corosync[30]:   [pcmk  ] info: spawn_child: Forked child 46 for process crmd",
    ],
    "plugin-v1": [
        "corosync[30]:   [pcmk  ] info: process_ais_conf: Enabling MCP mode: " + MCP_ADVICE,
        "pacemakerd: [40]: info: start_child: Forked child 46 for process crmd",
    ],
    "cman": [
        "corosync[30]:   [CMAN  ] CMAN 3.1.8 (built Nov  1 2026 06:45:06) started",
        "pacemakerd: [40]: info: start_child: Forked child 46 for process crmd",
    ],
}


def seconds(text):
    return datetime.fromisoformat(text).timestamp()


def list_names(prose):
    return [part["text"] for part in prose if isinstance(part, dict) and part["kind"] == "name"]


def describe_entries(store, entries):
    """Return the entries about outages and fencing, each with the time at which a chart has to draw it."""
    described = []
    for entry in entries:
        kind, at = load_kinds()[entry.kind], entry.ts
        edge = "fencing" if is_fencing_result(entry) else kind.milestone
        if edge == "down" and entry.bounds and entry.bounds.earliest:
            is_range = entry.bounds.latest - entry.bounds.earliest > SAME_MOMENT_S
            at = entry.bounds.earliest if is_range else at
        if edge == "down" and entry.details.seconds:  # clients may have lost the service when its node was cut off
            at = None
        if edge:
            names = {entry.node} if edge == "fencing" else {entry.details.service, entry.details.resource}
            line = locate(store.locate_lines(entry.proofs[:1])[0])
            described.append({"edge": edge, "kind": entry.kind, "at": at, "names": names, "line": line})
    return described


@shared
def read_incidents(sample):
    return describe_incidents(explain(examine_once(SAMPLES / sample)))


def describe_incidents(done):
    """Return the incidents by ID, each with its entries and with those of the whole timeline."""
    with closing(done.store):
        report = build_report(done, page=False)
        timeline = describe_entries(done.store, read_timeline(done.store))
        entries = {
            own.incident.id: describe_entries(done.store, Selection(done.store, own).entries) for own in done.reports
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
            slack = SAME_MOMENT_S if len(names) > 1 else ROUNDING_S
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
    if entry["at"] is None:
        return mark["bar"]["line"] == entry["line"]
    return abs(mark["at"] - entry["at"]) <= mark["slack"]


def is_cut_off(chart, mark):
    """Return whether a bar continues beyond the chart, or is an outage whose end is not logged."""
    if min(abs(mark["at"] - seconds(chart[key])) for key in ("began", "ended")) <= ROUNDING_S:
        return True
    following = (bar for row in list_rows(chart) if mark["bar"] in row["bars"] for bar in row["bars"])
    return mark["edge"] == "up" and not any(
        bar["kind"] == "state" and bar["began"] >= mark["bar"]["ended"] for bar in following
    )


def list_undrawn(incident):
    marks = [*list_outage_edges(incident["chart"]), *list_fencing_marks(incident["chart"])]
    return [entry for entry in incident["entries"] if not any(shows(mark, entry) for mark in marks)]


def list_invented(incident):
    """A red outage must be an entry of the incident.  The margins of a chart can show other entries of the timeline."""
    chart, invented = incident["chart"], []
    for mark in (*list_outage_edges(chart), *list_fencing_marks(chart)):
        entries = incident["entries"] if mark.get("is_red") else incident["all_entries"]
        if not is_cut_off(chart, mark) and not any(shows(mark, entry) for entry in entries):
            invented.append(mark)
    return invented


@pytest.mark.parametrize("sample", SAMPLES_WITH_INCIDENTS)
def test_the_outages_and_the_fencing_in_a_chart_are_the_entries_of_its_incident(sample):
    incidents = read_incidents(sample)
    assert incidents
    for key, incident in incidents.items():
        assert (list_undrawn(incident), list_invented(incident)) == ([], []), key


@pytest.mark.parametrize("sample", SAMPLES_WITH_INCIDENTS)
def test_a_node_is_shown_as_fenced_only_after_the_entry_of_its_fencing(sample):
    for incident in read_incidents(sample).values():
        fencings = [entry for entry in incident["all_entries"] if entry["kind"] == "fenced"]
        for row in (row for row in list_rows(incident["chart"]) if row["kind"] == "membership"):
            for bar in (bar for bar in row["bars"] if spell(bar["labels"][-1]) == "Fenced"):
                entry = next(entry for entry in fencings if entry["line"] == bar["line"])
                assert entry["names"] == {bar["node"]}
                assert seconds(bar["began"]) >= entry["at"] - ROUNDING_S


def write_old_log(node, stack, lines):
    startup = ["corosync[30]:   [MAIN  ] Corosync Cluster Engine ('1.4.7'): started and ready to provide service."]
    dated = [*(("00:00", text) for text in (*startup, *OLD_STARTUPS[stack])), *lines]
    return "".join(f"Nov  2 10:{at} {node} {text}\n" for at, text in dated)


def report_operation(operation, code, result):
    return (
        f"crmd: [46]: info: process_lrm_event: LRM operation db_{operation} "
        f"(call=3, rc={code}, cib-update=13, confirmed=true) {result}"
    )


def request_fencing(target):
    return f"pengine: [45]: WARN: stage6: Scheduling Node {target} for STONITH"


def report_fencing(target, number, *, is_done=True):
    verb, result = ("was", "OK") if is_done else ("was not", "Operation timed out")
    return (
        f"crmd: [46]: notice: tengine_stonith_notify: Peer {target} {verb} terminated (reboot) by n1 for n1: "
        f"{result} (ref=0000000{number}-69f8-4013-9f69-26f4d0ebaf6a)"
    )


def analyze_failed_stop(folder, stack, fencing_lines):
    """Return the incident in which `db` fails to stop on `n2`, and starts on `n1` after some fencing operations."""
    failed = [
        ("00:30", report_operation("start_0", 0, "ok")),
        ("05:00", report_operation("monitor_10000", 7, "not running")),
        ("05:03", report_operation("stop_0", 1, "unknown error")),
    ]
    idle = ("09:00", "crmd: [46]: notice: do_state_transition: State transition S_TRANSITION_ENGINE -> S_IDLE")
    started = ("05:40", report_operation("start_0", 0, "ok"))
    logs = {"n1": [*fencing_lines, started, idle], "n2": failed, "n3": [idle]}
    files = {f"{node}/var/log/messages": write_old_log(node, stack, lines) for node, lines in logs.items()}
    done = explain(examine([bundle(folder, files)], jobs=1))
    assert {node.stack for node in done.store.table("node")} == {stack}
    return describe_incidents(done)["i1"]


@pytest.mark.parametrize("stack", OLD_STARTUPS)
def test_an_outage_with_fencing_on_an_old_stack_is_drawn_from_its_entries(tmp_path, stack):
    lines = [
        ("05:04", request_fencing("n2")),
        ("05:20", report_fencing("n2", 1, is_done=False)),
        ("05:30", request_fencing("n2")),
        ("05:35", report_fencing("n2", 2)),
    ]
    incident = analyze_failed_stop(tmp_path, stack, lines)
    assert [entry["kind"] for entry in incident["entries"]] == [
        "service-down",
        "fencing-failed",
        "fenced",
        "service-up",
    ]
    assert (list_undrawn(incident), list_invented(incident)) == ([], [])
    assert list_bars(find_row(incident["chart"], "n1", "Fencing")) == [
        ("fault", "05:04", "05:20", "Fencing n2 failed"),
        ("operation", "05:30", "05:35", "Reboot n2"),
    ]


def test_fencing_operations_at_the_same_time_do_not_hide_each_other(tmp_path):
    lines = [
        ("05:04", request_fencing("n2")),
        ("05:10", request_fencing("n3")),
        ("05:20", report_fencing("n3", 1)),
        ("05:35", report_fencing("n2", 2)),
    ]
    chart = analyze_failed_stop(tmp_path, "cman", lines)["chart"]
    assert [list_bars(row) for row in list_rows(chart) if row["kind"] == "fencing"] == [
        [("operation", "05:10", "05:20", "Reboot n3")],
        [("operation", "05:04", "05:35", "Reboot n2")],
    ]


def test_a_node_that_is_fenced_for_a_failed_stop_responds_until_it_is_fenced():
    chart = read_incidents(TRIO)["i1"]["chart"]
    assert spell(chart["title"]) == "Failure of cache-kv and fencing of oslo"
    assert list_bars(find_row(chart, "oslo"), "waiting") == [
        ("waiting", "37:13", "37:34", "Fenced by bern"),
        ("waiting", "37:34", "37:36", "Not rejoined yet"),
        ("waiting", "37:36", "37:44", "No quorum, 1 of 3 nodes"),
    ]
    assert list_bars(find_row(chart, "cache")) == [
        ("state", chart["began"][14:19], "37:12", "On oslo"),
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


@pytest.mark.parametrize(("key", "node", "length"), [("i6", "oslo", "6 to 31"), ("i4", "riga", "4 to 27")])
def test_a_service_on_a_node_that_was_cut_off_has_the_range_and_the_state_of_the_text(key, node, length):
    incident = read_incidents(TRIO)[key]
    assert f"{length} seconds" in spell(incident["narrative"]["impact"])
    assert [bar[3] for bar in list_bars(find_row(incident["chart"], "cache"), "waiting", "fault")] == [
        "Running, but possibly unreachable for clients",
        f"Down for {length} s",
    ]
    assert {bar[0] for bar in list_bars(find_row(incident["chart"], node, "cache"))} == {"running"}


@pytest.mark.parametrize("key", ["i2", "i3"])
def test_services_that_went_down_together_each_have_their_mark_in_their_own_lane(key):
    incident = read_incidents(TRIO)[key]
    report = sample_report(SAMPLES / CHILD_KILLED)  # the writer needs only some report
    events = [event for event in incident["narrative"]["timeline"] if event.get("kind") == "service-down"]
    plan = plan_chart(Writer(report, "engineer"), incident["chart"], events, {})
    rows = (row for lane in plan.lanes for row in lane.rows)
    marked = [(row.title[0].text, mark.text[0].text) for row in rows for mark in row.marks]
    assert sorted(marked) == [("cache", "cache"), ("portal", "portal")]


def test_each_failed_attempt_to_fence_is_drawn():
    bars = list_bars(find_row(read_incidents(TRIO)["i2"]["chart"], "bern", "Fencing"))
    assert [bar[3] for bar in bars] == [*["Fencing riga failed"] * 10, "Reboot riga"]


def test_a_refused_stop_of_corosync_is_not_drawn_as_a_stop():
    chart = get_chart("bundles/plugin-v1-stop-refused.tar.bz2")
    assert spell(chart["arrows"][0]["labels"][0]) == "Corosync was asked to stop 41 s too early, and refused"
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


def test_a_host_runs_until_its_last_line_of_any_program():
    """The cluster's lines end at 18:01:40, and the log of PgBouncer goes on until the node went down."""
    chart = get_chart("lab/fencing/fence_agent_missing/ledger-logs.tar.xz")
    assert list_bars(find_row(chart, "fin-db1", "Host"), "silent") == [("silent", "01:51", "02:14", "No log messages")]


def test_a_shutdown_that_ends_the_log_of_a_node_cites_the_exit_of_corosync(tmp_path):
    """The membership of the node is unknown from the same second on, and that state has no line."""
    log = (
        "Nov  2 10:00:00 n2 corosync[30]:  [MAIN  ] Corosync Cluster Engine exiting normally\n"
        "Nov  2 10:00:05 n1 corosync[31]:  [TOTEM ] Failed to receive the leave message. failed: 3\n"
    )
    report = build_report(examine([bundle(tmp_path, {"messages": log})], jobs=1))
    row = find_row(report["postmortem"]["incidents"][0]["chart"], "n2")
    assert [(bar["kind"], bar["line"] and bar["line"]["line"]) for bar in row["bars"]] == [("planned", 1)]
