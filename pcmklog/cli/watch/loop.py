"""The main loop: read new lines, wait until they have settled, analyse them, and report what is new."""

import resource
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from math import inf
from pathlib import Path
from time import monotonic, sleep, time
from typing import Protocol

from pcmklog.analyze import load_messages, load_rules
from pcmklog.cli.watch.analysis import (
    AnalysisCrashedError,
    DetectedIncident,
    LogExcerpt,
    describe_failed_parts,
    detect_incidents,
    run_analysis,
)
from pcmklog.cli.watch.diagnosis import diagnose_events
from pcmklog.cli.watch.folders import FolderScan
from pcmklog.cli.watch.history import INCOMPLETE, IncidentEvent, IncidentHistory
from pcmklog.cli.watch.logfile import FollowedFile
from pcmklog.cli.watch.losses import LossStage
from pcmklog.cli.watch.recent import RecentLines
from pcmklog.cli.watch.schedule import DIAGNOSIS_CREDIT_S, AnalysisSchedule, CpuBudget
from pcmklog.cli.watch.sources import LogSource, WatchConfig
from pcmklog.common.windows import FENCING_RESULT_S
from pcmklog.ingest.scanner.lines import LineReader
from pcmklog.model import PcmklogError
from pcmklog.query.key_options import list_message_folders

FILE_POLL_S = 1.0  # between two checks of the files
MAX_RECENT_BYTES = 1 << 20  # bytes of all recent lines
MAX_THROTTLED_BYTES = 2 * MAX_RECENT_BYTES  # ... while CPU time is short
TRIMMED_BYTES = MAX_RECENT_BYTES * 2 // 3  # what is left of them: trimming costs an analysis, so it has to be rare
BACKLOG_FACTOR = 4  # times the room that lines take which could not be looked at yet
OVERLAP_S = 60.0  # seconds before the end of an earlier watch whose lines it may not have looked at


