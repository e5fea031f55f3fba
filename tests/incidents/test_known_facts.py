"""What is said of the place of a service holds: at the time of its failure, for the nodes named, and in the end."""

import pytest

from tests.rules.checks.cibs import cib, history, online, primitive
from tests.support.diagnosis import line, report_of, start
from tests.support.shop import CIB, FAILED, RUNNING, analyze_shop, examine_shop, result, stop

SCHEDULER = "pacemaker-schedulerd[64]:  "
THRESHOLD = "warning: shop cannot run on n2 due to reaching migration threshold (clean up resource to allow again)"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("verdict", "is_fatal"),
    [
        ("Preventing shop from restarting anywhere because of fatal failure (not configured)", True),
        ("Preventing other from restarting anywhere because of fatal failure (not configured)", False),
        ("Preventing shop from restarting on n2 because of hard failure (not installed)", False),
    ],
)
def test_a_fatal_failure_is_not_said_to_bar_one_node(tmp_path, verdict, is_fatal):
    said = line(606, f"{SCHEDULER}error: {verdict}"), line(606, SCHEDULER + THRESHOLD)
    report = report_of(tmp_path, *start(600, "not configured" if is_fatal else "not installed"), *said)
    reactions = str(report["postmortem"]["incidents"][0]["reactions"])
    assert ("on any node" in reactions, "on the same node" in reactions) == (is_fatal, not is_fatal)


UNGROUPED = CIB.replace('<group id="shop">', "").replace("</group>", "").replace('epoch="1"', 'epoch="2"')
KEPT_APART = '<constraints><rsc_colocation id="c" rsc="db" with-rsc="vip" score="-INFINITY"/></constraints>'
NEW_ADDRESS = primitive("vip2", "ocf:heartbeat:IPaddr2") + "</resources>"


def move(name):
    return [*stop(100, "n1", name), result(103, "n2", "start", name)]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("before", "after", "lines", "is_told"),
    [
        (CIB, UNGROUPED, move("db"), True),
        (CIB, UNGROUPED, move("vip"), True),
        (CIB, UNGROUPED, [*move("db"), *move("vip")], False),
        (UNGROUPED, UNGROUPED, move("db"), False),
        (CIB, UNGROUPED.replace("<constraints/>", KEPT_APART), move("db"), False),
        (CIB, UNGROUPED.replace("</resources>", NEW_ADDRESS), [*move("db"), result(99, "n2", "start", "vip2")], False),
    ],
    ids=["service moved", "address moved", "both moved", "never grouped", "kept apart", "new address"],
)
def test_a_service_that_left_the_address_of_its_former_group_is_told(tmp_path, before, after, lines, is_told):
    examined = examine_shop(tmp_path, *lines, more={"n1/cib.xml": before, "n2/cib.xml": after})
    assert [finding.resources for finding in examined.findings if finding.code == "RSC813"] == [("db", "vip")] * is_told


@pytest.mark.slow
@pytest.mark.parametrize("took_over", [False, True])
def test_a_standby_prevented_a_takeover_only_if_there_was_none(tmp_path, took_over):
    begin, at = 1793613600, 150 if took_over else 105  # second 0 of the logs; the last calculation
    status = online("n1", history("db", rc=1, at=begin + 102), **{"fail-count-db#start_0": "INFINITY"})
    status += online("n2", standby="on")
    resources = primitive("db") + primitive("pdu", "stonith:fence_apc")
    saved = cib(resources, nodes="n1 n2", status=status, top=f'execution-date="{begin + at}"')
    lines = [*stop(100, "n1", "db"), result(102, "n1", "start", "db", 1), *stop(103, "n1", "db")]
    lines += [result(106, "n2", "start", "db"), *stop(150, "n2", "db")] if took_over else []
    lines += [(second, "n1", f"CRON[{second}]: (root) CMD (true)") for second in range(0, 500, 7)]
    before = [entry for entry in RUNNING if "vip" not in entry[2]]
    report = analyze_shop(tmp_path, *lines, more={"n2/cib.xml": saved}, start=before)
    worse = [entry["text"] for incident in report["postmortem"]["incidents"] for entry in incident["worse"]]
    assert any("standby" in text for text in worse) != took_over


@pytest.mark.slow
def test_a_complaint_that_had_ended_is_no_known_problem_of_a_failure(tmp_path):
    complaint = 90, "n1", f"{SCHEDULER}error: Resource start-up disabled since no STONITH resources have been defined"
    run = SCHEDULER + "notice: Calculated transition {0}, saving inputs in /var/lib/pacemaker/pengine/pe-input-{0}.bz2"
    lines = [(second, "n1", run.format(second)) for second in (91, 93)]
    lines += [(second, "n1", f"CRON[{second}]: (root) CMD (true)") for second in range(0, 500, 7)]
    (incident,) = analyze_shop(tmp_path, *FAILED, complaint, *lines)["postmortem"]["incidents"]
    assert incident["grade"] != "cause"
