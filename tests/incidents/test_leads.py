"""How leads are ranked, on plain values."""

from pcmklog.incidents.comparisons.changes.background import group_unit_changes
from pcmklog.incidents.comparisons.differs import compare_addresses
from pcmklog.incidents.comparisons.focus import Focus, Moment, focus_on_span
from pcmklog.incidents.comparisons.lead import Lead, rank_leads
from pcmklog.model import Line
from pcmklog.state.host.boots.units import UnitChange
from pcmklog.state.host.logs.lines import LogLine

FAULT = 100_000.0


def logged(message, program="widgetd", node="n1"):
    return LogLine(FAULT, node, "messages", Line(1, 1), program, None, "", message)


def test_what_came_just_before_a_fault_on_its_node_is_nearest():
    focus = Focus((Moment(FAULT - 20, FAULT, "n1"),), FAULT + 60)
    places = [(-10, "n1"), (-30, "n1"), (-10, "n9"), (-600, "n1"), (10, "n1"), (-86400, "n1")]
    nearness = [focus.rate_nearness(FAULT + by, node) for by, node in places]
    assert nearness == sorted(set(nearness), reverse=True)
    assert (nearness[0], nearness[-1]) == (1, 0)


def test_the_middle_of_a_span_is_nearest_and_its_end_still_counts():
    focus = focus_on_span(FAULT - 600, FAULT + 600)
    assert focus.rate_nearness(FAULT) > focus.rate_nearness(FAULT + 500) > focus.rate_nearness(FAULT + 700)


def test_many_of_one_sort_give_way_to_another_sort():
    leads = [*(Lead(number, 6, number, sort="chatter") for number in range(20)), Lead("other", 5, sort="other")]
    assert [lead.subject for lead in rank_leads(leads, 4.5)] == [0, 1, "other", 2]


def test_units_that_stop_together_share_an_entry_without_those_of_the_base_system():
    steps = [
        (0, "cache", "stopping"), (0, "systemd-user-sessions", "stopped"), (1, "queue", "stopped"),
        (1, "slow", "stopping"), (5, "cache", "stopped"), (6, "cache", "started"), (60, "queue", "failed"),
    ]  # fmt: skip
    found = group_unit_changes(UnitChange(at, "n1", f"{name}.service", "", how, Line(1, 1)) for at, name, how in steps)
    assert [(first.ts, units.names, units.action) for first, units in found] == [
        (0, ("cache.service", "queue.service"), "stopped"),
        (1, ("slow.service",), "stopping"),
        (60, ("queue.service",), "failed"),
    ]


def test_another_address_than_at_the_last_startup_is_new_unless_it_varied_then_too():
    before = [logged("bound to 10.0.0.2"), logged("peer 10.0.0.1"), logged("peer 10.0.0.3"), logged("gw 10.0.0.9")]
    now = [logged("bound to 127.0.0.2"), logged("peer 10.0.0.4"), logged("gw 10.0.0.9"), logged("dns 10.0.0.8")]
    found = [(new.line.message, new.old_addresses) for new in compare_addresses(now, before)]
    assert found == [("bound to 127.0.0.2", ("10.0.0.2",))]
