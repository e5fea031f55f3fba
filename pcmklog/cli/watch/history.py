"""Remember which incidents were reported, across analyses and restarts.

With more lines, the same incident may have other findings, another cause or another end.  It therefore counts as known
if any of its findings is close in time to a known one on the same node.

A recurring failure is a new incident each time.  It is reported again when its count has doubled, or when its
consequences last.  Fencings and lost nodes are never only counted.
"""

import json
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from hashlib import sha256
from math import inf
from pathlib import Path
from time import time
from typing import Any, NamedTuple

from pcmklog.cli.watch.analysis import Details, DetectedIncident, DetectedLoss, FindingSignature
from pcmklog.cli.watch.losses import STAGES, LossRecord, LossStage, NodeLoss
from pcmklog.common.times import find_latest, is_after, unknown_first
from pcmklog.common.windows import SAME_INCIDENT_S, SAME_MOMENT_S
from pcmklog.database import atomic_write
from pcmklog.model import SEVERITIES, PcmklogError

FORMAT = "pcmklog.watch/1"
UPDATE_AFTER_S = 300.0  # seconds after which an error in a known incident is worth a word
ERROR = SEVERITIES.index("error")
MAX_MARKS = 60  # of one incident
MAX_INCIDENTS = 500  # incidents that are remembered
RECURRENCE_GAP_S = 3600.0  # after which a failure that returns is reported again

NEW, REPEATED, UPDATE, RESOLVED = "new", "repeated", "update", "resolved"
INCOMPLETE = "incomplete"  # the event of an internal error, which belongs to no incident


class IncidentEvent(NamedTuple):
    """A change of an incident that has to be reported: `what` is new, repeated, update or resolved.

    `key` is the same for all events of an incident, `times` how often one of its kind has happened since `first`.
    `losses` are those that it reports.
    """

    what: str
    key: str
    details: Details
    times: int = 1
    first: str | None = None
    marks: tuple[FindingSignature, ...] = ()
    losses: tuple[NodeLoss, ...] = ()


@dataclass
class TrackedIncident:
    """An incident that was already reported, or that happened before the watch began."""

    key: str
    grave: int
    lasts: bool
    marks: list[FindingSignature] = field(default_factory=list)
    kinds: list[str] = field(default_factory=list)  # of the detected incidents so far
    times: int = 1  # how often an incident of its kind was seen
    said: int = 0  # how often when one was reported last
    first: str | None = None  # when the first of them began
    silent: bool = False  # one of those that are only counted

    def event(self, what: str, seen: DetectedIncident) -> IncidentEvent:
        """What there is to report of it."""
        return IncidentEvent(what, self.key, seen.details, self.times, self.first, seen.marks)

    def has(self, mark: FindingSignature) -> bool:
        """Whether the finding belongs to this incident."""
        return any(is_near(mark, known) for known in self.marks)

    def take(self, seen: DetectedIncident) -> None:
        """Takes over what is known now."""
        known = {(mark.code, mark.nodes, mark.at) for mark in self.marks}
        self.marks += [mark for mark in seen.marks if (mark.code, mark.nodes, mark.at) not in known]
        self.marks = sorted(self.marks, key=lambda mark: unknown_first(mark.at))[-MAX_MARKS:]
        self.grave = max(self.grave, SEVERITIES.index(seen.details["severity"]))
        self.kinds += [seen.kind] * (seen.kind not in self.kinds)


