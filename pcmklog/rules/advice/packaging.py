"""Find out which package manager a cluster uses, from versions and from the paths that the bundle shows."""

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.records import list_records
from pcmklog.store import Store

if TYPE_CHECKING:
    from re import Pattern

VERSIONS = {
    "deb": compile_lazily(r"(?i)debian|ubuntu|\+deb\d|~bpo|-pve\d"),
    "zypper": compile_lazily(r"(?i)suse|sles|-1[25]0\d{3}\."),
    "rpm": compile_lazily(r"(?i)red ?hat|centos|rocky|alma|fedora|\.el\d|\.fc\d"),
}
"""What the versions of packages and the name of the distribution look like."""
PATHS = {
    "deb": compile_lazily(
        r"\betc/default/(?:pacemaker|corosync|sbd)\b|\bvar/log/(?:apt/|dpkg\.log|auth\.log)|\blib/\w+-linux-gnu/"
    ),
    "zypper": compile_lazily(r"\bvar/log/zypp/"),
    "rpm": compile_lazily(r"\bvar/log/(?:secure|yum\.log|dnf(?:\.rpm)?\.log)\b"),
}
"""The paths that only one family of distributions has."""
NOT_ON_DEBIAN = compile_lazily(r"\betc/sysconfig/")


def detect_packaging(store: Store, package_versions: Iterable[str]) -> str | None:
    """Return deb, rpm or zypper, or None if the bundle shows none of them or several.

    Versions decide first.  Without them, the paths of the bundle's files and those in a log excerpt decide.
    """
    dc_versions = (row.value for row in store.settings("cib.xml", "property.dc-version"))
    families = _match_families(VERSIONS, "\n".join((*package_versions, *dc_versions)))
    if not families:
        paths = "\n".join((*(row.path for row in store.sources), *(record.text for record in list_records(store))))
        families = _match_families(PATHS, paths)
        if "deb" in families and NOT_ON_DEBIAN.search(paths):
            return None
    return families[0] if len(families) == 1 else None


def _match_families(signs: Mapping[str, Pattern[str]], text: str) -> list[str]:
    return [family for family, sign in signs.items() if sign.search(text)]
