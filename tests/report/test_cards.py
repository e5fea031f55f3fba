"""What the page says of slow steps, and of what was not checked."""

from pcmklog.report import facts
from pcmklog.report.sequences import timing

AT = "2026-11-22T07:{:02d}:00.000Z"


def test_checks_that_lack_the_same_are_one_line():
    rows = [{"code": code, "node": node, "reason": "no lines"} for code, node in (("FEN601", None), ("FEN602", None))]
    rows.append({"code": "ORD101", "node": "node1", "reason": "no log"})
    assert facts.group_skipped_rules({"not_checked": rows}) == [
        ("no lines", "all nodes", ["FEN601", "FEN602"]),
        ("no log", "node1", ["ORD101"]),
    ]


def test_step_is_late_only_beside_steps_that_followed_the_same():
    """After a step that was done twice the next one comes sooner than after one that was done once."""

    def start(node, *steps):
        return {"node": node, "kind": "startup", "steps": [{"step": name, "at": AT.format(at)} for name, at in steps]}

    twice = (("waits", 0), ("waits", 20), ("joined", 21))
    found = timing.list_timed_sequences(
        {"sequences": [start("node1", *twice), start("node2", *twice), start("node3", *twice[::2])]}
    )
    assert [each.strides[-1].long for each in found] == [False, False, False]
    assert [each.strides[-1].usual for each in found] == [60.0, 60.0, None]


def test_step_is_slow_only_if_it_also_came_later_than_in_all_others():
    def start(waits, joined):
        steps = [{"step": "waits", "at": AT.format(waits)}, {"step": "joined", "at": AT.format(joined)}]
        return {"kind": "startup", "began": AT.format(0), "steps": steps}

    def list_slow(*others):
        found = timing.list_timed_sequences({"sequences": [start(2, 14), *others]})
        return [walk.strides[-1].long for walk in found]

    assert list_slow(start(2, 4), start(22, 23)) == [False, False, False]
    assert list_slow(start(2, 4), start(2, 3)) == [True, False, False]
