"""Which service was down from when to when, from small logs of its operations."""

from tests.support.logs import loaded, text

TEN = 1793613600.0  # 2026-11-02 10:00:00 UTC, where the logs of tests/support/logs.py begin
RESULTS = {0: "OK", 1: "Error", 7: "Not running"}


def said(at, rest, node="node1", daemon="controld"):
    return (at, f"{node} pacemaker-{daemon}  [65] (log_executor_event) \tnotice: {rest}")


def result(at, task, rsc, node, rc=0):
    name = "monitor" if task in ("probe", "monitor") else task
    key = f"graph action confirmed; call=7 key={rsc}_{name}_{10000 if task == 'monitor' else 0} rc={rc}"
    return said(at, f"Result of {task} operation for {rsc} on {node}: {RESULTS[rc]} | {key}", node)


def tables(tmp_path, *lines):
    nodes = {line[1].split(" ")[0] for line in lines}
    files = {f"{n}/pacemaker.log": text([x for x in lines if x[1].startswith(f"{n} ")]) for n in nodes}
    store = loaded(tmp_path, files)
    services = {row.resource: row for row in store.rows("select * from service")}
    outages = [
        (row.resource, row.role, row.cause, round(row.began - TEN, 1), row.ended and round(row.ended - TEN, 1),
         row.source, row.target)
        for row in store.rows("select * from outage order by began, resource")
    ]  # fmt: skip
    return services, outages


def test_a_service_that_failed_is_down_until_it_is_started_elsewhere(tmp_path):
    services, outages = tables(
        tmp_path,
        result(1, "start", "vip", "node1"),
        result(20, "monitor", "vip", "node1", 7),
        result(21, "stop", "vip", "node1"),
        result(25, "start", "vip", "node2"),
    )
    assert outages == [("vip", "started", "failed", 15.0, 25.0, "node1", "node2")]  # the monitor runs every 10 s
    assert services["vip"].nodes == ["node2"]
    assert round(services["vip"].downtime) == 10


def test_probes_are_no_downtime(tmp_path):
    services, outages = tables(
        tmp_path,
        result(0, "probe", "vip", "node1", 7),
        result(0.1, "probe", "vip", "node2", 7),
        result(1, "start", "vip", "node1"),
        result(9, "probe", "vip", "node2", 7),
    )
    assert outages == []
    assert services["vip"].nodes == ["node1"]


def test_a_clone_is_down_when_its_last_copy_is(tmp_path):
    services, outages = tables(
        tmp_path,
        result(1, "start", "web", "node1"),
        result(2, "start", "web", "node2"),
        result(10, "stop", "web", "node1"),
        result(20, "stop", "web", "node2"),
        result(30, "start", "web", "node1"),
        result(31, "start", "web", "node2"),
    )
    assert outages == [("web", "started", "stopped", 20.0, 30.0, "node2", "node1")]
    assert (services["web"].form, services["web"].nodes) == ("clone", ["node1", "node2"])


def test_the_promoted_copy_is_told_apart(tmp_path):
    services, outages = tables(
        tmp_path,
        result(1, "start", "db", "node1"),
        result(2, "start", "db", "node2"),
        result(3, "promote", "db", "node1"),
        result(20, "demote", "db", "node1"),
        result(24, "promote", "db", "node2"),
    )
    assert outages == [("db", "promoted", "stopped", 20.0, 24.0, "node1", "node2")]
    assert (services["db"].form, services["db"].promoted) == ("promotable", ["node2"])


def test_what_a_log_does_not_show_has_no_time(tmp_path):
    services, outages = tables(tmp_path, result(5, "stop", "fs", "node1"))
    assert outages == [("fs", "started", "stopped", 5.0, None, "node1", None)]
    assert services["fs"].nodes == []


def test_a_node_without_logs_is_told_by_the_dc(tmp_path):
    done = "Transition 4 action 9 ({}_0 on node2) confirmed: OK | rc=0 call-id=7"
    services, outages = tables(
        tmp_path,
        (1, f"node1 pacemaker-controld  [65] (process_graph_event) \tinfo: {done.format('vip_start')}"),
        (9, f"node1 pacemaker-controld  [65] (process_graph_event) \tinfo: {done.format('vip_stop')}"),
        result(12, "start", "vip", "node1"),
    )
    assert outages == [("vip", "started", "stopped", 9.0, 12.0, "node2", "node1")]
    assert services["vip"].nodes == ["node1"]


def test_a_move_whose_start_fails_is_an_outage_since_its_stop(tmp_path):
    moved = (result(0, "start", "web", "node1"), result(100, "stop", "web", "node1"))
    _, outages = tables(tmp_path, *moved, result(105, "start", "web", "node2", rc=1))
    assert outages == [("web", "started", "failed", 100.0, None, "node1", None)]
