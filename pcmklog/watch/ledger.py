"""What was reported already: an incident is known again by its findings, across analyses and across restarts.

An analysis of more lines may see the same incident with other findings, another cause or another end.  So it is the
same one if any of its findings is near one that was known, in time and on the same node.

A failure that returns is another incident each time.  It is reported again when the number of times has doubled, or
when its consequences last.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from hashlib import sha256
from math import inf
from pathlib import Path
from time import time
from typing import Any, NamedTuple

from pcmklog.database import atomic_write
from pcmklog.model import SEVERITIES, PcmklogError
from pcmklog.watch.look import Mark, Seen, Told

FORMAT = "pcmklog.watch/1"
NEAR = 30.0  # seconds between findings of the same nodes that are one incident, as `findings.incidents` has it
SAME = 2.0  # seconds by which the time of one finding may differ between analyses
LATER = 300.0  # seconds after which an error in a known incident is worth a word
ERROR = SEVERITIES.index("error")
MOST_MARKS = 60  # of one incident
MOST = 500  # incidents that are remembered
QUIET = 3600.0  # seconds after which a failure that returns is news
WHEN = re.compile(r"\b(?:\d{4}-\d\d-\d\d )?\d\d:\d\d(?::\d\d)?\b|\b\d[\d.,]* (?:ms|s|min|h|d|times)\b")
"""What differs between the titles of two incidents of one kind."""
NEW, REPEATED, UPDATE, RESOLVED = "new", "repeated", "update", "resolved"


class Event(NamedTuple):
    """What there is to report: `what` is new, repeated, update or resolved.

    `key` is the same for all events of an incident, `times` how often one of its kind has happened since `first`.
    """

    what: str
    key: str
    told: Told
    times: int = 1
    first: str | None = None


@dataclass
class Known:
    """An incident that was reported, or that was there before."""

    key: str
    grave: int
    lasts: bool
    marks: list[Mark] = field(default_factory=list)
    kinds: list[str] = field(default_factory=list)  # its titles so far, without times
    times: int = 1  # how often an incident of its kind was seen
    said: int = 0  # how often when one was reported last
    first: str | None = None  # when the first of them began
    silent: bool = False  # one of those that are only counted

    def event(self, what: str, told: Told) -> Event:
        """What there is to report of it."""
        return Event(what, self.key, told, self.times, self.first)

    def has(self, mark: Mark) -> bool:
        """Whether the finding belongs to this incident."""
        return any(_near(mark, known) for known in self.marks)

    def take(self, seen: Seen) -> None:
        """Takes over what is known now."""
        known = {(mark.code, mark.nodes, mark.at) for mark in self.marks}
        self.marks += [mark for mark in seen.marks if (mark.code, mark.nodes, mark.at) not in known]
        self.marks = sorted(self.marks, key=lambda mark: mark.at or 0.0)[-MOST_MARKS:]
        self.grave = max(self.grave, SEVERITIES.index(seen.told["severity"]))
        self.kinds += [_kind(seen)] * (_kind(seen) not in self.kinds)


class Ledger:
    """The known incidents, the latest last; `since` is up to when an earlier watch has seen the logs."""

    def __init__(self, path: Path | None = None) -> None:
        self._path = path
        self.since: float | None = None
        self._known: list[Known] = []
        if path is not None and path.is_file():
            self._load(path)

    def enter(self, found: Iterable[Seen], *, told_from: float | None = None) -> list[Event]:
        """What there is to report of the incidents that an analysis found.

        With `told_from` only of those that are later; the others are known from now on.
        """
        events: list[Event] = []
        lasting: dict[str, bool] = {}
        for seen in sorted(found, key=lambda seen: seen.told["began"] or ""):
            known = self._of(seen)
            latest = max((mark.at for mark in seen.marks if mark.at is not None), default=0.0)
            wanted = told_from is None or latest > told_from
            if known is None:
                known = self._new(seen)
                self._known.append(known)
                if wanted and (known.times >= 2 * known.said or _goes_on(seen)):
                    events.append(known.event(REPEATED if known.said else NEW, seen.told))
                    known.said = known.times
                else:
                    known.silent = wanted
            elif wanted and known.silent and _goes_on(seen):
                events.append(known.event(UPDATE, seen.told))
                known.silent = False
            elif wanted and (event := _update(known, seen)) and not (known.silent and _kind(seen) in known.kinds):
                events.append(event)
                known.silent = False
            known.take(seen)
            lasting[known.key] = lasting.get(known.key, False) or seen.lasts
            if known.lasts and not lasting[known.key] and not known.silent:
                events.append(known.event(RESOLVED, seen.told))
        for known in self._known:
            known.lasts = lasting.get(known.key, known.lasts)
        self._known = self._known[-MOST:]
        return events

    @property
    def lasting(self) -> bool:
        """Whether a node is still away or a service down."""
        return any(known.lasts for known in self._known)

    @property
    def due(self) -> float:
        """When to look whether an incident that was only counted still lasts."""
        silent = [one.marks[-1].at or 0.0 for one in self._known if one.silent and one.lasts and one.marks]
        return min((at + LATER for at in silent if at + LATER > time()), default=inf)

    def forget(self, events: Iterable[Event]) -> None:
        """Takes back what `enter` learned of events that could not be reported."""
        keys = {event.key for event in events}
        self._known = [known for known in self._known if known.key not in keys]

    def save(self, now: float) -> None:
        """Writes what is known, whole or not at all; raises PcmklogError where that is not possible."""
        if self._path is None:
            return
        known = [[one.key, one.grave, one.lasts, one.marks] for one in self._known]
        repeats = {one.key: [one.kinds, one.times, one.said, one.first, one.silent] for one in self._known}
        text = json.dumps({"format": FORMAT, "until": now, "incidents": known, "repeats": repeats})
        try:
            self._path.parent.mkdir(parents=True, exist_ok=True)
        except OSError as error:
            raise PcmklogError(f"{self._path.parent} cannot be made: {error.strerror}.") from error
        atomic_write.write_file(self._path, text.encode(), 0o600)

    def _load(self, path: Path) -> None:
        try:
            data: Any = json.loads(path.read_text("utf-8"))
            if data["format"] != FORMAT:
                raise PcmklogError(f"{path} is of another release of pcmklog: remove it, or name another with --state.")
            self.since = float(data["until"])
            for key, grave, lasts, marks in data["incidents"]:
                found = [Mark(code, tuple(nodes), at, was, title) for code, nodes, at, was, title in marks]
                self._known.append(Known(str(key), int(grave), bool(lasts), found))
            for one in self._known:
                if more := data.get("repeats", {}).get(one.key):  # earlier releases did not count
                    one.kinds, one.times, one.said, one.first, one.silent = more
        except OSError as error:
            raise PcmklogError(f"{path} cannot be read: {error.strerror}.") from error
        except (ValueError, TypeError, KeyError) as error:
            raise PcmklogError(
                f"{path} does not hold what a watch has seen: name another file with --state."
            ) from error

    def _of(self, seen: Seen) -> Known | None:
        """The known incident that it is, the latest of several."""
        return next((one for one in reversed(self._known) if any(map(one.has, seen.marks))), None)

    def _new(self, seen: Seen) -> Known:
        """An incident that was not known, which may be the next of its kind."""
        kind, marks = _kind(seen), [mark.at for mark in seen.marks if mark.at is not None]
        began = min(marks, default=0.0)
        for one in reversed(self._known):
            if kind in one.kinds and began - max((mark.at or 0.0 for mark in one.marks), default=0.0) < QUIET:
                known = Known(_key(seen), -1, lasts=False, kinds=[*one.kinds], first=one.first)
                known.times, known.said = one.times + 1, one.said
                return known
        return Known(_key(seen), -1, lasts=False, first=seen.told["began"])


def _kind(seen: Seen) -> str:
    return f"{seen.told['severity']}: {WHEN.sub('', seen.told['title'])}"


def _goes_on(seen: Seen) -> bool:
    """Whether a node is away or a service down for longer than the last times, perhaps."""
    latest = max((mark.at for mark in seen.marks if mark.at is not None), default=0.0)
    return seen.lasts and time() >= latest + LATER


def _near(one: Mark, other: Mark) -> bool:
    if one.at is None or other.at is None:
        return one.at is other.at and (one.code, one.nodes) == (other.code, other.nodes)
    apart = abs(one.at - other.at)
    alike = not one.nodes or not other.nodes or bool({*one.nodes} & {*other.nodes})
    return (apart <= SAME and one.code == other.code) or (apart <= NEAR and alike)


def _update(known: Known, seen: Seen) -> Event | None:
    """What is to be said of an incident that goes on: it is graver, back, or much later more went wrong."""
    if SEVERITIES.index(seen.told["severity"]) > known.grave:
        return known.event(UPDATE, seen.told)
    last = max((mark.at for mark in known.marks if mark.at is not None), default=0.0)
    fresh = [mark for mark in seen.marks if mark.grave >= ERROR and (mark.at or 0.0) > last + LATER]
    if not fresh:
        return None
    first = max(fresh, key=lambda mark: mark.grave)
    return known.event(UPDATE, seen.told | {"title": first.title, "severity": SEVERITIES[first.grave]})


def _key(seen: Seen) -> str:
    """A name for the incident, which stays the same."""
    first: Sequence[Mark] = sorted(seen.marks, key=lambda mark: (mark.at or 0.0, mark.code))[:1]
    return sha256(repr(first).encode("utf-8", "replace")).hexdigest()[:12]
