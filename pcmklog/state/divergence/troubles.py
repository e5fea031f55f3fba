"""The troubled lines of a start or stop that a good one lacks, whether or not their wording is known."""

from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import OUTPUT_DELAY_S, OVERTAKING_S, REBOOT_S, ROUNDING_S, SAME_MOMENT_S, SYSLOG_START_S
from pcmklog.model import Line
from pcmklog.parsers import daemons
from pcmklog.parsers.inventory.unit_properties import UNIT_NAME
from pcmklog.state.divergence.exits import UNITS, DaemonExit, find_daemon_by_unit, read_exit
from pcmklog.state.divergence.jobs import Blocker, find_blocker, find_cycle, find_late_unit, list_invalid_units
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.state.sequences.attempts import NEXT_LAYER_S, Attempt, map_attempts
from pcmklog.state.sequences.good_runs import index_daemon_ends, list_good_sequences
from pcmklog.state.sequences.record import LONGEST_FAILING_START_S, SequenceRecord
from pcmklog.store import Store
from pcmklog.words import join_in_order

NUMBER = compile_lazily(r"\b(?:0x)?[0-9a-f]{6,}\b|\d+")
UNIT = compile_lazily(
    r"\b(corosync|pacemaker)\.service\b|\b(Corosync) Cluster Engine|\b(Pacemaker) High Availability"
    r"| spawning /\S+/(corosync|pacemaker)d?: "  # systemd 219 logs only the program that it could not execute
)
WITHOUT_DBUS = compile_lazily(r"Could not connect to DBus|(?:execd|controld)\S* is unresponsive")
STACK_UNITS = ("corosync.service", "pacemaker.service")
FAMILIES = ("corosync", "pacemaker", "cman")


class Trouble(NamedTuple):
    """A troubled line by or about a `daemon`.

    If it reports an `end`, so many `repeats` were alike, and the daemon `is_silent` if it logged nothing at all.
    A line about another unit has `values` for the placeholders of its reading.
    """

    line: LogLine
    daemon: str
    end: DaemonExit | None = None
    repeats: int = 1
    is_silent: bool = False
    values: Mapping[str, str] = {}

    @property
    def unit(self) -> str:
        """The service to which its daemon belongs."""
        return daemons.get_family(self.daemon)


def list_troubles(
    store: Store, node: str, attempt: Attempt, failed: float, is_troubled: Callable[[LogLine], bool]
) -> list[Trouble]:
    """Return the ends of daemons and the new troubled lines of an attempt, up to its failure; each kind once."""
    starts = (event.ts for event in store.dated_events("syslog.started", node=node))
    began = attempt.at - SYSLOG_START_S if any(abs(ts - attempt.at) <= ROUNDING_S for ts in starts) else attempt.at
    since, until = began - SAME_MOMENT_S, failed + OUTPUT_DELAY_S
    lines = read_lines(store, node, since, until)
    own = [line for line in lines if line.ts >= int(began) or line.program == "systemd"]
    ends = [*_list_ends(store, node, began, until, own)]
    usual = read_usual_shapes(store, node, attempt)
    seen, found = {*usual}, []
    reports = [mask_numbers(end.line.message) for end in ends]
    for line in (line for line in own if not line.continues):
        if (daemon := _name_daemon(line)) and (shape := mask_numbers(line.message)) not in seen:
            seen.add(shape)
            if not any(report in shape or shape in report for report in reports) and is_troubled(line):
                found.append(Trouble(line, daemon))
    found += (end for end in ends if attempt.kind == "startup" or mask_numbers(end.line.message) not in usual)
    return sorted(found, key=lambda trouble: _place_in_time(trouble, found))


