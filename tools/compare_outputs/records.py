"""What is kept of one input in one tree."""

import gzip
import json
import os
from dataclasses import dataclass, field
from pathlib import Path

STATUS, CAUSES, COMMANDS, JSON = "exit status", "causes", "commands", "json"
VIEWS = (STATUS, CAUSES, COMMANDS, "text", "postmortem", "why", "check", "sequences", "evidence", "md", "page", JSON)
"""In the order in which their differences are shown."""
KNOWN_FILE = "known.json"  # the sources and entries that a tree has


@dataclass
class Record:
    """The lines of each view, the code behind each cause and command, and the sources and entries that answered."""

    views: dict[str, list[str]] = field(default_factory=dict)
    origins: dict[str, str] = field(default_factory=dict)
    reached: list[str] = field(default_factory=list)

    def save(self, path: Path) -> None:
        """Write the record; an interruption leaves none."""
        draft = path.with_suffix(f".{os.getpid()}")
        draft.write_bytes(gzip.compress(json.dumps(vars(self)).encode(), compresslevel=1))
        draft.replace(path)


def load_record(path: Path) -> Record:
    """Read what `Record.save` wrote."""
    return Record(**json.loads(gzip.decompress(path.read_bytes())))
