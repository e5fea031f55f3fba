"""The timeline for a terminal and a pager: time on the left, a column for each node.

Every row is one line.  Each column begins with a bar that tells what the node was at that moment, by its shape and by
its colour; entries of one millisecond on several nodes share a row.  The stamp that the node itself wrote stands in
brackets where it differs from the cluster clock.

Where the columns would become too narrow to read, the bars of all nodes stand side by side, and behind them what one
node said, under its name.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from datetime import UTC, datetime, timedelta
from functools import lru_cache

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.text_fit import measure_width, pad_to_width, shorten_to_width
from pcmklog.model import DatedFinding, Finding
from pcmklog.query.timeline.entries import CHANGED, ConditionChange, Timeline, TimelineEntry, get_row_time, load_topics
from pcmklog.report.wording import flatten_text, format_count, format_exact_duration
from pcmklog.words import IN_UTC, Zone, day, local

TIME = 12  # 14:03:22.123
NARROWEST = 24  # a message is never cut to less
MIN_COLUMN = 56  # narrower columns would cut most messages before their subject
NODE_TIME = len("[14:03:22.123] ")
LONGEST_NAME = 20  # before what a node said
NOTABLE_PAUSE_S = 60.0  # a longer pause between two rows is printed
CLOSE_UP_S = 120.0  # a shorter timeline needs no closer look
DIFFERS_S = 0.0015  # less is the rounding of a stamp
BARS = {
    "quorate": ("│", "32", "with quorum"),
    "dc": ("┃", "1;32", "with quorum, DC"),
    "inquorate": ("┊", "33", "without quorum"),
    "up": ("╎", "36", "up, quorum not known"),
    "down": ("×", "31", "down"),  # noqa: RUF001 - the sign is meant
    "fencing": ("!", "1;35", "to be fenced"),
    "fenced": ("‡", "1;31", "fenced"),
    "unknown": ("?", "2", "not known"),
}
"""What a node was -> its bar, its colour (SGR) and its words."""
HEAVY = {4: ("warning", "33"), 5: ("error", "31"), 6: ("crit", "1;31"), 7: ("alert", "1;31"), 8: ("emerg", "1;31")}
ERROR = 5
FIRST = 6  # findings that stand above the timeline
TOPICS = {"startup": "32", "shutdown": "36", "membership": "1", "quorum": "1", "fencing": "35", "failure": "31"}
"""What an event is about -> its colour, where its severity has none."""
FINDING = {"critical": "1;31", "error": "31", "warning": "33", "info": "36"}
ANSI = compile_lazily("\x1b\\[[0-9;]*m")
HEAD, QUIET = "1", "2"
Rows = list[TimelineEntry | DatedFinding]


def render(timeline: Timeline, *, colour: bool = False, width: int = 160, brief: bool = False) -> str:
    """Render a timeline as terminal text with a column for each node; `brief` only counts routine events."""
    page = _Page(timeline, colour=colour, width=width, brief=brief)
    return "".join(f"{line}\n" for line in (*page.head(), *page.body(), *page.foot()))


class _Page:
    def __init__(self, timeline: Timeline, *, colour: bool, width: int, brief: bool) -> None:
        self.timeline = timeline
        self.zone = timeline.zone
        self.brief = brief
        self.colour = colour
        self.width = width
        self.cell = (width - TIME) // max(1, len(timeline.nodes)) - 1
        self.time = f"time ({self.zone.name})" if self.zone == IN_UTC else "time"
        self.names = _short(timeline.nodes)
        has_node_times = any(format_node_time(entry, self.zone) for entry in timeline.entries)
        self.listed = self.cell < MIN_COLUMN + NODE_TIME * has_node_times and len(timeline.nodes) > 1
        longest = max((measure_width(name) for name in self.names.values()), default=0)
        self.name = min(LONGEST_NAME, longest)

    def head(self) -> Iterator[str]:
        """What is shown, what the bars mean, whose clock was corrected, and the names of the columns."""
        line = self.timeline
        since = _format_logged_time(line.since, self.zone, is_coarse=line.is_coarse_at(line.since))
        stretch = f"{day(line.since, self.zone)} {since} to {_until(line)} {self.zone.name}"
        yield self._in(shorten_to_width(f"{flatten_text(line.bundle)}, {stretch}", self.width), HEAD)
        seen = {_bar(line.state(node, at)) for node in line.nodes for at in self._moments()}
        legend = [f"{self._in(shape, style)} {words}" for name, (shape, style, words) in BARS.items() if name in seen]
        yield from _filled(legend, self.width)
        for clock in line.clocks:
            if clock.node in line.nodes and (said := _corrected(clock)):
                yield shorten_to_width(f"clock of {flatten_text(clock.node)}: {said}", self.width)
        yield ""
        if self.brief and (grave := _gravest(line.findings)):
            yield from (self._finding(finding.at, finding) for finding in grave)
            if line.until - line.since > CLOSE_UP_S:
                yield self._in(f"{'':{TIME}} Look closer with --around {grave[0].id}.", QUIET)
            yield ""
        if self.listed:
            yield from self._listed_head()
        else:
            names = (pad_to_width(shorten_to_width(name, self.cell), self.cell) for name in self.names.values())
            yield self._in(" ".join((pad_to_width(self.time, TIME), *names)).rstrip(), HEAD)

    def _listed_head(self) -> Iterator[str]:
        """Which bar is whose: a line for each node, from the last to the first, that leads to its bar."""
        count = len(self.names)
        for n, name in reversed([*enumerate(self.names.values())]):
            lead = "  " * n + "┌" + "──" * (count - 1 - n)
            lead = "".join("│" if at % 2 == 0 and at < 2 * n else char for at, char in enumerate(lead))
            yield shorten_to_width(f"{self.time if n == 0 else '':{TIME}} {lead} {self._in(name, HEAD)}", self.width)

    def body(self) -> Iterator[str]:
        """The rows in the order of time, with a line for each new day, and for silences and routine events between."""
        before: float | None = None
        routine: list[tuple[float, Rows]] = []
        for at, rows in (*_together(self.timeline), (self.timeline.until, [])):
            if rows and self.brief and not any(map(_stands_out, rows)):
                routine.append((at, rows))
                continue
            if len(routine) == 1:  # takes no more room than to say so
                yield from self._moment(*routine[0], before)
                before, routine = routine[0][0], []
            said = (
                [format_exact_duration(at - before)]
                if rows and before is not None and at - before > NOTABLE_PAUSE_S
                else []
            )
            said += [format_count(sum(map(_times, routine)), "routine event")] if routine else []
            if said:
                yield self._in(f"{'':{TIME}} … {', '.join(said)}", QUIET)
            if rows:
                yield from self._moment(at, rows, before)
            before, routine = at, []

    def _moment(self, at: float, rows: Rows, before: float | None) -> Iterator[str]:
        """What was at one moment, under its date where that is a new one."""
        if before is None or day(before, self.zone) != day(at, self.zone):
            yield self._in(f"── {day(at, self.zone)}", HEAD)
        if isinstance(rows[0], Finding):
            yield self._finding(at, rows[0])
        elif rows[0].kind == CHANGED:
            yield self._change(at, rows[0])
        else:
            entries = {row.node: row for row in rows if isinstance(row, TimelineEntry)}
            yield from self._list(at, entries) if self.listed else (self._row(at, entries),)

    def foot(self) -> Iterator[str]:
        """What is not shown."""
        line = self.timeline
        events = sum(entry.times for entry in line.entries)
        told = [f"{format_count(events, 'event')}{' (--min-severity notice shows each)' if self.brief else ''}"]
        told += (
            [f"{format_count(line.left_out, 'less important event')} not shown (--min-severity)"]
            if line.left_out
            else []
        )
        told += [f"{format_count(line.timeless, 'event')} without a time not shown"] if line.timeless else []
        yield ""
        yield self._in(shorten_to_width("; ".join(told), self.width), QUIET)

    def _moments(self) -> list[float]:
        return [self.timeline.since, *(entry.ts for entry in self.timeline.entries)]

    def _row(self, at: float, entries: dict[str, TimelineEntry]) -> str:
        cells = []
        for node in self.timeline.nodes:
            shape, style, _ = BARS[_bar(self.timeline.state(node, at))]
            entry = entries.get(node)
            text = shorten_to_width(_said(entry, self.zone), self.cell - 2) if entry else ""
            shown = self._in(text, _style(entry)) if entry else text
            cells.append(f"{self._in(shape, style)} {shown}{' ' * (self.cell - 2 - measure_width(text))}")
        is_coarse = all(entry.is_coarse for entry in entries.values())
        return f"{_format_logged_time(at, self.zone, is_coarse=is_coarse):{TIME}} {' '.join(cells)}".rstrip()

    def _list(self, at: float, entries: dict[str, TimelineEntry]) -> Iterator[str]:
        """A line for each node that said something at that moment."""
        bars = " ".join(self._in(*BARS[_bar(self.timeline.state(node, at))][:2]) for node in self.timeline.nodes)
        left = TIME + 2 * len(self.names) + self.name + 2
        for node, entry in entries.items():
            text = shorten_to_width(_said(entry, self.zone), max(NARROWEST, self.width - left))
            shown = self._in(text, _style(entry))
            name = pad_to_width(shorten_to_width(self.names.get(node, node), self.name), self.name)
            time = _format_logged_time(at, self.zone, is_coarse=entry.is_coarse)
            yield f"{time:{TIME}} {bars} {name} {shown}".rstrip()

    def _finding(self, at: float, finding: Finding) -> str:
        whose = finding.node or ", ".join(finding.nodes) or "cluster"
        text = f"▶ {finding.id} {finding.severity} {finding.code} {whose}: {finding.title}"
        style = FINDING.get(finding.severity or "", "")
        time = _format_logged_time(at, self.zone, is_coarse=self.timeline.is_coarse_at(at))
        return f"{time:{TIME}} {self._in(shorten_to_width(flatten_text(text), self.width - TIME - 1), style)}"

    def _change(self, at: float, entry: TimelineEntry) -> str:
        """Who changed the configuration, and then what, for the end may be cut."""
        text = f"± {entry.node}: configuration changed by {entry.author}: {entry.edits}"
        time = _format_logged_time(at, self.zone, is_coarse=entry.is_coarse)
        return f"{time:{TIME}} {self._in(shorten_to_width(flatten_text(text), self.width - TIME - 1), HEAD)}"

    def _in(self, text: str, style: str) -> str:
        return f"\x1b[{style}m{text}\x1b[0m" if self.colour and style and text else text


def _gravest(findings: Sequence[DatedFinding]) -> list[DatedFinding]:
    """The first findings of the worst severity, but for remarks."""
    worst = next((name for name in ("critical", "error", "warning") if any(f.severity == name for f in findings)), "")
    return [finding for finding in findings if finding.severity == worst][:FIRST]


def _stands_out(row: TimelineEntry | DatedFinding) -> bool:
    """Whether a row is shown by itself where routine events are counted."""
    return isinstance(row, Finding) or row.severity >= ERROR or row.kind == CHANGED or row.kind in load_topics()


def _times(moment: tuple[float, Rows]) -> int:
    return sum(row.times for row in moment[1] if isinstance(row, TimelineEntry))


def _style(entry: TimelineEntry) -> str:
    """The colour of an entry: its severity, else what it is about."""
    return HEAVY[entry.severity][1] if entry.severity in HEAVY else TOPICS.get(load_topics().get(entry.kind, ""), "")


def _short(nodes: tuple[str, ...]) -> dict[str, str]:
    """The names of nodes without their domains, where they are still different."""
    hosts = Counter(node.split(".")[0] for node in nodes)
    short = {node: node.split(".")[0] for node in nodes}
    return {node: flatten_text(short[node] if hosts[short[node]] == 1 and short[node] else node) for node in nodes}


def _filled(parts: list[str], width: int) -> Iterator[str]:
    """The parts in as few lines as they fit into."""
    line = ""
    for part in parts:
        if line and measure_width(ANSI.sub("", f"{line}  {part}")) > width:
            yield line
            line = ""
        line = f"{line}  {part}" if line else part
    yield line


def _together(timeline: Timeline) -> Iterator[tuple[float, Rows]]:
    """Entries and findings in the order of time; entries of one millisecond on different nodes are one row."""
    every: Rows = sorted([*timeline.findings, *timeline.entries], key=get_row_time)
    row: list[TimelineEntry] = []
    for one in every:
        joins = (
            isinstance(one, TimelineEntry) and row and _clock(row[0].ts, timeline.zone) == _clock(one.ts, timeline.zone)
        )
        joins = joins and CHANGED not in (row[0].kind, getattr(one, "kind", ""))  # that has a line for itself
        if not (joins and isinstance(one, TimelineEntry) and one.node not in {entry.node for entry in row}) and row:
            yield row[0].ts, [*row]
            row = []
        if isinstance(one, TimelineEntry):
            row.append(one)
        else:
            yield get_row_time(one), [one]
    if row:
        yield row[0].ts, [*row]


def _bar(state: ConditionChange | None) -> str:
    if state is None:
        return "unknown"
    return "dc" if state.dc and state.condition == "quorate" else state.condition


def _said(entry: TimelineEntry, zone: Zone) -> str:
    """The text of a cell; what matters most stands first, for the end may be cut."""
    parts = [] if (own := format_node_time(entry, zone)) is None else [f"[{own}]"]
    parts += [f"{entry.times}×"] if entry.times > 1 else []  # noqa: RUF001 - the sign is meant
    parts += [f"<{','.join(entry.findings)}>"] if entry.findings else []
    level = f" {HEAVY[entry.severity][0]}" if entry.severity in HEAVY else ""
    return flatten_text(" ".join((*parts, f"{entry.daemon.removeprefix('pacemaker-')}{level}: {entry.text}")))


def format_node_time(entry: TimelineEntry, zone: Zone) -> str | None:
    """Format an entry's time on its node's own clock, `15:03:22.123`; return None if that matches the cluster's."""
    face = entry.logged if entry.face is None else entry.face
    east = (local(entry.ts, zone).utcoffset() or timedelta()).total_seconds()
    behind = (entry.ts + east - face + 43200) % 86400 - 43200
    if abs(behind) < DIFFERS_S or (entry.is_coarse and 0 < behind < 1):
        return None
    stamp = _millis(datetime.fromtimestamp(round(face, 3), UTC))
    return stamp if entry.digits > 0 else stamp[:8]