def list_job_troubles(store: Store, node: str, at: float) -> Iterator[Trouble]:
    """Yield the unit for which systemd refused a start at that time, or which was out of order in the boot."""
    blocker = find_blocker(store, node, STACK_UNITS, at - SAME_MOMENT_S, at + OUTPUT_DELAY_S)
    if blocker and not find_daemon_by_unit(blocker.unit):
        yield Trouble(blocker.line, find_daemon_by_unit(blocker.blocked), values=_describe_blocker(blocker))
    starts = (sign.at for sign in map_attempts(store).get(node, ()) if sign.kind == "startup")
    since = max([at - REBOOT_S, *(ts for ts in starts if ts < at - NEXT_LAYER_S)])
    invalid = list_invalid_units(store, node, since, at)
    yield from (Trouble(line, find_daemon_by_unit(unit)) for unit, line in invalid if unit in STACK_UNITS)
    boots = list_boot_spans(store, node, at - ROUNDING_S, at + LONGEST_FAILING_START_S)
    boot = next((boot for boot in boots if boot.is_exact and boot.began <= at), None)
    if cycle := find_cycle(store, node, boot.began if boot else at - SYSLOG_START_S, at + OUTPUT_DELAY_S):
        yield Trouble(cycle[1], "pacemakerd", values={"cycle": join_in_order(cycle[0])})
    elif boot and (late := find_late_unit(store, node, boot)):
        yield Trouble(late[1], "pacemakerd", values={"late": late[0]})


def list_dbus_troubles(store: Store, node: str, since: float, troubles: Sequence[Trouble]) -> Iterator[Trouble]:
    """Yield the unit that kept D-Bus from starting, if a daemon then missed it."""
    missed = next((trouble for trouble in troubles if WITHOUT_DBUS.search(trouble.line.message)), None)
    if missed and (blocker := find_blocker(store, node, ["dbus.service"], since - SAME_MOMENT_S, missed.line.ts)):
        yield Trouble(blocker.line, missed.daemon, values=_describe_blocker(blocker))


def _describe_blocker(blocker: Blocker) -> dict[str, str]:
    """Return the values for the placeholders of a reading."""
    through = f" (through {join_in_order(blocker.through)})" if blocker.through else ""
    values = {"needed": blocker.unit, "through": through, "how": blocker.how}
    return values | ({"is_named": "yes"} if UNIT_NAME.fullmatch(blocker.unit) else {})


def _place_in_time(trouble: Trouble, others: Sequence[Trouble]) -> float:
    """Return the time of a line; an end comes after the errors of its daemon."""
    at = trouble.line.ts
    own = (other.line.ts for other in others if other.line.program == trouble.daemon) if trouble.end else ()
    return max([at, *(ts for ts in own if ts <= at + OVERTAKING_S)])


def mask_numbers(message: str) -> str:
    """Return what is equal in two lines that differ only in their numbers."""
    return NUMBER.sub("0", " ".join(message.split()))


def read_usual_shapes(store: Store, node: str, attempt: Attempt) -> set[str]:
    """Return the masked lines of the last good start or stop of a node, or else of the nearest one of any node."""

    def rank(row: SequenceRecord) -> tuple[bool, bool, float]:
        return not row.has_pacemaker, not (row.node == node and row.began < attempt.at), abs(row.began - attempt.at)

    alike = (row for row in list_good_sequences(store) if row.kind == attempt.kind)
    others = (row for row in alike if row.node != node or not row.began - OUTPUT_DELAY_S <= attempt.at <= row.ended)
    if (good := min(others, key=rank, default=None)) is None:
        return set()
    until = min(good.ended + ROUNDING_S, good.began + LONGEST_FAILING_START_S, good.latest)
    return {mask_numbers(line.message) for line in read_lines(store, good.node, good.began - ROUNDING_S, until)}


def _list_ends(store: Store, node: str, since: float, until: float, lines: Sequence[LogLine]) -> Iterator[Trouble]:
    events = index_daemon_ends(store).between([node], since, until)
    ends = [(event, end) for event in events if (end := read_exit(event))]
    counts = Counter((end.daemon, end.status, end.signal) for _, end in ends)
    speakers = {daemons.get_role(line.program) for line in lines}
    for event, end in ends:
        repeats = counts.pop((end.daemon, end.status, end.signal), 0)
        if daemons.get_family(end.daemon) in FAMILIES and repeats > (1 if end.status == 0 else 0):
            place = Line(event.source, event.line)
            line = LogLine(end.at, node, "", place, event.daemon, event.pid, event.level, event.text)
            yield Trouble(line, end.daemon, end, repeats, daemons.get_role(end.daemon) not in speakers)


def _name_daemon(line: LogLine) -> str:
    """Return the daemon of the stack that wrote a line, or whose unit systemd means."""
    if line.program == "systemd" or line.message.startswith(("corosync.service: ", "pacemaker.service: ")):
        found = UNIT.search(line.message)
        return UNITS[found[found.lastindex or 0].lower()] if found else ""
    return line.program if daemons.get_role(line.program) and daemons.get_family(line.program) in FAMILIES else ""
