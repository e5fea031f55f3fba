"""The outputs of all pasted commands are judged together, and a failed command is never an all-clear."""

import pytest

from pcmklog.state.status.commands import OutputLine, PastedCommand, find_error
from tests.support.reports import analyze_briefly

MEMBERSHIP = """root@oak:~# pvecm status
Cluster information
Name:             shop
Quorate:          Yes
"""
UNITS = """root@oak:~# systemctl show pve-ha-lrm -p Id,ActiveState,UnitFileState
Id=pve-ha-lrm.service
ActiveState=inactive
UnitFileState=disabled
"""
HA_STATUS = """root@oak:~# ha-manager status
quorum OK
master elm (active, Tue Jun  2 12:00:00 2026)
lrm elm (active, Tue Jun  2 12:00:00 2026)
lrm oak (old timestamp - dead?, Mon Jun  1 08:00:00 2026)
"""
GROUP = """[root@oak ~]# crm_mon -1r
Full List of Resources:
  * Resource Group: shop:
    * disk (ocf:heartbeat:Filesystem): Started oak{}
{}* web (ocf:heartbeat:apache): {}
"""
STOPPING = """[root@oak ~]# systemctl status pacemaker
* pacemaker.service - Pacemaker High Availability Cluster Manager
   Active: deactivating (stop-sigterm) since Tue 2026-06-02 12:00:00 UTC; 9min ago
"""
ONLINE = "[root@oak ~]# crm_mon -1\nCurrent DC: oak - partition with quorum\nOnline: [ oak elm ]\n"


@pytest.fixture
def paste(tmp_path):
    def analyze_text(text):
        (tmp_path / "paste.txt").write_text(text)
        return analyze_briefly([tmp_path], jobs=1)

    return analyze_text


def list_faults(report):
    faults = (one for one in report["findings"] if not one["code"].startswith("LOG"))
    return sorted((one["code"], one["variant"] or "") for one in faults)


def log(*lines):
    return "".join(f"2026-06-02T12:{at // 60:02}:{at % 60:02}+00:00 oak {text}\n" for at, text in lines)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("others", "variant", "is_offline"),
    [("", "", True), (MEMBERSHIP, "ha-services-silent", False), (MEMBERSHIP + UNITS, "ha-disabled", False)],
)
def test_a_member_is_not_called_offline(paste, others, variant, is_offline):
    report = paste(others + HA_STATUS)
    assert list_faults(report) == [("MEM414", variant)]
    assert ("oak was offline" in report["verdict"]["summary"]) == is_offline


@pytest.mark.slow
def test_a_shutdown_waits_for_an_unmanaged_member_of_a_group(paste):
    report = paste(GROUP.format("", "    ", "Started oak (unmanaged)") + STOPPING)
    assert list_faults(report) == [("MEM414", "unmanaged"), ("ORD108", "unmanaged-member")]
    assert len(report["incidents"]) == 1


@pytest.mark.slow
@pytest.mark.parametrize(
    "status",
    [
        GROUP.format("", "  ", "Started oak (unmanaged)"),
        GROUP.format(" (unmanaged)", "    ", "Started oak (unmanaged)"),
        GROUP.format(" (unmanaged)", "    ", "Started oak"),
    ],
    ids=["outside the group", "whole group", "first member"],
)
def test_other_unmanaged_resources_do_not_explain_a_shutdown(paste, status):
    assert ("ORD108", "unit-stopping") in list_faults(paste(status + STOPPING))


@pytest.mark.slow
def test_a_blocked_resource_is_reported_as_blocked(paste):
    assert list_faults(paste(GROUP.format("", "    ", "FAILED oak (blocked)"))) == [("RSC803", "state-blocked")]


@pytest.mark.slow
def test_commands_for_a_drbd_resource_that_is_down_are_one_fault(paste):
    report = paste(
        "[root@oak ~]# drbdadm primary shop\n3: Failure: (127) Device minor not allocated\n"
        "[root@oak ~]# drbdadm connect shop\nshop: Failure: (162) Invalid configuration request\nunknown resource\n"
    )
    assert list_faults(report) == [("RSC812", "not-up")]
    assert report["findings"][0]["resources"] == ["shop"]


@pytest.mark.slow
@pytest.mark.parametrize(("later", "mood"), [("", "faulty"), ("[root@oak ~]# pcs widget sync\nDone\n", "healthy")])
def test_a_failed_command_is_no_all_clear_unless_it_then_succeeded(paste, later, mood):
    postmortem = paste(f"{ONLINE}[root@oak ~]# pcs widget sync\nError: the widget is stuck\n{later}")["postmortem"]
    assert postmortem["mood"] == mood
    assert ("the widget is stuck" in postmortem["result"]) == (not later)
    assert bool(postmortem["actions"]) == bool(later)


@pytest.mark.parametrize(
    ("command", "output", "has_failed"),
    [
        ("pcs widget sync", "Error: the widget is stuck", True),
        ("widgetctl up", "Command 'widgetd up' terminated with exit code 3", True),
        ("crm status", "-bash: crm: command not found", True),
        ("pcs widget sync", "Warning: the widget is old", False),
        ("pcs widget sync", "Jun  2 12:00:00 oak widgetd[7]: child exited with status 1", False),
        ("sudo grep -i error /var/log/widget.log", "Error: the widget is stuck", False),
    ],
)
def test_only_a_command_s_own_error_counts(command, output, has_failed):
    assert bool(find_error(PastedCommand("oak", command, [OutputLine(None, output)]))) == has_failed


@pytest.mark.slow
@pytest.mark.parametrize(("at", "number", "is_stalled"), [(200, 5, True), (20, 5, False), (200, 4, False)])
def test_a_postponed_join_that_only_a_much_later_round_completes(paste, at, number, is_stalled):
    controller = "pacemaker-controld[7]:"
    report = paste(
        log(
            (0, f"{controller} warning: Delaying join-4 finalization while transition in progress"),
            (at, f"{controller} notice: Finalizing join-{number} for 1 node (sync'ing CIB from oak)"),
        )
    )
    assert list_faults(report) == [("ORD114", "join-stalled")] * is_stalled
    assert not any(one["suspects"] for one in report["postmortem"]["incidents"])


@pytest.mark.slow
def test_the_earliest_unexplained_error_is_identified_without_a_general_step(paste):
    lines = (1, "pacemaker-controld[7]: error: Gizmo is odd"), (5, "pacemaker-based[8]: crit: Widget is odd")
    postmortem = paste(log(*lines))["postmortem"]
    assert "pacemaker-controld: Gizmo is odd" in postmortem["result"]
    assert postmortem["actions"] == []


@pytest.mark.slow
def test_the_catalog_text_of_the_journal_is_not_quoted(paste):
    catalog = "-- Subject: Unit result\n-- \n-- A unit that has failed reports an error here.\n"
    quoted = paste(log((1, "pacemaker-controld[7]: error: Gizmo is odd")) + catalog)["postmortem"]["paste"]["quoted"]
    assert [row["evidence"]["line"] for row in quoted] == [1]
