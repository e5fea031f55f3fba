"""Define an excerpt: a few lines that somebody chose because they show the fault.

One line that names a fault is enough there, and edited messages count. A whole log would show whether a fault lasted.
"""

from __future__ import annotations

from pcmklog.store import Store, once

MAX_EXCERPT_LINES = 60  # the log of the shortest start of a node has more


@once
def is_excerpt(store: Store) -> bool:
    """Return whether all logs and texts of a bundle together are an excerpt."""
    texts = (row for row in store.sources if row.role in ("log", "text") and row.same_as is None)
    return sum(row.lines or 0 for row in texts) <= MAX_EXCERPT_LINES


def is_paste(store: Store) -> bool:
    """Return whether the input is an excerpt in loose files; folders with several files were collected."""
    if not is_excerpt(store):
        return False
    paths = {row.path for row in store.sources}
    return len(paths) == 1 or not any("/" in path for path in paths)
