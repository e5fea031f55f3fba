"""The logs of a bundle that could not be read, and the parts of its analysis that failed."""

from pcmklog.bundle.unread import COPY_LISTING, parse_damage, summarize_incompleteness
from pcmklog.store import Store

LISTINGS = "select id, path, lines from source where ends_with(path, ?) order by id"
# A database that is analysed again has the note already.
ADD_NOTE = "insert into note select ?, ?, ? except select * from note"


def note_recorded_damage(store: Store) -> None:
    """Add a note for everything that could not be read when a redacted copy in the bundle was made."""
    for listing in store.rows(LISTINGS, COPY_LISTING):
        lines = store.raw_lines(listing.id, 1, listing.lines)
        for note in parse_damage(lines, listing.path.removesuffix(COPY_LISTING)):
            store.execute(ADD_NOTE, *note)


def describe_incompleteness(store: Store) -> str:
    """Return the words with which each verdict on this store begins; nothing if all was read and analysed."""
    return summarize_incompleteness([(note.code, note.path, note.text) for note in store.table("note")])
