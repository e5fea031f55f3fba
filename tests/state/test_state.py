"""The state of each node, fencing, fail-over, shutdown and invariants, from small bundles."""

import json

import pytest

from pcmklog.report.data import sections
from pcmklog.rule import rules
from pcmklog.state.fencing.episodes import list_fencing_episodes
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.sequences.daemon_run import read_runs
from tests.support.cluster_logs import LATE, daemon, fenced, files, healthy, ring, started
from tests.support.logs import COROSYNC_STOP, corosync, loaded, pacemaker_start, pacemaker_stop

TEN = 1793613600.0  # 2026-11-02 10:00:00 UTC, where the logs of tests/support/logs.py begin


NOT_PRIMARY = "[QUORUM] This node is within the non-primary component and will NOT provide any services."


def states(store, node, aspect):
    rows = store.rows("select * from state where node = ? and aspect = ? order by since, until", node, aspect)
    return [(row.value, round(row.since - TEN, 1), round(row.until - TEN, 1)) for row in rows]


# ---------------------------------------------------------------- states


def test_a_node_has_a_ring_members_quorum_and_a_dc_from_when_to_when(tmp_path):
    logs = healthy() + ring(60, "node1", "d", ["node1"]) + [daemon(90, "attrd", "Shutting down")]
    store = loaded(tmp_path, files(logs))
    assert states(store, "node1", "ring")[1:] == [("1.9", 1.0, 60.0), ("1.d", 60.0, 90.0)]
    assert ("node1, node2", 1.0, 60.0) in states(store, "node1", "members")
    assert states(store, "node1", "quorum") == [("no", 0.2, 1.0), ("yes", 1.0, 90.0)]
    assert states(store, "node1", "dc") == [("node1", 23.0, 90.0)]


def test_where_the_log_of_a_node_ends_its_state_is_unknown(tmp_path):
    store = loaded(tmp_path, files([*healthy(), daemon(90, "attrd", "Shutting down")]))
    assert states(store, "node2", "quorum")[-2:] == [("yes", 1.0, 23.0), ("unknown", 23.0, 90.0)]


def test_without_corosync_there_is_no_ring_and_no_quorum(tmp_path):
    logs = [*healthy(), *pacemaker_stop(50), *corosync(52, COROSYNC_STOP), daemon(90, "x", "late", "node2")]
    store = loaded(tmp_path, files(logs))
    for aspect in ("ring", "members", "quorum"):
        assert "none" in [value for value, _, _ in states(store, "node1", aspect)]
    assert ("stopped", 52.8, 52.8) in states(store, "node1", "daemon.messaging")


def test_each_change_is_proved_by_an_event_of_the_node(tmp_path):
    store = loaded(tmp_path, files(healthy()))
    rows = store.rows("select s.node, s.value, e.node as teller from state s left join event e on e.id = s.proof")
    assert rows
    assert all(row.value == "unknown" or row.teller == row.node for row in rows)


def test_lines_that_a_logger_dropped_leave_a_hole(tmp_path):
    lost = (40.0, "node1 rsyslogd: imuxsock lost 200 messages from pid 65 due to rate-limiting")
    logs = {"node1/messages": "".join(
        f"Nov  2 10:00:{int(at):02d} node1 {line}\n"
        for at, line in [
            (0, "corosync[40]: [MAIN  ] Corosync Cluster Engine 3.1.7 starting up"),
            (1, "corosync[40]: [QUORUM] This node is within the primary component and will provide service."),
            (40, lost[1].removeprefix("node1 ")),
            (50, "corosync[40]: [TOTEM ] A new membership (1.5) was formed. Members"),
        ]
    )}  # fmt: skip
    store = loaded(tmp_path, logs)
    values = [value for value, _, _ in states(store, "node1", "quorum")]
    assert values[-2:] == ["yes", "unknown"]


# ---------------------------------------------------------------- fencing and fail-over


