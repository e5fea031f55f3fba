"""Each version of systemd has its own wording for a unit that it skips, refuses or drops from an ordering cycle."""

import pytest

from pcmklog.model import Line
from pcmklog.state.divergence.jobs import find_cycle, list_invalid_units
from pcmklog.state.divergence.readings import read_troubles
from pcmklog.state.divergence.troubles import Trouble
from pcmklog.state.host.logs.records import LogLine
from tests.support.logs import loaded

ONESHOT = ", which is only allowed for Type=oneshot services"
REFUSALS = [
    ("has more than one ExecStart= setting", ONESHOT),
    ("lacks both ExecStart= and ExecStop= setting", ""),
    ("has no ExecStart=, ExecStop=, or SuccessAction=", ""),
    ("is of type D-Bus but no D-Bus service name has been specified", ""),
]
SUBJECTS = ["corosync.service", "corosync.service: Service"]  # of systemd 219, and of later versions
CYCLES = {
    "219": ["Found ordering cycle on pacemaker.service/start", "Found dependency on san.service/start"],
    "252": [
        "san.service: Found ordering cycle on pacemaker.service/start",
        "san.service: Found dependency on san.service/start",
    ],
    "one line": [
        "san.service: Found ordering cycle: pacemaker.service/start after san.service/start - after pacemaker.service"
    ],
}


def read_message(message):
    line = LogLine(1.0, "n1", "", Line(1, 1), "systemd", 1, "", message)
    return read_troubles([Trouble(line, "corosync")], {"startup": "yes"}, "ORD104", 0.0)


def load_messages(folder, messages):
    lines = [f"Nov 22 07:00:01 n1 systemd[1]: {message}\n" for message in messages]
    lines.append("Nov 22 07:00:02 n1 corosync[70]:   [MAIN  ] Corosync Cluster Engine exiting normally\n")
    return loaded(folder, {"n1/messages": "".join(lines)})


@pytest.mark.parametrize(
    "wording",
    [
        "was skipped because of a failed condition check ({}).",
        "was skipped because of an unmet condition check ({}).",
        "skipped, unmet condition check {}",
    ],
)
def test_the_condition_of_a_skipped_unit_is_read(wording):
    found = read_message("Corosync Cluster Engine " + wording.format("ConditionPathExists=!/etc/hold"))
    assert (found.reading.name, found.values["check"]) == ("named-condition", "ConditionPathExists=!/etc/hold")


@pytest.mark.parametrize("reason", ["all trigger condition checks failed", "no trigger condition checks were met"])
def test_a_unit_is_skipped_for_its_trigger_conditions(reason):
    assert read_message(f"Corosync Cluster Engine was skipped because {reason}.").reading.name == "condition"


@pytest.mark.parametrize("subject", SUBJECTS)
@pytest.mark.parametrize(("error", "remark"), REFUSALS)
def test_the_error_of_a_refused_unit_is_read(subject, error, remark):
    found = read_message(f"{subject} {error}{remark}. Refusing.")
    assert (found.reading.name, found.values["error"]) == ("refused-unit", error)


def test_only_refused_units_are_invalid(tmp_path):
    refusals = [f"{subject} {error}{remark}. Refusing." for subject in SUBJECTS for error, remark in REFUSALS]
    ignored = "san.service has a D-Bus service name specified, but is not of type dbus. Ignoring."
    store = load_messages(tmp_path, [*refusals, ignored])
    found = [(unit, line.message) for unit, line in list_invalid_units(store, "n1", 0, 4e9)]
    assert found == [("corosync.service", message) for message in refusals]


@pytest.mark.parametrize("version", CYCLES)
def test_all_units_of_a_cycle_are_read(tmp_path, version):
    units, line = find_cycle(load_messages(tmp_path, CYCLES[version]), "n1", 0, 4e9)
    assert (units, line.message) == (["pacemaker.service", "san.service"], CYCLES[version][0])


def test_a_cycle_of_stops_keeps_nothing_from_starting(tmp_path):
    store = load_messages(tmp_path, [message.replace("/start", "/stop") for message in CYCLES["one line"]])
    assert find_cycle(store, "n1", 0, 4e9) is None
