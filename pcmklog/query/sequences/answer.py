"""Build the JSON answer of `pcmklog sequences` from an unmasked report.

A *sequence* is one startup or shutdown of a node, and has an id such as `s3`.  The command either lists the sequences,
with who requested each, or compares the steps of one sequence with those of a good one.
"""

import re
from collections.abc import Collection, Sequence
from dataclasses import replace
from fnmatch import fnmatchcase
from functools import partial
from itertools import islice
from math import inf
from typing import TYPE_CHECKING, Any, NamedTuple

from pcmklog.common.windows import ROUNDING_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import make_row
from pcmklog.incidents.failures.fatal_errors import is_troubled
from pcmklog.incidents.findings.evidence import build_evidence_row
from pcmklog.ingest.identity.host_keys import is_same_host
from pcmklog.model import Line, PcmklogError
from pcmklog.query.incident_names import choose_moment, means_incident
from pcmklog.report import facts, use_report_zone, wording
from pcmklog.report.data.paths import list_cited_files, list_short_paths
from pcmklog.report.data.sequences import list_processes
from pcmklog.report.data.step_table.selection import find_table, list_overview
from pcmklog.report.data.step_table.tables import StepTables
from pcmklog.report.data.step_table.types import StepTable
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row
from pcmklog.report.sequences.comparison import ComparisonTable, StepCell, compare_with_good
from pcmklog.report.sequences.listing import list_sequence_entries
from pcmklog.report.sequences.timing import find_longest_wait, list_timed_sequences
from pcmklog.state.divergence.readings import list_near_troubles
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.logged import FOLDER, Command, read_commands
from pcmklog.state.nodes.shutdown_requests import OWN_DECISIONS, SHUTDOWN_REQUEST_S, index_shutdown_requests
from pcmklog.state.sequences.daemon_run import read_runs
from pcmklog.state.sequences.processes import select_run_ids
from pcmklog.state.sequences.record import SequenceRecord, list_sequences
from pcmklog.store import Store, once
from pcmklog.timeline import Wanted
from pcmklog.words import format_iso

if TYPE_CHECKING:
    from pcmklog.query.examined import Examined
    from pcmklog.query.quick_open import SavedAnalysis

SCHEMA = "pcmklog.sequences/1"
MAX_TABLES = 10  # below the list

COMMAND_KINDS = {"startup": "starts_cluster", "shutdown": "stops_cluster"}
UNITS = r"(?i)\b(corosync|pacemaker|cman|openais)"
BRIEF_REQUESTERS = {
    "system.shutting_down": "host shutdown",
    "unit.stopping": "systemd",
    "pacemakerd.lost_messaging": "pacemakerd (lost Corosync)",
    "join.refused": "controller (join refused)",
    **dict.fromkeys(("child.fatal", "child.respawn_inhibited"), "pacemakerd (daemon failed)"),
    "pacemakerd.signalled": "a signal",
    "corosync.stopped_by_signal": "a signal",
    "corosync.stopped_by_admin": "corosync-cfgtool or init script",
}


def ask_sequences(
    done: Examined | SavedAnalysis, report: Report, name: str | None, wanted: Wanted | None = None
) -> dict[str, Any]:
    """Return the list, of all nodes or of the node `name`; or the steps of the sequence with that id.

    A node wins over an id that is written the same.  Raises PcmklogError for any other name.
    """
    entries = list_sequence_entries(list_timed_sequences(report), report)
    rows = {f"s{row.id}": row for row in list_sequences(done.store)}
    nodes = [*dict.fromkeys((*(node["name"] for node in report["nodes"]), *(entry["node"] for entry in entries)))]
    head: dict[str, Any] = {
        "schema": SCHEMA,
        "timezone": done.store.zone.name,
        "display_timezone": report["display_timezone"],
    }
    head["unread"] = facts.describe_incompleteness(report)
    if name and name not in nodes and name.lower() in rows:
        if wanted:
            choice = "--node" if wanted.nodes else "A time range"
            raise PcmklogError(f"{choice} selects from the list, and cannot be used with {name}.")
        return head | _describe_sequence(done, report, rows[name.lower()], entries)
    if name and means_incident(done.store, done.incidents, name):
        wanted = _add_incident(wanted, name)
        name = None
    names = [*filter(None, [name]), *(wanted.nodes if wanted else ())]
    chosen = {node for each in names for node in _resolve_nodes(done.store, each, nodes, len(rows))} or {*nodes}
    return head | _list_sequences(done, report, entries, chosen, wanted)


