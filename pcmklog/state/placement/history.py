"""The CIBs in a bundle by time: the inputs of the scheduler and the copies of cib.xml.  Each is parsed on demand."""

from functools import lru_cache, partial
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.times import is_at_or_after, unknown_first
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.once import once_per_bundle
from pcmklog.ingest.files.cib_text import read_cib_text, take_tree
from pcmklog.model import INCOMPLETE_CIB, UNREAD_CIB, Event, PcmklogError
from pcmklog.parsers.pasted import cib as cib_text
from pcmklog.store import Query, Row, Store, once
from pcmklog.words import natural

if TYPE_CHECKING:
    from collections.abc import Callable

    from pcmklog.parsers.cib.model import Cib
    from pcmklog.state.placement.explain import Placement

SCHEDULER_INPUT, CIB_FILE = "scheduler input", "cib.xml"
MAX_CACHED = 16
MAX_LINES = 100_000  # of a CIB that are searched for a rule
INPUTS = Query(
    requires="setting:cib.xml | setting:scheduler input",
    sql="""
select s.id, s.path, s.node, s.mtime, any_value(i.file) as kind,
  try_cast(any_value(i.value) filter (i.path in ('execution_date', 'cib.execution-date')) as double) as executed,
  coalesce(try_cast(any_value(i.value) filter (i.path = 'cib.admin_epoch') as bigint), 0) as admin,
  coalesce(try_cast(any_value(i.value) filter (i.path = 'cib.epoch') as bigint), 0) as epoch,
  coalesce(try_cast(any_value(i.value) filter (i.path = 'cib.num_updates') as bigint), 0) as updates,
  bool_or(i.file = 'scheduler input' or i.path = 'node_state[0].id') as has_status,
  (select any_value(c.offset_s) from clock c where c.node = s.node) as offset_s
from setting i join source s on s.id = i.source
where i.file in ('cib.xml', 'scheduler input')
  and (starts_with(i.path, 'cib.') or i.path in ('execution_date', 'node_state[0].id', 'resources.stonith'))
group by s.id, s.path, s.node, s.mtime order by s.id
""",
)
NOTES = Query("select code, path, text from note where code in (?, ?) order by path, text", requires="note")


class Input(NamedTuple):
    """A CIB in the bundle; `kind` is `scheduler input` or `cib.xml`, `version` is (admin_epoch, epoch, num_updates).

    `ts` is on the cluster clock: when the scheduler ran, or else the time of the file.  `is_exact` tells which.
    """

    source: int
    path: str
    node: str | None
    ts: float | None
    version: tuple[int, int, int]
    kind: str
    has_status: bool
    is_exact: bool
    rerun: float | None = None  # by the DC's clock, if `ts` is that of a later run on the same input


@once_per_bundle
def list_inputs(store: Store) -> tuple[Input, ...]:
    """Return the CIBs of a bundle, oldest first: scheduler inputs by time, then the copies of cib.xml by version."""
    found = []
    for row in store.rows(INPUTS):
        ts = row.executed or row.mtime
        ts = ts - (row.offset_s or 0) if ts else None
        version = row.admin, row.epoch, row.updates
        found.append(Input(row.id, row.path, row.node, ts, version, row.kind, row.has_status, bool(row.executed)))
    inputs = sorted((each for each in found if each.kind != CIB_FILE), key=_make_sort_key)
    if inputs and (rerun := _find_timed_stop(store, inputs[-1])):
        inputs[-1] = inputs[-1]._replace(ts=rerun.ts, rerun=rerun.logged)
    copies = sorted((each for each in found if each.kind == CIB_FILE), key=lambda e: (e.has_status, e.version))
    return (*inputs, *copies)


def _find_timed_stop(store: Store, last: Input) -> Event | None:
    """Return the later run on the last input in which a rule on dates stopped a resource.

    The scheduler does not save an unchanged input again, so its file has the time of the first run.
    """
    if last.ts is None or not last.is_exact or not store.has("resource.stop_planned"):
        return None
    stops = (event.ts for event in store.events("resource.stop_planned") if event.ts)
    stop = next((ts for ts in stops if ts >= last.ts - SAME_MOMENT_S), last.ts)
    if stop <= last.ts + SAME_MOMENT_S:
        return None
    run = next((event for event in store.events("transition.calculated") if is_at_or_after(event.ts, stop)), None)
    name = last.path.rpartition("/")[2].partition(".")[0]
    if run is None or run.node != last.node or f"/{name}." not in run.fields.get("path", ""):
        return None
    return run if any("<date_expression" in line for line in store.raw_lines(last.source, 1, MAX_LINES)) else None


