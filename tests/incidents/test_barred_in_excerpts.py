"""Without a CIB, the lines or the status that show a fail count at its threshold lead to the cleanup."""

import pytest

from tests.support.logs import bundle
from tests.support.paths import RULE_SAMPLES
from tests.support.reports import analyze_briefly

LOG = """\
Jun  8 14:00:00 ash pengine[71]: warning: Processing failed op monitor for mail on elm: unknown error (1)
Jun  8 14:00:00 ash pengine[71]: warning: Forcing mail away from elm after 2 failures (max=2)
"""
TABLES = (RULE_SAMPLES / "RSC817/good/showattr.txt").read_text()
FAILURES = """\
Current DC: node1 (version 2.1.5) - partition with quorum
Last updated: Mon Nov  2 10:00:00 2026

Online: [ node1 node2 ]

Migration Summary:
  * Node: node2:
    * SAPHana_HA1_00: migration-threshold=3 fail-count=3
"""
STARTED = "Jun  8 14:09:00 elm crmd[72]: notice: Result of start operation for mail on elm: 0 (ok)\n"


def tell(folder, files):
    return analyze_briefly([bundle(folder, files)], jobs=1)["postmortem"]["incidents"][0]


@pytest.mark.parametrize(
    ("files", "command"),
    [
        ({"paste.txt": LOG}, "--cleanup -r mail -N elm"),
        ({"showattr.txt": TABLES, "status.txt": FAILURES}, "--cleanup -r SAPHana_HA1_00 -N node2"),
    ],
)
def test_the_cleanup_follows_the_search_for_the_failure(tmp_path, files, command):
    first, *later = tell(tmp_path, files)["actions"]
    assert "--cleanup" not in first
    assert [command in step for step in later] == [True]


def test_a_resource_that_has_started_there_since_needs_none(tmp_path):
    assert "--cleanup" not in str(tell(tmp_path, {"paste.txt": LOG + STARTED})["actions"])


def plan(*actions):
    lines = (*actions, "Calculated Transition 9: /var/lib/pacemaker/pengine/pe-input-4.bz2")
    return "".join(f"Jun  8 14:00:03 ash pengine[71]: notice: {line}\n" for line in lines)


DEMOTION = "Demote mail:0\t(Master -> Stopped ash)"


def test_a_service_is_named_before_a_fence_device_that_failed_with_it(tmp_path):
    log = LOG.replace("mail", "fence-ash") + LOG.replace("mail", "Mail")
    assert tell(tmp_path, {"paste.txt": log})["title"]["text"].startswith("Mail and the fence device fence-ash failed")


def test_a_last_plan_that_takes_services_down_is_the_impact_and_the_ban_is_told(tmp_path):
    told = tell(tmp_path, {"paste.txt": LOG + plan("Stop vip\t(ash)", DEMOTION, "Stop mail:1\t(elm)")})
    assert "planned to demote mail on ash and to stop vip on ash. These logs show neither" in told["impact"][0]["text"]
    assert "mail can no longer run on elm" in str([entry["text"] for entry in told["failure"]])


@pytest.mark.slow
@pytest.mark.parametrize(
    "lines",
    [
        plan(DEMOTION, "Promote mail:2\t(Slave -> Master oak)"),
        plan(DEMOTION) + plan("Start vip\t(ash)"),
        plan("Stop mail:1\t(elm)", "Stop fence-ash\t(elm)", "Stop vip\t(ash - blocked)"),
        plan("Stop mail\t(elm)") + STARTED,
    ],
    ids=["failover", "replanned", "no-service", "result"],
)
def test_other_plans_are_no_impact(tmp_path, lines):
    assert "planned to" not in str(tell(tmp_path, {"paste.txt": LOG + lines})["impact"])
