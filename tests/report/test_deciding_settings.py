"""Lab clusters with one surprising option: the summary names it, with its default and its effect."""

import pytest

from pcmklog.parsers.options import get_option
from tests.support.consistency import list_contradictions
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tools.golden import render_screen

pytestmark = pytest.mark.slow
SAID = {
    "enable-acl": "refused a change, which its user may not make, because enable-acl is true (default: false",
    "transition-delay": "waited 45 s before each plan because transition-delay is 45s (default: 0s; set by ops at",
    "notify": "waited 30 s for a notification of routesync because routesync-clone has notify=true",
    "knet_pong_count": "knet_pong_count=90 (default: 2; set by ops at 15:43:56)",
    "ip_version": "corosync.conf has ip_version=ipv6 (default: ipv6-4; set by ops at 15:50:22)",
    "heartbeat_failures_allowed": "heartbeat_failures_allowed=",
    "kind": "left tix-worker running while it stopped tix-redis, because the constraint tix-order",
    "shutdown-escalation": "ldg was down for 24 s because shutdown-escalation is 20s.",
    "promoted-node-max": "than promoted-max allows, because shard-clone has promoted-node-max=1 (the default",
    "pcmk_off_retries": "fence-bmc failed to fence pay-a after 58 s; fence-bmc has pcmk_off_retries=60",
    "node-health-green": "node-health-green is 500",
    "last_man_standing": "The side that fenced dc2-n1 had quorum; corosync.conf has last_man_standing=1",
    "on-fail": "because the monitor of exporter has on-fail=fence.",
    "failure-timeout": "The cluster could move app to n1 because app has failure-timeout=25s",
    "loss-policy": "ties app to the ticket site-a, with loss-policy=fence",
    "remote-connect-timeout": "vm has remote-connect-timeout=6s (default: 60s",
    "placement-strategy": "No other node could take over ana-redis and ana-ip because placement-strategy is",
    "node-health-base": "node-health-base is -100 (default: 0",
}  # fmt: skip
LEADS = {
    "enabled": "the monitor of app has enabled=false",
    "allow-unhealthy-nodes": "db has allow-unhealthy-nodes=true",
}


def read(name):
    (bundle,) = (SAMPLES / "settings").glob(f"{name}.tar.*")
    report = sample_report(bundle)
    return report, " ".join(render_screen(report).split())


@pytest.mark.parametrize("name", SAID)
def test_the_summary_names_the_option(name):
    report, screen = read(name)
    assert SAID[name] in screen
    assert not [*list_contradictions(report)]


def test_each_sample_is_tested():
    assert {file.name.partition(".tar")[0] for file in (SAMPLES / "settings").iterdir()} == {*SAID, *LEADS}


def test_a_setting_leaves_the_fencing_on_the_screen():
    assert "bill-n3 was fenced (reboot)" in read("knet_pong_count")[1]


def test_an_absent_vote_is_no_cause_where_the_other_side_had_quorum():
    assert "The vote of dc2-n2 was missing" not in read("last_man_standing")[1]


def test_a_node_that_can_never_run_a_resource_is_no_cause():
    assert "which is no full node" not in read("remote-connect-timeout")[1]


def test_the_token_timeout_is_not_taken_for_a_secret():
    (incident,) = read("heartbeat_failures_allowed")[0]["postmortem"]["incidents"]
    assert any("token=30000 ms (default: 3000)" in entry["text"] for entry in incident["reactions"])


def test_json_has_the_value_the_default_and_who_changed_it():
    (incident,) = read("transition-delay")[0]["postmortem"]["incidents"]
    (setting,) = next(entry["settings"] for entry in incident["reactions"] if entry.get("brief"))
    assert setting.pop("changed_at").startswith("2027-01-01T15:47:34")
    assert setting == {
        "scope": "cluster", "name": "transition-delay", "value": "45s", "owner": None, "default": "0s",
        "is_default": False, "changed_by": "ops",
    }  # fmt: skip


def test_why_names_the_settings_of_a_move_that_scores_decided(run):
    done = run("why", SAMPLES / "settings/node-health-green.tar.bz2", "rep-web")
    assert "node-health-strategy is progressive" in " ".join(done.stdout.split())


@pytest.mark.parametrize("name", LEADS)
def test_a_setting_without_a_tie_is_only_a_lead(run, name):
    report, screen = read(name)
    assert LEADS[name] not in screen
    done = run("evidence", SAMPLES / f"settings/{name}.tar.xz", "--around", report["bundle"]["span"][1][:19])
    assert LEADS[name] in " ".join(done.stdout.split())


def test_the_meaning_of_an_option_is_left_to_explain():
    (incident,) = read("knet_pong_count")[0]["postmortem"]["incidents"]
    assert get_option("totem", "knet_pong_count").what not in str(incident["reactions"])
