"""When systemd had each unit ready in a boot, or gone in a shutdown."""

from collections.abc import Sequence
from math import inf
from typing import Literal, NamedTuple

from pcmklog.common.windows import LONGEST_BOOT_S, SAME_MOMENT_S
from pcmklog.parsers.inventory.unit_properties import unescape_name
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.store import Store

BOOT_PHASE_S = 600.0  # from a time in a boot to the units that are compared with it; a boot may hang for hours


class Phase(NamedTuple):
    """A boot or a shutdown of a host; of a boot that systemd did not log as finished, `until` is a guess."""

    kind: Literal["boot", "shutdown"]
    node: str
    since: float
    until: float
    is_exact: bool = True


class UnitJob(NamedTuple):
    """The start or stop of a service or mount; `done` is infinite if its end is not logged.

    `step` is the line at which the unit was ready, or began to stop.
    """

    step: UnitChange
    began: float
    done: float

    @property
    def key(self) -> str:
        """The name of the unit, or else its description."""
        return self.step.name

    @property
    def mount_point(self) -> str:
        """The folder of a mount; empty for a service."""
        name = self.step.unit.removesuffix(".mount")
        return "" if name == self.step.unit else f"/{unescape_name(name.strip('-'))}"


def find_phase(store: Store, node: str, ts: float) -> Phase | None:
    """Return the boot or shutdown that a host was in at a time."""
    if shutdown := find_host_shutdown(store, node, ts):
        return Phase("shutdown", node, shutdown.began - SAME_MOMENT_S, shutdown.until)
    near = list_boot_spans(store, node, ts - LONGEST_BOOT_S, ts + LONGEST_BOOT_S)
    inside = [one for one in near if one.began <= ts <= one.ended]
    if boot := next((one for one in inside if one.is_exact), None):
        return Phase("boot", node, max(boot.began, ts - BOOT_PHASE_S), min(boot.ended, ts + BOOT_PHASE_S))
    if not inside or any(one.is_exact and inside[-1].began <= one.ended <= ts for one in near):
        return None
    return Phase("boot", node, inside[-1].began, ts + BOOT_PHASE_S, is_exact=False)


def read_unit_jobs(store: Store, phase: Phase) -> list[UnitJob]:
    """Return the services and mounts that came up in a boot, or went down in a shutdown."""
    return select_jobs(read_unit_changes(store, phase.node, phase.since, phase.until, with_mounts=True), phase.kind)


def select_jobs(changes: Sequence[UnitChange], kind: str) -> list[UnitJob]:
    """Return the first job of each service and mount; in a boot only of those that came up."""
    begin, *ends = ("starting", "started", "finished") if kind == "boot" else ("stopping", "stopped")
    jobs: dict[str, UnitJob] = {}
    for step in changes:
        if step.action != begin and step.action not in ends:
            continue
        job = UnitJob(step, step.ts, inf if step.action == begin else step.ts)
        first = jobs.setdefault(job.key, job)
        if first.done == inf and job.done < inf:
            cited = step if kind == "boot" else first.step
            jobs[job.key] = job._replace(step=cited, began=first.began)
    wanted = (one for one in jobs.values() if not one.step.unit or one.step.unit.endswith((".service", ".mount")))
    return [one for one in wanted if kind != "boot" or one.done < inf]
