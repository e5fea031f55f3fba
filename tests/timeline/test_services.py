"""The entries about outages, roles, failed operations and their consequences."""

from tests.support.shop import CIB, FAILED, LOST, controller, result, start_shop, stop
from tests.support.timelines import list_rows, pacemakerd, read_entries

OUTAGE = ("service-down", "service-doubtful", "service-up", "service-found")
ROLES = ("primary-down", "primary-up", "promoted", "demoted")
LIMITS = ("resource-barred", "resource-still-barred", "resource-barred-everywhere", "resource-blocked")
PROMOTABLE = CIB.replace(
    "</resources>",
    '<clone id="pg-clone"><meta_attributes id="m"><nvpair id="p" name="promotable" value="true"/></meta_attributes>'
    '<primitive id="pg" class="ocf" provider="heartbeat" type="pgsql"/></clone></resources>',
)


def scheduler(at, text):
    return at, "n2", f"pacemaker-schedulerd[64]:  notice: {text}"


def list_sentences(entries, *kinds, since=20):
    return [row[1:] for row in list_rows(entries, *kinds, since=since)]


def test_a_group_is_started_when_its_last_member_runs(tmp_path):
    assert list_rows(read_entries(tmp_path), "service-started", since=0) == [(12, "n1", "shop was started.")]


def test_a_move_is_one_outage_of_the_group(tmp_path):
    plan = [scheduler(99, f"Actions: Move       {name}     ( n1 -> n2 )") for name in ("db", "vip")]
    plan.append(scheduler(99, "Calculated transition 7, saving inputs in /var/lib/pacemaker/pengine/pe-input-1.bz2"))
    entries = read_entries(tmp_path, *plan, *stop(100, "n1", "vip"), *stop(101, "n1", "db"), *start_shop(103, "n2"))
    assert list_sentences(entries, *OUTAGE) == [
        ("n1", "shop went down for the move to n2."),
        ("n2", "shop was running again."),
    ]


def test_a_service_that_stayed_stopped_did_not_go_down_for_a_move(tmp_path):
    plan = [scheduler(99, f"Actions: Move       {name}     ( n1 -> n2 )") for name in ("db", "vip")]
    plan.append(scheduler(99, "Calculated transition 7, saving inputs in /var/lib/pacemaker/pengine/pe-input-1.bz2"))
    entries = read_entries(tmp_path, *plan, *stop(100, "n1", "vip"), *stop(101, "n1", "db"), *start_shop(400, "n2"))
    assert list_sentences(entries, *OUTAGE)[0] == ("n1", "shop went down.")


def test_a_stop_without_a_result_is_reported_as_begun(tmp_path):
    entries = read_entries(
        tmp_path, stop(290, "n1", "vip")[0], controller(300, "n1", "x"), *LOST, *start_shop(330, "n2")
    )
    assert list_sentences(entries, "service-down") == [("n1", "Pacemaker began to stop shop.")]


def test_a_failed_health_check_lies_within_its_outage(tmp_path):
    assert list_sentences(read_entries(tmp_path, *FAILED), "monitor-failed", *OUTAGE) == [
        ("n1", "shop went down."),
        ("n1", "db failed a health check."),
        ("n1", "shop was running again."),
    ]


def test_a_service_that_only_a_probe_shows_again_was_found_running(tmp_path):
    probe = controller(200, "n2", "Result of probe operation for db on n2: OK | call=5 key=db_monitor_0 rc=0")
    entries = read_entries(tmp_path, result(100, "n1", "monitor", "db", 7), probe)
    assert list_sentences(entries, *OUTAGE) == [("n1", "db went down."), ("n2", "db was found running again.")]


def test_a_switchover_has_the_entries_of_an_outage_in_place_of_those_of_the_roles(tmp_path):
    starts = [result(30, node, "start", "pg") for node in ("n1", "n2")]
    roles = [result(40, "n1", "promote", "pg"), result(100, "n1", "demote", "pg"), result(104, "n2", "promote", "pg")]
    assert list_sentences(read_entries(tmp_path, *starts, *roles, more={"n2/cib.xml": PROMOTABLE}), *ROLES) == [
        ("n1", "pg was promoted."),
        ("n1", "pg stopped running in the promoted role."),
        ("n2", "pg was promoted again."),
    ]


def test_a_limit_that_the_scheduler_repeats_has_one_entry_for_each_failure(tmp_path):
    barred = "Forcing db away from n2 after 1000000 failures (max=1000000)"
    failures = [result(at, "n2", "start", "db", 1) for at in (100, 300)]
    entries = read_entries(tmp_path, *failures, *(scheduler(at, barred) for at in (101, 102, 200, 301)))
    assert list_rows(entries, "operation-failed", *LIMITS) == [
        (100, "n2", "db failed to start."),
        (101, "n2", "Pacemaker barred db from this node."),
        (300, "n2", "db failed to start."),
        (301, "n2", "Pacemaker barred db from this node."),
    ]


def test_a_ban_without_a_recent_failure_is_not_dated_by_its_reminder(tmp_path):
    entries = read_entries(tmp_path, scheduler(100, "Forcing db away from n2 after 1000000 failures (max=1000000)"))
    assert list_rows(entries, *LIMITS) == [
        (100, "n2", "Pacemaker reported that earlier failures had barred db from this node.")
    ]


def test_limits_that_concern_all_nodes(tmp_path):
    lines = [
        scheduler(100, "Preventing db from restarting anywhere because of fatal failure (not configured)"),
        scheduler(200, "No further recovery can be attempted for vip: stop action failed with 'unknown error' (1)"),
    ]
    assert list_rows(read_entries(tmp_path, *lines), *LIMITS) == [
        (100, None, "Pacemaker barred db from all nodes."),
        (200, None, "Pacemaker could attempt no further recovery of vip."),
    ]


def test_a_move_to_a_node_that_is_shutting_down_is_only_a_stop(tmp_path):
    plan = [scheduler(99, f"Actions: Move       {name}     ( n1 -> n2 )") for name in ("db", "vip")]
    plan.append(scheduler(99, "Calculated transition 7, saving inputs in /var/lib/pacemaker/pengine/pe-input-1.bz2"))
    shutdown = pacemakerd(99.5, "n2", "Shutting down Pacemaker")
    entries = read_entries(tmp_path, *plan, shutdown, *stop(100, "n1", "vip"), *stop(101, "n1", "db"))
    assert list_sentences(entries, "service-down") == [("n1", "shop went down.")]