def _list_sequences(
    done: Examined | SavedAnalysis,
    report: Report,
    entries: Sequence[dict[str, Any]],
    nodes: Collection[str],
    wanted: Wanted | None,
) -> dict[str, Any]:
    """Return the entries and the step tables of some nodes' sequences in the wanted time range."""
    since, until = _resolve_times(done, wanted)

    def is_wanted(node: str, began: str, ended: str | None) -> bool:
        is_too_late = until is not None and began > until
        is_too_early = since is not None and (ended or began) < since
        return node in nodes and not (is_too_late or is_too_early)

    entries = [entry for entry in entries if is_wanted(entry["node"], entry["began"], entry["ended"])]
    tables = StepTables(done.store, done.findings, done.parts)
    records = [*list_sequences(done.store), *tables.attempts]
    records = [row for row in records if is_wanted(row.node, format_iso(row.began) or "", format_iso(row.ended))]
    with use_report_zone(report):
        found = [*islice(list_overview(tables, report, records), MAX_TABLES + 1)]
    listed: dict[str, Any] = {"sequences": add_origins(done.store, entries), "has_more_tables": len(found) > MAX_TABLES}
    return listed | describe_tables(done.store, found[:MAX_TABLES])


def _resolve_times(done: Examined | SavedAnalysis, wanted: Wanted | None) -> tuple[str | None, str | None]:
    if not (wanted and (wanted.since or wanted.until or wanted.around)):
        return None, None
    from pcmklog.query.timeline import resolve_time_range  # noqa: PLC0415 - only a time range needs it

    since, until = resolve_time_range(done.store, done.findings, wanted, done.incidents)
    return format_iso(since), format_iso(until)


def describe_tables(store: Store, tables: Sequence[StepTable]) -> dict[str, Any]:
    """Return the keys `tables` and `short_paths` of an answer."""
    return {"tables": [*tables], "short_paths": [*list_short_paths(store.sources, list_cited_files([*tables]))]}


def describe_sequence(done: Examined | SavedAnalysis, report: Report, name: str) -> dict[str, Any]:
    """Return the steps of the sequence with this id, also if a node has that name."""
    row = next(row for row in list_sequences(done.store) if f"s{row.id}" == name.lower())
    return _describe_sequence(done, report, row, list_sequence_entries(list_timed_sequences(report), report))


def _add_incident(wanted: Wanted | None, name: str) -> Wanted:
    wanted = wanted or Wanted()
    return replace(wanted, around=choose_moment(name, wanted.around))


def _resolve_nodes(store: Store, name: str, nodes: Sequence[str], count: int) -> list[str]:
    """Return the node of a name, or those that fit one with a star."""
    known = {row.host.lower(): row.node for row in store.table("node_alias")} | {node.lower(): node for node in nodes}
    if name.lower() in known:
        return [str(known[name.lower()])]
    if "*" in name and (matches := [node for node in nodes if fnmatchcase(node.lower(), name.lower())]):
        return matches
    if re.fullmatch(r"[sS]\d+", name):
        has = f"s1 to s{count}" if count > 1 else "only s1" if count else "none"
        raise PcmklogError(f"There is no startup or shutdown {name} in this bundle; it has {has}.")
    raise PcmklogError(f"There is no node {name} in this bundle; it has {facts.join_names(nodes) or 'none'}.")


def add_origins(store: Store, entries: Sequence[Row]) -> list[dict[str, Any]]:
    """Return entries with the stack and the releases that ran, and with who asked."""
    rows, runs = {f"s{row.id}": row for row in list_sequences(store)}, {run.id: run for run in read_runs(store)}
    requests = {entry["id"]: _find_request(store, rows[entry["id"]]) for entry in entries if entry["id"]}
    proofs = [*dict.fromkeys(request.proof for request in requests.values() if request)]
    lines = dict(zip(proofs, store.evidences(proofs, most=1), strict=True))
    found = []
    for entry in entries:
        row, request = rows.get(entry["id"]), requests.get(entry["id"])
        corosync = runs.get(row.messaging) if row and row.messaging else None
        origins = {
            "stack": (corosync and corosync.stack) or entry["stack"],
            "corosync": corosync.version if corosync else None,
            "pacemaker": row.version if row and row.has_pacemaker else None,
            "asked_by": request.words if request else None,
            "request": next(map(build_evidence_row, lines[request.proof]), None) if request else None,
        }
        found.append({**entry, **origins})
    return found


def _describe_sequence(
    done: Examined | SavedAnalysis, report: Report, row: SequenceRecord, entries: Sequence[Row]
) -> dict[str, Any]:
    name, by_id = f"s{row.id}", {entry["id"]: entry for entry in entries}
    waterfalls = (incident["waterfall"] for incident in report["postmortem"]["incidents"])
    waterfall = next((chart for chart in waterfalls if chart and chart["failing"]["id"] == name), None)
    tables = StepTables(done.store, done.findings, done.parts)
    good = next((other.name for other in tables.choose_comparisons(row).good), None)
    table = compare_with_good(report, name, good, waterfall)
    with use_report_zone(report):
        step_table = find_table(tables, report, row)
    assert table
    entry, *others = add_origins(done.store, [by_id[walk.sequence["id"]] for walk in table.walks])
    wait = find_longest_wait(table.walks[0])
    return {
        "sequence": entry,
        "good": others[0] if others else None,
        **describe_tables(done.store, [step_table]),
        "steps": [
            {
                "step": step,
                **_describe_cell(cells[0], entry),
                "good": _describe_cell(cells[1], others[0]) if others else None,
            }
            for step, cells in table.rows
        ],
        "divergence": _describe_divergence(done, entry, table),
        "longest_wait": wait._asdict() if wait else None,
        "processes": list_processes(done.store, select_run_ids(done.store, row)),
        "findings": [
            {key: finding[key] for key in ("id", "code", "title")}
            for finding in report["findings"]
            if finding["id"] in entry["findings"]
        ],
    }


