"""A service's runs and outages take all their witnesses, and what the logs leave open stays open."""

import re
from functools import partial

import pytest

from pcmklog.report import render
from pcmklog.state.nodes.presence import find_node_states
from pcmklog.state.resources.tables import index_services
from tests.support.documents import read_postmortem
from tests.support.shop import (
    CIB,
    FAILED,
    LOST,
    analyze_shop,
    boot,
    controller,
    corosync,
    examine_shop,
    fence,
    join,
    result,
    start_shop,
    startup,
    stop,
)

EPOCH = 1793613600  # of the shop's second 0
KEY = "5:1:0:0e6c7b1a-0000-4000-8000-000000000001"
LEFT_N1 = FAILED[:5]


@pytest.fixture
def analyze(tmp_path):
    return partial(analyze_shop, tmp_path)


def texts(report):
    return [row["text"] for row in report["impact"]]


def get_service(report, name="db"):
    return next(row for row in report["services"] if row["resource"] == name)


def confirm(at, task, rsc):
    return controller(at, "n2", f"Transition 4 action 9 ({rsc}_{task}_0 on n1) confirmed: ok | rc=0 call-id=8")


def make_cib(node, started, settings=""):
    """Return the CIB with a status in which the shop runs on a node."""
    histories = "".join(
        f'<lrm_resource id="{name}" class="ocf" provider="heartbeat" type="{agent}"><lrm_rsc_op id="{name}_last_0" '
        f'operation_key="{name}_start_0" operation="start" transition-key="{KEY}" transition-magic="0:0;{KEY}" '
        f'call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="{EPOCH + started}" exec-time="2000"/>'
        "</lrm_resource>"
        for name, agent in (("db", "mysql"), ("vip", "IPaddr2"))
    )
    states = "".join(
        f'<node_state id="{n}" uname="n{n}" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="{n}">'
        f"<lrm_resources>{histories if f'n{n}' == node else ''}</lrm_resources></lrm></node_state>"
        for n in (1, 2)
    )
    options = f'<crm_config><cluster_property_set id="o">{settings}</cluster_property_set></crm_config>'
    cib = CIB.replace("<crm_config/>", options).replace("<cib ", '<cib have-quorum="1" ')
    return cib.replace("</cib>", f"<status>{states}</status></cib>")


def test_the_overview_keeps_the_range_of_an_outage(analyze):
    again = [result(400, "n1", "monitor", "vip", 7), *stop(401, "n1", "vip"), result(404, "n1", "start", "vip")]
    report = analyze(*FAILED, *again)
    row, outage = report["postmortem"]["overview"][0], report["impact"][0]
    assert (row["downtime_min_s"], row["downtime_max_s"]) == (outage["min_s"], outage["max_s"]) == (10, 30)
    assert re.search(r"\|[^|\n]*10 to 30 seconds[^|\n]*\|", render(report, "postmortem"))


def test_the_dc_confirms_an_operation_that_the_log_of_its_node_lacks(analyze):
    service = get_service(analyze(confirm(10.1, "start", "db"), confirm(100, "stop", "db"), *start_shop(104, "n2")))
    assert service["nodes"] == ["n2"]
    assert [row["seconds"] for row in service["outages"]] == [4]


def test_a_monitor_that_the_dc_hears_of_again_did_not_fail(analyze):
    again = "Transition 2 action 7 (db_monitor_20000 on n1): arrived after initial scheduling | rc=0 target-rc=0"
    assert get_service(analyze(confirm(10, "start", "db"), controller(90, "n2", again), nodes=("n2",)))["outages"] == []


def test_a_service_does_not_run_on_where_the_log_has_ended(analyze):
    assert get_service(analyze(*start_shop(104, "n2")))["nodes"] == ["n2"]


def test_a_node_without_logs_may_have_taken_over(analyze):
    (text,) = texts(analyze(*LEFT_N1, nodes=("n1",)))
    assert text.startswith("Resource group shop went down between 10:01:20 and 10:01:40.")
    assert text.endswith("The logs do not show whether another node took over.")


def test_a_long_wait_beside_a_node_without_logs_is_only_a_limit(analyze):
    (text,) = texts(analyze(*LEFT_N1, *start_shop(400, "n1"), nodes=("n1",)))
    assert "until 10:06:42 at the latest" in text


def test_the_status_in_the_cib_ends_an_outage(analyze):
    (text,) = texts(analyze(*LEFT_N1, nodes=("n1",), more={"n2/cib.xml": make_cib("n2", 108)}))
    assert "until 10:01:50 at the latest." in text
    assert text.endswith("then ran on n2.")


