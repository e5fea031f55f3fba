"""A step in words that is harmful on some clusters says what makes it safe; commands have their own marks."""

import re

import pytest

from pcmklog.rules.known.table import list_problems
from tests.support.advice import templates

# What a step does, and what it then has to say.
HAZARDS = {
    "nodes with different transports do not see each other": (
        r"transport: (udpu|knet` or)|its own (mcastaddr|multicast address, port and `)|protocol=sctp",
        r"restart-all-nodes",
    ),
    "sbd gives up a disk whose header changes": (r'create the (SBD )?header|sbd command "create"', r"on all nodes"),
    "the others must wait longer than the watchdog": (
        r"([Rr]aise|[Ii]ncrease|[Ss]et) the watchdog timeout|timeout longer than the longest pause",
        r"[Ff]irst (raise|increase)",
    ),
    "systemd ends a start of sbd that takes too long": (r"[Ss]et `?SBD_DELAY_START", r"TimeoutStartSec|init script"),
    "a new unfencing restarts the resources": (r"provides=unfencing|reservation_key|to `?pcmk_host_list", r"restart"),
    "NetworkManager may provide the addresses": (r"disable NetworkManager|unit=NetworkManager", r"interfaces"),
}


@pytest.mark.slow
@pytest.mark.parametrize(("action", "safeguard"), HAZARDS.values(), ids=HAZARDS)
def test_a_hazardous_step_has_its_safeguard(action, safeguard):
    steps = [" ".join(step.split()) for text in templates() for step in re.split(r"(?m)^\d\. ", text)]
    steps += (problem.remedy for problem in list_problems())
    hazardous = [step for step in steps if re.search(action, step)]
    assert hazardous
    assert [step for step in hazardous if not re.search(safeguard, step)] == []