def test_a_fencing_request_is_one_row_with_all_that_is_known(tmp_path):
    row = loaded(tmp_path, files(fenced())).one("select * from fencing")
    assert (row.target, row.action, row.operation, row.outcome) == ("node2", "reboot", "154d0bb0", "succeeded")
    assert (row.origin, row.client, row.executor) == ("node1", "pacemaker-controld.65", "node1")
    assert row.device == "f-pdu"
    assert row.reason == "peer is no longer part of the cluster"
    assert [round(ts - TEN, 1) for ts in (row.tried, row.ended, row.notified)] == [60.2, 62.0, 62.1]
    assert row.returned is None


def test_where_the_log_ends_with_the_result_of_the_device_its_node_has_fenced(tmp_path):
    result = daemon(62, "fenced", "Operation 'reboot' [213] targeting node2 using f-pdu returned 0")
    (row,) = read_fencings(loaded(tmp_path, files([*healthy(), result])))
    assert (row.outcome, row.executor) == ("succeeded", "node1")


def test_a_second_attempt_is_another_request(tmp_path):
    failed = [
        (55.0, "Client pacemaker-controld.65 wants to fence (reboot) node2 using any device"),
        (55.0, "Requesting peer fencing (reboot) targeting node2 | id=2a1f6da7 state=querying base_timeout=20"),
        (57.0, "Operation 'reboot' targeting node2 by node1 for x.65@node1: Error occurred (complete) | id=2a1f6da7"),
    ]  # fmt: skip
    store = loaded(tmp_path, files([*fenced(), *(daemon(at, "fenced", line) for at, line in failed)]))
    rows = store.rows("select operation, outcome, said from fencing order by id")
    assert [tuple(row) for row in rows] == [
        ("2a1f6da7", "failed", "Error occurred (complete)"),
        ("154d0bb0", "succeeded", None),
    ]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "began"),
    [
        ("kernel: Linux version 6.1.0-18-amd64 (gcc 12.2.0) #1 SMP", [30.0, 60.1]),
        ("corosync[90]: [MAIN  ] Corosync Cluster Engine 3.1.7 starting up", [30.0, 60.1]),
        ("CRON[9]: (root) CMD (true)", [30.0]),
    ],
)
def test_a_request_ends_with_the_reset_of_the_node_that_made_it(tmp_path, line, began):
    asked = daemon(30, "fenced", "Requesting peer fencing (reboot) targeting node2 | id=2a1f6da7 state=querying")
    logs = files([*fenced(), asked])
    logs["node1/messages"] = f"Nov  2 10:00:45 node1 {line}\n"
    assert [round(one.began - TEN, 1) for one in list_fencing_episodes(loaded(tmp_path, logs))] == began


def test_what_a_human_did_is_confirmed_in_the_table_as_in_the_finding(tmp_path):
    line = "Operation 'off' targeting node2 by a human for stonith_admin.55@node1: OK (complete)"
    store = loaded(tmp_path, files([*healthy(), daemon(60, "fenced", line)]))
    ((episode,), (row,)) = list_fencing_episodes(store), read_fencings(store)
    assert episode.is_confirmed
    assert (row.outcome, row.is_done, row.executor) == ("confirmed", True, "a human")


def test_an_episode_is_the_requests_on_a_node_up_to_the_success(tmp_path):
    lines = ["fencing node node2", "fence node2 failed", *["fencing node node2", "fence node2 success"] * 2]
    log = "".join(f"Nov  2 10:00:{10 * n:02d} node1 fenced[38]: {line}\n" for n, line in enumerate(lines))
    episodes = list_fencing_episodes(loaded(tmp_path, {"node1/messages": log}))
    assert [[request.outcome for request in one.requests] for one in episodes] == [
        ["failed", "succeeded"],
        ["succeeded"],
    ]


def test_typed_rows_have_the_columns_of_their_tables(tmp_path):
    store = loaded(tmp_path, files(fenced()))
    for table, rows in (("fencing", read_fencings(store)), ("life", read_runs(store))):
        assert rows[0]._asdict() == store.table(table)[0]._asdict()


def test_the_state_of_fencing_is_what_the_peers_say(tmp_path):
    store = loaded(tmp_path, files(fenced()))
    values = [(value, since) for value, since, _ in states(store, "node2", "fencing")]
    assert values == [("pending", 60.1), ("fenced", 62.0)]