def test_the_logged_changes_of_the_cib_show_the_start_on_a_peer(analyze):
    log = "".join(
        f"Nov 02 10:01:{second}.000 n1 pacemaker-based     [61] (cib_perform_op) \tinfo: {text}\n"
        for second, name in ((48, "db"), (50, "vip"))
        for text in (
            f"Diff: +++ 0.1.{second} (null)",
            (
                f"+  /cib/status/node_state[@id='2']/lrm[@id='2']/lrm_resources/lrm_resource[@id='{name}']"
                f"/lrm_rsc_op[@id='{name}_last_0']:  @operation_key={name}_start_0, @on_node=n2, "
                f"@transition-magic=0:0;{second}{KEY}, @last-rc-change={EPOCH + 60 + second}"
            ),
        )
    )
    (text,) = texts(analyze(*LEFT_N1, nodes=("n1",), more={"n1/pacemaker.log": log}))
    assert "for 10 to 30 seconds, until 10:01:50" in text
    assert text.endswith("then ran on n2.")


def test_no_downtime_is_not_claimed_for_a_node_without_logs(analyze):
    failure = "Unexpected result (not running) was recorded for monitor of db on n1 at Nov  2 10:01:40 2026"
    routine = ((at, "n2", f"shopd[7]: order {at} paid") for at in range(200, 300))
    report = analyze(
        *routine, (100, "n2", f"pacemaker-schedulerd[64]:  warning: {failure}"), *start_shop(104, "n2"), nodes=("n2",)
    )
    assert "The logs do not show whether any service was down" in str(report["postmortem"])


def test_without_a_cib_what_waits_for_a_failed_resource_is_part_of_its_outage(analyze):
    lines = *stop(60, "n1", "vip", 39), *stop(99.5, "n1", "db"), result(102, "n2", "start", "db", 1)
    (row,) = analyze(*lines, *start_shop(108, "n1"), more={"n2/cib.xml": ""})["impact"]
    assert "vip was down for 50 seconds" in row["text"]
    assert sorted(row["resources"]) == ["db", "vip"]


BY_HAND = "sudo[7]:      ops : PWD=/ ; USER=root ; COMMAND=/usr/bin/mysqladmin shutdown"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("said", "nodes"),
    [
        ([BY_HAND], []),
        (["mysqld[80]: Shutdown complete"], []),
        ([BY_HAND, "mysqld[91]: ready for connections."], ["n1"]),
    ],
)
def test_a_service_that_was_stopped_in_maintenance_does_not_run(analyze, said, nodes):
    cib = make_cib("n1", 10, '<nvpair id="m" name="maintenance-mode" value="true"/>')
    report = analyze(*((200 + place, "n1", text) for place, text in enumerate(said)), more={"n2/cib.xml": cib})
    assert get_service(report)["nodes"] == nodes
    assert any("went down at 10:03:20" in text for text in texts(report)) == (not nodes)


def test_a_run_ends_with_the_command_that_stopped_the_service(analyze):
    service = get_service(analyze((83, "n1", BY_HAND), *FAILED))
    assert service["runs"][0]["until"][11:19] == service["outages"][0]["down"][11:19] == "10:01:23"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("times", "expected"),
    [
        (range(15, 280, 3), "was unresponsive for 17 to 20 seconds, until 10:05:00. Node n1 was paused."),
        (
            [*range(15, 80), *range(80, 280, 40)],
            "may have been down for up to 20 seconds, until 10:05:00. Corosync on n1 was",
        ),
        (range(15, 300, 3), None),
    ],
)
def test_a_pause_is_an_outage_as_far_as_the_whole_node_stood_still(analyze, times, expected):
    paused = "[MAIN  ] Corosync main process was not scheduled for 20000.0000 ms (threshold is 8000.0000 ms)."
    paused += " Consider token timeout increase."
    report = analyze(*((at, "n1", f"shopd[7]: order {at} paid") for at in times), corosync(300, "n1", paused))
    assert [expected in text for text in texts(report)] == ([True] if expected else [])


def test_a_node_that_was_fenced_as_it_woke_was_down_since_its_pause(analyze):
    paused = "[MAIN  ] Corosync main process was not scheduled for 22400.0000 ms (threshold is 8000.0000 ms)."
    orders = ((at, "n1", f"shopd[7]: order {at} paid") for at in range(15, 300, 3))
    woke = corosync(322.4, "n1", f"{paused} Consider token timeout increase.")
    (row,) = analyze(*orders, woke, *LOST, *start_shop(326, "n2"))["impact"]
    assert (row["down"][11:19], row["down_latest"][11:19]) == ("10:05:00", "10:05:03")


