"""Keep the lines with commands that the scanner has met: every analysis reads all, and most chunks have one."""

from collections.abc import Mapping

from pcmklog.store import Store, once

KnownLines = Mapping[tuple[int, int], Mapping[int, bytes]]
"""Some lines of chunks by their index there; the key of a chunk is its source and first line."""


@once
def get_command_lines(_store: Store) -> dict[tuple[int, int], Mapping[int, bytes]]:
    """Return the lines with `markers.COMMAND_WORDS`, of those chunks of logs that this process has stored."""
    return {}
