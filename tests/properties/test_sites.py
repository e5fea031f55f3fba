"""The names of a site, its clock and its way of collecting change no incident, no cause and no downtime."""

import os
from random import Random

import pytest

from tests.properties.sites import Site, draw_site, list_site_differences
from tests.support.paths import SAMPLES
from tests.support.selection import WANTS_ALL

pytestmark = pytest.mark.slow

SEED = int(os.environ.get("PCMKLOG_SEED", "0"))
RESTART, TYPO = "network/network_restart", "service_start/config_typo"
PASSWORD, LOCKED = "fencing/wrong_fence_password", "service_start/old_primary_locked"
AUTUMN, SPRING = (("summer time ends", "Europe/Berlin"), ("summer time begins", "Europe/Berlin"))
ONCE_FAILED = [
    (RESTART, Site(*AUTUMN, 25)),
    (RESTART, Site(*AUTUMN, -3)),
    (RESTART, Site(*AUTUMN, -3, syslog="classic")),
    (RESTART, Site(*SPRING, -3)),
    (RESTART, Site(*SPRING, -3, syslog="classic")),
    (TYPO, Site(*AUTUMN, -3)),
    (LOCKED, Site(*AUTUMN, 25)),
    (PASSWORD, Site(*AUTUMN, 25)),
    ("startup/start_state_standby", Site("summer time ends", "Europe/London", 1, syslog="classic")),
    (RESTART, Site(names="domains")),
    (PASSWORD, Site(names="domains")),
    (PASSWORD, Site(names="domains that headers lack")),
    (RESTART, Site(collection="log server")),
    ("network/unsaved_firewall_rule", Site(rsyslog="late")),
]
CASES = (RESTART, TYPO, PASSWORD, "nodes/sudden_reset", "quorum/second_node_off", "shutdown/backup_holds_mount")
DRAWN = [(case, draw_site(Random(f"{SEED} {case} {turn}"))) for case in CASES for turn in range(8 if WANTS_ALL else 2)]


def find_bundle(case):
    return next((SAMPLES / "lab" / case).glob("*.tar.*"))


@pytest.mark.parametrize(("case", "site"), [*ONCE_FAILED, *DRAWN], ids=str)
def test_another_site_gets_the_same_answer(case, site):
    assert list_site_differences(find_bundle(case), site, SEED) == []
