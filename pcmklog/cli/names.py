"""The names that the tab key completes behind a kept database: its nodes, resources and findings."""

import os
import shlex
from contextlib import suppress
from pathlib import Path

KNOWN = "select name from node union all select resource from service union all select id from finding order by all"


def complete_name(incomplete: str) -> list[str]:
    """Return shell completions from the names in a saved database; none for a bundle, so that files are offered."""
    line = os.environ.get("_TYPER_COMPLETE_ARGS") or os.environ.get("COMP_WORDS", "")
    with suppress(ValueError):  # an open quotation mark
        for word in shlex.split(line)[2:]:
            path = Path(word).expanduser()
            if word != incomplete and path.is_file():
                return [name for name in _names(path) if name.startswith(incomplete)]
    return []


def _names(path: Path) -> list[str]:
    import duckdb

    with path.open("rb") as file:
        if file.read(12)[8:] != b"DUCK":
            return []
    try:
        with duckdb.connect(str(path), read_only=True) as opened:
            return [name for (name,) in opened.execute(KNOWN).fetchall() if name]
    except duckdb.Error:  # another program's, or one that is being written
        return []
