"""A process crashed (segmentation fault).

## What it finds
The kernel's `segfault at` and `general protection` lines. Crashes of other programs than the cluster's own are
warnings, and only information where no resource failed around that time. For a program that crashed without effect on
three days, only a failed monitor or a timeout counts. Crashes of one program with at most an hour
between them are one finding. Crashes of three or more programs in one library, at most a minute
apart, are one finding too.

## Why it matters
If a cluster daemon crashes, services or the whole node go down, and the same bug can cause it again.

## What to do
1. [reads] On <node>, get a backtrace of the core file (install the debug symbols first):
   @show-core-dump
2. [changes] Check the change logs of newer versions for a fix, and update the program. If the crash recurs, report the
   bug.
3. [interrupts] If programs crash at random, test the memory of the machine.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import BURST_GAP_S
from pcmklog.model import Event, Finding
from pcmklog.parsers import daemons
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.rules.engine.series import report_series
from pcmklog.state.episodes import group_episodes
from pcmklog.store import Store
from pcmklog.words import clock, times

MANY_PROGRAMS = 3  # two may well misuse the C library each in its own way
CRASH_EPISODE_S = 3600.0  # without a crash of the same program, after which a crash is a new finding
MAX_LOOKUPS = 200
LIBRARY = compile_lazily(r"[\w.+-]+\.so[\d.]*")
OTHER = "The cluster itself is not affected, unless one of its resources needs this program."


@rule("SYS952", "segfault", "error", reads=("kernel.segfault", "kernel.booted"))
def segfault(store: Store) -> Iterator[Finding]:
    """Report segmentation faults: those of many programs in one library, then those of each program on a node."""
    crashes = [event for event in store.events("kernel.segfault") if event.node is not None]
    told: set[int] = set()
    for library, group in _group_by_library(store, crashes):
        told.update(event.id for event in group)
        yield _describe_library(library, group)
    by_program: dict[str, list[Event]] = {}
    for event in crashes:
        if event.id not in told:
            by_program.setdefault(_name_program(event), []).append(event)
    for node, group in (
        episode for events in by_program.values() for episode in group_episodes(events, CRASH_EPISODE_S)
    ):
        program = _name_program(group[0])
        count = f" {times(len(group))}, first" if len(group) > 1 else ""
        ours = _is_ours(program)
        title = f"{program} crashed on {node}{count} at {clock(group[0].ts)} (segmentation fault)."
        yield replace(
            report_series(node, title, group),
            severity=None if ours else "warning",
            explanation="" if ours else OTHER,
            daemon=program,
            pid=next(iter(_list_pids(group)), None),
            other_pids=_list_pids(group)[1:],
        )


def _group_by_library(store: Store, crashes: Sequence[Event]) -> Iterator[tuple[str, Sequence[Event]]]:
    """Yield the bursts in which several programs of a node crashed in the same library."""
    if len({_name_program(event) for event in crashes}) < MANY_PROGRAMS:
        return
    by_library: dict[str, list[Event]] = {}
    for place, event in enumerate(crashes):
        where = event.fields.get("file", "")
        if not where and place < MAX_LOOKUPS:  # the kernel may print the place on a line of its own
            where = "".join(store.raw_lines(event.source, event.line + 1, event.line + 1)).partition("  in ")[2]
        if library := LIBRARY.match(where):
            by_library.setdefault(library[0], []).append(event)
    for name, events in by_library.items():
        for _, group in group_episodes(events, BURST_GAP_S):
            if len({_name_program(event) for event in group}) >= MANY_PROGRAMS:
                yield name, group


def _describe_library(library: str, group: Sequence[Event]) -> Finding:
    first, programs = group[0], {_name_program(event) for event in group}
    began, ended = clock(first.ts), clock(group[-1].ts)
    when = f"at {began}" if began == ended else f"between {began} and {ended}"
    title = f"{len(programs)} programs crashed in {library} on {first.node} {when} ({len(group)} segmentation faults)."
    return replace(
        report_series(first.node, title, group, max_evidence=3 * MAX_REPEATS),
        severity=None if any(map(_is_ours, programs)) else "warning",
        confidence=0.97,  # the kernel names the library for each of the crashes
        extra={"library": library},
        other_pids=_list_pids(group),
        variant="one-library",
    )


def _name_program(event: Event) -> str:
    return event.fields.get("program", "a process")


def _is_ours(program: str) -> bool:
    return daemons.is_needed(program) or program.startswith("pacemaker")


def _list_pids(group: Sequence[Event]) -> tuple[int, ...]:
    return tuple(dict.fromkeys(int(event.fields["pid"]) for event in group[:MAX_LOOKUPS] if event.fields.get("pid")))
