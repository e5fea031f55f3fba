"""The copy of a resource that a probe found on a node where the cluster had not started it."""

from collections.abc import Iterable
from typing import NamedTuple

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.host.boots.boot_spans import BootSpan, list_boot_spans
from pcmklog.store import Store

PROBE_TO_PLAN_S = 60.0  # from a probe to the scheduler's complaint
RESULTS = """
select event, ts, node, task, result from resource_operation
where resource = ? and ts <= ? and node is not null and stage in ('result', 'confirmation')
  and (task in ('start', 'stop', 'probe', 'migrate_from') or task = 'monitor' and result = 'ok')
order by ts, event
"""


class SecondCopy(NamedTuple):
    """A copy that came up between `since` and the probe at `ts`; `boot` is set if that was the first after a boot."""

    resource: str
    node: str
    since: float
    ts: float
    event: int
    boot: BootSpan | None


def find_second_copy(store: Store, resources: Iterable[str], at: float) -> SecondCopy | None:
    """Return the copy that made one of the resources active twice at a time, if the logs tell which it is."""
    for resource in map(strip_instance, resources):
        rows = store.rows(RESULTS, resource, at + SAME_MOMENT_S)
        found = (
            row
            for row in reversed(rows)
            if (row.task, row.result) == ("probe", "ok") and row.ts >= at - PROBE_TO_PLAN_S
        )
        copies = []
        for node, probe in {row.node: row for row in found}.items():
            last = next((row for row in reversed(rows) if row.node == node and row.ts < probe.ts), None)
            boots = list_boot_spans(store, node, until=probe.ts + PROBE_TO_PLAN_S)
            boots = [one for one in boots if one.began <= probe.ts and (last is None or last.ts < one.began)]
            boot = max(boots, key=lambda one: (one.is_exact, one.began), default=None)
            if boot:
                copies.append(SecondCopy(resource, node, boot.began, probe.ts, probe.event, boot))
            elif last and (last.result == "not running" or (last.task, last.result) == ("stop", "ok")):
                copies.append(SecondCopy(resource, node, last.ts, probe.ts, probe.event, None))
        if len(copies) == 1:
            return copies[0]
    return None
