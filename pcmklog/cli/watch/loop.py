"""The main loop: read new lines, wait until they have settled, analyse them, and report what is new."""

from __future__ import annotations

import resource
from collections.abc import Sequence
from math import inf
from pathlib import Path
from time import monotonic, sleep, time
from typing import Protocol

from pcmklog.analyze import load_messages, load_rules
from pcmklog.cli.watch.analysis import DetectedIncident, LogExcerpt, detect_incidents, run_analysis
from pcmklog.cli.watch.diagnosis import diagnose_events
from pcmklog.cli.watch.history import IncidentEvent, IncidentHistory
from pcmklog.cli.watch.logfile import FollowedFile
from pcmklog.cli.watch.recent import RecentLines, Urgency
from pcmklog.cli.watch.sources import WatchConfig
from pcmklog.ingest.scanner.lines import LineReader
from pcmklog.model import PcmklogError
from pcmklog.query.key_options import list_message_folders

POLL_INTERVAL_S = 1.0  # seconds between two looks at the files
MAX_SETTLE_FACTOR = 6  # times the settling time that a first line waits while more follow
ROUTINE_DELAY_S = 3600.0  # seconds that lines wait of which no fault comes
RECOVERY_DELAY_S = 300.0  # ... while something is down
CPU_SHARE = 0.02  # of a processor that analyses may take in the long run
CPU_BURST_S = 60.0  # CPU seconds that they may take at once
CPU_RESERVE_S = 30.0  # of those, what is kept for detecting incidents: below it no diagnosis begins
MAX_RECENT_BYTES = 1 << 20  # bytes of all recent lines
BACKLOG_FACTOR = 4  # times the room that lines take which could not be looked at yet
OVERLAP_S = 60.0  # seconds before the end of an earlier watch whose lines it may not have looked at


class Reporter(Protocol):
    """Receives the incidents and warnings of `pcmklog watch`."""

    def announce_start(self, names: Sequence[str], before: Sequence[DetectedIncident]) -> None:
        """The logs that are followed, and the incidents that were there before."""

    def report(self, event: IncidentEvent) -> bool:
        """Reports an event; False where nobody listens any more."""

    def warn(self, sentence: str) -> None:
        """Says what cannot be read."""

    def tick(self) -> None:
        """Called once in each round of the loop."""


