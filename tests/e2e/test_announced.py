"""What the changelog of 0.6.0 announces, where no other test asserts it."""

import json

import pytest

from pcmklog import analyze
from pcmklog.report import render
from pcmklog.timeline import Wanted
from tests.incidents import first_faults as made
from tests.incidents.diagnosis.scenes import operate, ran, tell
from tests.rules.checks.cibs import cib, pairs, primitive
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tests.support.shop import FAILED, LOST, analyze_shop, corosync, start_shop, write_shop

pytestmark = pytest.mark.slow
MASKED = SAMPLES / "lab/service_start/unit_left_masked/webproxy-report.tar.gz"
PENDING = "\nPending Fencing Actions:\n* reboot of n1 pending: client=x.9, origin=n2\n"
SPLIT = "\n".join(
    made.show_status(nodes=f"Node {other}: UNCLEAN (offline)\nOnline: [ {own} ]", quorum="WITHOUT quorum", dc=own)
    for own, other in (("n1", "n2"), ("n2", "n1"))
)


def list_variants(report):
    return {f"{finding['code']} {finding['variant']}" for finding in report["findings"]}


@pytest.mark.parametrize(
    ("variant", "lines"),
    [
        ("RSC810 unrequested", [made.EARLIER_WORK, *made.plan_stop(450, "due to node availability")]),
        ("RSC803 gave-up", [made.agent(200, "n1", "WARNING: Gave up waiting for the replica")]),
        ("CFG701 unresolved", [corosync(200, "n1", "[MAIN  ] failed to parse node address 'n3.example.com'")]),
        ("ORD109 pacemakerd", [(200, "n1", "pacemakerd[341]:  notice: Starting Pacemaker 2.1.5")]),
    ],
)
def test_the_variant_of_a_finding_in_a_log(tmp_path, variant, lines):
    assert variant in list_variants(analyze_shop(tmp_path, *lines, *made.QUIET))


@pytest.mark.parametrize(
    ("variants", "status"),
    [
        ({"RSC802 fatal"}, made.show_status(failed=[made.fail_action("db_start_0", "'not configured' (6)")])),
        ({"MEM402 shown", "QRM501 shown"}, SPLIT),
        (
            {"FEN603 no-device"},
            made.show_status(warning="WARNING: no stonith devices and stonith-enabled is not false\n"),
        ),
        (
            {"FEN601 pending"},
            made.show_status(nodes="Node n1: UNCLEAN (online)\nOnline: [ n2 ]") + PENDING,
        ),
    ],
    ids=["start", "split", "device", "fencing"],
)
def test_the_variant_of_a_finding_in_status_output(tmp_path, variants, status):
    (tmp_path / "paste.txt").write_text(status)
    assert variants <= list_variants(analyze.analyze([tmp_path / "paste.txt"], page=False))


def test_the_new_keys_of_the_report(tmp_path):
    report = analyze.analyze([write_shop(tmp_path, *FAILED)], page=False, window=Wanted(around="10:01:40"))
    assert "10:01:40" in report["window"]["around"]
    assert {"reactions", "verification"} <= report["postmortem"]["incidents"][0].keys()
    assert "unread" in report["postmortem"]


def test_a_stored_step_lists_its_changes():
    store = analyze.examine([SAMPLES / "rules/VER313/bad"]).store
    steps = [step for row in store.rows("select steps from finding") for step in json.loads(row.steps)]
    assert any("chkconfig pacemaker on" in str(step[6]) for step in steps)


def test_every_view_has_the_steps_and_only_the_json_report_counts_the_faults():
    report = sample_report(MASKED)
    screen, markdown, page = (render(report, view) for view in ("text", "md", "html"))
    step = report["postmortem"]["incidents"][0]["actions"][0][:12]
    assert [step in view for view in (screen, markdown, page)] == [True, True, True]
    assert report["postmortem"]["result"].startswith("Faults found")
    assert ["Faults found" in view for view in (screen, page)] == [False, False]  # both open with the title


def test_the_post_mortem_says_how_the_cause_led_to_the_outage():
    assert "A masked unit cannot be started, so `proxy-squid` failed" in render(sample_report(MASKED), "postmortem")


def test_the_view_of_resources_counts_the_time_without_a_primary(run):
    query = "select downtime >= 3 as is_down from resources"  # the secondary runs throughout
    assert "true" in run("sql", SAMPLES / "rules/RSC819/good", query, "--format", "json").stdout


def test_explain_shows_what_is_known_of_an_agent(run):
    assert "/etc/my.cnf" in run("explain", "galera").stdout


def test_a_longer_timeout_is_advised_only_on_condition_if_nothing_shows_progress(tmp_path):
    lines = operate(2000, "start", "Timed Out after 1m", "widgetd[700]: opening the catalogue", lasts=60)
    assert (
        "If it is still making progress" in tell(tmp_path, *lines, resources=primitive("shop", "systemd:widgetd")).steps
    )


def test_a_good_start_without_a_logged_repair_keeps_the_step_with_a_condition(tmp_path):
    failure = operate(1000, "start", "error", "widgetd[7]: cannot open /srv/shop/a.db: No such file or directory")
    lines = *operate(100, "start", "ok"), ran(500, "rm /srv/shop/a.db"), *failure, *operate(1100, "start", "ok")
    steps = tell(tmp_path, *lines, resources=primitive("shop", "systemd:widgetd", {"home": "/srv/shop"})).steps
    assert "If the change is still in place" in steps


@pytest.mark.parametrize("is_fenced", [False, True])
def test_no_cleanup_is_advised_for_a_failure_that_a_fencing_has_erased(tmp_path, is_fenced):
    count = {"fail-count-db#start_0": "INFINITY", "last-failure-db#start_0": "1793613800"}
    state = (
        '<node_state id="{0}" uname="{0}" in_ccm="true" crmd="online" join="member" expected="member">{1}</node_state>'
    )
    attributes = f"<transient_attributes>{pairs('instance_attributes', 'status-n1', count)}</transient_attributes>"
    status = state.format("n1", attributes) + state.format("n2", "")
    stale = cib(
        primitive("db") + primitive("pdu", "stonith:fence_apc"),
        nodes="n1 n2",
        status=status,
        top='execution-date="1793613921"',
    )
    lost = LOST if is_fenced else LOST[:4]
    report = analyze_shop(tmp_path, *lost, *start_shop(326, "n2"), more={"n2/cib.xml": stale})
    steps = str([incident["actions"] for incident in report["postmortem"]["incidents"]])
    assert ("cleanup" in steps) is not is_fenced, steps
