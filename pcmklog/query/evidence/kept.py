"""Keep whole answers of `pcmklog evidence` in the cache, so that a repeated question needs no part of the pipeline."""

from collections.abc import Sequence
from contextlib import closing
from hashlib import sha256
from pathlib import Path
from typing import NamedTuple

from pcmklog.database.internal_errors import list_failed_parts
from pcmklog.incidents.findings.saved import FINDINGS
from pcmklog.query.evidence.types import EvidenceLists
from pcmklog.query.options import Options
from pcmklog.query.quick_open import SAME_FINDINGS, open_if_cached
from pcmklog.store import Store
from pcmklog.words import Zone

COVERED_OPTIONS = SAME_FINDINGS - {"redact"} | {"cluster_shell", "display_tz", "messages"}
"""Options that are part of an answer's key, or do not change it.  Stand-ins are not: their map grows."""


class EvidenceAnswer(NamedTuple):
    """The evidence, and the zone in which its times are shown."""

    lists: EvidenceLists
    zone: Zone


def name_answer(options: Options, *request: object) -> str | None:
    """Return the name of the answer to a request among the results of a bundle; None if it is not to be kept."""
    if not options.get("cache") or any(value for name, value in options.items() if name not in COVERED_OPTIONS):
        return None
    return f"answer {sha256(ascii((request, options.get('secrets'))).encode()).hexdigest()}"


def load_answer(paths: Sequence[Path], options: Options, name: str) -> EvidenceAnswer | None:
    """Return an answer that an earlier command has kept."""
    if (opened := open_if_cached(paths, options, needed=[name])) is None:
        return None
    with closing(opened.store) as store:
        return EvidenceAnswer(store.results[name], store.zone)


def keep_answer(store: Store, name: str, lists: EvidenceLists) -> None:
    """Keep an answer if the findings are kept too, and no part of the analysis has failed."""
    if FINDINGS in store.results and not list_failed_parts(store):
        store.results[name] = lists
