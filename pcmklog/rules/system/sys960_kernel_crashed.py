"""The kernel crashed.

## What it finds
Kernel panics, after which the machine stands still until something resets it, and errors in the kernel after which it
went on without the process that met them (an oops): `BUG: unable to handle`, `kernel BUG at`, `general protection
fault`. The title has the failed expression, the function and the module, as far as they are logged.
A call trace after which the machine started again without a shutdown is reported with lower confidence, and so
are hardware errors (machine checks) and other call traces in an excerpt. A crash dump is dated by the name of its
folder: one from before the logs is only a remark, and one without a date is not taken for the cause of anything.
A panic in the log of a console is dated by its uptime; it is a remark if the node was only lost at other uptimes.

## Why it matters
After a panic the node is gone for the cluster: the others wait for the token and fence it. After an oops locks of the
process are never released, so that file systems, DRBD or DLM may hang until the node restarts.

## What to do
1. [reads: other] Read the call trace on <node>. It shows the module that failed. After a panic it is only on the
   console, in the management board's log, or in a dump of kdump:
   @list-kernel-dumps
2. [asks] Look for a newer kernel or driver that corrects it.
3. [reads] A kernel that kept running after the error is no longer reliable. [goal: work-on-node] <node> runs a freshly
   booted kernel.
"""

from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import BURST_GAP_S
from pcmklog.ingest.files.excerpts import find_record
from pcmklog.model import Event, Finding, Line
from pcmklog.parsers.long_messages import OOPS_ENDS
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.rules.engine.tables import get_advice
from pcmklog.state.disruptions import split_episodes
from pcmklog.state.episodes import fill_in_node
from pcmklog.state.nodes.ends.consoles import Placement, find_crash_dumps, place_last_words
from pcmklog.state.nodes.node_losses import find_node_losses
from pcmklog.state.virtual_time import fill_in_times, get_real_time
from pcmklog.store import Query, Store
from pcmklog.words import clock, times

UNNAMED = "an unnamed node"
ADDRESS = compile_lazily(r"(?:,| at|:| for)? (?:virtual |address:? )*(?:0x)?[0-9a-f]{4,16}(?: \[#\d+\].*)?$")
PANIC = "Kernel panic - not syncing: "
# A trace is the last that a node says before it starts again.
CUT = Query(
    requires="kernel.trace_ended",
    sql="""
select t.id, t.ts, t.node, min(b.id) as boot, min(b.ts) as until
from event t join event b on b.node = t.node and b.id > t.id and b.ts between t.ts and t.ts + 300
  and b.kind in ('kernel.booted', 'system.booted')
where t.kind = 'kernel.trace_ended' and not exists (
  select 1 from event s where s.node = t.node and s.id between t.id - 500 and b.id
    and s.kind in ('system.shutting_down', 'kernel.oops', 'kernel.panicked', 'unit.stopping', 'unit.stopped')
)
group by all order by t.ts, t.id
""",
)
BUILD_FOLDER = compile_lazily(r"(?<=BUG at )/\S*/(?=[^/\s]+/[^/\s]+$)")
FILE_SYSTEMS = ("ocfs2", "gfs2", "gfs", "xfs", "ext3", "ext4", "btrfs")
TRACE_LINES = 20  # after a panic, in which its call trace begins

LINES_BEFORE, LINES_AFTER = 8, 120  # the first line that is an event, in which the rest of an oops is sought
EXPRESSION = compile_lazily(
    r"(?:bug expression: |Assertion failed: |ASSERT\( ?)(?P<text>.{1,100}?)(?:, file: .*| \) .*)?\s*$"
)
FUNCTION = r"(?P<function>[A-Za-z_][\w.]*)\+0x[0-9a-f]+/0x[0-9a-f]+(?: \[(?P<module>\w+)\])?"
POINTER = compile_lazily(
    rf"\b(?:R?IP:?|EIP(?::| is at)|pc :|NIP) +(?:[0-9a-f]{{4}}:)?(?:\[<?[0-9a-f]+>?\] *)*{FUNCTION}"
)
FRAME = compile_lazily(rf"(?<!\? )(?<![\w.]){FUNCTION}")  # `?` marks what is only left over on the stack


@rule(
    "SYS960", "kernel-crashed", "critical",
    reads=("kernel.oops", "kernel.panicked", "kernel.trace_ended", "kernel.booted"),
)  # fmt: skip
def kernel_crashed(store: Store) -> Iterator[Finding]:
    """Report kernel crashes, except a watchdog's panic (SYS955); a node's lines within a minute are one finding."""
    events = store.events("kernel.oops", "kernel.oops_process", "kernel.panicked")
    for node, group in _crashes(store, events):
        panic = next((event for event in group if event.text.startswith(PANIC)), None)
        bugs = [event for event in group if event.kind == "kernel.oops"]
        first = bugs[0] if bugs else panic
        if first is None or (panic and "watchdog" in panic.text.lower()):
            continue
        at = get_real_time(first.ts)
        placed = _place_panic(store, panic) if panic and at is None else Placement(at)
        when = f"about {clock(placed.at)}" if placed.at != at else clock(at)
        is_sysrq = any("sysrq" in event.text.lower() for event in group)
        often = f" ({times(len(bugs))})" if not panic and _count(bugs) > 1 else ""
        proofs = (*(event.id for event in (first, panic or first, *group)), *_list_oops_proofs(store, first))
        place = _read_oops_place(store, first)
        yield Finding(
            node if node != UNNAMED else None,
            f"Kernel {'panic' if panic else 'oops'} on {node} at {when}{often}{_process(group, first)}: "
            f"{_reason(first)}{_describe_place(place)}.",
            at=placed.at,
            evidence=tuple(dict.fromkeys(proofs))[:MAX_REPEATS],
            severity="info" if placed.is_unrelated else None if panic else "error",
            variant="sysrq" if is_sysrq else "panic" if panic and _has_trace(store, panic) else "",
            advice=_advise(place, has_panicked=panic is not None) if bugs and not is_sysrq else "",
            extra=_list_values(place.module, has_panicked=panic is not None),
        )
    for row in {row.node: row for row in store.rows(CUT)}.values():
        yield Finding(
            row.node,
            f"The kernel of {row.node} apparently crashed at {clock(row.ts)}: after a call trace it started again.",
            at=row.ts,
            until=row.until if row.until != row.ts else None,
            evidence=(row.id, row.boot),
            confidence=0.6,
        )


