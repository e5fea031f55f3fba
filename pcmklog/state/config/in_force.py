"""Which version of the configuration was in force at a time, and which saved CIB comes nearest to it."""

from bisect import bisect_right
from collections.abc import Sequence
from math import inf
from typing import TYPE_CHECKING, Literal, NamedTuple

from pcmklog.state.config.updates import list_updates
from pcmklog.state.config.updates.saved_cibs import Version, map_saved_versions
from pcmklog.state.placement.history import CIB_FILE, find_input, list_inputs, load_cib
from pcmklog.store import Store, once

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib

MAX_TRIED = 8  # CIBs, where the nearest are damaged
NO_VERSION = (0, 0)  # of a listing or a part of a CIB
Fit = Literal["exact", "probable", "older", "newer", "unknown"]


class VersionSighting(NamedTuple):
    """A time at which the cluster had a version; if it `is_update`, it had the one before until then."""

    ts: float
    version: Version
    is_update: bool = False


class SavedConfiguration(NamedTuple):
    """The saved CIB that comes nearest to the `wanted` version, which was in force at some time.

    Its `fit` is `exact`; `probable` if it is the last version seen by then, and the next change has no known time;
    `older` or `newer` if the bundle lacks the wanted version; or `unknown`.
    """

    cib: Cib
    source: int
    path: str
    version: Version
    wanted: Version | None
    fit: Fit


def find_configuration(store: Store, at: float | None = None) -> SavedConfiguration | None:
    """Return the CIB for a time, or for the end of the bundle; None if the bundle has none that can be read."""
    inputs = list_inputs(store)
    if not inputs:
        return None
    collected = max((saved.version[:2] for saved in inputs if saved.kind == CIB_FILE), default=NO_VERSION)
    sightings = _list_sightings(store)
    wanted, is_certain = find_version(sightings, collected, at)
    target = wanted or (sightings[0].version if sightings else collected)
    for source, version in _rank_sources(store, target, at)[:MAX_TRIED]:
        if cib := load_cib(store, source):
            fit = _judge_fit(version, wanted, is_certain=is_certain)
            return SavedConfiguration(cib, source, _map_paths(store)[source], version, wanted, fit)
    return None


def find_version(
    sightings: Sequence[VersionSighting], collected: Version, at: float | None
) -> tuple[Version | None, bool]:
    """Return the version at a time, and whether no undated change may precede it; `collected` is that of cib.xml."""
    if at is None:
        return max(collected, sightings[-1].version if sightings else NO_VERSION), True
    place = bisect_right(sightings, at, key=lambda sighting: sighting.ts)
    if place == 0:
        if sightings and sightings[0].is_update:
            admin, epoch = sightings[0].version
            return (admin, epoch - 1), False
        return None, False
    admin, epoch = last = sightings[place - 1].version
    if place == len(sightings):
        return last, collected <= last
    return last, sightings[place].version in (last, (admin, epoch + 1))


def _judge_fit(version: Version, wanted: Version | None, *, is_certain: bool) -> Fit:
    if wanted is None or version == NO_VERSION:
        return "unknown"
    if version == wanted:
        return "exact" if is_certain else "probable"
    return "older" if version < wanted else "newer"


def _rank_sources(store: Store, target: Version, at: float | None) -> list[tuple[int, Version]]:
    """Order the saved CIBs by the changes between them and a version; of equals, the analysis has parsed the first."""
    usual = find_input(store, at) or find_input(store)
    times = {saved.source: saved.ts for saved in list_inputs(store) if saved.ts}

    def measure_distance(saved: tuple[int, Version]) -> tuple[float, ...]:
        source, version = saved
        changes = abs(version[0] - target[0]), abs(version[1] - target[1])
        is_other = usual is None or source != usual.source
        seconds = 0.0 if at is None else abs(times.get(source, inf) - at)
        return version == NO_VERSION, *changes, version > target, is_other, seconds

    return sorted(_map_versions(store).items(), key=measure_distance)


@once
def _map_versions(store: Store) -> dict[int, Version]:
    """Return the version of each source that is a CIB and whose text was stored."""
    stored = {chunk.source for chunk in store.chunks}
    versions = {saved.source: saved.version[:2] for saved in list_inputs(store) if saved.source in stored}
    return versions | {source: version for version, source in map_saved_versions(store).items()}


@once
def _map_paths(store: Store) -> dict[int, str]:
    return {row.id: row.path for row in store.sources}


@once
def _list_sightings(store: Store) -> list[VersionSighting]:
    found = [VersionSighting(run.ts, run.version[:2]) for run in list_inputs(store) if run.is_exact and run.ts]
    for update in list_updates(store):
        admin, epoch = update.version.split(".")[:2]
        if update.is_logged and update.ts > 0 and admin.isdecimal() and epoch.isdecimal():
            found.append(VersionSighting(update.ts, (int(admin), int(epoch)), is_update=True))
    return sorted(found)