def find_input(store: Store, ts: float | None = None) -> Input | None:
    """Return the newest CIB with a status at or before `ts`; without `ts` the newest, if need be one without status.

    One that is known to be unreadable is returned only if there is no other.
    """
    inputs, unread = list_inputs(store), _list_unread(store)
    inputs = tuple(each for each in inputs if each.path not in unread) or inputs
    with_status = [each for each in inputs if each.has_status]
    if ts is not None:
        return max(reversed([each for each in with_status if each.ts and each.ts <= ts]), key=_get_time, default=None)
    # A copy from a node that had left the cluster can be older than the last input; its version shows that.
    last = next((each for each in reversed(with_status) if each.kind == SCHEDULER_INPUT), None)
    if last and with_status[-1].version[:2] < last.version[:2]:
        return last
    return next(reversed(with_status or inputs), None)


def _make_sort_key(one: Input) -> tuple[object, ...]:
    """Order the inputs of one second by their version: pe-input and pe-warn are numbered apart."""
    return unknown_first(one.ts), one.version if one.ts else (), natural(one.path)


def _get_time(each: Input) -> float:
    return unknown_first(each.ts)


@once
def list_cib_notes(store: Store) -> list[Row]:
    """Return the notes on CIBs that could not be read, or not completely."""
    return store.rows(NOTES, UNREAD_CIB, INCOMPLETE_CIB)


@once
def _list_unread(store: Store) -> dict[str, str]:
    return {note.path: note.text for note in list_cib_notes(store) if note.code == UNREAD_CIB}


def map_oversized_cibs(store: Store) -> dict[str, str]:
    """Return by path the notes on the CIBs that were not read because they exceed the size limit."""
    oversized = {source.path for source in store.sources if (source.bytes or 0) > cib_text.MAX_CIB_BYTES}
    return {path: text for path, text in _list_unread(store).items() if path in oversized}


def summarize_oversized_cibs(store: Store) -> str:
    """Return the note on the first CIB that exceeds the size limit; nothing if there is none."""
    return next((f"{path}: {text}" for path, text in map_oversized_cibs(store).items()), "")


def describe_omissions(store: Store, used: Input | None) -> list[str]:
    """Return sentences on the CIBs that could not be read, and on what was left out of the one that is used."""
    path = used.path if used else None
    notes = [(row.path, row.text) for row in list_cib_notes(store) if row.code == UNREAD_CIB or row.path == path]
    if used and (problem := describe_problem(store, used.source)):
        notes.append((used.path, problem))
    return [f"{path}: {text}" for path, text in dict.fromkeys(notes)]


def load_placement(store: Store, source: int) -> Placement | None:
    """Return the placement in one of the inputs; None if its XML is broken or cut.  The last few are cached."""
    return load_placement_at(store, source, _map_reruns(store).get(source))


@once
def _map_reruns(store: Store) -> dict[int, float]:
    return {each.source: each.rerun for each in list_inputs(store) if each.rerun}


def load_placement_at(store: Store, source: int, rerun: float | None) -> Placement | None:
    """Return the placement at the time of a later run, or else at the CIB's own; this needs no events or clocks."""
    loaded = _make_loader(store)(source, rerun)
    return None if isinstance(loaded, str) else loaded


def describe_problem(store: Store, source: int) -> str:
    """Return why one of the inputs cannot be read; nothing if it can."""
    loaded = _make_loader(store)(source, None)
    return loaded if isinstance(loaded, str) else ""


def load_cib(store: Store, source: int) -> Cib | None:
    """Return one of the inputs, parsed; None if its XML is broken or cut."""
    placement = load_placement(store, source)
    return placement.cib if placement else None


def load_latest_cib(store: Store, at: float | None = None) -> Cib | None:
    """Return the CIB that was in force at a time, or else the newest; None if there is none, or its XML is broken."""
    chosen = find_input(store, at) or find_input(store)
    return load_cib(store, chosen.source) if chosen else None


@once
def _make_loader(store: Store) -> Callable[[int, float | None], Placement | str]:
    return lru_cache(MAX_CACHED)(partial(_load, store, {row.id: row for row in store.sources}))


def explain_cib(cib: Cib) -> Placement:
    """Return the placement in a CIB, and load the model of the scheduler only for that."""
    from pcmklog.state.placement.explain import explain  # noqa: PLC0415

    return explain(cib)


def _load(store: Store, sources: dict[int, Row], source: int, rerun: float | None) -> Placement | str:
    """Return the placement in a source, or why there is none."""
    from pcmklog.parsers.cib.document import parse_cib  # noqa: PLC0415 - a bundle without a CIB does not need it

    if problem := _list_unread(store).get(sources[source].path):
        return problem
    try:
        text = take_tree(store, source) or read_cib_text(store, source)
        return explain_cib(parse_cib(text, sources[source].mtime, rerun)) if text else "It has no CIB."
    except PcmklogError as error:
        return str(error)
