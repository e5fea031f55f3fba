"""What the flags of the quorum device mean, and which node the quorum then depends on."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.model import Line
from pcmklog.parsers import status
from pcmklog.state.membership.device_votes import judge_flags
from pcmklog.state.status.status_facts import Stated

CASES = {
    "healthy": (["A,V,NMW", "A,V,NMW"], "1 Qdevice", 2, []),
    "no vote": (["A,NV,NMW", "A,NV,NMW"], "0 Qdevice (votes 1)", 2, [("voteless", ["n1", "n2"], ("n1", "n2"))]),
    "one is not registered": (["A,V,NMW", "NR"], "1 Qdevice", 2, [("unregistered", ["n2"], ("n1",))]),
    "one does not poll": (["NA,NV,NMW", "A,V,NMW"], "0 Qdevice (votes 1)", 2, [("silent", ["n1"], ("n2",))]),
    "0 votes": (["A,V,NMW", "A,V,NMW"], "0 Qdevice", 2, [("weightless", ["n1", "n2"], ("n1", "n2"))]),
    "master wins": (["A,V,MW", "A,NV,MW"], "1 Qdevice", 2, []),
    "enough nodes": (["A,NV,NMW"] * 4, "0 Qdevice (votes 1)", 3, [("voteless", ["n1", "n2", "n3", "n4"], ())]),
    "quorum is lost": (["A,NV,NMW"], "0 Qdevice (votes 1)", 2, [("voteless", ["n1"], ())]),
}


def list_facts(lines):
    return [fact for snapshot in status.find_snapshots(lines) for fact in snapshot.facts]


@pytest.mark.parametrize(("flags", "device", "needed", "expected"), CASES.values(), ids=CASES)
def test_flags(flags, device, needed, expected):
    rows = (f"0x0000000{n} 1 {own} n{n}" for n, own in enumerate(flags, 1))
    facts = list_facts(["Quorate: Yes", f"Quorum: {needed}", *rows, f"0x00000000 {device}"])
    votes = [Stated(1, *one[1:8], None, "", None, None, Line(1, one.line)) for one in facts if one.subject == "votes"]
    assert [(one.why, [own.node for own in one.members], one.vital) for one in judge_flags(votes)] == expected


def test_the_column_that_pcs_prints_without_any_device_is_no_fault():
    facts = list_facts(["Quorate: Yes", "Quorum: 2", "1 1 NR n1", "2 1 NR n2 (local)"])
    assert {fact.subject for fact in facts}.isdisjoint({"quorum device", "votes"})


@pytest.mark.parametrize(("timer", "states"), [("Yes", ["withheld"]), ("Yes (cast vote)", [])])
def test_a_connected_daemon_may_get_no_vote(timer, states):
    facts = list_facts(["Qdevice-net information", f"Poll timer running:\t{timer}", "State:\t\t\tConnected"])
    assert [fact.state for fact in facts] == states


def test_the_report_names_the_flag_and_the_node_that_must_not_fail(tmp_path):
    rows = "Quorate: Yes\nQuorum: 2\n1 1 A,V,NMW n1 (local)\n2 1 NR n2\n0 1 Qdevice\n"
    (tmp_path / "quorum.txt").write_text(rows)
    report = analyze([tmp_path / "quorum.txt"], jobs=1, page=False)
    assert [one["node"] for one in report["findings"]] == ["n2"]
    assert "to register. The loss of n1 would now cause a loss of quorum" in str(report["incidents"])
