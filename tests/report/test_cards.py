"""What the page says of slow steps, and of what was not checked."""

from pcmklog.report import facts

AT = "2026-11-22T07:{:02d}:00.000Z"


def test_checks_that_lack_the_same_are_one_line():
    rows = [{"code": code, "node": node, "reason": "no lines"} for code, node in (("FEN601", None), ("FEN602", None))]
    rows.append({"code": "ORD101", "node": "node1", "reason": "no log"})
    assert facts.group_skipped_rules({"not_checked": rows}) == [
        ("no lines", "all nodes", ["FEN601", "FEN602"]),
        ("no log", "node1", ["ORD101"]),
    ]
