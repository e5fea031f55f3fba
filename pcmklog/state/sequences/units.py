"""Failures of the systemd units of Corosync and Pacemaker, and whether the unit was starting or running."""

import re
from dataclasses import dataclass, field

from pcmklog.common.times import measure_gap
from pcmklog.common.windows import LEAD_UP_S, RETRY_GAP_S
from pcmklog.database.near import TimeIndex, index_by_time
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Event
from pcmklog.parsers.inventory.packaged_units import CLUSTER_UNITS
from pcmklog.parsers.result_codes import find_code
from pcmklog.state.sequences.start_failure import FailureKind
from pcmklog.store import Store, once
from pcmklog.words import clock

SERVICES = {"corosync.service": "Corosync", "pacemaker.service": "Pacemaker", "pve-cluster.service": "pve-cluster"}
SERVICE_BY_LABEL = SERVICES | {CLUSTER_UNITS[unit]: service for unit, service in SERVICES.items()}
MIN_PREFIX_LENGTH = 16  # letters that tell these descriptions from those of other units
FAILED_START_S = 60.0  # a daemon that ends sooner has failed to start
FAILURE_KINDS = ("unit.start_failed", "unit.failed", "unit.main_exited", "pmxcfs.failed", "stack.unsupported")
STATED_START_FAILURES = ("unit.start_failed", "unit.dependency_failed", "pmxcfs.failed", "stack.unsupported")
HARMLESS = ("dependency", "start-limit-hit", "success")
# What says more than systemd does; a rule of its own reports each.
EXPLANATIONS = """
select id, node, ts from event
where kind in ('corosync.config_error', 'corosync.duplicate', 'corosync.failed', 'pacemakerd.gave_up',
    'pacemakerd.duplicate', 'pacemakerd.start_failed', 'pacemakerd.no_messaging', 'pacemakerd.needs_plugin_v1',
    'pacemakerd.respawn_inhibited', 'child.fatal', 'child.signalled', 'unit.timed_out', 'unit.killing',
    'pacemaker.messaging_lost', 'pacemakerd.lost_messaging', 'unit.oom_killed', 'kernel.oom_killed', 'kernel.segfault',
    'sbd.watchdog_refused')
  or kind = 'child.exited' and coalesce(fields->>'status', fields->>'rc', '') <> '0'
  or kind = 'unit.main_exited' and fields->>'code' in ('killed', 'dumped')
"""
_index_explanations = index_by_time(EXPLANATIONS)


@dataclass
class UnitFailure:
    """A unit that failed; `starting` if it had not been up."""

    node: str
    name: str
    events: list[Event] = field(default_factory=list)
    starting: bool = False

    @property
    def at(self) -> float | None:
        """When it failed first."""
        return self.events[0].ts

    @property
    def daemon(self) -> str:
        """The program that the unit runs."""
        return {"Pacemaker": "pacemakerd", "pve-cluster": "pmxcfs"}.get(self.name, self.name.lower())

    @property
    def reason(self) -> str:
        """The reason as systemd gives it, `exit status 8` or `exit-code`; empty if it gives none."""
        for event in self.events:
            if event.kind == "unit.main_exited":
                status = event.fields.get("status", "").split("/")[0]
                code = find_code("corosync_exit", status) if self.name == "Corosync" else None
                words = f", {code.meaning}" if code else ""
                return f"exit status {status}{words}"
        return next((event.fields["result"] for event in self.events if event.fields.get("result")), "")

    def describe(self) -> str:
        """Return the failure as the title of a finding."""
        text = next((event.text for event in self.events if event.kind.startswith(("pmxcfs.", "stack."))), "")
        if text:
            return f"{self.name} on {self.node} failed to start at {clock(self.at)}: {text}."
        why = f" ({self.reason})" if self.reason else ""
        how = "failed to start" if self.starting else "failed"
        return f"{self.name} on {self.node} {how} at {clock(self.at)}{why}, according to systemd."


