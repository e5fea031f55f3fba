"""The parts of a trial that need no root: plans, the kinds of fault, the recorder's reading, and advice."""

from collections import Counter
from itertools import islice

import pytest

from tools.lab.machine import LabError
from tools.lab.trial.advice.reader import place_commands
from tools.lab.trial.driver import Trial, deal_kinds
from tools.lab.trial.faults import KINDS, list_kinds
from tools.lab.trial.plan import CHOICES, choose_plan
from tools.lab.trial.recorder import parse_proc

PLANS = [*map(choose_plan, range(40)), choose_plan(0, on_guests=True)]
PROC = """\
   0: 00000000:0050 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 11 1
   1: 0100007F:0019 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 12 1
           |-- 10.20.0.50
              /32 host LOCAL
70 (corosync) T 1 70 70
80 (pacemakerd) S 1 80 80
81 (pacemaker-contr) S 80 81 81
82 (pacemaker-execd) S 80 82 82
83 (pacemaker-based) Z 80 83 83
99 (pacemaker-execd) R 82 99 82
"""


def test_a_seed_gives_the_same_trial_again():
    first, second = (list(islice(deal_kinds(Trial(choose_plan(7), 30)), 60)) for _ in range(2))
    assert choose_plan(7) == choose_plan(7)
    assert first == second


@pytest.mark.parametrize(
    "field", ["nodes", "suite", "services", "zone", "collector", "has_rhel_network", "old_history"]
)
def test_the_seed_chooses_the_cluster(field):
    assert len({str(getattr(plan, field)) for plan in PLANS[:-1]}) > 1


def test_no_kind_comes_twice_before_all_have_come():
    kinds = list_kinds(PLANS[0])
    assert set(islice(deal_kinds(Trial(PLANS[0], 30)), len(kinds))) == set(kinds)


def test_a_third_of_the_kinds_are_our_core_and_each_fits_some_cluster():
    kinds = {name: kind for name, kind in KINDS.items() if kind.on != "database"}
    families = Counter(kind.family for kind in kinds.values())
    assert families["core"] * 3 >= families.total() - families["orderly"] >= 35
    assert families["storage"] >= 6
    assert {kind.name for plan in PLANS for kind in list_kinds(plan)} == set(kinds)


def test_every_decoy_can_be_filled_in():
    service = PLANS[0].list_services()[0]
    decoys = [*CHOICES["decoys"], *(kind.decoy for kind in KINDS.values())]
    assert not [decoy for decoy in decoys if "{" in decoy.format(service=service, number=10)]


def test_a_kind_that_the_cluster_cannot_have_is_refused():
    with pytest.raises(LabError, match="trial0 cannot have lose_all_paths, typo; it can have"):
        list_kinds(PLANS[0], ["kill_child", "lose_all_paths", "typo"])


def test_the_recorder_takes_no_zombie_fork_or_local_listener_for_the_real_thing():
    assert parse_proc(PROC, PLANS[-1].list_services()) == {
        "daemons": ["corosync", "pacemakerd"],
        "children": {"pacemaker-controld": 81, "pacemaker-execd": 82},
        "stopped": ["corosync"],
        "runs": ["docs-web", "docs-ip"],
    }


@pytest.mark.parametrize(
    ("step", "places"),
    [
        ("Unmask it on n1 and n10:\n`a`\n`b`\nThen clear it on n1. On any node:\n`c`", ["n1 n10", "n1 n10", "n2"]),
        ("It was run on n1. Run this command on one node:\n`a`", ["n2"]),
        ("On each node:\n`a`\nThen look:\n`b`", ["n2 n1 n10", "n2 n1 n10"]),
        ("It failed on n1. On the qnetd server:\n`a`", [""]),
        ("On n1:\n`ethtool <interface>`", [""]),
        ("On node 2:\n`a`", [""]),
        ("Do not run `a` on n1.", []),
    ],
)
def test_an_advised_command_runs_where_its_step_says(step, places):
    assert [" ".join(one.nodes) for one in place_commands(step, ["n2", "n1", "n10"])] == places
