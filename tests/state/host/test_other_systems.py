"""What RHEL and SLES log or collect differently from Debian: whole seconds, systemd 219 and supportconfig."""

from math import inf

import pytest

from pcmklog.model import Finding
from pcmklog.rules.engine.causes import number_findings
from pcmklog.state.divergence.troubles import list_troubles
from pcmklog.state.host.boots.unit_order import get_unit_order
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.sequences.attempts import map_attempts
from pcmklog.state.sequences.readiness import is_pacemaker_seen_by_peer
from tests.support.diagnosis import line
from tests.support.logs import loaded

TIMEOUTS = [
    "stopping timed out. Terminating.",
    "stop-sigterm timed out. Skipping SIGKILL.",
    "stop-final-sigterm timed out. Killing.",
    "stop-final-sigterm timed out. Skipping SIGKILL. Entering failed mode.",
]
JOBS = [
    "Reached target Sockets.",
    "Starting Sockets.",
    "Stopped target Timers.",
    "Stopping Timers.",
    "Starting Keys...",
]
NOT_EXECUTED = "Failed at step EXEC spawning /usr/sbin/corosync: Exec format error"
FAILED_START = [
    "Starting Corosync Cluster Engine...",
    NOT_EXECUTED,
    "corosync.service: main process exited, code=exited, status=203/EXEC",
    "Failed to start Corosync Cluster Engine.",
]
PRINTED_UNIT = """#==[ Command ]======================================#
# /bin/systemctl cat 'broker.service'
# /etc/systemd/system/broker.service
[Unit]
Requires=keys.service
"""


@pytest.fixture(scope="module")
def store(tmp_path_factory):
    own = [line(0, f"systemd: {text}", "n1") for text in JOBS]
    own += [line(10, f"systemd: pacemaker.service {text}", "n1") for text in TIMEOUTS]
    own += [line(20, "pacemaker-controld[9]:  info: Group crmd event 2: n2 (node 2 pid 102) is member", "n1")]
    peer = [line(30, f"systemd: {text}", "n2") for text in FAILED_START]
    files = {"n1/var/log/messages": "".join(own), "n2/var/log/messages": "".join(peer), "n1/systemd.txt": PRINTED_UNIT}
    return loaded(tmp_path_factory.mktemp("systems"), files)


def test_a_target_that_systemd_219_announces_is_no_unit_that_starts_or_stops(store):
    assert [change.name for change in read_unit_changes(store, "n1", -inf, inf)] == ["Keys"]


def test_the_stop_timeouts_of_systemd_219_are_recognised(store):
    assert [event.fields["unit"] for event in store.events("unit.timed_out")] == ["pacemaker.service"] * len(TIMEOUTS)


def test_a_program_that_systemd_219_could_not_execute_belongs_to_its_daemon(store):
    attempt = map_attempts(store)["n2"][0]
    troubles = list_troubles(store, "n2", attempt, attempt.at, lambda _line: True)
    assert (NOT_EXECUTED, "corosync") in [(trouble.line.message, trouble.daemon) for trouble in troubles]


def test_the_output_of_systemctl_cat_counts_as_the_unit_file(store):
    assert ("Requires", "keys.service") in get_unit_order(store, "n1").get_dependencies("broker.service")


def test_a_peer_message_in_the_second_of_a_start_does_not_show_an_earlier_pacemaker(store):
    (seen,) = store.events("cpg.member")
    assert not is_pacemaker_seen_by_peer(store, "n2", seen.ts - 20, seen.ts)
    assert is_pacemaker_seen_by_peer(store, "n2", seen.ts - 20, seen.ts + 1)


def test_a_failed_operation_precedes_the_reaction_in_the_same_second():
    reaction = Finding("n1", "db may not restart.", at=5.0, code="RSC802", severity="error")
    failure = Finding("n2", "db failed.", at=5.0, code="RSC802", severity="error", operation="start")
    assert [finding.node for finding in number_findings([reaction, failure])] == ["n2", "n1"]
