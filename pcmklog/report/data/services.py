"""The services of the cluster as a key of the report: when each was down, and where it runs at the end of the logs."""

from __future__ import annotations

from collections.abc import Sequence

from pcmklog.database.rows import group_rows
from pcmklog.incidents.downtime import merge_outages, split_into_parts
from pcmklog.incidents.evidence import build_evidence_row
from pcmklog.incidents.sentences import describe_length
from pcmklog.model import Section
from pcmklog.state.resources.places import find_places
from pcmklog.store import Row, Store
from pcmklog.words import format_iso, natural

MOST = 500  # services; those that were down longest stand first
SERVICES = """
select * from service where form not in ('fencing', 'connection')
order by coalesce(downtime, 0) desc, resource limit ?
"""
OUTAGES = "select * from outage where form not in ('fencing', 'connection') order by began nulls first, role"


def list_services(store: Store) -> list[Section]:
    """Return the report key `services`, starting with those that were down longest."""
    outages: dict[str, list[Section]] = {}
    for row in store.rows(OUTAGES):
        outages.setdefault(row.resource, []).append(serialize_outage(row))
    runs = group_rows(sorted(store.table("resource_run"), key=lambda run: run.since or 0.0), "resource")
    rows = store.rows(SERVICES, MOST)
    proofs = store.evidences([row.event for row in rows], most=1)
    return [
        {
            "resource": row.resource,
            "form": row.form,
            "parent": row.parent,
            "may_run": find_places(store)[row.resource].may_run,
            "nodes": _names(row.nodes),
            "promoted": _names(row.promoted),
            "since": format_iso(row.since),
            "downtime_s": None if row.downtime is None else round(row.downtime, 3),
            "outages": outages.get(row.resource, []),
            "runs": [_describe_run(run) for run in runs[row.resource]],
            "evidence": [build_evidence_row(line) for line in lines[:1]],
        }
        for row, lines in zip(rows, proofs, strict=True)
    ]


def _describe_run(run: Row) -> Section:
    return {
        "node": run.node,
        "role": run.role,
        "since": format_iso(run.since),
        "until": format_iso(run.until),
        "ending": run.ending,
    }


def list_outages(rows: Sequence[Row]) -> list[Section]:
    """Return the outages of an incident: those of its resources, then those of whole groups, with their `members`."""
    groups = (row for row in merge_outages(rows) if len(row.resources) > 1)
    return [*map(serialize_outage, rows), *(serialize_outage(row) | {"members": [*row.resources]} for row in groups)]


def serialize_outage(row: Row) -> Section:
    """Convert a row of the table `outage` to its dictionary in the report."""
    return {
        "resource": row.resource,
        "role": row.role,
        "cause": row.cause,
        "down": format_iso(row.began),
        "down_earliest": format_iso(row.earliest),
        "down_latest": format_iso(row.latest),
        "down_basis": row.basis,
        "down_sign": row.sign,
        "up": format_iso(row.ended),
        "seconds": None if row.seconds is None else round(row.seconds, 3),
        "from": row.source,
        "to": row.target,
        "parts": [part._asdict() for part in split_into_parts(row)],
        "length": describe_length(row),
    }


def _names(names: list[str] | None) -> list[str] | None:
    return None if names is None else sorted(names, key=natural)