def _describe_divergence(done: Examined | SavedAnalysis, entry: Row, table: ComparisonTable) -> dict[str, Any] | None:
    """Return the first troubled line that a good sequence lacks, or else that of the first step which went wrong."""
    store = done.store
    findings = (finding for finding in done.findings if finding.id in entry["findings"] and not finding.resources)
    failure = min(findings, key=lambda finding: finding.at or inf, default=None)
    if failure and (troubles := list_near_troubles(store, failure, partial(is_troubled, store))):
        (lines,) = store.evidences([troubles[0].line.proof], most=1)
        return dict(build_evidence_row(lines[0])) if lines else None
    wrong = (cells[0].row for _, cells in table.rows if cells[0].is_fault)
    return next((step.get("evidence") for step in wrong if step), None)


def _describe_cell(cell: StepCell, sequence: Row) -> dict[str, Any]:
    step = cell.row or {}
    return {
        "at": step.get("at"),
        "seconds": wording.measure_seconds(sequence["began"], step.get("at")),
        "is_coarse": cell.is_coarse,
        "state": "wrong" if cell.mood == "bad" else "done" if step else "unknown",
        "remark": "" if cell.mood == "ok" else cell.words,
        "evidence": step.get("evidence"),
    }


class SequenceRequest(NamedTuple):
    """Who asked, in a few words, and the line that shows it."""

    words: str
    proof: int | Line


def _find_request(store: Store, sequence: SequenceRecord) -> SequenceRequest | None:
    """Return the cluster's own decision, or else a typed command, or else what passed the request on."""
    if sequence.kind == "startup":
        since = max(sequence.earliest, sequence.began - SHUTDOWN_REQUEST_S)
        unit = _index_unit_starts(store).first(sequence.node, since, sequence.began + ROUNDING_S)
        return _find_command(store, sequence) or (SequenceRequest("systemd", unit.id) if unit else None)
    words, events = index_shutdown_requests(store).find_requester(sequence.node, sequence.began)
    if words is None:
        return _find_command(store, sequence)
    kind = store.event(events[0]).kind
    logged = SequenceRequest(BRIEF_REQUESTERS.get(kind, words), events[0])
    return logged if kind in OWN_DECISIONS else _find_command(store, sequence) or logged


def is_aimed_at(command: Command, node: str) -> bool:
    """Return whether a command starts or stops this node: pcs and crmsh can name others, or all."""
    words = command.text.split()
    if "cluster" not in words:
        return command.node == node
    if "--all" in words:
        return True
    # In `pcs cluster stop db1 db2`, the nodes follow the verb after `cluster`.
    named = [word for word in words[words.index("cluster") + 2 :] if not word.startswith("-")]
    return any(is_same_host(node, name) for name in named) if named else command.node == node


def _find_command(store: Store, sequence: SequenceRecord) -> SequenceRequest | None:
    """Return the last logged command that requested a sequence."""
    since, until = sequence.began - SHUTDOWN_REQUEST_S, sequence.began + ROUNDING_S
    for row in reversed(_index_commands(store).between([sequence.kind], since, until)):
        command = row.command
        # A command from before the end of the previous sequence belongs to that one.  Only a restart requests two.
        is_spent = command.ts < sequence.earliest - ROUNDING_S and "restart" not in command.text.split()
        if is_aimed_at(command, sequence.node) and not is_spent:
            where = f"on {command.node}" if command.node not in (None, sequence.node) else ""
            who = f"{command.user} {where}".strip()
            return SequenceRequest(f"{who}: {command.text}" if who else command.text, command.proof)
    return None


@once
def _index_commands(store: Store) -> TimeIndex:
    """Return the commands of all nodes, with the kind of sequence that they ask for in place of a node."""
    commands = (command._replace(text=FOLDER.sub("", command.text)) for command in read_commands(store))
    return TimeIndex(
        make_row(id=number, node=kind, ts=command.ts, command=command)
        for number, command in enumerate(commands)
        for kind, name in COMMAND_KINDS.items()
        if is_command_of_kind(command.text, name)
    )


@once
def _index_unit_starts(store: Store) -> TimeIndex:
    return TimeIndex(store.events_where("kind = 'unit.starting' and regexp_matches(text, ?)", UNITS))
