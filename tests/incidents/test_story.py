"""Which entries the timeline of an incident has, on plain values."""

from pcmklog.incidents.story.choose import LOOK_BACK_S, MAX_ENTRIES, choose_entries, find_period

from pcmklog.incidents.grouping import Incident
from pcmklog.incidents.story.entry import StoryEntry

FAULT = 10_000.0


def entry(at, kind, weight=70, sort="", node="n1"):
    return StoryEntry(at, node, kind, None, None, weight, sort)


def incident(began, ended):
    return Incident("i1", "error", began, ended, (), "f1", "f1", ("n1",))


def test_entries_are_in_order_of_time_and_an_act_stands_before_its_effect():
    given = [entry(5, "down"), entry(5, "trigger"), entry(1, "good"), entry(None, "cause"), entry(9, "up")]
    assert [one.kind for one in choose_entries(given)] == ["good", "trigger", "down", "up", "cause"]


def test_a_flood_of_one_sort_crowds_out_neither_the_chain_nor_the_one_command():
    flood = [entry(at, "fault", 90, "RSC803") for at in range(500)]
    chosen = choose_entries([*flood, entry(600, "cause", 120), entry(700, "command", 60)])
    assert len(chosen) == MAX_ENTRIES
    assert [one.kind for one in chosen[-2:]] == ["cause", "command"]


def test_free_room_is_not_filled_with_the_chatter_of_one_program():
    assert len(choose_entries([entry(at, "line", 45, "widgetd") for at in range(50)])) <= 3


def test_an_entry_that_may_not_be_shown_leaves_its_room_to_the_next():
    given = [entry(at, "command", 100 - at) for at in range(MAX_ENTRIES + 1)]
    assert choose_entries(given, lambda one: one.at != 0) == given[1:]


def test_the_period_reaches_back_but_not_into_an_earlier_incident():
    own, links = incident(FAULT, FAULT + 5), [entry(FAULT, "fault"), entry(FAULT + 60, "up")]
    alone = find_period(links, own, [own])
    assert (alone[0], alone[1] >= FAULT + 60) == (FAULT - LOOK_BACK_S, True)
    assert FAULT - 100 < find_period(links, own, [own, incident(FAULT - 200, FAULT - 100)])[0] < FAULT - 90
    assert find_period([entry(None, "cause")], incident(None, None), []) is None
