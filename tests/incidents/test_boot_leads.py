"""Two boots are compared only as far as both were logged."""

import pytest

from pcmklog.incidents.comparisons.differs import compare_boots
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from tests.support.diagnosis import line
from tests.support.logs import loaded

PACEMAKER = "Started pacemaker.service - Pacemaker High Availability Cluster Manager."
TARGETS = ["Reached target multi-user.target - Multi-User System.", "Reached target Multi-User System."]


def write_boot(second, *messages):
    messages = ("Reached target local-fs.target - Local File Systems.", *messages, "Startup finished in 3.000s.")
    return "".join(line(second, f"systemd[1]: {message}") for message in messages)


def list_differences(folder, first, second):
    log = (
        write_boot(10, *first) + write_boot(600, *second) + line(601, "pacemakerd[9]:  notice: Starting Pacemaker 3.0")
    )
    store = loaded(folder, {"n2/var/log/syslog": log})
    return tuple([*changes] for changes in compare_boots(store, "n2", *list_boot_spans(store, "n2")))


@pytest.mark.parametrize("target", TARGETS)
def test_a_boot_whose_last_lines_are_missing_lacks_no_unit(tmp_path, target):
    assert list_differences(tmp_path / "later", [PACEMAKER, target], []) == ([], [])
    assert list_differences(tmp_path / "earlier", [], [PACEMAKER, target]) == ([], [])


@pytest.mark.parametrize("target", [TARGETS[0], "Reached target rescue.target - Rescue Mode."])
def test_a_boot_that_was_logged_to_its_end_lacks_the_unit(tmp_path, target):
    assert list_differences(tmp_path, [PACEMAKER, TARGETS[0]], [target]) == ([], ["pacemaker.service"])
