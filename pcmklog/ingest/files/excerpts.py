"""Define an excerpt: a few lines that somebody chose because they show the fault.

One line that names a fault is enough there, and edited messages count. A whole log would show whether a fault lasted.
"""

from __future__ import annotations

from pcmklog.store import Store, once

MAX_EXCERPT_LINES = 60  # the log of the shortest start of a node has more
LINES = "select coalesce(sum(lines), 0) as lines from source where role in ('log', 'text') and same_as is null"


@once
def is_excerpt(store: Store) -> bool:
    """Return whether all logs and texts of a bundle together are an excerpt."""
    row = store.one(LINES)
    return row is not None and row.lines <= MAX_EXCERPT_LINES
