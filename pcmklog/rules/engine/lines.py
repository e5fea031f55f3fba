"""Detect the faults that one log line states: the `[[line]]` entries of the rules' tables.

Most rules compare lines with each other, and a whole log has what they need.  People often copy only the line that
names the fault, and then that line has to be enough.  The `scope` of an entry says in how long an input it counts.

A keyword does not show what a line means.  An entry that has a `subject` in place of a title only quotes its line.
"""

import re
from bisect import bisect_right
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace
from enum import Enum, auto
from itertools import chain
from typing import NamedTuple

from pcmklog.common.text_fit import shorten_at_word
from pcmklog.common.times import measure_gap, unknown_first
from pcmklog.common.windows import EPISODE_GAP_S, LEAD_UP_S
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import SAYS_WHY, Event, Finding
from pcmklog.parsers.resource_names import parse_operation_key
from pcmklog.parsers.user_patterns import compile_pattern
from pcmklog.rules.engine.candidates import Candidate, MergeRule, Origin
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.rules.engine.patterns import ERROR_LEVELS, UNRECOGNISED
from pcmklog.rules.engine.suppress import find_excuse, list_usual_errors
from pcmklog.rules.engine.tables import LineEntry
from pcmklog.rules.engine.titles import add_recovery
from pcmklog.state.disruptions import STABLE_CLUSTER_S, find_disruptions
from pcmklog.state.episodes import REPEAT_COUNT, count_repeats
from pcmklog.store import Store
from pcmklog.words import NOBODY, clock, times

BURST_COUNT_S = 60.0  # the period in which the lines of a burst are counted
MAX_PASTE_LINES = 500  # of a single file that somebody may still have chosen
MAX_QUOTED_CHARS = 160
DETAIL_LINES = 2  # in which a daemon goes on to identify the operation that a message is about
CONFIDENCE, QUOTE_CONFIDENCE = 0.7, 0.5
LEVEL_NOUNS = {**dict.fromkeys(ERROR_LEVELS, "an error"), "warning": "a warning"}
FILES = "select lines from source where role in ('log', 'text') and same_as is null limit 2"


class InputSize(Enum):
    """Whether the input is an excerpt, a paste or a whole log: how deliberately its lines were chosen."""

    EXCERPT = auto()
    PASTE = auto()  # one file of a few screens in which no other detector found a fault
    WHOLE_LOG = auto()


class _Line(NamedTuple):
    """An event that matches an entry, with its fields and the node that it is about."""

    event: Event
    fields: dict[str, str]
    node: str | None


class _Placeholders(dict[str, str]):
    """The values for a title; a field that this wording of the message lacks gets a neutral word."""

    def __missing__(self, _name: str) -> str:
        return "a node"


def classify_input(store: Store, *, has_fault: bool) -> InputSize:
    """Return the size of the input; `has_fault` is whether another detector found a fault in it."""
    if is_excerpt(store):
        return InputSize.EXCERPT
    files = [] if has_fault else store.rows(FILES)
    return InputSize.PASTE if len(files) == 1 and (files[0].lines or 0) <= MAX_PASTE_LINES else InputSize.WHOLE_LOG


def applies_to(entry: LineEntry, size: InputSize) -> bool:
    """Return whether a `[[line]]` entry of a rule applies to an input of this size."""
    return entry.scope == "any" or size is InputSize.EXCERPT or (size is InputSize.PASTE and entry.scope != "excerpt")


def detect_lines(store: Store, entry: LineEntry, events: Sequence[Event], size: InputSize) -> Iterator[Candidate]:
    """Yield a candidate for each episode of matching events; excused events form suppressed candidates."""
    in_paste = size is InputSize.PASTE and entry.scope != "any"
    by_excuse: dict[str, list[_Line]] = {}
    for event in events:
        fields = entry.match(event)
        if fields is None or (in_paste and not _is_rare_error(event)):
            continue
        name = fields.get(entry.node_field)
        node = f"node {name}" if name and name.isdigit() else name or event.node
        excuse = find_excuse(store, entry, event, node, in_paste=in_paste)
        by_excuse.setdefault(excuse, []).append(_Line(event, fields, node))
    for excuse, lines in by_excuse.items():
        split = find_disruptions(store).split_repeats
        parts = (split(series, lambda line: line.event.ts, STABLE_CLUSTER_S) for series in _group_episodes(lines))
        for episode in chain.from_iterable(parts):
            is_sporadic = _largest_burst(episode) < entry.min_burst
            severity = "info" if is_sporadic or _is_routine(store, entry, episode) else _severity(entry, episode)
            merge = MergeRule(
                entry.superseded_by, "fault" if entry.fallback else "", EPISODE_GAP_S, EPISODE_GAP_S, once=is_sporadic
            )
            finding = add_recovery(store, _build_finding(entry, episode, severity), [episode[-1].event])
            if size is not InputSize.WHOLE_LOG:
                finding = _add_resource(store, finding, episode[0].event)
            yield Candidate(finding, Origin.LINE, merge, excuse)


def _add_resource(store: Store, finding: Finding, event: Event) -> Finding:
    """Return a finding on an unnamed operation with its resource, if the next lines have exactly one such operation."""
    if finding.resources or not finding.operation:
        return finding
    following = "\n".join(store.raw_lines(event.source, event.line + 1, event.line + DETAIL_LINES))
    names = set(re.findall(rf"(?<!\S)([\w.-]+)_{re.escape(finding.operation)}_\d+(?!\S)", following))
    if len(names) != 1:
        return finding
    (name,) = names
    return replace(finding, resources=(name,), extra={**finding.extra, "resource": name})


