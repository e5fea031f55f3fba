"""Trace when a resource or a daemon last worked, when it first failed, and whether it has worked since."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterable, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.incidents.failures.footprints import load_footprints
from pcmklog.incidents.failures.line_ties import names_any
from pcmklog.incidents.failures.ranking import ERROR_LEVELS
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.incidents.failures.subjects import Subject
from pcmklog.model import Event, Finding
from pcmklog.parsers import daemons
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.parsers.timestamps.finder import DAY_S
from pcmklog.state.config.values import HIDDEN
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.nodes.units import identify_unit
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.places import read_service_history
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Row, Store

MIN_VALUE_CHARS = 3  # a shorter value may stand in an error by chance
COMMON_VALUES = frozenset({"true", "false", "yes", "off", "none", "auto", "default", "start", "stop", "error", HIDDEN})
SETTLED_S = 30.0  # from a start to the monitor that shows that it was not good
MIN_FLAPS = 2
SAME_ATTEMPT_S = 10.0  # from a start that is reported as good to the exit that still belongs to it
FAILED_STARTS = ("unit.start_failed", "unit.dependency_failed", "corosync.config_error", "corosync.start_failed")
OF_ANY_CHANGE = (
    None, "syntax", "login refused", "timeout", "missing module", "key mismatch", "certificate dates", "unusable key",
    "certificate not trusted", "unknown account", "bad program", "file system type",
)  # fmt: skip
"""The classes of errors that a change may lead to without being named in them."""


class Breakdown(NamedTuple):
    """How `name` went from a good start, at `worked`, to its first failure, at `failed`.

    It `has_spoken` if its first error gives the reason.  It `is_lasting` if it has not started on the node of the
    finding since, and `has_run_since` if on any.  `good_nodes` are those on which it ran before.
    """

    finding: Finding
    name: str
    worked: float
    failed: float
    errors: Sequence[str]
    has_spoken: bool
    is_lasting: bool
    has_run_since: bool = False
    attempts: int = 1
    good_nodes: frozenset[str] = frozenset()
    is_timeout: bool = False

    @property
    def reason(self) -> str | None:
        """The class of the reason that it gave."""
        return found.name if self.has_spoken and (found := classify_reason(self.errors[0])) else None

    @property
    def may_follow_any_change(self) -> bool:
        """Whether its error leaves room for a change that it does not name; a full disk does not."""
        return self.reason in OF_ANY_CHANGE

    @property
    def is_confirmed(self) -> bool:
        """Whether there is more than one failure without a word, and no success on any node."""
        return (self.has_spoken or (self.attempts > 1 and not self.is_timeout)) and not self.has_run_since


def is_in_any(value: str, texts: Iterable[str]) -> bool:
    """Return whether a value stands in one of the texts, and hardly by chance."""
    is_telling = len(value) >= MIN_VALUE_CHARS and value.lower() not in COMMON_VALUES
    return is_telling and any(names_any(text, [value]) for text in texts)


def trace_resource(store: Store, finding: Finding, errors: Sequence[str], *, has_spoken: bool) -> Breakdown | None:
    """Return the breakdown that a failed operation is part of; None if the resource has never worked."""
    name, at = strip_instance(finding.resources[0]), finding.at
    if at is None:
        return None
    history = read_service_history(store)
    starts, stopped = _drop_flapping(store, name, history.list_successes(name, "start")), history.find_first_stop(name)
    before_logs = stopped - DAY_S if stopped < at else None
    worked = max((row.ts for row in starts if row.ts < at), default=before_logs)
    if worked is None:
        return None
    failures = [one for one in find_failures(store) if strip_instance(one.rsc) == name and (one.ts or 0.0) > worked]
    later = {row.node for row in starts if row.ts >= at}
    return Breakdown(
        finding,
        name,
        worked,
        min([at, *(one.ts or at for one in failures)]),
        errors,
        has_spoken,
        is_lasting=finding.node not in later and (bool(later) or finding.operation != "monitor" or len(failures) > 1),
        has_run_since=bool(later),
        attempts=len(failures),
        good_nodes=frozenset(history.list_hosts(name, before=at)),
        is_timeout=any(one.timed_out for one in failures[:1]),
    )


def _drop_flapping(store: Store, name: str, starts: Sequence[Row]) -> Sequence[Row]:
    """Return the first start and those that held; where each is soon followed by a failed monitor, none is good."""
    failures = [
        one.ts for one in find_failures(store) if one.ts and (strip_instance(one.rsc), one.task) == (name, "monitor")
    ]
    if len(failures) < MIN_FLAPS:
        return starts
    ordered = sorted(starts, key=lambda row: row.ts)
    held = len(ordered)

    def has_failed(row: Row) -> bool:
        place = bisect_left(failures, row.ts)
        return place < len(failures) and failures[place] - row.ts <= SETTLED_S

    if held and not has_failed(ordered[-1]) and not find_coverage(store).covers(ordered[-1].ts, SETTLED_S):
        held -= 1  # the logs end too soon to tell
    judged = held
    while held > 1 and has_failed(ordered[held - 1]):
        held -= 1
    return ordered[:held] if judged - held >= MIN_FLAPS else ordered


def trace_daemon(store: Store, finding: Finding, unit: str, errors: Sequence[str]) -> Breakdown | None:
    """Return the breakdown of a daemon whose start failed; None if the logs have no good start."""
    node, at = finding.node or "", finding.at or 0.0
    if (worked := find_last_start(store, unit, node, at - DAY_S, at)) == -inf:
        return None
    is_lasting = find_last_start(store, unit, node, at, at + DAY_S) < (finding.until or at)
    title = load_footprints()["daemon"][unit]["title"]
    return Breakdown(finding, title, worked, at, errors, bool(errors), is_lasting, good_nodes=frozenset({node}))


def name_failed_unit(finding: Finding, events: Sequence[Event]) -> str | None:
    """Return the daemon that failed, by its unit; that of a failed dependency, and not the one that waited for it."""
    failed = [
        one
        for one in events
        if one.kind.startswith("unit.") and one.kind not in ("unit.dependency_failed", "unit.job_failed")
    ]
    units = (one.fields.get("unit", "").removesuffix(".service") for one in failed)
    writers = (one.daemon for one in events if one.level in ERROR_LEVELS or one.kind in FAILED_STARTS)
    programs = (name for one in (finding.daemon, *writers) if one for name in (one, daemons.get_family(one)))
    return next((name for name in (*units, *programs) if name in load_footprints()["daemon"]), None)


def find_last_start(store: Store, unit: str, node: str, since: float, until: float) -> float:
    """Return when a daemon last came up, before the attempt that failed at `until`."""
    kinds = load_footprints()["daemon"][unit].get("started", ())
    times = [one.ts or -inf for one in store.events(*kinds, node=node)] if kinds else []
    changes = (one for one in read_unit_changes(store, node, since, until) if one.action == "started")
    wanted = identify_unit(f"{unit}.service")
    times += (
        one.ts for one in changes if one.unit == f"{unit}.service" or (wanted and identify_unit(one.name) == wanted)
    )
    return max((ts for ts in times if ts < until - SAME_ATTEMPT_S), default=-inf)


def find_good_peer(store: Store, subject: Subject) -> str | None:
    """Return another node on which the operation has succeeded, or that ran the resource since before the logs."""
    if not subject.is_operation:
        return None
    resource = strip_instance(subject.finding.resources[0])
    undated = read_service_history(store).list_hosts(resource, before=-inf)
    nodes = (*(run[0] for run in subject.good_runs), *undated)
    return next((node for node in nodes if node != subject.finding.node), None)
