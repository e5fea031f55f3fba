"""What an incident did to a database beside its downtime: data that may be lost, and the time without a secondary."""

from collections.abc import Iterator
from math import inf

from pcmklog.common.windows import DATABASE_MONITOR_S
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.observed import PrimaryLost, SecondaryMissing
from pcmklog.incidents.incident import Incident
from pcmklog.state.replication.databases import index_databases
from pcmklog.state.replication.redundancy import list_lone_primaries
from pcmklog.state.replication.takeovers import list_takeovers
from pcmklog.state.resources.tables import index_services
from pcmklog.store import Store

MIN_SOLE_COPY_S = 2.0  # for which a copy of the data has to be the only one before that is reported


def list_database_claims(store: Store, incident: Incident, names: set[str]) -> Iterator[AnyClaim]:
    """Yield the answer on the data of each takeover, and the lost redundancy; `names` are the failed resources."""
    if incident.began is None or all(row.form != "promotable" for row in index_services(store).values()):
        return
    for takeover in (one for one in list_takeovers(store) if one.outage in incident.outages):
        software = index_databases(store)[takeover.outage.resource].software
        replication = software.replication
        support = cite("inferred", takeover.sign.proof if takeover.sign else takeover.outage.began_event)
        yield PrimaryLost(
            takeover=takeover,
            caveat=replication.get("caveat", ""),
            reporter=replication.get("reporter", "the agent"),
            is_described=software.is_database,
            **support,
        )
    names = names | {row.resource for row in incident.outages}
    told: set[str] = set()
    for alone in list_lone_primaries(store):
        is_hit = alone.resource in names or any(
            abs(one.left - alone.since) <= DATABASE_MONITOR_S for one in incident.absences
        )
        is_during = incident.began - DATABASE_MONITOR_S <= alone.since <= (incident.ended or inf) + MIN_SOLE_COPY_S
        is_long = (alone.until or inf) - max(alone.since, incident.began) >= MIN_SOLE_COPY_S
        if is_hit and is_during and is_long and alone.resource not in told:
            told.add(alone.resource)
            yield SecondaryMissing(alone=alone, **cite("inferred", alone.event, alone.since, alone.node))
