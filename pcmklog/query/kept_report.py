"""The unmasked reports that the cache keeps for a bundle."""

from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.database.results import unpickle_value
from pcmklog.incidents.findings.saved import INCIDENTS
from pcmklog.query.options import Options
from pcmklog.query.quick_open import SavedAnalysis, open_if_cached

if TYPE_CHECKING:
    from pcmklog.report.data.types import Report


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