def test_a_failover_names_the_resources_it_moved(tmp_path):
    store = loaded(tmp_path, files(fenced()))
    out = store.one("select * from operation where kind = 'failover'")
    assert (out.node, out.outcome, list(out.transitions), out.scheduler) == ("node2", "recovered", ["7"], "node1")
    move = store.one("select * from operation_move where operation = ?", out.id)
    assert (move.resource, move.source, move.target, move.outcome) == ("vip", "node2", "node1", "ok")
    assert round(move.done - TEN, 1) == 62.5


def test_cman_fences_without_ids(tmp_path):
    lines = [
        "fenced[38]: fencing node node2",
        "fenced[38]: fence node2 dev 0.0 agent fence_pcmk result: error from agent",
        "fenced[38]: fence node2 failed",
        "fenced[38]: fencing node node2",
        "fenced[38]: fence node2 success",
    ]
    log = "".join(f"Nov  2 10:00:{10 * n:02d} node1 {line}\n" for n, line in enumerate(lines))
    rows = loaded(tmp_path, {"node1/messages": log}).rows("select * from fencing order by id")
    assert [(row.outcome, row.client, row.origin) for row in rows] == [
        ("failed", "fenced", "node1"),
        ("succeeded", "fenced", "node1"),
    ]
    assert rows[0].device == "fence_pcmk"


@pytest.mark.parametrize(
    ("line", "asker"),
    [
        ("pacemakerd[50]: notice: Caught 'Terminated' signal | 15 (invoking handler)", "signal"),
        ("systemd[1]: Stopping pacemaker.service - Pacemaker High Availability Cluster Manager...", "systemd"),
    ],
)
def test_a_shutdown_knows_who_asked(tmp_path, line, asker):
    logs = files([*healthy(), *pacemaker_stop(50)])
    logs["node1/messages"] = f"Nov  2 10:00:50 node1 {line}\n"
    row = loaded(tmp_path, logs).one("select * from operation where kind = 'shutdown'")
    assert row.node == "node1"
    assert asker in row.asked_by


# ---------------------------------------------------------------- invariants


def invariant(store, name):
    return store.one("select * from invariant where name = ?", name)


def breaches(store, name):
    return store.rows(
        "select b.* from breach b join invariant i on i.id = b.invariant where i.name = ? order by b.ts", name
    )


def test_nothing_is_violated_in_a_healthy_cluster(tmp_path):
    store = loaded(tmp_path, files([*healthy(), *LATE]))
    assert {row.status for row in store.rows("select status from invariant")} <= {"holds", "not checkable"}
    assert invariant(store, "one-view").status == "holds"
    assert invariant(store, "one-dc").status == "holds"


def test_what_cannot_be_compared_says_why(tmp_path):
    store = loaded(tmp_path, files(pacemaker_start(0)))
    for row in store.rows("select * from invariant where status = 'not checkable'"):
        assert row.compared == 0
        assert row.lacks
    assert invariant(store, "one-view").status == "not checkable"


def test_one_ring_with_two_lists_is_a_breach(tmp_path):
    logs = [*healthy(), *ring(60, "node1", "d", ["node1"]), *ring(60, "node2", "d", ["node1", "node2"]), *LATE]
    found = breaches(loaded(tmp_path, files(logs)), "one-view")
    assert [sorted(row.nodes) for row in found] == [["node1", "node2"]]
    assert len(found[0].events) == 2


def test_two_dcs_in_one_partition_are_a_breach_and_a_short_overlap_is_none(tmp_path):
    other = daemon(30, "controld", "Set DC to node2 (3.16.1)", "node2")
    assert breaches(loaded(tmp_path / "long", files([*healthy(), other, *LATE])), "one-dc")
    soon = [daemon(33, "controld", "Set DC to node2 (3.16.1)")]
    assert not breaches(loaded(tmp_path / "short", files([*healthy(), other, *soon, *LATE])), "one-dc")


PLAN = daemon(24, "schedulerd", "Actions: Start      vip     ( node1 )")


def test_a_primitive_on_two_nodes_is_a_breach(tmp_path):
    logs = [*healthy(), PLAN, started(25, "node1"), started(40, "node2"), started(47, "node1", "stop")]
    found = breaches(loaded(tmp_path, files(logs)), "once-active")
    assert [(list(row.nodes), round(row.until - row.ts, 1)) for row in found] == [(["node1", "node2"], 7.0)]


