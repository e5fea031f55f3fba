"""Fill the tables behind the SQL views `service_outages` and `outages`, with the same rows as the reports have."""

from collections.abc import Sequence

from pcmklog.incidents.impact.stops import ServiceOutage, find_stops, list_incident_outages, list_other_outages
from pcmklog.incidents.incident import Incident
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.report.narrative.lengths import measure_outage
from pcmklog.store import Store

TABLES = {
    "service_outage": {
        "service": "varchar", "resource": "varchar", "role": "varchar", "occasion": "varchar", "incident": "varchar",
        "began": "double", "ended": "double", "min_seconds": "double", "max_seconds": "double",
    },
    "outage_owner": {"resource": "varchar", "role": "varchar", "began": "double", "incident": "varchar"},
}  # fmt: skip


def write_outage_tables(store: Store, reports: Sequence[IncidentReport], clusters: Sequence[Store] = ()) -> None:
    """Replace both tables.  `clusters` has the store of each, if there are several."""
    outages = [*list_incident_outages(reports)]
    for cluster in clusters or [store]:
        outages += list_other_outages(find_stops(cluster, reports))
    outages.sort(key=lambda row: row.outage.began)
    _replace_table(store, "service_outage", [_make_row(row) for row in outages if not row.outage.is_partial])
    _replace_table(store, "outage_owner", [row for report in reports for row in _list_owned(report.incident)])


def _make_row(row: ServiceOutage) -> tuple[object, ...]:
    outage = row.outage
    names = outage.service, outage.resource, outage.role, row.occasion, row.incident
    return *names, outage.began, outage.ended, *measure_outage(outage)


def _list_owned(incident: Incident) -> list[tuple[object, ...]]:
    return [(outage.resource, outage.role, outage.began, incident.id) for outage in incident.outages]


def _replace_table(store: Store, name: str, rows: Sequence[tuple[object, ...]]) -> None:
    columns = TABLES[name]
    store.drop(name)
    store.execute(f"create table {name} ({', '.join(f'{column} {kind}' for column, kind in columns.items())})")
    if rows:
        store.insert(name, dict(zip(columns, zip(*rows, strict=True), strict=True)))