def _crashes(store: Store, events: Iterable[Event]) -> Iterator[tuple[str, Sequence[Event]]]:
    """Group the lines of one crash; those of different crash dumps have no times, but never belong together."""
    dumps = find_crash_dumps(store)
    by_dump: dict[int | None, list[Event]] = {}
    for event in events:
        by_dump.setdefault(event.source if event.source in dumps else None, []).append(event)
    for own in by_dump.values():
        yield from split_episodes(store, fill_in_node(fill_in_times(own), UNNAMED), BURST_GAP_S)


def _place_panic(store: Store, panic: Event) -> Placement:
    onsets = [one.onset for one in find_node_losses(store) if one.node == panic.node and one.onset]
    return place_last_words(store, panic, onsets)


def _has_trace(store: Store, panic: Event) -> bool:
    return any(
        "call trace:" in text.lower() for text in store.raw_lines(panic.source, panic.line, panic.line + TRACE_LINES)
    )


def _list_values(module: str, *, has_panicked: bool) -> dict[str, str]:
    """Return the values for the sentences of the rule.  Only an oops has an `error`, because the kernel survives it."""
    values = {"module": module} if module else {}
    return values if has_panicked else values | {"error": "an internal error (oops)"}


def _count(bugs: Sequence[Event]) -> int:
    """How many there were: the kernel numbers them, `[#2]`."""
    return max((int(event.fields.get("count") or 1) for event in bugs), default=0)


def _process(group: Sequence[Event], first: Event) -> str:
    """In which process it happened: the next line that names one."""
    after = (event for event in group if event.kind == "kernel.oops_process" and event.id > first.id)
    process = next(after, None)
    return f" in process {process.fields['program']}" if process else ""


def _reason(first: Event) -> str:
    """What the kernel says of it, without addresses and error codes."""
    text = ADDRESS.sub("", first.text.removeprefix(PANIC).removeprefix("BUG: ")).rstrip("!. ")
    return BUILD_FOLDER.sub("", text)


def _describe_place(place: OopsPlace) -> str:
    module = place.module and f"the module {place.module}"
    where = " of ".join(filter(None, (place.function, module)))
    return f"{f' ({place.expression})' if place.expression else ''}{f', in {where}' if where else ''}"


def _advise(place: OopsPlace, *, has_panicked: bool) -> str:
    """Return the steps for an oops whose trace need not be fetched; none if the log lacks it."""
    if not (place.module or place.function):
        return ""
    variants = ["oops-in-module" if place.module else "oops-in-kernel"]
    if place.module in FILE_SYSTEMS:
        variants.append("oops-in-file-system")
    if not has_panicked:
        variants.append("oops-survived")
    return "\n".join(get_advice("SYS960", variant) for variant in variants)


class OopsPlace(NamedTuple):
    """The expression that failed, the function that ran, and its module or else the first one on the stack."""

    expression: str = ""
    function: str = ""
    module: str = ""


def _list_oops_proofs(store: Store, first: Event) -> list[int | Line]:
    """Return all lines, as events where they are, of the oops to which an event of an excerpt belongs."""
    record = find_record(store, first.source, first.line)
    if record is None or record.kind != "oops":
        return []
    inside = store.events_where("source = ? and line between ? and ?", record.source, record.first, record.last)
    events = {event.line: event.id for event in inside}
    numbers = (line.first for line in store.whole_lines(record.source) if record.first <= line.first <= record.last)
    return [events.get(number, Line(record.source, number)) for number in numbers]


def _read_oops_place(store: Store, first: Event) -> OopsPlace:
    """Return the place of the oops that begins with an event."""
    since, until = max(first.line - LINES_BEFORE, 1), first.line + LINES_AFTER
    whole = [(line.last, line.text) for line in store.whole_lines(first.source) if since <= line.first <= until]
    lines = whole or [*enumerate(store.raw_lines(first.source, since, until), since)]
    return find_oops_place(
        [text for number, text in lines if number < first.line],
        [text for number, text in lines if number >= first.line],
    )


def find_oops_place(before: Sequence[str], lines: Sequence[str]) -> OopsPlace:
    """Return the place that the lines of an oops name; the expression is logged just `before` them."""
    end = next((at for at, text in enumerate(lines) if OOPS_ENDS.search(text)), len(lines))
    begin = max((at + 1 for at, text in enumerate(before) if OOPS_ENDS.search(text)), default=0)
    expression = next(filter(None, map(EXPRESSION.search, reversed(before[begin:]))), None)
    pointer = next(filter(None, map(POINTER.search, lines[:end])), None)
    frames = (found for found in map(FRAME.search, lines[:end]) if found and found["module"])
    place = pointer or next(frames, None)
    return OopsPlace(
        expression["text"] if expression else "",
        pointer["function"] if pointer else "",
        (place["module"] or "") if place else "",
    )
