"""Decide which files of a bundle go into a redacted copy.

Only files that the analysis recognised are copied: in any other file a password cannot be told from the rest.
Some rules use a fact about a file that is left out, such as its name or whether two keys are equal. Such a file is
replaced by generated text that preserves this fact, so that the copy gives the same findings.
"""

from enum import StrEnum
from typing import NamedTuple

from pcmklog.bundle import kinds
from pcmklog.bundle.files import SCHEDULER_INPUT, SECRET_PATH
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.identity.nodes import NODE_FILE
from pcmklog.model import STATUS_FORMAT
from pcmklog.state.host.collected.files import find_current_logs, find_named_outputs
from pcmklog.state.host.collected.unknown_formats import list_unknown_logs
from pcmklog.store import Row, Store

AUTHKEY = compile_lazily(r"(?:^|/)authkey$")
PCSD_LOG = compile_lazily(r"(?:^|[/!])pcsd\.log[^/!]*$")
RECOGNISED_ROLES = ("log", "config", "extract")
RECOGNISED_FORMATS = (STATUS_FORMAT, "older CIB")
MAX_FILLER_LINES = 100
"""More lines than any excerpt has."""


class OmissionReason(StrEnum):
    """Why a file is left out of a redacted copy."""

    SECRET = "key or password file"  # noqa: S105 - a label
    UNKNOWN = "not recognised"
    BINARY = "not text"


class Omission(NamedTuple):
    """A file that is left out, and the generated text that takes its place, if the analysis needs any."""

    reason: OmissionReason
    placeholder: bytes | None = None


class Selection(NamedTuple):
    """The files to copy and to leave out, by path.

    `padding` is the text of one extra file. Some rules are bolder on an excerpt than on a bundle, which they tell by
    the number of files and lines; the padding keeps a small bundle from turning into an excerpt.
    `foreign` are the copied logs of other programs, whose content we do not know.
    """

    copied: frozenset[str]
    omitted: dict[str, Omission]
    padding: bytes
    foreign: frozenset[str] = frozenset()


def select_files(store: Store) -> Selection:
    """Sort the files of an analysed bundle into those to copy and those to leave out."""
    sources = store.rows("select * from source order by id")
    logs = find_current_logs(store)
    around = logs | find_named_outputs(store)
    reasons = {source.id: reason for source in sources if (reason := _find_reason(source, around))}
    placeholders = _keep_bundle_layout(sources, reasons) | _keep_unread_logs(store) | _keep_key_differences(sources)
    omitted = {s.path: Omission(reasons[s.id], placeholders.get(s.id)) for s in sources if s.id in reasons}
    copied = frozenset(source.path for source in sources if source.id not in reasons)
    texts = [source for source in sources if source.role in ("log", "text") and source.same_as is None]
    kept = [source.lines for source in texts if source.id not in reasons]
    lost = [source.lines - placeholders.get(source.id, b"").count(b"\n") for source in texts if source.id in reasons]
    is_small = len(kept) <= 1 or sum(kept) <= MAX_FILLER_LINES
    foreign = frozenset(source.path for source in sources if source.id in logs and source.path in copied)
    return Selection(copied, omitted, _make_filler(sum(lost), "padding") if is_small else b"", foreign)


def _find_reason(source: Row, around: set[int]) -> OmissionReason | None:
    """Return why a file is left out, or None if it is copied; `around` are the files that are read near incidents."""
    # First, because a parser may accept a secret: lrm/secrets/RSC/hostname looks like a host name.
    if SECRET_PATH.search(source.path) and not source.classified:
        return OmissionReason.SECRET
    if source.role in RECOGNISED_ROLES or source.id in around or SCHEDULER_INPUT.search(source.path):
        return None
    if source.role == "binary":
        return OmissionReason.BINARY
    if source.format in RECOGNISED_FORMATS or PCSD_LOG.search(source.path) or not source.bytes:
        return None
    return OmissionReason.UNKNOWN


def _keep_bundle_layout(sources: list[Row], reasons: dict[int, OmissionReason]) -> dict[int, bytes]:
    """Return empty placeholders for files whose names identify the collecting tool, or the folder of a node."""
    nodes = {source.node for source in sources if source.id not in reasons and NODE_FILE.search(source.path)}
    marks: set[str] = set()
    placeholders = {}
    for source in sources:
        if reasons.get(source.id) is OmissionReason.SECRET:
            continue
        found = kinds.find_tool_markers(source.path)
        if not found <= marks or (source.node and source.node not in nodes and NODE_FILE.search(source.path)):
            placeholders[source.id] = b""
        marks |= found
    return placeholders


def _keep_unread_logs(store: Store) -> dict[int, bytes]:
    """Return placeholders for the logs in an unknown format, which LOG004 reports."""
    listed = {log.source.id for log in list_unknown_logs(store)}
    unread = (source for source in store.table("source") if source.id in listed)
    return {source.id: _make_filler(source.lines, f"file {source.same_as or source.id}") for source in unread}


def _keep_key_differences(sources: list[Row]) -> dict[int, bytes]:
    """Return placeholders for authkeys that differ between nodes, which CFG705 reports."""
    keys = [source for source in sources if AUTHKEY.search(source.path) and source.node and source.digest]
    if len({key.digest for key in keys}) < 2 or len({key.node for key in keys}) < 2:
        return {}
    return {key.id: _make_filler(1, f"file {key.same_as or key.id}") for key in keys}


def _make_filler(lines: int, label: str) -> bytes:
    numbers = range(1, min(lines, MAX_FILLER_LINES) + 1)
    return "".join(f"{number:04} left out by pcmklog ({label})\n" for number in numbers).encode()
