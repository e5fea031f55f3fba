"""Lab clusters with one surprising option: the summary names it, with its default and its effect."""

import re

import pytest

from pcmklog.parsers.options import get_option
from tests.support.consistency import list_contradictions
from tests.support.documents import fold
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tools.golden import render_screen

pytestmark = pytest.mark.slow
SAID = {
    "enable-acl": "refused a change .* enable-acl is true [^.]*default false",
    "transition-delay": "waited 45 s .* transition-delay is 45s [^.]*default 0s.* ops at 15:47:34",
    "notify": "waited 30 s .* routesync-clone has notify=true",
    "knet_pong_count": "knet_pong_count=90 [^.]*default 2.* ops at 15:43:56",
    "ip_version": "Comparisons .* 15:50:22 on intra2, user ops ran sed -i 's/ip_version: ipv4/ip_version: ipv6/'",
    "kind": "left tix-worker running while it stopped tix-redis.* tix-order .*kind=Optional",
    "shutdown-escalation": "because shutdown-escalation is 20s.* ldg was down for 21 seconds",
    "promoted-node-max": r"than promoted-max allows.* shard-clone has promoted-node-max=1 \(the default",
    "pcmk_off_retries": "fence-bmc .*pay-a .*58 s.* fence-bmc has pcmk_off_retries=60",
    "node-health-green": "node-health-green is 500",
    "last_man_standing": "dc2-n1 had quorum.* last_man_standing=1",
    "on-fail": "because the monitor operation of exporter has on-fail=fence",
    "failure-timeout": "move app to n1 because app has failure-timeout=25s",
    "loss-policy": "app .*ticket site-a .*loss-policy=fence",
    "remote-connect-timeout": "vm has remote-connect-timeout=6s [^.]*default 60s",
    "placement-strategy": "take over ana-redis and ana-ip because placement-strategy is",
    "node-health-base": "node-health-base is -100 [^.]*default 0",
}
LEADS = {
    "enabled": "the monitor operation of app has enabled=false",
    "allow-unhealthy-nodes": "db has allow-unhealthy-nodes=true",
}
UNLINKED = "heartbeat_failures_allowed"


def read(name):
    (bundle,) = (SAMPLES / "settings").glob(f"{name}.tar.*")
    report = sample_report(bundle)
    return report, fold(render_screen(report))


@pytest.mark.parametrize("name", SAID)
def test_the_summary_names_the_option(name):
    report, screen = read(name)
    assert re.search(SAID[name], screen)
    assert not [*list_contradictions(report)]


def test_each_sample_is_tested():
    assert {file.name.partition(".tar")[0] for file in (SAMPLES / "settings").iterdir()} == {*SAID, *LEADS, UNLINKED}


def test_a_setting_leaves_the_fencing_on_the_screen():
    assert "bill-n3 was fenced at 15:45:11" in read("knet_pong_count")[1]


def test_an_absent_vote_is_no_cause_where_the_other_side_had_quorum():
    assert "vote of dc2-n2 was missing" not in read("last_man_standing")[1]


def test_a_node_that_can_never_run_a_resource_is_no_cause():
    assert "not a full cluster node" not in read("remote-connect-timeout")[1]


def test_the_token_timeout_is_not_taken_for_a_secret():
    (incident,) = read("heartbeat_failures_allowed")[0]["postmortem"]["incidents"]
    assert any("token=30000 ms instead of the default 3000" in entry["text"] for entry in incident["reactions"])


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
    assert 'node-health-strategy is "progressive"' in fold(done.stdout)


@pytest.mark.parametrize("name", LEADS)
def test_a_setting_without_a_tie_is_only_a_lead(run, name):
    report, screen = read(name)
    assert LEADS[name] not in screen
    done = run("evidence", SAMPLES / f"settings/{name}.tar.xz", "--around", report["bundle"]["span"][1][:19])
    assert LEADS[name] in fold(done.stdout)


def test_an_unusual_setting_next_to_an_open_cause_is_left_to_evidence(run):
    assert UNLINKED not in read(UNLINKED)[1]
    (bundle,) = (SAMPLES / "settings").glob(f"{UNLINKED}.tar.*")
    assert f"{UNLINKED}=1 instead of the default 0" in fold(run("evidence", bundle).stdout)


def test_the_meaning_of_an_option_is_left_to_explain():
    (incident,) = read("knet_pong_count")[0]["postmortem"]["incidents"]
    assert get_option("totem", "knet_pong_count").what not in str(incident["reactions"])
