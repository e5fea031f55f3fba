"""Store the CIBs of a bundle as settings, with notes on those that cannot be used.

Listings of crmsh and pcs wait for the end of the bundle: they are translated only if it has no CIB.
"""

from collections.abc import Iterator

from pcmklog.ingest.files.cib_text import keep_tree, read_cib_text
from pcmklog.ingest.files.source import Source
from pcmklog.model import INCOMPLETE_CIB, UNREAD_CIB, Note, Setting
from pcmklog.parsers.pasted.cib import CibText
from pcmklog.store import Store

LISTING_MARKS = (b"primitive ", b"Resource: ", b"Bundle: ", b" Constraints:", b"cib-bootstrap-options")


class CibCollector:
    """Sees each source of a bundle; `notes` are complete after `finish`."""

    def __init__(self, store: Store) -> None:
        self.store = store
        self.notes: list[Note] = []
        self.has_cib = False
        self._parts: dict[int, Note] = {}
        self._listings: dict[int, str] = {}

    def add(self, number: int, source: Source) -> None:
        """Note what a source has of a CIB; call it before the source is read."""
        cib, _, root = source.parsed_cib
        if root is not None:
            keep_tree(self.store, number, root)
        if cib is not None and cib.is_part:
            self._parts[number] = Note(UNREAD_CIB, source.path, cib.problem)
        elif cib is not None:
            self.notes += _list_notes(source.path, cib)
            self.has_cib = self.has_cib or not cib.problem

    def add_listing(self, number: int, path: str, text: bytes) -> None:
        """Note a source if its first text may have a listing."""
        if not self.has_cib and any(mark in text for mark in LISTING_MARKS):
            self._listings[number] = path

    def add_scheduler_input(self, path: str, problem: str = "") -> None:
        """Note an input of the scheduler, which is parsed only when it is needed."""
        self.notes += [Note(UNREAD_CIB, path, problem)] if problem else []
        self.has_cib = self.has_cib or not problem

    def finish(self) -> dict[int, str]:
        """Translate the listings, whose text must be in the store; return the shell of each that gave a CIB."""
        shells = {}
        for number, path in () if self.has_cib else self._listings.items():
            cib = read_cib_text(self.store, number)
            if cib is not None and cib.is_part:
                self._parts[number] = Note(UNREAD_CIB, path, cib.problem)
            elif cib is not None:
                self.store.add_settings(number, [*_list_settings(cib)])
                self.notes += _list_notes(path, cib)
                shells[number] = cib.shell
        if not self.has_cib and not shells:  # beside a whole CIB, somebody quotes a part of it
            self.notes += self._parts.values()
        return shells


def _list_notes(path: str, cib: CibText) -> list[Note]:
    if cib.problem:
        return [Note(UNREAD_CIB, path, cib.problem)]
    return [Note(INCOMPLETE_CIB, path, remark) for remark in cib.remarks]


def _list_settings(listing: CibText) -> Iterator[Setting]:
    from pcmklog.parsers.config import cib_xml  # noqa: PLC0415 - most bundles have no listing

    yield from cib_xml.settings(listing.xml, listing.lines).settings
    yield Setting(cib_xml.FILE, "listing.shell", listing.shell, listing.first)
    if listing.missing:
        yield Setting(cib_xml.FILE, "listing.missing", " ".join(listing.missing), listing.first)