def find_unit_failures(store: Store) -> list[UnitFailure]:
    """Return the failures of these units that no other line explains, one for each episode."""
    found: dict[tuple[str, str], list[UnitFailure]] = {}
    for event in store.events(*FAILURE_KINDS):
        name = name_service(event)
        if event.node is None or name is None or not is_severe(event):
            continue
        known = found.setdefault((event.node, name), [])
        if not known or measure_gap(known[-1].events[-1].ts, event.ts) > RETRY_GAP_S:
            known.append(UnitFailure(event.node, name))
        known[-1].events.append(event)
    if not found:
        return []
    every = [failure for known in found.values() for failure in known]
    database = TimeIndex(store.events("pmxcfs.database_failed"))
    for failure in every:
        failure.starting = _was_starting(store, failure)
        if failure.events[0].kind == "pmxcfs.failed" and failure.at is not None:
            failure.events[:0] = database.between([failure.node], failure.at - 1, failure.at)[:1]
    return [failure for failure in every if not _is_explained(store, failure)]


def list_service_events(store: Store, *kinds: str) -> list[Event]:
    """Return the events of some kinds that are about a cluster service, in order of time."""
    return [event for event in _read_service_events(store) if event.kind in kinds]


@once
def _read_service_events(store: Store) -> list[Event]:
    """SQL leaves out the other units: the timers of a month start tens of thousands."""
    names = "|".join(re.escape(name[:MIN_PREFIX_LENGTH]) for name in SERVICE_BY_LABEL)
    condition = "kind in ('pmxcfs.failed', 'stack.unsupported') or kind like 'unit.%' and regexp_matches(fields, ?)"
    return [event for event in store.events_where(condition, names) if name_service(event)]


def name_service(event: Event) -> str | None:
    """Return the cluster service that a line is about."""
    if event.kind == "pmxcfs.failed":
        return "pve-cluster"
    if event.kind == "stack.unsupported":  # pacemakerd then exits with 100, which its unit counts as a success
        return "Pacemaker" if event.daemon == "pacemakerd" else None
    return identify_unit(event.fields.get("unit") or event.fields.get("description", ""))


def identify_unit(text: str) -> str | None:
    """Return the cluster service that a unit's name or description means; a narrow window may have cut it."""
    begun = text.removesuffix("(...)")
    cut = (
        name
        for whole, name in SERVICE_BY_LABEL.items()
        if begun != text and len(begun) >= MIN_PREFIX_LENGTH and whole.startswith(begun)
    )
    return SERVICE_BY_LABEL.get(text.rstrip(".")) or next(cut, None)


def is_severe(event: Event) -> bool:
    """Return whether a line about the end of a unit tells of a failure of its own."""
    if event.kind == "unit.main_exited":
        return event.fields.get("code") == "exited" and event.fields.get("status", "").split("/")[0] not in ("0", "100")
    return event.fields.get("result") not in HARMLESS


def classify_unit_failure(store: Store, event: Event) -> FailureKind | None:
    """Return how the start of a unit failed, according to a message about its failure; None if it had been running."""
    if event.kind in STATED_START_FAILURES:
        return FailureKind.UNIT_FAILED
    if event.ts is None:
        return None
    start = _index_starts(store).get(name_service(event) or "", TimeIndex(())).last(event.node or "", event.ts)
    if start is None or not is_severe(event):
        return None
    if start.kind == "unit.starting":
        return FailureKind.UNIT_FAILED
    return FailureKind.UNIT_ENDED_EARLY if event.ts - start.ts <= FAILED_START_S else None


def _was_starting(store: Store, failure: UnitFailure) -> bool:
    is_stated = any(event.kind in STATED_START_FAILURES for event in failure.events)
    return is_stated or classify_unit_failure(store, failure.events[0]) is FailureKind.UNIT_FAILED


@once
def _index_starts(store: Store) -> dict[str, TimeIndex]:
    """Return the messages `Starting` and `Started` of each cluster service."""
    starts = list_service_events(store, "unit.starting", "unit.started")
    return {name: TimeIndex(event for event in starts if name_service(event) == name) for name in SERVICES.values()}


def _is_explained(store: Store, failure: UnitFailure) -> bool:
    at, last = failure.at, failure.events[-1].ts
    if failure.events[0].kind == "stack.unsupported":
        return is_excerpt(store)  # there, VER309 reports that line
    return at is not None and bool(_index_explanations(store).between([failure.node], at - LEAD_UP_S, (last or at) + 5))
