"""Links from a rule to the upstream documentation of its subject; the pages are listed in `upstream.toml`."""

from collections.abc import Iterable, Mapping
from functools import cache
from itertools import product
from typing import Any, NamedTuple

from pcmklog.common import packaged
from pcmklog.words import version_key

PACEMAKER_DOCS = "https://clusterlabs.org/projects/pacemaker/doc"
SERIES = {(1, 1): "1.1", (2, 0): "2.0", (2, 1): "2.1", (3, 0): "3.0"}
"""The release series of Pacemaker that have their own documentation, oldest first."""
DEFAULT_SERIES = "2.1"
ARCHIVED_SERIES = frozenset({"1.1", "2.0"})
"""Their books are archived with other chapter addresses, so links go to the table of contents."""


class Documentation(NamedTuple):
    """The title and address of an upstream page."""

    title: str
    url: str


def find_documentation(code: str, stack: str | None = None, pacemaker: str | None = None) -> Documentation | None:
    """Return the best page for a rule, given the cluster's stack and Pacemaker release; None for a user's rule."""
    pages = _load_pages()
    prefixes = [code[:length] for length in range(len(code), 0, -1)]
    page = next((pages[key] for key in product((stack, None), prefixes) if key in pages), None)
    if page is None:
        return None
    if "url" in page:
        return Documentation(page["title"], page["url"])
    return _link_pacemaker_book(page, _choose_series(pacemaker))


def find_pacemaker_release(nodes: Iterable[Mapping[str, Any]]) -> str | None:
    """Return the oldest Pacemaker release among the nodes of a report, or None if none is detected.

    A node that logs no release counts with the estimate from its wordings.
    """
    known = (node.get("releases", {}).get("pacemaker") or {} for node in nodes)
    releases = [release for one in known if (release := one.get("exact") or _estimate_release(one))]
    return min(releases, key=version_key, default=None)


def _estimate_release(estimate: Mapping[str, Any]) -> str | None:
    """Return the release of an estimated range that is closest to the default series."""
    low, high = estimate.get("low"), estimate.get("high")
    if high and version_key(high) < version_key(DEFAULT_SERIES):
        return str(high)
    return max(low, DEFAULT_SERIES, key=version_key) if low else None


def _choose_series(release: str | None) -> str:
    """Return the newest documented series that is not newer than the release; 1.0 gets the books of 1.1."""
    if not release:
        return DEFAULT_SERIES
    return SERIES[max((first for first in SERIES if first <= version_key(release)), default=min(SERIES))]


def _link_pacemaker_book(page: Mapping[str, Any], series: str) -> Documentation:
    """Build the link to a chapter in the books of a series."""
    book = page["book"]
    if series not in ARCHIVED_SERIES:
        return Documentation(page["title"], f"{PACEMAKER_DOCS}/{series}/{book}/html/{page['chapter']}.html")
    if series == "1.1" and book == "Pacemaker_Administration":  # that book begins with 2.0
        book = "Pacemaker_Explained"
    url = f"{PACEMAKER_DOCS}/deprecated/en-US/Pacemaker/{series}/html/{book}/index.html"
    return Documentation(f"{book.replace('_', ' ')} ({series})", url)


@cache
def _load_pages() -> dict[tuple[str | None, str], Mapping[str, Any]]:
    """Load the pages, keyed by stack and by the rule code, or prefix of codes, that they are for."""
    pages = packaged.table(__package__, "upstream.toml")["page"]
    return {(page.get("stack"), prefix): page for page in pages for prefix in page["rules"]}
