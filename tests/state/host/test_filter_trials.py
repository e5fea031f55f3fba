"""A rule blocks or passes only where the kernel agrees; `tools/filter_trials.py` has recorded what that did."""

import json
import os
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

from pcmklog.incidents.causes.judging.filtering import find_cuts
from pcmklog.incidents.causes.judging.reach import Strength
from pcmklog.incidents.failures.footprints import Need
from pcmklog.incidents.failures.harm import Endpoint, Harm
from pcmklog.model import Line
from pcmklog.state.host.filters.listings import parse_iptables, parse_nft
from pcmklog.state.host.filters.passage import select_closed, trace_port
from tests.incidents.diagnosis.trials import make_history, run
from tests.support.paths import ROOT

RECORD = Path(os.environ.get("PCMKLOG_FILTER_TRIALS", Path(__file__).with_name("filter_trials.jsonl")))
TRIALS = [json.loads(line) for line in RECORD.read_text().splitlines()]
APART_S = 10


def log_command(command):
    """A command as sudo logs it from 1.9.13 on."""
    return " ".join(f"'{word}'" if " " in word else word for word in shlex.split(command))


def describe_harm(protocol, port, own, peers, is_answered):
    if protocol == "tcp":
        return Harm(
            kind="link", name="qdevice", nodes=("n2",), at=1e4, needs=[Need("traffic", f"tcp/{port}", peers[0])]
        )
    needs = [Need("traffic", f"udp/{port}", " ".join((own, *peers)))]
    return Harm(
        kind="link",
        name="Corosync",
        nodes=("n2",),
        at=1e4,
        needs=needs,
        endpoints=[Endpoint("n2", own, "eth0")],
        is_answered=is_answered,
    )


def judge_list(trial, count):
    """The verdict on the first commands of a trial: True if one blocks, False if the packets pass, else None."""
    acts = (run(APART_S * at, log_command(one), tool="") for at, one in enumerate(trial["commands"][:count], 1))
    cuts = find_cuts(describe_harm(*trial["connection"]), make_history(*acts)).values()
    strength = max((cut.hit.strength for cut in cuts if cut.end.by is None), default=Strength.CANNOT)
    return True if strength >= Strength.BREAKS else False if strength is Strength.CANNOT else None


@pytest.mark.slow
def test_no_verdict_differs_from_that_of_the_kernel_after_any_command():
    wrong = [
        (trial["seed"], trial["commands"][:count], blocked)
        for trial in TRIALS
        for count, blocked in enumerate(trial["blocked"], 1)
        if judge_list(trial, count) not in (None, bool(blocked))
    ]
    assert wrong == []


@pytest.mark.parametrize("tool", ["iptables", "nft", "firewalld"])
def test_at_most_a_fifth_of_the_lists_are_unknown(tool):
    verdicts = [judge_list(trial, None) for trial in TRIALS if trial["tool"] == tool]
    assert len(TRIALS) >= 500
    assert verdicts.count(None) <= len(verdicts) / 5 <= min(verdicts.count(True), verdicts.count(False))


def test_a_port_of_listed_rules_is_closed_only_if_the_kernel_refuses_a_client():
    closed = []
    for trial in (one for one in TRIALS if "listing" in one):
        lines = [(Line(1, at), text) for at, text in enumerate(trial["listing"], 1)]
        tables = [*(parse_nft if trial["tool"] == "nft" else parse_iptables)(lines)]
        closed += [trial] if select_closed(trace_port(tables, trial["connection"][1], ()), ()) else []
    assert len(closed) >= 5
    assert [trial["listing"] for trial in closed if trial["serves"]] == []


@pytest.mark.slow
@pytest.mark.needs("unshare", "ip", "iptables", "nft")
@pytest.mark.skipif(os.geteuid() != 0, reason="needs root")
def test_this_kernel_does_what_was_recorded():
    arguments = "--seed", TRIALS[0]["seed"].split()[0], "--count", "30", "--tools", "iptables", "nft"
    done = subprocess.run(
        [sys.executable, "-m", "tools.filter_trials", *arguments], cwd=ROOT, capture_output=True, check=True
    )
    recorded = {trial["seed"]: (trial["commands"], trial["blocked"]) for trial in TRIALS}
    played = [json.loads(line) for line in done.stdout.splitlines()]
    assert [(trial["commands"], trial["blocked"]) for trial in played] == [recorded[one["seed"]] for one in played]
    assert len(played) == 30
