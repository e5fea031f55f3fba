"""What shows the state of each copy of a database: attributes, and lines of the service, as its file describes them."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from math import inf
from typing import TYPE_CHECKING

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import DIRECT_COMMAND_S
from pcmklog.ingest.time.raw_lines import find_chunks
from pcmklog.parsers.software.facts import Software, Table, find_software
from pcmklog.parsers.user_patterns import compile_pattern, join_patterns
from pcmklog.state.attributes.history import get_time, read_history, read_whole_history
from pcmklog.state.attributes.refusals import list_permitted_writes
from pcmklog.state.attributes.witnesses import Assignment, read_agent_reports
from pcmklog.state.host.logs.search import Hit, get_chunks, search_system_logs, search_text
from pcmklog.state.host.logs.service_logs import find_service_logs
from pcmklog.state.replication.copy_sign import CopySign, Shown
from pcmklog.state.replication.databases import index_databases
from pcmklog.state.resources.tables import IN_PLACE, list_outages
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Store, once

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Resource

FOLLOWING = ("sync", "async")
MAX_TAKEOVERS = 5  # the latest, for which a CIB is read
TAKEOVER_SEARCH_S = 3600.0
"""System logs are searched for so long before each of these takeovers and before the end; a service's own log whole."""
RETOLD = compile_lazily(r"\b(?:pacemaker-(?:schedulerd|based)|pengine|cib)(?: *\[\d+\]|:)")
"""The daemons that repeat the reason of an old failure, also of one on another node."""


@once
def index_signs(store: Store) -> Mapping[str, Sequence[CopySign]]:
    """Return the signs of each database in order of time."""
    return {
        name: sorted(_read_signs(store, one), key=lambda sign: sign.ts) for name, one in index_databases(store).items()
    }


def list_described_signs(store: Store, database: Resource, losses: Sequence[float]) -> list[CopySign]:
    """Return the signs that its file describes, in order of time; `losses` are when it lost its primary."""
    times = losses[-MAX_TAKEOVERS:]
    known, key = _get_described_signs(store), (database.id, *times)
    if key not in known:
        entries = [one for one in database.software.replication.get("sign", ()) if "attribute" in one]
        stated = _read_attributes(store, database, entries, times) if entries else ()
        known[key] = sorted([*stated, *_read_lines(store, database, times)], key=lambda sign: sign.ts)
    return known[key]


@once
def _get_described_signs(_store: Store) -> dict[tuple[object, ...], list[CopySign]]:
    return {}


def _read_signs(store: Store, database: Resource) -> Iterator[CopySign]:
    if database.software.provides == "hana":
        from pcmklog.state.hana.copies import list_hana_signs  # noqa: PLC0415 - only HANA needs its model

        yield from list_hana_signs(store, database)
    own = (row for row in list_outages(store) if (row.resource, row.role) == (database.id, "promoted"))
    losses = [row.latest for row in own if row.cause not in IN_PLACE]
    yield from list_described_signs(store, database, losses)


def _read_lines(store: Store, database: Resource, times: Sequence[float]) -> Iterator[CopySign]:
    services = [_name_service(one.software) for one in index_databases(store).values()]
    meanings: dict[str, list[Shown]] = {}
    for entry in database.software.replication.get("sign", ()):
        for text in entry.get("lines", ()):
            meanings.setdefault(text, []).append(entry["shows"])
    if meanings and services.count(_name_service(database.software)) == 1:  # a line does not name its resource
        for hit in _search_lines(store, database.software, meanings, times):
            if (texts := [one for one in meanings if one in hit.text]) and hit.node:
                quote = hit.text[min(map(hit.text.index, texts)) :].strip()
                whole = (one for one in texts if not any(one in other for other in texts if other != one))
                shown = dict.fromkeys(shows for text in whole for shows in meanings[text])
                yield from (CopySign(hit.ts, hit.node, shows, hit.proof, quote) for shows in shown)


def _name_service(software: Software) -> str:
    return software.service or software.name


def _read_attributes(
    store: Store, database: Resource, entries: Sequence[Table], times: Sequence[float]
) -> Iterator[CopySign]:
    names = join_patterns([one["attribute"] for one in entries])
    history = read_whole_history(store, names, times)
    others = tuple(f"{name}-" for name in index_databases(store) if not database.id.startswith(name))
    logged = {one.proof for one in read_history(store, names).changes}
    end = find_coverage(store).find_end()
    reports = read_agent_reports(store)
    reported = {report.proof for report in reports}
    for change in (one for one in (*reports, *history.changes) if one.node and not one.name.startswith(others)):
        own = (one for one in entries if compile_pattern(one["attribute"]).fullmatch(change.name))
        if entry := next((one for one in own if compile_pattern(one.get("value", ".*")).fullmatch(change.value)), None):
            at = end if get_time(change) == inf else get_time(change)
            if at is None:  # without dated logs, there is no run of the database to which the sign could apply
                continue
            quote = f"{change.name} {change.value}"
            sign = CopySign(at, change.node, entry["shows"], change.proof, quote, is_stated=True)
            if change.proof in reported:
                yield sign._replace(is_reported=True)
            elif sign.shows not in FOLLOWING or not _was_typed(store, change):
                yield sign._replace(is_late=change.proof not in logged)


def _was_typed(store: Store, change: Assignment) -> bool:
    """Return whether a person set a value, so that it says nothing about the copy."""
    same = (wanted for wanted, _ in list_permitted_writes(store) if wanted.name == change.name)
    return any(-1 <= get_time(change) - get_time(wanted) <= DIRECT_COMMAND_S for wanted in same)


def _search_lines(store: Store, software: Software, texts: Iterable[str], times: Sequence[float]) -> Iterator[Hit]:
    marks, ends = [text.encode() for text in texts], filter(None, (*times, find_coverage(store).find_end()))
    chunks = {
        (one.source, one.first_line): one for at in ends for one in find_chunks(store, at - TAKEOVER_SEARCH_S, at)
    }
    yield from (hit for hit in search_system_logs(store, chunks.values(), marks) if not RETOLD.search(hit.text))
    for log in find_service_logs(store):
        if _name_service(find_software(log.program)) == _name_service(software):
            yield from search_text(store, log.source, get_chunks(store, log.source.id), marks)
