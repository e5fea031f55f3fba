"""Two nodes raced if each asked for the other's fencing within seconds, and both logs broke off."""

import pytest

from pcmklog.incidents.causes.moves.fencing.sides import Side, select_race
from tests.incidents.diagnosis.scenes import (
    ask_for_fencing,
    form_ring,
    start_corosync,
    tell,
    write_corosync_conf,
)
from tests.rules.checks.cibs import primitive
from tests.support.diagnosis import line
from tests.support.documents import read_narrative
from tests.support.reports import analyze_briefly

FIRST, SECOND = Side("n1", frozenset({"n2"}), 100, 101), Side("n2", frozenset({"n1"}), 101, 102)


def list_race_lines():
    lines = []
    for node, target in (("n1", "n2"), ("n2", "n1")):
        lines += [*start_corosync(10, node), *form_ring(1999, node, node[1], f" left: {target[1]}")]
        lines += [
            *ask_for_fencing(2000, node, target),
            line(2030, "kernel: Linux version 6.1.0-9-amd64 (gcc 12) #1 SMP", node),
        ]
    return lines


def test_crossing_requests_are_a_race():
    assert select_race([FIRST, Side("n3", frozenset({"n1"}), 100, 101), SECOND]) == (FIRST, SECOND)


@pytest.mark.parametrize(
    "change",
    [{"last_line": None}, {"last_line": 900}, {"asked": 160, "last_line": 161}, {"askers": frozenset({"n3"})}],
    ids=["survived", "rebooted later", "one after the other", "a third node asked"],
)
def test_what_is_no_race(change):
    assert select_race([FIRST, SECOND._replace(**change)]) is None


def make_device(name, hosts, **parameters):
    return primitive(name, "stonith:fence_ipmilan", {"pcmk_host_list": hosts, **parameters})


@pytest.mark.slow
@pytest.mark.parametrize(
    ("devices", "is_undelayed", "step"),
    [
        (make_device("bmc", "n1 n2"), True, "--resource bmc --set-parameter pcmk_delay_max"),
        (
            make_device("bmc1", "n1") + make_device("bmc2", "n2"),
            True,
            "--resource bmc1 --set-parameter pcmk_delay_base",
        ),
        (
            make_device("bmc", "n1 n2", pcmk_delay_max="30"),
            False,
            "--resource bmc --set-parameter pcmk_delay_base --parameter-value n1:15s",
        ),
        (
            make_device("bmc1", "n1", pcmk_delay_max="30") + make_device("bmc2", "n2", pcmk_delay_max="30"),
            False,
            "Replace the random delays with a fixed delay for one node",
        ),
        ("", False, "Check whether a fencing delay lets one node survive"),
    ],
    ids=["shared", "own", "random", "both random", "no CIB"],
)
def test_the_report_advises_a_delay_only_where_there_is_none(tmp_path, devices, is_undelayed, step):
    told = tell(tmp_path, *list_race_lines(), resources=devices, files=write_corosync_conf())
    (race,) = (text for text in told.said("cause") if "n1 and n2 fenced each other" in text)
    assert "10:33:20, less than a second apart" in race
    assert ("No fencing delay" in race) == is_undelayed
    assert step in told.steps


def test_a_race_does_not_explain_the_failure_that_led_to_it(tmp_path):
    tell(tmp_path, *list_race_lines(), resources=None, files=write_corosync_conf())
    words = read_narrative(analyze_briefly([tmp_path], jobs=1), "cause_sentences")
    assert words.startswith("Nodes n1 and n2 fenced each other, and both went down.")
    assert "because" not in words