class IncidentHistory:
    """The incidents seen so far, the latest last; `since` is how far an earlier watch has read the logs."""

    def __init__(self, path: Path | None = None) -> None:
        self._path = path
        self.since: float | None = None
        self._known: list[TrackedIncident] = []
        self._losses = LossRecord()
        if path is not None and path.is_file():
            self._load(path)

    def enter(self, found: Sequence[DetectedIncident], *, report_after: float | None = None) -> list[IncidentEvent]:
        """Record the incidents of an analysis, and return the events to report.

        With `report_after` only later incidents are reported; earlier ones are just recorded.
        """
        events: list[IncidentEvent] = []
        lasting: dict[str, bool] = {}
        new_losses = self._losses.enter(detected.loss for seen in found for detected in seen.losses)
        if report_after is not None:
            new_losses = {loss for loss in new_losses if loss.until > report_after}
        for seen in sorted(found, key=lambda seen: seen.details["began"] or ""):
            known = self._find_known(seen)
            latest = find_latest(*(mark.at for mark in seen.marks))
            wanted = report_after is None or is_after(latest, report_after)
            losses = [detected for detected in seen.losses if detected.loss in new_losses]
            if known is None:
                known = self._create_known(seen)
                self._known.append(known)
                if losses or (wanted and (known.times >= 2 * known.said or _is_ongoing(seen))):
                    events += _list_events(known, seen, losses, REPEATED if known.said else NEW)
                    known.said = known.times
                else:
                    known.silent = wanted
            elif losses:
                is_worse = SEVERITIES.index(seen.details["severity"]) > known.grave
                events += _list_events(known, seen, losses, UPDATE if is_worse else None)
                known.silent = False
            elif wanted and known.silent and _is_ongoing(seen):
                events.append(known.event(UPDATE, seen))
                known.silent = False
            elif wanted and (event := _detect_update(known, seen)) and not (known.silent and seen.kind in known.kinds):
                events.append(event)
                known.silent = False
            known.take(seen)
            lasting[known.key] = lasting.get(known.key, False) or seen.lasts
            if known.lasts and not lasting[known.key] and not known.silent:
                events.append(_make_resolved_event(known, seen))
        for known in self._known:
            known.lasts = lasting.get(known.key, known.lasts)
        self._known = self._known[-MAX_INCIDENTS:]
        return events

    @property
    def lasting(self) -> bool:
        """Whether a node is still away or a service down."""
        return any(known.lasts for known in self._known)

    @property
    def due(self) -> float:
        """When to look whether an incident that was only counted still lasts."""
        silent = [unknown_first(one.marks[-1].at) for one in self._known if one.silent and one.lasts and one.marks]
        return min((at + UPDATE_AFTER_S for at in silent if at + UPDATE_AFTER_S > time()), default=inf)

    def forget(self, events: Sequence[IncidentEvent]) -> None:
        """Undo `enter` for events that could not be reported."""
        keys = {event.key for event in events}
        self._known = [known for known in self._known if known.key not in keys]
        self._losses.known -= {loss for event in events for loss in event.losses}

    def save(self, until: float) -> None:
        """Write the state file atomically, with the time `until` which all is reported; raises PcmklogError."""
        if self._path is None:
            return
        known = [[one.key, one.grave, one.lasts, one.marks] for one in self._known]
        repeats = {one.key: [one.kinds, one.times, one.said, one.first, one.silent] for one in self._known}
        losses = sorted(self._losses.known)
        text = json.dumps({"format": FORMAT, "until": until, "incidents": known, "repeats": repeats, "losses": losses})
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
                found = [FindingSignature(code, tuple(nodes), at, was, title) for code, nodes, at, was, title in marks]
                self._known.append(TrackedIncident(str(key), int(grave), bool(lasts), found))
            for one in self._known:
                if more := data.get("repeats", {}).get(one.key):  # earlier releases did not count
                    one.kinds, one.times, one.said, one.first, one.silent = more
            rows = data["losses"] if "losses" in data else _infer_losses(self._known)
            self._losses = LossRecord(
                NodeLoss(float(at), float(until), LossStage(stage), str(node)) for at, until, stage, node in rows
            )
        except OSError as error:
            raise PcmklogError(f"{path} cannot be read: {error.strerror}.") from error
        except (ValueError, TypeError, KeyError) as error:
            raise PcmklogError(
                f"{path} does not hold what a watch has seen: name another file with --state."
            ) from error

    def _find_known(self, seen: DetectedIncident) -> TrackedIncident | None:
        """Return the latest known incident that shares a finding with this one, as severe as any that does."""
        sharing = (known for known in reversed(self._known) if any(map(known.has, seen.marks)))
        latest = next(sharing, None)
        if latest and SEVERITIES.index(seen.details["severity"]) > latest.grave:
            latest.grave = max(known.grave for known in (latest, *sharing))
        return latest

    def _create_known(self, seen: DetectedIncident) -> TrackedIncident:
        """Create the record of a new incident, counting it as a repetition if a similar one was recent."""
        kind, marks = seen.kind, [mark.at for mark in seen.marks if mark.at is not None]
        began = min(marks, default=None)
        for one in reversed(self._known):
            latest = find_latest(*(mark.at for mark in one.marks))
            is_recent = began is None or is_after(latest, began - RECURRENCE_GAP_S)
            if kind in one.kinds and is_recent:
                known = TrackedIncident(_make_key(seen), -1, lasts=False, kinds=[*one.kinds], first=one.first)
                known.times, known.said = one.times + 1, one.said
                return known
        return TrackedIncident(_make_key(seen), -1, lasts=False, first=seen.details["began"])


