"""Each outage belongs to one incident at most, and two unrelated faults at one time are two incidents."""

import pytest

from pcmklog.incidents.grouping.incidents import History, group_findings
from pcmklog.incidents.grouping.unrelated import FENCING
from pcmklog.rules.engine import causes
from pcmklog.state.dc_activity import DcActivity
from pcmklog.state.disruptions import Disruptions, Harm
from pcmklog.state.resources.tables import Outage
from tests.support.findings import NOON, finding

SHOP = frozenset({"web", "vip"})
TIES = {"web": SHOP, "vip": SHOP, "db": frozenset({"db"})}


def down(resource, began, ended, cause="failed", source="node1", **more):
    times = {"began": NOON + began, "latest": NOON + began, "ended": NOON + ended}
    own = {"resource": resource, "parent": "shop" if resource in SHOP else None, "cause": cause, "source": source}
    return Outage(**dict.fromkeys(Outage._fields) | times | own | {"role": "started"} | more)


def failed(resource, at, node="node1", operation="monitor", **more):
    code = {"monitor": "RSC803", "start": "RSC802"}[operation]
    return finding(code, at, node, resources=(resource,), operation=operation, **more)


def tell(findings, outages, ties=TIES):
    """Return the outages of each incident, in order of time."""
    harms = [
        Harm(row.began, row.began, row.ended, row.ended, resource=row.resource)
        for row in outages
        if row.cause != "stopped"
    ]
    disruptions = Disruptions(harms, DcActivity(sorted(one.ended for one in harms), [one.began for one in harms]))
    linked = causes.link_findings(causes.number_findings(findings), disruptions)
    incidents = group_findings(linked, History(disruptions, outages, load_ties=lambda: ties))
    return [[*one.outages] for one in sorted(incidents, key=lambda one: one.began)]


def test_a_state_that_an_incident_left_behind_takes_no_later_outage():
    first, move = down("db", 0, 10), down("db", 500, 505, "stopped")
    threshold = finding("RSC805", 1.0, until=NOON + 900, resources=("db",))
    assert tell([failed("db", 0), threshold], [first, move]) == [[first]]


@pytest.mark.parametrize("late_s", [45, 600])
def test_a_move_whose_start_fails_late_belongs_to_that_failure_with_its_whole_group(late_s):
    earlier = down("db", -60, -50)
    moved = [down("web", 0, late_s + 10, requested=NOON + 3), down("vip", 1, 3, "stopped")]
    faults = [failed("db", -60), failed("web", late_s, "node2", "start")]
    assert tell(faults, [earlier, *moved]) == [[earlier], moved]


def test_a_move_that_waits_for_the_fencing_of_its_node_belongs_to_that():
    move = down("db", 0, 60, "stopped", stopped=NOON + 1, requested=NOON + 58)
    assert tell([finding("FEN601", 30.0)], [move]) == [[move]]


def test_an_orderly_stop_that_the_loss_of_its_node_cuts_short_belongs_to_that_loss():
    move = down("web", -120, -80, "stopped", source="node2")
    stop = down("web", 0, 28, "node lost", requested=NOON + 25)
    assert tell([finding("MEM407", 23.0), finding("FEN601", 25.0)], [move, stop]) == [[stop]]


@pytest.mark.parametrize("node", ["remote1", "node2"])
def test_a_connection_that_fails_to_start_prolongs_only_the_outages_of_its_node(node):
    link, service = down("remote1", 1, 200), down("db", 0, 210, "stopped", source=node)
    history = History(outages=[service], connections=[link])
    (incident,) = group_findings(causes.number_findings([failed("remote1", 50, operation="start")]), history)
    assert incident.outages == ((service,) if node == "remote1" else ())


LOSS = finding("MEM407"), down("web", 0, 40, "node lost")
FAILED_MOVE = failed("web", 2, "node3", "start"), down("web", 0, 40)


@pytest.mark.parametrize(("fault", "outage"), [LOSS, FAILED_MOVE])
def test_a_service_that_fails_out_of_reach_of_another_fault_is_an_incident_of_its_own(fault, outage):
    own = down("db", 10, 20, source="node2")
    assert tell([fault, failed("db", 10, "node2")], [outage, own]) == [[outage], [own]]


@pytest.mark.parametrize("ties", [{}, dict.fromkeys(TIES, frozenset(TIES))], ids=["unknown", "tied"])
def test_it_is_not_unless_the_configuration_shows_that_the_services_are_independent(ties):
    fault, outage = FAILED_MOVE
    assert len(tell([fault, failed("db", 10, "node2")], [outage, down("db", 10, 20, source="node2")], ties)) == 1


@pytest.mark.parametrize(("variant", "count"), [("", 1), ("stopped-outside", 2)])
def test_two_services_that_end_on_one_node_are_one_incident_unless_one_has_its_own_cause(variant, count):
    faults = [failed("web", 0), failed("db", 10, variant=variant)]
    assert len(tell(faults, [down("web", 0, 40), down("db", 10, 20)])) == count


@pytest.mark.parametrize(("moved", "count"), [(-20, 2), (2, 1)])
def test_a_service_that_has_just_arrived_is_in_reach_only_of_a_fault_from_before_its_move(moved, count):
    outages = [down("db", moved, moved + 3, "stopped", target="node2"), down("db", 10, 20, source="node2")]
    fault, lost = LOSS
    assert len(tell([fault, failed("db", 10, "node2")], sorted([lost, *outages], key=lambda row: row.began))) == count


def test_the_resources_that_one_fault_names_are_stopped_in_turn():
    stops = [down("web", 0, 300, "stopped"), down("db", 15, 290, "stopped", role="promoted")]
    assert tell([finding("RSC810", 0.0, resources=("db", "web"))], stops) == [stops]


@pytest.mark.parametrize(("tied", "incidents"), [({"pdu", FENCING}, 1), ({"pdu"}, 2)])
def test_a_fence_device_that_fails_belongs_to_the_fencing_that_fails(tied, incidents):
    findings = [failed("pdu", 1.0), finding("FEN602", 4.0, "node2")]
    assert len(tell(findings, [down("db", 0, 60, "node lost", "node2")], {"pdu": frozenset(tied)})) == incidents
