"""An ordinary fault with one more circumstance gets no step that would harm."""

import re

import pytest

from tests.support.failed_daemons import summarise
from tests.support.paths import RULE_SAMPLES, unpack_sample
from tests.support.reports import sample_report

pytestmark = pytest.mark.slow
RECOVERY = re.compile(
    r"(?i)systemctl (?:re)?start|systemctl stop|cfgtool -R|cleanup|--refresh|maintenance-mode|power (?:it(?! off)|on)\b"
    r"|cluster (?:start|stop)|pg_ctl|replicaof"
)


def read_advice(name):
    """Return the steps of all plans in their order, and the advice of the findings."""
    report = sample_report(RULE_SAMPLES.parent / "hazards" / f"{name}.tar.xz")
    parts = *report["postmortem"]["incidents"], *report["postmortem"].get("planned_work", ())
    return "\n".join(step for own in parts for step in own["actions"]), "\n".join(
        f["advice"] for f in report["findings"]
    )


@pytest.mark.parametrize(
    ("name", "in_order"),
    [
        (
            "fencing-fails",
            "Back up.*no successful fencing.*Repair fence device.*Wait until node1 is fenced or confirmed to be off",
        ),
        ("fenced-off", "Back up.*Do not let \\S+ boot into the cluster.*iptables -D.*act alone"),
        ("address-on-one", "do not reload, start or restart.*revert the change.*explain change-nodelist"),
        ("gfs2-in-maintenance", "lockspaces.*explain restart-with-dlm"),
        ("gfs2-with-lag", "lockspaces.*explain restart-with-dlm"),
        ("hold-overridden", "Back up.*Do not let node1 boot into the cluster"),
        ("transport-on-one", "revert the change.*explain restart-all-nodes"),
        ("all-stopped", "Back up.*start the cluster again, begin with the node that has this copy"),
    ],
)
def test_under_a_hazard_there_is_no_recovery_but_the_danger_and_the_goal(name, in_order):
    plans, findings = read_advice(name)
    assert RECOVERY.findall(plans + findings) == []
    assert re.search(in_order, plans, re.DOTALL)


@pytest.mark.parametrize("name", ["added-while-one-down", "removed-node-runs"])
def test_an_edited_node_list_leads_to_no_reload_or_restart(name):
    """A reload would cost the quorum in the first sample, and expel a running node in the second."""
    plans, findings = read_advice(name)
    assert RECOVERY.findall(plans + findings) == []


def test_a_cib_that_is_only_in_memory_is_saved_without_a_restart():
    plans, findings = read_advice("cib-only-in-memory")
    assert plans.index("cibadmin --query") < plans.index("pkill -PIPE")
    assert not re.search("systemctl (?:restart|stop)", plans + findings)


def test_an_unrelated_service_does_not_wait_for_the_backup_of_a_database():
    plans, _ = read_advice("web-down-db-lags")
    assert "--cleanup -r web" in plans
    assert "Back up" not in plans


@pytest.mark.parametrize(
    ("name", "in_order", "absent"),
    [
        ("quorum-ignored", "keeps rh7-a from reaching the other nodes.*systemctl start", "Power on"),
        ("failed-stop-without-fencing", "fuser.*cleanup.*would fence ash", "property set stonith-enabled"),
        ("orphan-in-maintenance", "again yet, because it would stop .* deleted", "maintenance-mode=false"),
        ("remote-in-maintenance", "start pacemaker_remote.*Do not let the cluster manage", "maintenance-mode=false"),
        (
            "plug-of-two-nodes",
            "does not control another machine.*stonith enable.*--refresh.*systemctl start",
            "Wait until",
        ),
        ("rule-on-two-nodes", "on ash and elm.*iptables -D.*Power on fir if necessary", "Wait until"),
        ("drbd-promoted-by-hand", "files1 is the primary.*Back up.*Restore the replication link", "drbdadm connect"),
        ("address-of-a-node", r"10\.20\.0\.12.*--set-parameter nic", "--cleanup"),
    ],
)
def test_the_conditions_of_a_runbook_are_read_from_the_bundle(name, in_order, absent):
    plans, _ = read_advice(name)
    assert re.search(in_order, plans, re.DOTALL)
    assert absent not in plans


def test_a_like_rule_on_another_node_is_named_before_the_start(tmp_path):
    unpack_sample(RULE_SAMPLES.parent / "hazards/rule-on-two-nodes.tar.xz", tmp_path)
    (log,) = tmp_path.rglob("elm/var/log/auth.log")
    log.write_text(log.read_text().replace("-j DROP", "-p udp -j DROP"))
    assert re.search("iptables -D.*was added on ash.*Power on fir if necessary", summarise(tmp_path))


@pytest.mark.parametrize(
    ("name", "lacking", "in_order", "absent"),
    [
        ("transport-on-one", "/(ash|elm)/", "2 warnings", "cfgtool -R"),
        ("failed-stop-without-fencing", "/(ash|fir)/", "fuser.*would fence ash", "--update true"),
        ("hold-overridden", "/node1/", "node1 may have been a primary.*Back up", "Power on"),
        ("remote-in-maintenance", "cib|pengine|crm_mon", "start pacemaker_remote", "start corosync"),
    ],
)
def test_missing_files_do_not_bring_the_harmful_step_back(tmp_path, name, lacking, in_order, absent):
    unpack_sample(RULE_SAMPLES.parent / "hazards" / f"{name}.tar.xz", tmp_path)
    for file in [*tmp_path.rglob("*")]:
        if file.is_file() and re.search(lacking, f"/{file.relative_to(tmp_path)}"):
            file.unlink()
    screen = summarise(tmp_path)
    assert re.search(in_order, screen)
    assert absent not in screen