def _infer_losses(incidents: Iterable[TrackedIncident]) -> Iterator[NodeLoss]:
    """Yield the losses among the findings of a state file up to 0.7.0, which has no list of them."""
    for incident in incidents:
        for mark in incident.marks:
            if mark.code in STAGES and mark.at is not None:
                yield NodeLoss(mark.at, mark.at, STAGES[mark.code], mark.nodes[0] if mark.nodes else "")


def _list_events(
    known: TrackedIncident, seen: DetectedIncident, losses: Sequence[DetectedLoss], what: str | None
) -> Iterator[IncidentEvent]:
    """Yield the event `what` of the whole incident, if any, and an update for each loss that its title leaves out."""
    if what:
        in_title = tuple(detected.loss for detected in losses if detected.is_headline)
        yield known.event(what, seen)._replace(losses=in_title)
    for detected in losses:
        if not (what and detected.is_headline):
            yield known.event(UPDATE, seen)._replace(details=seen.details | detected.details, losses=(detected.loss,))


def _make_resolved_event(known: TrackedIncident, seen: DetectedIncident) -> IncidentEvent:
    """Return the event that ends an incident; of several losses, it names the last."""
    event = known.event(RESOLVED, seen)
    if any(detected.is_headline for detected in seen.losses[:-1]):
        last = seen.losses[-1]
        return event._replace(details=seen.details | last.details, losses=(last.loss,))
    return event


def _is_ongoing(seen: DetectedIncident) -> bool:
    """Whether a node is away or a service down for longer than the last times, perhaps."""
    latest = find_latest(*(mark.at for mark in seen.marks))
    return seen.lasts and not is_after(latest, time() - UPDATE_AFTER_S)


def is_near(one: FindingSignature, other: FindingSignature) -> bool:
    """Return whether two findings are close enough in time and nodes to be of one incident."""
    if one.at is None or other.at is None:
        return one.at is other.at and (one.code, one.nodes) == (other.code, other.nodes)
    apart = abs(one.at - other.at)
    alike = not one.nodes or not other.nodes or bool({*one.nodes} & {*other.nodes})
    return (apart <= SAME_MOMENT_S and one.code == other.code) or (apart <= SAME_INCIDENT_S and alike)


def _detect_update(known: TrackedIncident, seen: DetectedIncident) -> IncidentEvent | None:
    """Return an update if a known incident has become more severe, or has a new error much later."""
    if SEVERITIES.index(seen.details["severity"]) > known.grave:
        return known.event(UPDATE, seen)
    last = unknown_first(find_latest(*(mark.at for mark in known.marks)))
    fresh = [mark for mark in seen.marks if mark.grave >= ERROR and is_after(mark.at, last + UPDATE_AFTER_S)]
    if not fresh:
        return None
    first = max(fresh, key=lambda mark: mark.grave)
    details = seen.details | {"title": first.title, "severity": SEVERITIES[first.grave]}
    return known.event(UPDATE, seen._replace(details=details))


def _make_key(seen: DetectedIncident) -> str:
    """Derive a stable key from the incident's first finding."""
    first: Sequence[FindingSignature] = sorted(seen.marks, key=lambda mark: (unknown_first(mark.at), mark.code))[:1]
    return sha256(repr(first).encode("utf-8", "replace")).hexdigest()[:12]
