"""Choose the time range of a sequence's chart, and the resources that were started or stopped in it."""

from collections.abc import Iterable

from pcmklog.state.host.boots.sequence_steps import find_span
from pcmklog.state.sequences.record import SequenceRecord
from pcmklog.store import Store, once
from pcmklog.timeline.phases.model import Frame
from pcmklog.timeline.phases.outages import Subject, map_services
from pcmklog.timeline.phases.resources import list_notable_operations, select_operations

MARGIN, MIN_SEQUENCE_MARGIN_S, MAX_SEQUENCE_MARGIN_S = 0.04, 0.25, 5.0
LABEL_ROOM = 2.5  # times the margin, after the last step
MIN_COARSE_S = 8.0  # on a shorter axis, the ticks would have fractions that a log of whole seconds lacks
OPERATION_GAP_S = 10.0  # between two operations that still belong to a startup
MAX_SUBJECTS = 12


def choose_frame(store: Store, sequence: SequenceRecord, times: Iterable[float]) -> Frame:
    """Return a range with a sequence, the `times` of its steps, and the resource operations that follow a startup."""
    known = [sequence.began, sequence.ended, *times]
    since, until = min(known), max(known)
    if sequence.kind == "startup":
        for span in select_operations(store, sequence.node, Frame(since, find_span(store, sequence).until)):
            if span.task != "stop" and span.first <= until + OPERATION_GAP_S:
                until = max(until, min(span.last, sequence.latest))
    margin = min(max((until - since) * MARGIN, MIN_SEQUENCE_MARGIN_S), MAX_SEQUENCE_MARGIN_S)
    if not any(step.digits for step in sequence.steps):
        margin = max(margin, (MIN_COARSE_S - (until - since)) / (1 + LABEL_ROOM))
    return Frame(since - margin, until + margin * LABEL_ROOM)


@once
def _list_failed(store: Store) -> set[str]:
    return {span.name for span in list_notable_operations(store) if span.outcome == "failed"}


def list_subjects(store: Store, node: str, frame: Frame) -> list[Subject]:
    """Return the services with an operation on a node, first those that failed.

    If a member of a group fails at any time, the members have rows of their own in every chart, for comparison.
    """
    services, failed = map_services(store), _list_failed(store)
    subjects = []
    for span in sorted(select_operations(store, node, frame), key=lambda span: span.outcome != "failed"):
        service = services.get(span.name)
        if service and failed.isdisjoint(service.resources):
            subjects.append(service)
        elif service or span.outcome == "failed":
            subjects.append(Subject(span.name, (span.name,)))
    return [*dict.fromkeys(subjects)][:MAX_SUBJECTS]
