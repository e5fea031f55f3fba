"""What the page says of a node in a few words, and of what was not checked."""

from pcmklog.report import facts
from pcmklog.report.html import node_cards
from pcmklog.report.sequences import timing

AT = "2026-11-22T07:{:02d}:00.000Z"


def life(lane, how, minute):
    return {"node": "node1", "lane": lane, "how": how, "began": AT.format(minute)}


def stop(outcome):
    return {"node": "node1", "kind": "shutdown", "outcome": outcome, "ended": AT.format(9)}


def state(**report):
    (card,) = node_cards.list_node_cards({"nodes": [{"name": "node1"}], **report})
    return card.state, card.mood, card.told


def test_node_that_stopped_in_order_is_stopped_though_a_daemon_was_killed_before():
    lives = [life("attrd", "killed", 1), life("attrd", "stopped", 2), life("corosync", "stopped", 0)]
    assert state(timeline=lives, sequences=[stop("complete")]) == ("stopped", "quiet", ())


def test_node_whose_stop_does_not_end_is_not_said_to_run_well():
    lives = [life("pacemakerd", "running", 0), life("crmd", "stopped", 0)]
    report = {"timeline": lives, "sequences": [stop("incomplete")]}
    grave = [{"code": "ORD108", "severity": "error", "node": "node1"}]
    assert state(**report, findings=grave) == ("shutdown not finished", "bad", ())
    assert state(**report) == ("shutdown not finished", "quiet", ())


def test_node_that_was_lost_often_is_told_in_one_sentence_and_that_it_runs():
    lost = [{"node": "node1", "kind": "failover", "began": AT.format(minute)} for minute in (1, 2, 3)]
    told = ("lost 3 times from 07:01:00 to 07:03:00",)
    assert state(timeline=[life("corosync", "running", 0)], operations=lost) == (
        "lost, running at the end",
        "bad",
        told,
    )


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


def test_node_that_was_fenced_after_its_last_line_is_not_said_to_run():
    node = {"name": "node1", "span": [AT.format(0), AT.format(3)]}
    fenced = {"target": "node1", "outcome": "succeeded", "ended": AT.format(5)}
    report = {"nodes": [node], "timeline": [life("corosync", "running", 0)]}
    (card,) = node_cards.list_node_cards({**report, "fencing": [fenced]})
    assert (card.state, card.told) == ("fenced", ("fenced at 07:05:00",))
    (card,) = node_cards.list_node_cards({**report, "fencing": [{**fenced, "ended": AT.format(2)}]})
    assert card.state == "fenced, running at the end"


def test_step_is_slow_only_if_it_also_came_later_than_in_all_others():
    def start(waits, joined):
        steps = [{"step": "waits", "at": AT.format(waits)}, {"step": "joined", "at": AT.format(joined)}]
        return {"kind": "startup", "began": AT.format(0), "steps": steps}

    def list_slow(*others):
        found = timing.list_timed_sequences({"sequences": [start(2, 14), *others]})
        return [walk.strides[-1].long for walk in found]

    assert list_slow(start(2, 4), start(22, 23)) == [False, False, False]
    assert list_slow(start(2, 4), start(2, 3)) == [True, False, False]
