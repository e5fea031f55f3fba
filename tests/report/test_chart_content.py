"""What the chart of an incident shows: its lanes, rows, bars, arrows and time range."""

import random
from datetime import UTC, datetime, timedelta

import pytest

from pcmklog.analyze import analyze
from pcmklog.pipeline import examine, explain
from pcmklog.privacy.standins import StandIns
from pcmklog.report.chart.content.focus import choose_focus
from pcmklog.report.chart.content.tracks import Period, stack_periods
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.notes.note_incident import drop_inferences
from pcmklog.timeline.phases.model import Frame, SpanIndex
from pcmklog.words import format_iso
from tests.support.chart_invariants import list_chart_faults, list_rows
from tests.support.chart_reading import find_row, get_chart, list_bars, list_titles, spell
from tests.support.logs import bundle
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report

LATE_DATABASE = "ordering/late-database.tar.xz"
FENCED = "bundles/corosync3-killed-and-fenced.tar.gz"
MISMATCH = "bundles/plugin-v0-with-v1.tar.bz2"
START = datetime(2026, 11, 2, 10, tzinfo=UTC)
DAY_S = 86400


def list_arrows(chart):
    titles = {row["key"]: spell(row["title"]) for row in list_rows(chart)}
    ends = ((arrow["source"], arrow["target"], arrow["is_fault"]) for arrow in chart["arrows"])
    return [
        (titles[one["row"]], one["at"][14:19], titles[other["row"]], other["at"][14:19], is_red)
        for one, other, is_red in ends
    ]


def test_a_late_unit_has_a_row_an_arrow_back_in_time_and_a_good_startup():
    chart = get_chart(LATE_DATABASE)
    assert list_titles(chart) == [
        ["orders"],
        ["app1", "api"],
        ["app2", "Host", "Corosync", "Pacemaker", "mariadb.service", "api"],
        ["Last good startup", "mariadb.service", "api"],
    ]
    assert list_arrows(chart) == [
        ("mariadb.service", "52:51", "api", "52:31", True),
        ("mariadb.service", "52:09", "api", "52:30", False),
    ]
    assert [bar[3] for bar in list_bars(find_row(chart, "Last good startup"))] == ["Member with quorum"]
    assert list_bars(find_row(chart, "app2", "api"), "fault") == [("fault", "52:31", "52:34", "Start failed")]
    assert [bar[:3] for bar in list_bars(find_row(chart, "app2", "Host"), "operation", "silent")] == [
        ("operation", "51:36", "51:40"),
        ("silent", "51:40", "52:08"),
        ("operation", "52:08", "52:51"),
    ]


def test_an_orderly_move_is_neither_red_nor_a_band():
    chart = get_chart(LATE_DATABASE)
    assert list_bars(find_row(chart, "orders"), "planned", "fault") == [
        ("planned", "51:37", "51:41", "Orderly move, 4 s"),
        ("fault", "52:28", "52:39", "Down for 11 s"),
    ]
    assert chart["bands"] == [
        {"began": "2026-12-26T10:52:28.103Z", "ended": "2026-12-26T10:52:39.458Z", "is_estimate": False}
    ]


def test_a_rejected_cause_takes_its_unit_its_arrows_and_the_comparison_along():
    chart = drop_inferences(get_chart(LATE_DATABASE))
    assert (list_titles(chart)[2:], chart["arrows"]) == ([["app2", "Host", "Corosync", "Pacemaker", "api"]], [])


def test_a_fenced_node_shows_its_failure_its_loss_and_who_fenced_it():
    chart = get_chart(FENCED)
    assert list_bars(find_row(chart, "pcmk-3"), "waiting")[:2] == [
        ("waiting", "00:00", "00:07", "Not responding, removed after 7 s"),
        ("waiting", "00:07", "00:11", "Out of the cluster"),
    ]
    fencing = find_row(chart, "pcmk-1", "Fencing")
    assert (fencing["remark"], list_bars(fencing)) == ("f-pdu", [("operation", "00:08", "00:11", "Reboot pcmk-3")])
    assert list_arrows(chart) == [
        ("Corosync", "00:00", "pcmk-3", "00:07", True),
        ("Fencing", "00:11", "pcmk-3", "00:11", True),
    ]
    assert list_bars(find_row(chart, "vip, p2"), "fault") == [("fault", "00:08", "00:11", "Down for up to 3 s")]
    assert [band["is_estimate"] for band in chart["bands"]] == [True]