class Watcher:
    """Follows logs and reports new incidents, until the logs end or an exception is raised."""

    def __init__(self, config: WatchConfig, history: IncidentHistory, reporter: Reporter) -> None:
        self._config = config
        self._sources = [*config.sources]
        self._history = history
        self._reporter = reporter
        self._kinds = frozenset(kind for rule in load_rules(config.options.get("rules", ())) for kind in rule.reads)
        own = list_message_folders(config.options)
        self._reader = LineReader(load_messages(own), "ahocorasick")  # made in a tenth of the time of the other engine
        self._recent: dict[str, RecentLines] = {}
        self._warnings: set[str] = set()
        self._waiting: dict[Urgency, float] = {}  # by weight since when lines wait for a look
        self._latest = 0.0  # when the last of them came
        self._again = inf  # when an incident is certain that may have been none
        self._credit = CPU_BURST_S
        self._counted = monotonic()
        self._has_listener = True  # whether anybody listens

    def run(self) -> None:
        """Watch until all sources have ended or nobody reads the output."""
        try:
            self._find_logs(history=True)
            if self._sources and all(source.live for source in self._sources):
                self._reporter.announce_start(self.names, [])
            else:
                self._begin()
            while self._has_listener and self._expects_more():
                self._reporter.tick()
                self._find_logs(history=False)
                if not self._read() and self._expects_more():
                    sleep(POLL_INTERVAL_S)
                if self._is_due():
                    self._report(self._history.enter(self._analyze()))
                    self._again = min(self._again, self._history.due)
                    self._drop_old_lines()
            if self._waiting:
                self._report(self._history.enter(self._analyze()))
        finally:
            for source in self._sources:
                source.close()
            self._save()

    @property
    def names(self) -> list[str]:
        """The names of the logs."""
        return [source.name for source in self._sources]

    def _expects_more(self) -> bool:
        return bool(self._config.folders) or not all(source.over for source in self._sources)

    def _begin(self) -> None:
        """Learns what was there before now, and reports what an earlier watch has not seen."""
        while self._read() or not all(source.caught_up for source in self._sources):
            sleep(POLL_INTERVAL_S / 10)
        found = self._analyze()
        since, earlier = self._config.since, self._history.since
        events = self._history.enter(
            found, report_after=since if since is not None else inf if earlier is None else earlier - OVERLAP_S
        )
        new = [event.details for event in events]
        self._reporter.announce_start(self.names, [one for one in found if one.details not in new])
        self._report(events)

    def _find_logs(self, *, history: bool) -> None:
        """Follows logs that are new in the folders."""
        for folder in self._config.folders:
            if found := folder.news():
                known = {source.path for source in self._sources if isinstance(source, FollowedFile)}
                new = [path for path in found if path not in known]
                self._sources += [FollowedFile(path, self._name_log(path), history=history) for path in new]

    def _name_log(self, path: Path) -> str:
        """Return the path that a log has on its machine."""
        root = self._config.root
        return f"/{path.relative_to(root)}" if root and path.is_relative_to(root) else str(path)

    def _read(self) -> bool:
        """Takes over what was written; whether there is more at once."""
        for source in self._sources:
            try:
                text = source.read()
            except OSError as error:
                self._warn_once(f"{error.filename or source.name}: {error.strerror}.")
                continue
            if text:
                self._add_lines(source.name, text)
        return any(source.busy for source in self._sources)

    def _add_lines(self, name: str, text: bytes) -> None:
        recent = self._recent.setdefault(name, RecentLines(self._reader, self._kinds))
        weight = recent.add(text)
        if weight:
            self._latest = monotonic()
            self._waiting.setdefault(weight, self._latest)
        if self._size() > BACKLOG_FACTOR * MAX_RECENT_BYTES:
            self._largest().cut()

    def _is_due(self) -> bool:
        """Whether what was written has settled, and analyses have not taken too much of the processor."""
        now = monotonic()
        self._credit = min(CPU_BURST_S, self._credit + CPU_SHARE * (now - self._counted))
        self._counted = now
        since, settle = self._waiting.get(Urgency.MATTERS, inf), self._config.settle
        settled = now - since >= settle and (now - self._latest >= settle or now - since >= MAX_SETTLE_FACTOR * settle)
        patience = RECOVERY_DELAY_S if self._history.lasting else ROUTINE_DELAY_S
        routine = now - self._waiting.get(Urgency.ROUTINE, inf) >= patience
        return self._credit > 0 and (settled or routine or time() >= self._again)

    def _analyze(self) -> list[DetectedIncident]:
        """Analyse the recent lines, and return the incidents that are certain."""
        self._waiting.clear()
        self._again = inf
        logs = self._list_excerpts()
        if not logs:
            return []
        before = _cpu_seconds()
        try:
            found = detect_incidents(logs, self._config.options, root=self._config.root)
        except PcmklogError as error:
            self._warn_once(str(error))
            return []
        finally:
            self._credit -= _cpu_seconds() - before
        now = time()
        self._again = min((seen.due for seen in found if seen.due > now), default=inf)
        return [seen for seen in found if seen.due <= now]

    def _list_excerpts(self) -> list[LogExcerpt]:
        return [LogExcerpt(name, recent.text) for name, recent in self._recent.items() if recent.size]

    def _diagnose(self, events: Sequence[IncidentEvent]) -> Sequence[IncidentEvent]:
        """Return the events with the diagnoses of the machine's files, or as they are if that is not possible."""
        root = self._config.root
        if not (events and root and self._config.is_whole_machine and self._credit > CPU_RESERVE_S):
            return events
        before = _cpu_seconds()
        try:
            return run_analysis(lambda: diagnose_events(events, self._list_excerpts(), self._config.options, root))
        except PcmklogError as error:
            self._warn_once(f"Causes are sought in the recent lines only: {error}")
            return events
        except BaseException:
            self._history.forget(events)
            raise
        finally:
            self._credit -= _cpu_seconds() - before

    def _drop_old_lines(self) -> None:
        """Drop old lines if there are too many; incidents that look different without them are not reported."""
        if self._size() > MAX_RECENT_BYTES:
            while self._size() > MAX_RECENT_BYTES:
                self._largest().cut()
            self._history.enter(self._analyze(), report_after=inf)

    def _size(self) -> int:
        return sum(recent.size for recent in self._recent.values())

    def _largest(self) -> RecentLines:
        return max(self._recent.values(), key=lambda recent: recent.size)

    def _report(self, events: Sequence[IncidentEvent]) -> None:
        for number, event in enumerate(self._diagnose(events)):
            try:
                self._has_listener = self._reporter.report(event) and self._has_listener
            except BaseException:
                self._history.forget(events[number:])
                raise
        if events:
            self._save()

    def _save(self) -> None:
        try:
            self._history.save(time())
        except PcmklogError as error:
            self._warn_once(f"What was reported is not remembered: {error}")

    def _warn_once(self, sentence: str) -> None:
        if sentence not in self._warnings:
            self._warnings.add(sentence)
            self._reporter.warn(sentence)


def _cpu_seconds() -> float:
    """CPU seconds of this process and of those that ended."""
    found = (resource.getrusage(who) for who in (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN))
    return sum(used.ru_utime + used.ru_stime for used in found)
