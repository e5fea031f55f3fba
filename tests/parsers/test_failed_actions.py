"""Failed actions in status output: the wordings of all releases are read, and no entry is dropped."""

import pytest

from pcmklog.parsers import status
from tests.support.reports import analyze_briefly

AT = "Wed Jan  7 09:00:00 2026"
HEAD = "Cluster Summary:\n  * Current DC: db2 (version 2.1.2) - partition with quorum\n\n"


def facts(entries, heading="Failed Resource Actions:\n"):
    found = status.find_snapshots(f"{HEAD}{heading}{entries}".splitlines())
    return [fact for snapshot in found for fact in snapshot.facts if fact.subject != "quorum"]


@pytest.mark.parametrize(
    ("entry", "expected"),
    [
        ("    vip_start_0 (node=db1, call=3, rc=1): unknown error", ("start", "failed", "", False)),  # 1.0.0
        (
            "    vip_asyncmon_0 (node=db1, call=0, rc=1, status=complete): unknown error",
            ("monitor", "failed", "", False),
        ),
        (
            f"* vip_stop_0 on db1 'unknown' (-2): call=3, status=Timed Out,\n    last-rc-change='{AT}'",
            ("stop", "timed out", "", True),
        ),
        (  # 2.1.2
            f"  * vip start on db1 returned 'error' because 'Can't bind (x)' at {AT} after 37ms",
            ("start", "failed", "Can't bind (x)", True),
        ),
        (
            f"  * vip 10s-interval monitor on db1 could not be executed (Timed Out) because 'Too slow' at {AT}",
            ("monitor", "timed out", "Too slow", True),
        ),
        (  # 3.0
            f"  * vip probe on db1 returned 'Error occurred' (no address) at {AT} after 1.2s",
            ("probe", "failed", "no address", True),
        ),
        (f"  * vip start on db1 returned 'error' (one\ntwo) at {AT} after 2ms", ("start", "failed", "one two", True)),
    ],
)
def test_the_wording_of_each_release_is_read(entry, expected):
    (fact,) = facts(entry)
    assert (fact.subject, fact.name, fact.node) == ("operation", "vip", "db1")
    assert (fact.action, fact.state, fact.reason, fact.at is not None) == expected


def test_the_fencing_history_of_pacemaker_2_0_2_is_read():
    lines = [
        f"We failed turning off node db1 on behalf of stonith_admin.4 from db2 at {AT}",
        f"This node succeeded reboot node db1 on behalf of stonith_admin.5 from db2 at {AT}",
    ]
    found = [(fact.name, fact.state, fact.node) for snapshot in status.find_snapshots(lines) for fact in snapshot.facts]
    assert found == [("db1", "failed", ""), ("db1", "successful", "")]


KNOWN = "  * vip start on db1 returned 'error'\n"


@pytest.mark.parametrize(
    ("entries", "unread"),
    [
        (f"{KNOWN}  * web went wrong\n  * db too\n", ["web went wrong", "db too"]),
        ("    web_polish_0 at db1: no\n\nAny ideas?\n", ["web_polish_0 at db1: no"]),
        (f"{KNOWN}\n  * RHEL 9\n  * two nodes\nThanks\n", []),
        (f"{KNOWN}Any ideas?\n", []),
        ("\nThere are none now.\n", []),
        ("  (none)\n", []),
        ("  ...\n", []),
    ],
)
def test_an_unknown_entry_is_kept_and_the_text_around_the_output_is_not(entries, unread):
    assert [fact.said for fact in facts(entries) if fact.subject == "unread action"] == unread


def test_an_unknown_entry_is_kept_from_the_line_of_its_heading_and_from_xml():
    assert [fact.said for fact in facts("web went wrong", "Failed actions: ")] == ["web went wrong"]
    xml = ['<crm_mon version="2.0.0"><failures>', '<failure op_key="web_polish_0" node="db1" exitstatus="error"/>']
    assert [fact.said for snapshot in status.find_snapshots(xml) for fact in snapshot.facts] == [
        "web_polish_0 on db1: error"
    ]


def test_unknown_entries_are_quoted_and_block_the_all_clear(tmp_path):
    text = f"{HEAD}Failed Resource Actions:\n  * web went wrong\n\nFailed Fencing Actions:\n  * db1 stayed on\n"
    (tmp_path / "status.txt").write_text(text)
    report = analyze_briefly([tmp_path], jobs=1)
    found = {
        one["code"]: (one["severity"], one["node"], one["title"].rpartition(": ")[2]) for one in report["findings"]
    }
    assert found == {"RSC803": ("error", None, "web went wrong."), "FEN602": ("error", None, "db1 stayed on.")}
    assert report["postmortem"]["mood"] != "healthy"
