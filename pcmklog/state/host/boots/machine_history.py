"""Read the history of a machine from the output of `last -F`, `journalctl --list-boots` and `ipmitool sel elist`."""

from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.time.node_clock import get_clock
from pcmklog.model import Line
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.collected.outputs import CommandOutput, read_outputs
from pcmklog.store import Row, Store, once

LAST = CommandOutput(compile_lazily(r"(?:^|[/!])last[^/!]*$"), b" system boot ")
LAST_ENTRY = compile_lazily(
    r"(?P<user>\S+) +(?P<terminal>system boot|system down|pts/\d+|tty\w+|console) +(?:(?P<origin>\S+) +)?"
    r"(?P<time>[A-Z][a-z]{2} [A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d \d{4}) +(?:- )?(?P<end>crash|still running)?"
)
EVENT_LOG = CommandOutput(compile_lazily(r"sel[_ -]e?list"), b" | Asserted")
EVENT_LOG_ENTRY = compile_lazily(
    r" *[0-9a-f]{1,4} \| (?P<month>\d\d)/(?P<day>\d\d)/(?P<year>(?:\d\d){1,2}) \| (?P<time>\d\d:\d\d:\d\d[^|]*?) \| "
    r"(?P<sensor>[^|]+?) \| (?P<event>[^|]+?) \| Asserted"
)
BOOT_LIST = CommandOutput.named("journalctl(?: no-pager)? list-boots")
JOURNAL_TIME = r"\w+ (\d{4}-\d\d-\d\d \d\d:\d\d:\d\d) [\w+-]+"
BOOT_ENTRY = compile_lazily(rf" *-?\d+ [0-9a-f]{{32}} {JOURNAL_TIME}\W+{JOURNAL_TIME}")


class JournalBoot(NamedTuple):
    """The first and last entry of a boot in a node's journal; the begin of the oldest one may have been deleted."""

    node: str | None
    first: float
    last: float
    is_oldest: bool
    proof: Line


@once
def read_journal_boots(store: Store) -> list[JournalBoot]:
    """Return the boots that the journals had when the bundle was collected."""
    boots: list[JournalBoot] = []
    for source, lines in read_outputs(store, BOOT_LIST):
        clock, before = get_clock(store, source.node), len(boots)
        for number, entry in enumerate(map(BOOT_ENTRY.match, lines), 1):
            if entry and (first := clock.read_time(entry[1])) and (last := clock.read_time(entry[2])):
                boots.append(JournalBoot(source.node, first, last, len(boots) == before, Line(source.id, number)))
    return boots


@once
def read_machine_history(store: Store) -> list[Activity]:
    """Return the boots, shutdowns and logins that are listed, and the events in the log of the BMC."""
    found: list[Activity] = []
    for source, lines in read_outputs(store, LAST):
        found += _parse_last(store, source, lines)
    with_boots = {activity.node for activity in found if activity.subject == "boot"}
    for boot in read_journal_boots(store):
        if not boot.is_oldest and boot.node not in with_boots:
            found.append(Activity(boot.first, boot.node, "boot", "the machine booted", "boot", boot.proof))
    for source, lines in read_outputs(store, EVENT_LOG):
        found += _parse_event_log(store, source, lines)
    return found


def _parse_last(store: Store, source: Row, lines: list[str]) -> Iterator[Activity]:
    """Yield the entries, the oldest first.

    A boot follows a crash if a session before it ended in one, or if the boot before it is listed as still running.
    """
    clock, crashed = get_clock(store, source.node), False
    for number, line in reversed([*enumerate(lines, 1)]):
        entry = LAST_ENTRY.match(line)
        if entry is None or (ts := clock.read_time(entry["time"])) is None:
            continue
        proof = Line(source.id, number)
        if entry["terminal"] == "system boot":
            text = "the machine booted" + "; no shutdown was recorded before" * crashed
            yield Activity(ts, source.node, "boot", text, "boot", proof)
            crashed = False
        elif entry["terminal"] == "system down":
            yield Activity(ts, source.node, "boot", "the machine was shut down", "shutdown", proof)
        else:
            place = f"from {entry['origin']}" if entry["origin"] else f"on {entry['terminal']}"
            yield Activity(ts, source.node, "login", f"{entry['user']} logged in {place}", entry["user"], proof)
        crashed = crashed or entry["end"] is not None


def _parse_event_log(store: Store, source: Row, lines: list[str]) -> Iterator[Activity]:
    clock = get_clock(store, source.node)
    for number, line in enumerate(lines, 1):
        if entry := EVENT_LOG_ENTRY.match(line):
            year = entry["year"] if len(entry["year"]) == 4 else f"20{entry['year']}"
            if (ts := clock.read_time(f"{year}-{entry['month']}-{entry['day']} {entry['time']}")) is not None:
                text = f"the BMC logged, by its own clock: {entry['sensor']}: {entry['event']}"
                yield Activity(ts, source.node, "power", text, entry["sensor"], Line(source.id, number))
