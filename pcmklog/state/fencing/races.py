"""Recognise a fencing race: two nodes request each other's fencing, and may both go down before they log a result."""

from pcmklog.common.windows import FENCING_RACE_S, SAME_RESULT_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import make_row
from pcmklog.state.config.cluster_windows import find_fence_action_s
from pcmklog.state.fencing.requests import FencingRow, read_fencings
from pcmklog.state.onset import read_timeout
from pcmklog.state.placement.history import load_latest_cib
from pcmklog.store import Store, once


def find_crossing_request(store: Store, node: str, earliest: float, latest: float) -> FencingRow | None:
    """Return the request to fence a node that went down in a time range, if that node was fencing the requester.

    The request has no result, because the node that would have logged it was fenced too.
    """
    requests = _index_requests(store)
    for hit in requests.between([node], earliest - find_fence_action_s(store), latest):
        request: FencingRow = hit.request
        if request.outcome != "no result" or request.origin in (None, node):
            continue
        opposite = requests.between([request.origin], hit.ts - FENCING_RACE_S, hit.ts + FENCING_RACE_S)
        if any(other.request.origin == node for other in opposite):
            return request
    return None


@once
def _index_requests(store: Store) -> TimeIndex:
    tried = (row for row in read_fencings(store) if row.tried is not None)
    return TimeIndex(make_row(id=row.id, node=row.target, ts=row.tried, request=row) for row in tried)


def find_logged_delay(store: Store, executor: str, requested: float) -> float | None:
    """Return for how many seconds the fencer of a node delayed the request that it received at a time."""
    for event in _index_delays(store).between([executor], requested - 1, requested + SAME_RESULT_S):
        return read_timeout(event.fields.get("delay"))
    return None


@once
def _index_delays(store: Store) -> TimeIndex:
    return TimeIndex(store.events("fencing.delayed"))


def list_randomly_delayed(store: Store) -> list[str]:
    """Return the fence devices that have `pcmk_delay_max` in the newest CIB."""
    cib = load_latest_cib(store)
    devices = (resource for resource in cib.resources.values() if resource.is_fence_device) if cib else ()
    return [device.id for device in devices if device.parameters.seconds("pcmk_delay_max")]
