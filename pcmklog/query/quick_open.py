"""Open a current database or a cached bundle for questions, without importing the readers and the rules."""

from collections.abc import Collection, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

from pcmklog.database import saved
from pcmklog.database.results import unpickle_value
from pcmklog.incidents.findings.saved import FINDINGS, INCIDENTS, load_saved_findings
from pcmklog.ingest.time import display
from pcmklog.model import Bundle, Finding
from pcmklog.query.options import Options, find_unknown_options
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.incidents.grouping.clusters import Cluster
    from pcmklog.incidents.incident import Incident

SAME_FINDINGS = frozenset(("cache", "given", "jobs", "limits", "progress", "redact", "say", "secrets", "steps"))
"""Options that do not affect findings; `given` is compared with the saved clock options."""
NARROWING = ("baseline", "window", "incident", "service", "notes")
"""Options that only the pipeline applies to the cached findings."""

if TYPE_CHECKING:
    from pcmklog.report.data.types import Report


class SavedAnalysis(NamedTuple):
    """The parts of a saved analysis that queries need: its tables, bundle and findings."""

    store: Store
    bundle: Bundle
    findings: list[Finding]
    incidents: Sequence[Incident] = ()  # not loaded: a question that names one runs the pipeline
    parts: Sequence[Cluster] = ()  # only the pipeline separates the clusters of a bundle


def open_if_cached(
    paths: Sequence[Path], options: Options, needed: Collection[str] = (FINDINGS,)
) -> SavedAnalysis | None:
    """Open a bundle from the cache, if that has its findings for these options, and one of the `needed` results."""
    cache = options.get("cache")
    if cache is None or any(map(options.get, NARROWING)):
        return None
    cached = cache.locate(paths, options)
    if cached is None or (found := cached.open()) is None:
        return None
    store, bundle = found
    if FINDINGS not in store.results or not any(name in store.results for name in needed):
        store.close()
        return None
    store.cluster_shell = options.get("cluster_shell")
    return SavedAnalysis(store, bundle, store.results[FINDINGS])


def open_if_current(
    paths: Sequence[Path], options: Mapping[str, Any], *, shows_findings: bool = True
) -> SavedAnalysis | None:
    """Open a saved database as it is; return None if any part of the analysis has to be redone.

    Saved findings are worded in UTC and without a cluster shell, so other wordings need `shows_findings` to be false.
    """
    if len(paths) != 1 or not saved.is_saved_database(Path(paths[0])):
        return None
    same = SAME_FINDINGS | ({"display_tz"} if shows_findings else {"display_tz", "cluster_shell"})
    if find_unknown_options(options) or any(value for name, value in options.items() if name not in same):
        return None
    store = Store(bare=True)
    old = saved.attach_database(store, Path(paths[0]), (), options.get("given"))
    findings = load_saved_findings(store) if old.use is saved.ReuseLevel.ALL else None
    if findings is None:
        return None
    store.zone = display.choose_display_zone(store, options.get("display_tz"))
    if shows_findings and not store.zone.is_utc:
        store.close()
        return None
    store.cluster_shell = options.get("cluster_shell")
    return SavedAnalysis(store, old.bundle, findings)


class ReportVariant(NamedTuple):
    """What a report depends on besides the analysis.  `noted` are the headings that an author has filled in."""

    stories: bool = True
    application_lines: bool = True
    noted: tuple[str, ...] = ()

    @property
    def name(self) -> str:
        """The name of such a report among the results of a bundle."""
        return ascii(self)


WITH_SEQUENCES = (ReportVariant(stories=False), ReportVariant())
"""The variants that are equal in all that they say about startups and shutdowns, the smaller first."""


def open_with_report(paths: Sequence[Path], options: Options) -> tuple[SavedAnalysis, Report] | None:
    """Open a cached bundle with its incidents and one of the reports `WITH_SEQUENCES`; None if the cache has none."""
    names = [variant.name for variant in WITH_SEQUENCES]
    if (opened := open_if_cached(paths, options, names)) is None:
        return None
    results = opened.store.results
    name = next(name for name in names if name in results)
    return opened._replace(incidents=results[INCIDENTS]), unpickle_value(results[name], {})