def test_daemons_are_a_tree_and_those_that_failed_have_rows():
    chart = get_chart(FENCED)
    tree = find_row(chart, "pcmk-3", "Pacemaker")["details"]
    assert [row.get("depth", 0) for row in tree] == [0, 1, 1, 1, 1, 1, 1]
    assert list_titles(chart)[-1][4:7] == ["based, controld", "pacemaker-attrd", "pacemaker-fenced"]


def test_a_mismatch_shows_both_startups_with_their_versions():
    chart = get_chart(MISMATCH)
    assert [find_row(chart, node, "Corosync")["remark"] for node in ("node1", "node2")] == ["ver: 0", "ver: 1"]
    assert list_bars(find_row(chart, "node1", "Pacemaker"), "operation")[0][1:3] == ("40:46", "41:08")
    assert [bar[1:3] for bar in list_bars(find_row(chart, "node2", "Pacemaker"), "waiting")] == [
        ("41:25", "42:52"),
        ("42:52", "44:53"),
    ]
    assert ([lane["kind"] for lane in chart["lanes"]], chart["bands"]) == (["service", "node", "node"], [])


def test_a_service_that_runs_twice_is_red():
    chart = get_chart("rules/RSC806/bad-left-running")
    bars = [bar for lane in chart["lanes"] if lane["kind"] == "service" for bar in lane["rows"][0]["bars"]]
    assert {bar.get("is_fault") for bar in bars if spell(bar["labels"][0]).endswith("at the same time")} == {True}


def test_a_respawn_loop_is_one_bar():
    row = find_row(get_chart("daemons/library-moved.tar.xz"), "n1", "pacemaker-schedulerd")
    assert list_bars(row, "fault") == [("fault", "31:44", "31:45", "Started and failed 101 times")]


def test_a_fork_failure_is_shown_next_to_the_death_that_followed():
    row = find_row(get_chart("daemons/pacemakerd-fork-fails.tar.bz2"), "node2", "Pacemaker")
    assert next(spell(bar["labels"][-1]) for bar in row["bars"] if bar["kind"] == "event") == "Fork failed"


def test_every_incident_of_a_long_trial_has_all_its_details():
    report = sample_report(SAMPLES / "trials/trio/trio-logs.tar.xz")
    postmortem = report["postmortem"]
    incidents = [*postmortem["incidents"], *postmortem["other_incidents"]]
    assert (len(incidents), list_chart_faults(report)) == (22, [])
    assert [
        one["id"] for one in incidents if not (one["chart"] and one["timeline"] and one["narrative"]["timeline"])
    ] == []


def write_log(node, lines):
    return "".join(f"{(START + timedelta(seconds=at)).isoformat()} {node} {text}\n" for at, text in sorted(lines))


def operate(at, task, result="ok", node="n1", resource="db"):
    return [
        (
            at,
            f"pacemaker-controld[65]:  notice: Requesting local execution of {task} operation for {resource} on {node}",
        ),
        (at + 2, f"pacemaker-controld[65]:  notice: Result of {task} operation for {resource} on {node}: {result}"),
    ]


def fail_monitor(at):
    return [(at, "pacemaker-controld[65]:  notice: Result of monitor operation for db on n1: not running")]


def analyze_lines(folder, logs, **files):
    files |= {f"{node}/var/log/messages": write_log(node, lines) for node, lines in logs.items()}
    report = analyze([bundle(folder, files)], jobs=1, page=False)
    assert list_chart_faults(report) == []
    return report["postmortem"]["incidents"][0]["chart"]


