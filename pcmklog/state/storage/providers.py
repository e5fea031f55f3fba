"""Find the systemd unit whose start brought a disk, or whose stop took it away."""

from collections.abc import Iterable

from pcmklog.common.windows import ROUNDING_S
from pcmklog.parsers.inventory.packaged_units import match_unit
from pcmklog.state.host.boots.unit_jobs import UnitJob
from pcmklog.state.sequences.units import identify_unit
from pcmklog.state.storage.changes import load_layers

REMOVING_UNITS = ("iscsi-shutdown.service", "blk-availability.service")  # in addition to those of the sessions
DEVICE_SETTLING_S = 5.0  # from the end of a login to its disks and maps


def name_provider(job: UnitJob) -> str:
    """Return the name of a unit that is known to bring or remove disks; empty for any other."""
    return match_unit(job.key, (*load_layers()["session"]["units"], *REMOVING_UNITS))


def select_provider(jobs: Iterable[UnitJob], ts: float) -> UnitJob | None:
    """Return the job that ran at the time of a change: a known one, or else the only one that ended with it."""
    running = [job for job in jobs if job.began - ROUNDING_S <= ts <= job.done + DEVICE_SETTLING_S]
    if known := [job for job in running if name_provider(job)]:
        job = min(known, key=lambda job: ("iscsi" not in name_provider(job), not job.began <= ts <= job.done))
        return job._replace(step=job.step._replace(unit=name_provider(job)))
    services = (job for job in running if not (job.mount_point or job.step.is_base_system or identify_unit(job.key)))
    others = [job for job in services if job.began < ts - ROUNDING_S and job.done < ts + DEVICE_SETTLING_S]
    return others[0] if len(others) == 1 and others[0].step.unit else None
