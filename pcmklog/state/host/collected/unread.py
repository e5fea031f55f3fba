"""The logs of a bundle that could not be read, and the parts of its analysis that failed."""

from pcmklog.bundle.unread import summarize_incompleteness
from pcmklog.store import Store


def describe_incompleteness(store: Store) -> str:
    """Return the words with which each verdict on this store begins; nothing if all was read and analysed."""
    return summarize_incompleteness([(note.code, note.path, note.text) for note in store.table("note")])
