"""Which incident leads, and which outages and fencings an impact reports."""

import pytest

from pcmklog.analyze import load
from pcmklog.incidents.grouping.incidents import order_by_impact
from pcmklog.incidents.incident import Incident
from pcmklog.report.narrative.entries import spell_prose
from pcmklog.state.disruptions import Recovery
from pcmklog.state.fact import UNKNOWN, Fact
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.resources.tables import Outage
from pcmklog.store import Store
from tests.support.shop import CIB, analyze_shop, controller, result, stop, write_shop
from tests.support.timelines import list_rows, read_entries


def make_incident(name, *seconds, recovery=Fact.yes, severity="error"):
    fields = dict.fromkeys(Outage._fields) | {"began": 0.0, "latest": 0.0, "role": "started", "unseen_on": ""}
    outages = tuple(
        Outage(**fields | {"resource": f"r{number}", "ended": length, "seconds": length})
        for number, length in enumerate(seconds)
    )
    return Incident(name, severity, None, None, (), "", "", (), outages, recovery=Recovery(recovery()))


@pytest.mark.parametrize(
    ("incidents", "order"),
    [
        ([make_incident("i1", 60), make_incident("i2", 40, 40)], "i2 i1"),
        ([make_incident("i1", 5), make_incident("i2", 5)], "i1 i2"),
        ([make_incident("i1", recovery=Fact.no), make_incident("i2", 5), make_incident("i3", 90)], "i1 i3 i2"),
        ([make_incident("i1", severity="critical"), make_incident("i2", 5), make_incident("i3", 90)], "i3 i1 i2"),
        ([make_incident("i1", severity="critical"), make_incident("i2", 2, severity="critical")], "i2 i1"),
        ([make_incident("i1", 9, recovery=lambda: UNKNOWN), make_incident("i2", 8, 12)], "i2 i1"),
        ([make_incident("i1", recovery=lambda: UNKNOWN), make_incident("i2", 8)], "i1 i2"),
        ([make_incident("i1", 90), make_incident("i2", None, recovery=lambda: UNKNOWN)], "i2 i1"),
    ],
    ids=["all services count", "equal", "open", "no outage", "critical", "short", "unknown impact", "may be down"],
)
def test_an_incident_that_continues_leads_and_otherwise_the_greatest_impact(incidents, order):
    assert [incident.id for incident in order_by_impact(incidents, [])] == order.split()


def add_resources(*resources):
    return {"n2/cib.xml": CIB.replace("</resources>", f"{''.join(resources)}</resources>")}


def test_the_connection_to_a_remote_node_is_not_a_service(tmp_path):
    files = add_resources('<primitive id="far" class="ocf" provider="pacemaker" type="remote"/>')
    lines = [result(15, "n1", "start", "far"), *stop(100, "n1", "far"), result(150, "n2", "start", "far", 1)]
    entries = read_entries(tmp_path, *lines, more=files)
    assert [text for _, _, text in list_rows(entries, "service-down", "operation-failed")] == ["far failed to start."]


def test_services_that_went_down_a_second_apart_share_a_sentence(tmp_path):
    files = add_resources('<primitive id="mail" class="ocf" provider="heartbeat" type="Dummy"/>')
    lines = [result(15, "n1", "start", "mail")]
    for second, name in ((100, "db"), (101, "mail")):
        lines += [*stop(second, "n1", name), result(105, "n2", "start", name, 1), result(120, "n1", "start", name)]
    (incident,) = analyze_shop(tmp_path, *lines, more=files)["postmortem"]["incidents"]
    assert spell_prose(incident["narrative"]["impact"]).startswith(
        "Resource db was down for 20 seconds and resource mail for 19 seconds on 2026-11-02,"
        " between 10:01:40 and 10:02:00 UTC."
    )


def test_a_request_that_fails_at_once_is_one_row_of_the_fencing_table(tmp_path):
    fencer = "pacemaker-fenced[61]:  notice: "
    failed = (
        "Operation 'reboot' targeting n3 by unknown node for pacemaker-controld.65@n2: No such device | id=4c733d5d"
    )
    lines = [
        controller(100.11, "n2", "Requesting fencing (reboot) of node n3"),
        (100.12, "n1", f"{fencer}{failed}"),
        (100.13, "n2", f"{fencer}Client pacemaker-controld.65 wants to fence (reboot) n3 using any device"),
        (100.14, "n2", f"{fencer}Couldn't find anyone to fence (reboot) n3 using any device"),
        (100.15, "n2", f"{fencer}{failed}"),
    ]
    store = Store()
    load([write_shop(tmp_path, *lines)], store)
    assert [(row.target, row.origin, row.outcome) for row in read_fencings(store)] == [("n3", "n2", "failed")]
