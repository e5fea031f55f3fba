"""Give each entry of the timeline its row in the chart, and draw it as a tick."""

from collections.abc import Mapping, Sequence
from typing import Literal, NamedTuple

from pcmklog.report.chart.content.tracks import label
from pcmklog.report.chart.types import Bar, RowKind
from pcmklog.report.narrative.entries import write_entry_lines
from pcmklog.report.narrative.prose import compose, drop_full_stop
from pcmklog.report.narrative.types import EventLine
from pcmklog.store import Store
from pcmklog.timeline.entry import Entry, load_kinds
from pcmklog.timeline.selection import FoldedEntry
from pcmklog.words import NOBODY

FENCING_REQUESTS = ("fencing-decided", "fencing-requested", "fencing-delayed")
MEMBERSHIP_LAYERS = ("corosync", "heartbeat", "openais", "aisexec")
UNQUOTED = {"command": "A command was run", "task": "An automation tool ran a task"}

CAPTIONS = {
    "host-down": "Went down",
    "host-silent": "Stopped responding",
    "stop-refused": "Refused to stop",
    "start-failed": "Failed to start",
    "start-stalled": "Stalled",
    "shutdown-stalled": "Stalled",
    "software-paused": "Paused",
    "daemon-exited": "Exited",
    "daemon-killed": "Killed",
    "daemon-failed": "Failed",
    "daemon-vanished": "Vanished",
    "daemon-unresponsive": "Not responding",
    "fork-failed": "Fork failed",
    "process-refused": "Fork failed",
    "exec-failed": "Not executed",
    "unit-failed": "Failed",
    "self-reset": "Reset itself",
    "fail-fast": "Reset itself",
    "node-lost": "Lost",
    "node-refused": "Refused",
    "fencing-failed": "Failed",
    "fenced": "Fenced",
    "fencing-confirmed": "Confirmed",
    "operation-failed": "Failed",
    "monitor-failed": "Failed",
    "resource-barred": "Barred",
    "resource-still-barred": "Barred",
    "resource-barred-everywhere": "Barred",
    "resource-blocked": "Blocked",
    "booted": "Booted",
    "clock-jumped": "Clock jumped",
    "daemon-respawned": "Respawned",
    "link-down": "Link down",
    "resource-unmanaged": "Unmanaged",
    "resource-managed": "Managed",
    "command": "Command",
    "task": "Task",
    "cib-changed": "CIB change",
    "maintenance-began": "Maintenance",
    "package-changed": "Package",
}
"""The short labels of ticks.  The other kinds have only a tooltip, because they are minor or a bar shows them."""


class RowAddress(NamedTuple):
    """A row in the lane of a service, of a node, or of the whole cluster, which has no name."""

    lane: Literal["service", "node", "others"]
    name: str
    row: RowKind


def choose_row(entry: Entry, services: Mapping[str, str]) -> RowAddress:
    """Return the row of an entry.  `services` has the name of each resource's service."""
    subject, details = load_kinds()[entry.kind].subject, entry.details
    if subject == "service":
        return RowAddress("service", details.service or services.get(details.resource, details.resource), "service")
    node = details.peer if entry.kind in FENCING_REQUESTS else entry.node
    if not node:
        return RowAddress("others", "", "administration")
    if subject != "software":
        return RowAddress("node", node, subject)
    is_membership_layer = details.program.lower() in MEMBERSHIP_LAYERS
    return RowAddress("node", node, "corosync" if is_membership_layer else "pacemaker")


def is_essential(entry: Entry) -> bool:
    """Return whether an entry belongs to an outage or a fencing operation."""
    kind = load_kinds()[entry.kind]
    return bool(kind.milestone) or kind.subject == "fencing"


def draw_ticks(store: Store, entries: Sequence[FoldedEntry], *, quotes_lines: bool) -> list[Bar]:
    """Return a tick for each entry, with the sentence and the line that `pcmklog timeline` prints.

    Unless it `quotes_lines`, a tick has no command and no reason, because these can come from an application's log.
    """
    if quotes_lines:
        return [*map(_draw_tick, write_entry_lines(store, entries))]
    lines = write_entry_lines(store, [one._replace(entry=_drop_reason(one.entry)) for one in entries])
    for line in lines:
        if line["kind"] in UNQUOTED:
            line["text"] = [UNQUOTED[line["kind"]]]
    return [*map(_draw_tick, lines)]


def _drop_reason(entry: Entry) -> Entry:
    return entry._replace(details=entry.details._replace(reason=""))


def _draw_tick(line: EventLine) -> Bar:
    kind, sentence = line["kind"], drop_full_stop(line["text"])
    is_in_other_lane = line["subject"] == "service" or kind in FENCING_REQUESTS
    if is_in_other_lane and line["node"] not in (None, NOBODY):
        sentence = compose("`<node>`: <sentence>", node=line["node"] or "", sentence=sentence)
    if line["count"] > 1:
        sentence = [*sentence, f" (the first of {line['count']} such events)"]
    is_captioned = kind in CAPTIONS and not line["is_routine"]
    tick: Bar = {
        "kind": "event",
        "began": line["at"],
        "ended": line["last"] or line["at"],
        "labels": [sentence, *label(CAPTIONS[kind])] if is_captioned else [sentence],
        "node": line["node"],
        "line": line["line"],
        "entry": kind,
    }
    if line.get("is_fault") and kind != "quorum-lost":  # its bar is red unless orderly stops led to the loss
        tick["is_fault"] = True
    if line["is_estimate"]:
        tick["is_estimate"] = True
    if line["is_coarse"]:
        tick["is_coarse"] = True
    return tick