def list_members(at, count):
    members = " ".join(map(str, range(1, count + 1)))
    return [
        (at, f"corosync[40]:   [TOTEM ] A new membership (1.{at + 5}) was formed. Members"),
        (at, "corosync[40]:   [QUORUM] This node is within the primary component and will provide service."),
        (at, f"corosync[40]:   [QUORUM] Members[{count}]: {members}"),
    ]


MCP_HINT = "Use the Pacemaker init script to complete Pacemaker startup"
IDLE = "pacemaker-controld[65]:  notice: State transition S_TRANSITION_ENGINE -> S_IDLE"


def test_an_attempt_that_died_is_followed_by_a_gap_and_has_an_arrow_from_the_later_corosync(tmp_path):
    """Pacemaker 1.1.3 logs neither the start of pacemakerd nor its forks."""
    lines = [
        (7, "pacemakerd: [33]: info: Invoked: pacemakerd"),
        (14, "corosync[43]:   [MAIN  ] Corosync Cluster Engine ('1.2.8'): started and ready to provide service."),
        (14, "corosync[43]:   [pcmk  ] info: process_ais_conf: Enabling MCP mode: " + MCP_HINT),
        (14, "corosync[43]:   [pcmk  ] info: pcmk_startup: CRM: Initialized"),
        (14, "corosync[43]:   [SERV  ] Service engine loaded: Pacemaker Cluster Manager 1.1.3"),
        (15, "corosync[43]:   [MAIN  ] Completed service synchronization, ready to provide service."),
        (18, "pacemakerd: [55]: info: Invoked: pacemakerd"),
        (19, "corosync[43]:   [pcmk  ] info: pcmk_ipc: Recorded connection 0x1f3c for crmd/66"),
        (19, "crmd: [66]: notice: ais_dispatch_message: Membership 8: quorum acquired"),
        (80, "crmd: [66]: WARN: do_log: FSA: Input I_DC_TIMEOUT from crm_timer_popped() received in state S_PENDING"),
    ]
    chart = analyze_lines(tmp_path, {"n1": lines})
    bars = list_bars(find_row(chart, "n1", "Pacemaker"), "fault", "operation", "running", "waiting")
    assert bars[:2] == [
        ("fault", "00:07", "00:08", "Failed attempt to start"),
        ("operation", "00:18", "00:19", "Start"),
    ]
    assert list_arrows(chart) == [("Corosync", "00:15", "Pacemaker", "00:07", True)]
    # The good startup is aligned with the attempt, so its Corosync runs before its Pacemaker.
    good = [list_bars(find_row(chart, "A good startup", title))[0][:2] for title in ("Corosync", "Pacemaker")]
    assert good == [("running", chart["began"][14:19]), ("operation", "00:07")]


def test_nodes_with_the_same_history_share_a_lane(tmp_path):
    logs = {f"n{number}": [*list_members(0, 16), (700, IDLE)] for number in range(1, 17)}
    logs["n1"] += [*operate(10, "start"), *fail_monitor(600), *operate(601, "stop"), *operate(604, "start")]
    nodes = "".join(f" node {{\n  name: n{number}\n  nodeid: {number}\n }}\n" for number in range(1, 17))
    chart = analyze_lines(
        tmp_path, logs, **{"n1/etc/corosync/corosync.conf": f"totem {{\n version: 2\n}}\nnodelist {{\n{nodes}}}\n"}
    )
    assert [titles[0] for titles in list_titles(chart)] == ["db", "n1", "15 other nodes"]
    assert [spell(row["title"]) for row in chart["lanes"][-1]["rows"][0]["details"]] == [f"n{n}" for n in range(2, 17)]


def test_an_outage_of_days_on_a_single_node_is_one_bar(tmp_path):
    lines = [*operate(10, "start"), *fail_monitor(600), *operate(601, "stop"), *operate(604, "start", "error")]
    chart = analyze_lines(tmp_path, {"n1": [*lines, *operate(3 * DAY_S, "start"), (3 * DAY_S + 60, IDLE)]})
    assert [band["ended"] for band in chart["bands"]] == ["2026-11-05T10:00:02.000Z"]
    assert chart["ended"] < "2026-11-05T10:01"