def test_a_pacemaker_whose_first_line_comes_after_its_exit_does_not_run(tmp_path):
    lines = (
        (400.0, "n1", "systemd[1]: pacemaker.service: Main process exited, code=exited, status=67/NOUSER"),
        (400.1, "n1", "pacemakerd[1244]:  notice: Starting Pacemaker 3.0.0"),
        (401.3, "n1", "systemd[1]: Failed to start pacemaker.service - Pacemaker High Availability Cluster Manager."),
    )
    store = examine_shop(tmp_path, *LOST, *boot(390), *lines, corosync(404, "n2", "[QUORUM] Members[2]: 1 2")).store
    assert find_node_states(store)["n1"].state == "no pacemaker"


def test_a_silent_node_is_down_although_its_peer_was_reset_while_fencing_it(analyze):
    reset = [(at, "n2", text) for at, _, text in boot(345)]
    lines = controller(299, "n1", "State transition S_TRANSITION_ENGINE -> S_IDLE"), *LOST[:5], *reset
    (row,) = analyze(*lines, corosync(350, "n2", "[QUORUM] Members[1]: 2"))["impact"]
    assert (row["from"], row["up"]) == ("n1", None)


def test_a_node_that_booted_before_its_peer_dropped_it_served_no_longer_than_until_that_boot(analyze):
    (row,) = analyze(*boot(315), *LOST[1:], *start_shop(326, "n2"))["impact"]
    assert row["down_latest"][11:19] <= "10:05:15"


def request(at, task, rsc):
    return controller(at, "n2", f"Initiating {task} operation {rsc}_{task}_0 on n1")


TAKEN_OVER = [confirm(10, "start", "db"), *LOST[:4], result(326, "n2", "start", "db")]
OTHER_DC = controller(401, "n2", "Another DC detected: n1 (op=noop)")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("later", "causes"),
    [
        ([OTHER_DC, request(403, "stop", "db")], []),
        ([request(403, "stop", "db")], ["node lost"]),
        ([OTHER_DC], ["node lost"]),
        ([*LOST[4:], OTHER_DC, request(403, "stop", "db")], ["node lost"]),
    ],
    ids=["ran on", "started at boot", "stopped it", "fenced"],
)
def test_a_node_that_returns_from_its_own_partition_with_the_service_kept_it_running(analyze, later, causes):
    report = analyze(*TAKEN_OVER, *join(400, 13), *later, nodes=("n2",))
    assert [row["cause"] for row in get_service(report)["outages"]] == causes


def test_nothing_but_a_fencing_or_a_boot_shows_that_a_silent_node_ended_its_service(analyze):
    (text,) = texts(analyze(*TAKEN_OVER, nodes=("n2",)))
    assert "If n1 kept running, the service may not have been down at all." in text


@pytest.mark.slow
@pytest.mark.parametrize(
    "doom",
    [stop(100, "n1", "vip", rc=1), [controller(100, "n1", "Requesting fencing (reboot) of node n1")]],
    ids=["failed stop", "fencing"],
)
@pytest.mark.parametrize(("last", "nodes"), [(102, []), (200, ["n1"])])
def test_what_runs_on_a_node_is_unknown_if_the_logs_end_as_its_fencing_is_due(analyze, doom, last, nodes):
    service = get_service(analyze(*doom, (last, "n1", "cron[3]: tick"), nodes=("n1",)))
    assert (service["nodes"] or [], service["outages"]) == (nodes, [])


def test_a_clean_stop_shows_a_run_that_began_before_the_logs(analyze):
    (run,) = get_service(analyze(*stop(100, "n1", "db"), start=[]))["runs"]
    assert (run["node"], run["since"], run["until"][11:19]) == ("n1", None, "10:01:40")


@pytest.mark.parametrize(("at", "target"), [(110.2, "n1"), (115, "n2")])
def test_a_clone_that_comes_back_everywhere_at_once_has_not_moved(analyze, at, target):
    lines = *stop(100, "n1", "db"), result(110, "n2", "start", "db"), result(at, "n1", "start", "db")
    cib = CIB.replace("<group", '<clone id="all"><group').replace("</group>", "</group></clone>")
    assert [row["to"] for row in get_service(analyze(*lines, more={"n2/cib.xml": cib}))["outages"]] == [target]


@pytest.mark.parametrize(("name", "form"), [("fence-pdu", "fencing"), ("geofence-api", "primitive")])
def test_without_a_cib_a_fence_device_is_known_by_its_name(tmp_path, name, form):
    store = examine_shop(tmp_path, result(20, "n1", "start", name), more={"n2/cib.xml": ""}).store
    assert index_services(store)[name].form == form


