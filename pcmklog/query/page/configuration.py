"""The CIB for the page: as it was at each incident, the resources that failed, and each change as a diff."""

from collections.abc import Iterator, Sequence

from pcmklog.incidents.incident import Incident
from pcmklog.model import Section
from pcmklog.query.examined import Examined
from pcmklog.query.page.files import make_document
from pcmklog.query.show.cib_listing import describe_fit, find_configuration, list_configuration, list_resource
from pcmklog.state.config.changes import read_changes
from pcmklog.store import Store
from pcmklog.words import format_iso, join_first

MAX_RESOURCES = 6  # of an incident
MAX_CHANGES, MAX_DIFF_LINES = 200, 200
MAX_LISTED_LINES = 20_000  # of all listings, after which no further CIB is read


def list_configurations(done: Examined, incidents: Sequence[str], *, secrets: bool) -> Iterator[Section]:
    """Yield the configuration at the begin of these incidents, or else at the end of the logs."""
    listed: dict[tuple[str, ...], Section] = {}
    told: list[Incident | None] = [one for one in done.incidents if one.id in incidents]
    for incident in told or [None]:
        store, findings = done.find_cluster(incident.root) if incident else (done.store, ())
        if sum(map(len, listed)) > MAX_LISTED_LINES:
            return
        saved = find_configuration(store, incident.began if incident else None)
        if saved is None:
            continue
        listings = {}
        if incident:
            names = [name for one in findings if one.id in incident.findings for name in one.resources]
            names += (outage.resource for outage in incident.outages)
            for name in [*dict.fromkeys(names)][:MAX_RESOURCES]:
                listings[f"Resource {name}"] = list_resource(store, saved.cib, name, secrets=secrets)
        listings["Whole configuration"] = list_configuration(store, saved.cib, secrets=secrets)
        note = " ".join(describe_fit(store, saved))
        for title, lines in listings.items():
            if lines:
                name = f"{title} at {incident.id if incident else 'the end'}"
                document = make_document("listing", name, lines, note=note, incident=incident.id if incident else None)
                first = listed.setdefault(tuple(lines), document)
                yield document if first is document else document | {"same_as": first["name"]}


def list_change_diffs(store: Store, moments: Sequence[float]) -> Iterator[Section]:
    """Yield the changes of the CIB in order of time; of very many, those by hand that are nearest to the moments."""
    changes = read_changes(store)

    def rank(number: int) -> tuple[bool, float]:
        change = changes[number]
        distance = min((abs(change.ts - moment) for moment in moments), default=-change.ts)
        return change.is_of_agent or not change.by_hand, distance

    for number in sorted(sorted(range(len(changes)), key=rank)[:MAX_CHANGES]):
        change, source = changes[number], store.find_source(changes[number].proof.source)
        lines = change.diff
        by = f"Made with {change.tool}" if change.tool else "Made"
        note = f"{by} on {change.node}." if change.node else ""
        if change.command:
            note += f" The command: {change.command}"
        if len(lines) > MAX_DIFF_LINES:
            note = f"Only the first {MAX_DIFF_LINES} of {len(lines):,} lines. {note}"
        yield make_document(
            "change",
            f"Change {number + 1} of {len(changes)}",
            lines[:MAX_DIFF_LINES],
            summary=join_first(change.edits, 2, "; "),
            note=note,
            at=format_iso(change.ts),
            source=f"{source.path}:{source.first_line + change.proof.line - 1}",
        )