@pytest.mark.parametrize(("restarts", "first_day"), [(0, "2026-11-02"), (10, "2026-11-22")])
def test_a_cause_weeks_back_is_drawn_only_if_little_happened_since(tmp_path, restarts, first_day):
    lines = [*operate(10, "start"), *fail_monitor(20 * DAY_S), *operate(20 * DAY_S + 1, "stop")]
    lines += [*operate(20 * DAY_S + 4, "start"), (20 * DAY_S + 60, IDLE)]
    for day in range(1, restarts + 1):
        lines += [*operate(day * DAY_S, "stop"), *operate(day * DAY_S + 5, "start")]
    done = explain(examine([bundle(tmp_path, {"n1/var/log/messages": write_log("n1", lines)})], jobs=1))
    cause = {"at": "2026-11-02T11:00:00.000Z", "node": "n1"}
    focus = choose_focus(IncidentContext(done.store, done.reports[0]), [cause], None)
    assert format_iso(focus.frame.since)[:10] == first_day


def test_redaction_replaces_the_names_in_a_chart():
    report = analyze([SAMPLES / FENCED], jobs=1, page=False, redact=StandIns())
    chart = report["postmortem"]["incidents"][0]["chart"]
    assert ([name for name in ("pcmk-1", "pcmk-3", "f-pdu") if name in str(chart)], list_chart_faults(report)) == (
        [],
        [],
    )


def test_a_service_that_was_stopped_long_before_gets_no_lane(tmp_path):
    lines = [*operate(10, "start"), *operate(10, "start", resource="old"), *operate(20, "stop", resource="old")]
    killed = (600, "pacemakerd[50]:  warning: pacemaker-attrd[63] terminated with signal 9 (Killed)")
    chart = analyze_lines(tmp_path, {"n1": [*lines, killed, (700, IDLE)]})
    assert [titles[0] for titles in list_titles(chart)] == ["db", "n1"]


def test_a_request_that_is_sorted_after_its_result_is_not_paired_with_the_next_result(tmp_path):
    request = "pacemaker-controld[65]:  notice: Initiating start operation db_start_0 on n1"
    own = [operate(8, "start")[1], *fail_monitor(30), operate(29, "stop")[1], operate(38, "start")[1], (90, IDLE)]
    chart = analyze_lines(tmp_path, {"n1": own, "n2": [(10.5, request), (90, IDLE)]})
    assert [bar[1:3] for bar in list_bars(find_row(chart, "n1", "db"), "operation") if bar[3] == "Start"][-1] == (
        "00:40",
        "00:40",
    )


@pytest.mark.parametrize("seed", range(20))
def test_the_last_period_that_covers_a_time_is_the_one_that_shows(seed):
    draw = random.Random(seed)
    spans = [sorted(draw.sample(range(40), 2)) for _ in range(8)]
    periods = [Period(draw.choice(["state", None]), *span, [[str(number)]]) for number, span in enumerate(spans)]
    stacked = stack_periods(Frame(5, 35), periods)
    for at in range(40):
        top = [one for one in periods if one.began <= at < one.ended and 5 <= at < 35][-1:]
        assert [one.labels for one in stacked if one.began <= at < one.ended] == [one.labels for one in top if one.kind]


@pytest.mark.parametrize("seed", range(20))
def test_the_index_finds_exactly_the_spans_that_reach_into_a_frame(seed):
    draw = random.Random(seed)
    spans = [tuple(sorted(draw.choices(range(60), k=2))) for _ in range(12)]
    frame = Frame(*sorted(draw.choices(range(60), k=2)))
    found = SpanIndex(spans, lambda span: ("key", *span)).select("key", frame)
    assert sorted(found) == sorted(span for span in spans if frame.overlaps(*span))