@pytest.mark.slow
def test_a_move_and_a_clone_are_none(tmp_path):
    move = [PLAN, started(25, "node1"), started(39, "node1", "stop"), started(40, "node2")]
    assert not breaches(loaded(tmp_path / "move", files([*healthy(), *move])), "once-active")
    plan = daemon(24, "schedulerd", "Actions: Start      vip:0     ( node1 )")
    clone = [plan, PLAN, started(25, "node1"), started(40, "node2")]
    store = loaded(tmp_path / "clone", files([*healthy(), *clone]))
    assert not breaches(store, "once-active")
    assert invariant(store, "once-active").status == "not checkable"


@pytest.mark.slow
def test_quorum_without_the_votes_is_a_breach(tmp_path):
    logs = [*healthy(), *ring(60, "node1", "d", ["node1"]), daemon(90, "attrd", "Shutting down")]
    assert [row.nodes for row in breaches(loaded(tmp_path / "yes", files(logs)), "quorum-by-votes")] == [["node1"]]
    lost = corosync(60.1, [(0, NOT_PRIMARY)])
    assert not breaches(loaded(tmp_path / "no", files([*logs, *lost])), "quorum-by-votes")


@pytest.mark.slow
def test_a_fenced_node_that_works_on_is_a_breach(tmp_path):
    logs = [*fenced(), started(70, "node2", "monitor")]
    found = breaches(loaded(tmp_path, files(logs)), "fenced-is-silent")
    assert [row.nodes for row in found] == [["node2"]]
    assert (
        invariant(loaded(tmp_path / "ok", files([*fenced(), started(30, "node2")])), "fenced-is-silent").status
        == "holds"
    )


def test_pacemaker_that_outlives_corosync_is_a_breach(tmp_path):
    logs = [*healthy(), *corosync(50, COROSYNC_STOP), *pacemaker_stop(80)]
    assert [row.nodes for row in breaches(loaded(tmp_path, files(logs)), "pacemaker-ends-first")] == [["node1"]]


def found(store, code):
    return [one for rule in rules() if rule.code == code for one in rule.findings(store)]


@pytest.mark.slow
def test_results_alone_prove_a_resource_on_two_nodes_and_some_seconds_are_information(tmp_path):
    begin = [*healthy(), PLAN, started(25, "node1"), started(40, "node2")]
    (brief,) = found(loaded(tmp_path / "brief", files([*begin, started(47, "node1", "stop")])), "RSC806")
    assert (brief.severity, brief.nodes, len(brief.evidence)) == ("info", ("node1", "node2"), 3)
    (long,) = found(loaded(tmp_path / "long", files([*begin, started(80, "node1", "stop")])), "RSC806")
    assert long.severity == "critical"


@pytest.mark.slow
def test_a_log_that_ends_before_a_stop_could_stand_in_it_proves_nothing(tmp_path):
    begin = [*healthy(), PLAN, started(25, "node1"), started(40, "node2")]
    assert found(loaded(tmp_path / "ends", files(begin)), "RSC806") == []
    (one,) = found(loaded(tmp_path / "goes on", files([*begin, started(90, "node1", rsc="other")])), "RSC806")
    assert one.severity == "critical"


def test_a_node_that_works_on_after_its_fencing_is_a_finding(tmp_path):
    (one,) = found(loaded(tmp_path, files([*fenced(), started(70, "node2", "monitor")])), "FEN604")
    assert (one.node, len(one.evidence)) == ("node2", 2)


# ---------------------------------------------------------------- the report


def test_the_sections_are_json_and_name_a_file_for_each_proof(tmp_path):
    store = loaded(tmp_path, files(fenced()))
    told = sections.build_activity_keys(store, [])
    assert json.loads(json.dumps(told)) == told
    assert {"state", "invariants", "fencing", "operations", "questions"} <= set(told)
    assert all(row["file"] and row["line"] for row in told["state"])
    assert told["fencing"][0]["seconds"] == pytest.approx(1.8)
    assert told["fencing"][0]["evidence"][0]["text"]
    assert told["questions"][0]["answers"][0]["evidence"]
