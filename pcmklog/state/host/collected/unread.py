"""The logs of a bundle that could not be read."""

from __future__ import annotations

from pcmklog.bundle.unread import summarize_unread_logs
from pcmklog.store import Store


def describe_unread_logs(store: Store) -> str:
    """Return the sentence with which each verdict on this store begins; nothing if all logs were read."""
    return summarize_unread_logs((note.code, note.path, note.text) for note in store.table("note"))