class Reporter(Protocol):
    """Receives the incidents and warnings of `pcmklog watch`."""

    def announce_start(self, names: Sequence[str], before: Sequence[DetectedIncident]) -> None:
        """The logs that are followed, and the incidents that were there before."""

    def report(self, event: IncidentEvent) -> bool:
        """Reports an event; False where nobody listens any more."""

    def warn(self, sentence: str) -> None:
        """Says what cannot be read, is left out or is late."""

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
        self._reader = LineReader(load_messages(own))
        self._recent: dict[str, RecentLines] = {}
        self._warnings: set[str] = set()
        self._failed_parts: set[str] = set()
        self._schedule = AnalysisSchedule(config.settle, monotonic(), reporter.warn)
        self._again = inf  # when an incident is certain that may have been none
        self._wants_all_lines = config.since is not None  # otherwise, not those from before the watch
        self._has_listener = True  # whether anybody listens

    def run(self) -> None:
        """Watch until all sources have ended or nobody reads the output."""
        try:
            self._find_logs(history=True)
            if self._sources and all(source.live for source in self._sources):
                self._reporter.announce_start(self.names, [])
            else:
                self._begin()
            self._wants_all_lines = True
            while self._has_listener and self._expects_more():
                self._reporter.tick()
                self._find_logs(history=False)
                if not self._read() and self._expects_more():
                    sleep(FILE_POLL_S)
                self._report_if_due()
            if self._schedule.has_lines:
                self._report_news(self._schedule.general)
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
            sleep(FILE_POLL_S / 10)
        with _charge(self._schedule.general):
            found = self._analyze()
        since, earlier = self._config.since, self._history.since
        events = self._history.enter(
            found, report_after=since if since is not None else inf if earlier is None else earlier - OVERLAP_S
        )
        new = [event.details for event in events]
        self._reporter.announce_start(self.names, [one for one in found if one.details not in new])
        self._report(events, self._schedule.general)

    def _find_logs(self, *, history: bool) -> None:
        """Follows logs that are new in the folders."""
        for folder in self._config.folders:
            if scan := folder.scan_if_changed(monotonic()):
                for sentence in scan.warnings:
                    self._warn_once(sentence)
                self._follow(scan, history=history)

    def _follow(self, scan: FolderScan, *, history: bool) -> None:
        followed = {source.path: source for source in self._sources if isinstance(source, FollowedFile)}
        for path in scan.displaced:
            source = followed.get(path)
            if source and source not in self._config.sources:
                self._read_source(source)
                source.close()
                self._sources.remove(source)
        for path, start in scan.chosen.items():
            if path not in followed:
                self._sources.append(FollowedFile(path, self._name_log(path), history=history, start=start))

    def _name_log(self, path: Path) -> str:
        """Return the path that a log has on its machine."""
        root = self._config.root
        return f"/{path.relative_to(root)}" if root and path.is_relative_to(root) else str(path)

    def _read(self) -> bool:
        """Takes over what was written; whether there is more at once."""
        for source in self._sources:
            self._read_source(source)
        return any(source.busy for source in self._sources)

    def _read_source(self, source: LogSource) -> None:
        try:
            text = source.read()
        except OSError as error:
            self._warn_once(f"{error.filename or source.name}: {error.strerror}.")
            return
        if text:
            self._add_lines(source.name, text)

    def _add_lines(self, name: str, text: bytes) -> None:
        recent = self._recent.setdefault(name, RecentLines(self._reader, self._kinds))
        self._schedule.add_lines(recent.add(text), monotonic())
        self._cut_lines(BACKLOG_FACTOR * MAX_RECENT_BYTES)

    def _report_if_due(self) -> None:
        is_asked = time() >= self._again
        if budget := self._schedule.choose_budget(monotonic(), is_down=self._history.lasting, is_asked=is_asked):
            self._report_news(budget)
            if self._size() > (MAX_RECENT_BYTES if budget.credit > 0 else MAX_THROTTLED_BYTES):
                with _charge(budget):
                    self._drop_old_lines()
            self._again = min(self._again, self._history.due)

    def _report_news(self, budget: CpuBudget) -> None:
        with _charge(budget):
            events = self._history.enter(self._analyze())
        self._report(events, budget)

    def _analyze(self) -> list[DetectedIncident]:
        """Analyse the recent lines, and return the incidents that are certain."""
        self._again = inf
        logs = self._list_excerpts()
        if not logs:
            return []
        try:
            found, failed_parts = detect_incidents(logs, self._config.options, root=self._config.root)
        except PcmklogError as error:
            self._warn_once(str(error))
            if isinstance(error, AnalysisCrashedError):
                self._report_failed_parts(["the whole analysis"])
            return []
        self._report_failed_parts(failed_parts)
        for recent in self._recent.values():
            recent.mark_analysed()
        now = time()
        losses = (detected.loss for seen in found for detected in seen.losses)
        self._schedule.awaits_result = any(
            loss.stage is LossStage.FENCING and now - loss.at < FENCING_RESULT_S for loss in losses
        )
        self._again = min((seen.due for seen in found if seen.due > now), default=inf)
        return [seen for seen in found if seen.due <= now]

    def _list_excerpts(self) -> list[LogExcerpt]:
        return [LogExcerpt(name, recent.text) for name, recent in self._recent.items() if recent.size]

    def _diagnose(self, events: Sequence[IncidentEvent], budget: CpuBudget) -> Sequence[IncidentEvent]:
        """Return the events with the diagnoses of the machine's files, or as they are if that is not possible."""
        root = self._config.root
        if not (events and root and self._config.is_whole_machine and budget.credit > DIAGNOSIS_CREDIT_S):
            return events
        try:
            outcome = run_analysis(lambda: diagnose_events(events, self._list_excerpts(), self._config.options, root))
            self._report_failed_parts(outcome.failed_parts)
        except PcmklogError as error:
            self._warn_once(f"Causes are sought in the recent lines only: {error}")
            if isinstance(error, AnalysisCrashedError):
                self._report_failed_parts(["the diagnosis"])
            return events
        except BaseException:
            self._history.forget(events)
            raise
        return outcome.results

    def _report_failed_parts(self, parts: Sequence[str]) -> None:
        """Report each internal error once, also without an incident: silence would pass for an all-clear."""
        if new := [part for part in parts if part not in self._failed_parts]:
            self._failed_parts.update(new)
            details = describe_failed_parts(new)
            event = IncidentEvent(INCOMPLETE, INCOMPLETE, details, first=details["began"])
            self._has_listener = self._reporter.report(event) and self._has_listener

    def _drop_old_lines(self) -> None:
        """Drop old lines; incidents that look different without them are not reported."""
        self._cut_lines(TRIMMED_BYTES)
        self._history.enter(self._analyze(), report_after=inf)

    def _size(self) -> int:
        return sum(recent.size for recent in self._recent.values())

    def _cut_lines(self, max_bytes: int) -> None:
        while self._size() > max_bytes:
            name = max(self._recent, key=lambda name: self._recent[name].size)
            if self._recent[name].cut() and self._wants_all_lines:
                self._warn_once(
                    f"{name} has more lines than can be analysed in time: older ones are left out. "
                    "`pcmklog analyze` reads them all."
                )

    def _report(self, events: Sequence[IncidentEvent], budget: CpuBudget) -> None:
        with _charge(budget):
            diagnosed = self._diagnose(events, budget)
        for number, event in enumerate(diagnosed):
            try:
                self._has_listener = self._reporter.report(event) and self._has_listener
            except BaseException:
                self._history.forget(events[number:])
                raise
        self._schedule.clear_lines()
        if events:
            self._save()

    def _save(self) -> None:
        try:
            self._history.save(time() - self._schedule.measure_delay(monotonic()))
        except PcmklogError as error:
            self._warn_once(f"What was reported is not remembered: {error}")

    def _warn_once(self, sentence: str) -> None:
        if sentence not in self._warnings:
            self._warnings.add(sentence)
            self._reporter.warn(sentence)


@contextmanager
def _charge(budget: CpuBudget) -> Iterator[None]:
    """Take the CPU time of a block from a budget."""
    before = _cpu_seconds()
    yield
    budget.credit -= _cpu_seconds() - before


def _cpu_seconds() -> float:
    """CPU seconds of this process and of those that ended."""
    found = (resource.getrusage(who) for who in (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN))
    return sum(used.ru_utime + used.ru_stime for used in found)
