"""The rows of the systemd units and other parts of a host that the diagnosis names."""

from collections.abc import Collection, Iterator, Sequence

from pcmklog.report.chart.content.history import find_logged
from pcmklog.report.chart.content.resources import draw_operation
from pcmklog.report.chart.content.tracks import Frame, Period, Track, label, name_all, stack_periods
from pcmklog.state.host.boots.unit_spans import pair_unit_changes
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.spans import OperationSpan
from pcmklog.store import Store

AROUND_S = 600.0  # the other end of a job is sought so far outside the frame


def build_unit_track(store: Store, node: str, names: Sequence[str], frame: Frame, off: Collection[Period]) -> Track:
    """Return the row of a unit, which is logged by any of its `names`.  `off` are the times when its host was down."""
    changes = read_unit_changes(store, node, frame.since - AROUND_S, frame.until + AROUND_S, with_mounts=True)
    spans = sorted(pair_unit_changes(one for one in changes if one.name in names), key=lambda span: span.first)
    ends = [*(span.first for span in spans[1:]), find_logged(store, node, spans[-1].last).until] if spans else []
    ends = [
        min([end, *(one.began for one in off if one.began >= span.last)]) for span, end in zip(spans, ends, strict=True)
    ]
    # The system log often ends during a shutdown, so a stop without a result does not show a wait.
    operations = (
        draw_operation(span, span.last if span.task == "stop" else end) for span, end in zip(spans, ends, strict=True)
    )
    periods = stack_periods(frame, _list_active(store, spans, ends, off), operations)
    return Track("unit", name_all(names[:1]), periods, tuple(names))


def _list_active(
    store: Store, spans: Sequence[OperationSpan], ends: Sequence[float], off: Collection[Period]
) -> Iterator[Period]:
    """Yield the time after each start, and the time before a first stop."""
    for span, end in zip(spans, ends, strict=True):
        if span.task == "start" and span.outcome == "ok":
            yield Period("running", span.last, end, label("Running"), span.proof, span.node)
    if spans and (first := spans[0]).task == "stop":
        logged = find_logged(store, first.node, first.first)
        since = max(logged.since, first.first - AROUND_S, *(one.ended for one in off if one.ended <= first.first))
        yield Period("running", since, first.first, label("Running"), first.proof, first.node)