@pytest.mark.parametrize(("host", "codes"), [("n1", ["RSC810"]), ("n2", [])])
def test_the_cib_shows_that_the_cluster_started_a_unit_before_the_logs_begin(tmp_path, host, codes):
    cib = make_cib(host, 10).replace('class="ocf" provider="heartbeat" type="mysql"', 'class="systemd" type="mariadb"')
    cib = cib.replace("<cib ", f'<cib execution-date="{EPOCH + 20}" ')
    lines = (200, "n1", "systemd[1]: mariadb.service: Failed with result 'signal'."), (400, "n1", "cron[3]: tick")
    done = examine_shop(tmp_path, *lines, start=[], more={"n2/cib.xml": cib, "n2/pe-input-1": cib}, select=["RSC810"])
    assert [one.code for one in done.findings] == codes


@pytest.mark.parametrize(
    ("later", "is_unseen"),
    [
        ([], True),
        ([confirm(410, "start", "db")], False),
        ([(405, "n2", "pacemaker-attrd[63]:  notice: Node n1 state is now member")], False),
    ],
)
def test_the_membership_of_a_node_without_logs_does_not_show_its_pacemaker(tmp_path, later, is_unseen):
    state = find_node_states(examine_shop(tmp_path, *LOST, *join(400, 13), *later, nodes=("n2",)).store)["n1"]
    assert (state.state, state.is_pacemaker_unseen) == ("member", is_unseen)


def test_a_start_that_fails_where_the_service_ran_shows_an_end_that_is_not_logged(analyze):
    (row,) = get_service(analyze(result(200, "n1", "start", "db", 1), *stop(201, "n1", "db")))["outages"]
    assert (row["cause"], row["down_earliest"], row["down_latest"][11:19]) == ("failed", None, "10:03:20")


def test_a_third_node_shows_the_closed_port_if_the_rules_of_the_former_host_are_missing(tmp_path):
    rules = "table inet filter {\nchain input {\ntype filter hook input priority 0; policy drop;\n"
    rules += "tcp dport %d accept\n}\n}\n"
    more = {"n2/etc/nftables.conf": rules % 22, "n3/etc/nftables.conf": rules % 3306}
    lines = controller(3, "n3", "Quorum acquired"), *stop(100, "n1", "db"), result(104, "n2", "start", "db")
    done = examine_shop(tmp_path, *lines, nodes=("n1", "n2", "n3"), more=more, select=["SYS962"])
    assert [(one.node, one.extra["peer"]) for one in done.findings] == [("n2", "n3")]


def test_without_a_cib_a_slow_stop_may_have_reached_its_unit_late(analyze):
    unit = 108, "n1", "systemd[1]: Stopping mariadb.service - MariaDB..."
    lines = *stop(100, "n1", "db", 10), unit, result(130, "n2", "start", "db")
    (row,) = get_service(analyze(*lines, more={"n2/cib.xml": ""}))["outages"]
    assert (row["down_earliest"][11:19], row["down_latest"][11:19]) == ("10:01:40", "10:01:48")


def test_a_member_whose_own_log_has_only_corosync_is_not_known_to_run_pacemaker(tmp_path):
    done = examine_shop(tmp_path, *LOST, *join(400, 13), start=startup(0, "n2"))
    assert find_node_states(done.store)["n1"].is_pacemaker_unseen


def test_a_node_is_not_called_a_member_while_it_is_being_fenced(analyze):
    is_back = re.compile("n1 has rejoined|both nodes are online", re.IGNORECASE).search
    assert is_back(read_postmortem(analyze(*LOST, *join(400, 13), nodes=("n2",))))
    assert not is_back(read_postmortem(analyze(*LOST, *join(400, 13), fence(980)[0], nodes=("n2",))))


def time_out(at, task):
    key = f"db_{task}_{20000 if task == 'monitor' else 0}"
    return controller(at, "n1", f"Result of {task} operation for db on n1: Timed Out after 10s | call=7 key={key}")


def test_a_service_whose_monitor_timed_out_may_have_served_until_it_was_stopped(analyze):
    lines = time_out(100, "monitor"), *stop(101, "n1", "db", 20), result(130, "n1", "start", "db")
    (row,) = get_service(analyze(*lines))["outages"]
    assert row["down_latest"][11:19] == "10:02:01"


def test_a_service_that_hangs_in_its_stop_too_was_down_when_its_monitor_timed_out(analyze):
    request, _ = stop(101, "n1", "db")
    (row,) = get_service(analyze(time_out(100, "monitor"), request, time_out(111, "stop")))["outages"]
    assert row["down_latest"][11:19] == "10:01:40"