def _is_rare_error(event: Event) -> bool:
    """Return whether it is an error of the catalogue that healthy clusters do not log."""
    return event.level in ERROR_LEVELS and event.kind != UNRECOGNISED and event.kind not in list_usual_errors()


def _group_episodes(lines: Sequence[_Line]) -> Iterator[list[_Line]]:
    """Group the lines about one node that follow each other closely."""
    current: dict[str | None, list[_Line]] = {}
    for line in lines:
        episode = current.get(line.node)
        last = episode[-1].event.ts if episode else None
        if episode and (line.event.ts is None or last is None or line.event.ts - last <= EPISODE_GAP_S):
            episode.append(line)
            continue
        if episode:
            yield episode
        current[line.node] = [line]
    yield from current.values()


def _largest_burst(episode: Sequence[_Line]) -> int:
    """Return the most lines that came in quick succession."""
    stamps = [
        unknown_first(line.event.ts) for line in episode for _ in range(min(count_repeats(line.event), MAX_REPEATS))
    ]
    return max(bisect_right(stamps, since + BURST_COUNT_S) - number for number, since in enumerate(stamps))


def _is_routine(store: Store, entry: LineEntry, episode: Sequence[_Line]) -> bool:
    """Return whether a healthy node logs the same: briefly and for information, or in a context of `info_near`."""
    lasted = measure_gap(episode[0].event.ts, episode[-1].event.ts)
    is_brief = entry.transient and lasted <= LEAD_UP_S
    return all(
        (is_brief and event.level == "info") or any(context.surrounds(store, event) for context in entry.info_near)
        for event, _, _ in episode
    )


def _severity(entry: LineEntry, episode: Sequence[_Line]) -> str | None:
    """Return the severity of the entry; unrecognised lines in which a daemon only warns are no error."""
    only_warnings = all(event.kind == UNRECOGNISED and event.level == "warning" for event, _, _ in episode)
    only_warnings |= entry.only_quotes and not any(event.level in ERROR_LEVELS for event, _, _ in episode)
    return "warning" if only_warnings and entry.severity != "info" else entry.severity


def _build_finding(entry: LineEntry, episode: Sequence[_Line], severity: str | None) -> Finding:
    first, fields, node = episode[0]
    last = episode[-1].event
    words = _Placeholders(
        fields,
        node=first.node or NOBODY,
        time=clock(first.ts),
        text=shorten_quote(first.text),
        by=first.daemon or "A daemon",
        about=node or NOBODY,
    )
    if entry.only_quotes:
        words["level"] = LEVEL_NOUNS.get(first.level, "a message")
    count = _count_repeats([line.event for line in episode])
    operations = [_find_operation(line.fields) for line in episode]
    daemon = entry.daemon.format_map(defaultdict(str, fields, by=first.daemon)).removesuffix(".service")
    pid = fields.get("pid", "")
    variants = (name for name, text in entry.variant_by_text.items() if compile_pattern(text).search(first.text))
    lead, has_quote, rest = entry.title.partition("{text}")
    extra = {name: fields[name] for name in entry.extra if name in fields}
    if entry.says_why:
        extra[SAYS_WHY] = ""
    return Finding(
        None if entry.witness else node,
        f"{entry.title.format_map(words)}{f' ({times(count)})' if count > 1 else ''}.",
        at=first.ts,
        until=last.ts if last.ts != first.ts else None,
        evidence=tuple(line.event.id for line in episode[:MAX_REPEATS]),
        nodes=tuple(dict.fromkeys(name for name in (node, first.node) if name)),
        explanation=entry.why,
        advice=entry.advice,
        severity=severity,
        confidence=QUOTE_CONFIDENCE if entry.only_quotes else CONFIDENCE,
        extra=extra,
        resources=tuple(dict.fromkeys(resource for resource, _ in operations if resource)),
        operation=entry.operation or operations[0][1],
        daemon=daemon,
        pid=int(pid) if pid.isdecimal() and len(pid) < 10 else first.pid if daemon == first.daemon else None,
        variant=next(variants, entry.variant),
        quote=words["text"] if has_quote else "",
        lead=f"{lead.format_map(words).rstrip(' :(')}." if has_quote and lead and rest in ("", ")") else "",
        is_of_line=True,
    )


def _find_operation(fields: dict[str, str]) -> tuple[str, str]:
    """Return the resource and the operation that a line names, in fields of their own or as `vip_start_0`."""
    resource, task = parse_operation_key(fields.get("op_key", ""))
    return fields.get("rsc", resource).strip("'\""), fields.get("task", task).strip("-")


def _count_repeats(events: Sequence[Event]) -> int:
    """Count the lines that begin like the first one: one fault may be logged in several different messages."""
    distinct = {(event.ts, event.text): event for event in events}.values()
    return sum(count_repeats(event) for event in distinct if event.text.split()[:2] == events[0].text.split()[:2])


def shorten_quote(text: str) -> str:
    """Return a message as it stands in a title."""
    text = REPEAT_COUNT.sub("", text).removesuffix("#010").rstrip("!.,: ")
    return shorten_at_word(text, MAX_QUOTED_CHARS)