def _corrected(clock: object) -> str:
    """How far a clock was from the others, in words; empty for one that was right."""
    offset, drift, zone = (getattr(clock, name) or 0.0 for name in ("offset_s", "drift_ppm", "zone_s"))
    said = [f"{abs(offset):.3f} s {'ahead' if offset > 0 else 'behind'}"] if offset else []
    said += [f"drifting {drift / 1000:+.3f} ms a second"] if drift else []
    said += [f"zone UTC{zone / 3600:+.2f} h"] if zone else []
    return ", ".join(said)


def _until(timeline: Timeline) -> str:
    last_day = day(timeline.until, timeline.zone)
    clock = _format_logged_time(timeline.until, timeline.zone, is_coarse=timeline.is_coarse_at(timeline.until))
    return clock if last_day == day(timeline.since, timeline.zone) else f"{last_day} {clock}"


@lru_cache(16)  # each entry is compared with its neighbours
def _clock(ts: float, zone: Zone) -> str:
    return _millis(local(round(ts, 3), zone))


def _format_logged_time(ts: float, zone: Zone, *, is_coarse: bool) -> str:
    """Format a time of day, without a fraction if the logs have only its second."""
    return f"{local(ts, zone):%H:%M:%S}" if is_coarse else _clock(ts, zone)


def _millis(at: datetime) -> str:
    return f"{at:%H:%M:%S}.{at.microsecond // 1000:03}"
