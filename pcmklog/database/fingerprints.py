"""By which code and data the tables of a kept database were made: digests that say what can be used again."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator, Sequence
from importlib.resources import files
from importlib.resources.abc import Traversable
from pathlib import Path

from pcmklog.database.rawtext import PAGE

MARKS = ("schema", "reading", "deriving")
"""Those that every kept file has; since findings are kept too, `findings` is another."""
# What comes after the tables, and what only carries them; what is not named here counts for all.
AFTERWARDS = frozenset(
    [
        "__main__.py", "analyze.py", "cli", "compare.py", "database/fingerprints.py", "database/renewed.py",
        "database/saved.py", "database/views", "findings", "notebook.py", "pipeline.py", "privacy", "query", "report",
        "advice", "methods.py", "process.py", "rule.py", "rules", "timeline",
    ]
)  # fmt: skip
JUDGING = frozenset(["advice", "findings", "rule.py", "rules"])
# What comes between reading and the tables.
DERIVING = frozenset(
    [
        "clock",
        "database/sql",
        "database/near.py",
        "database/once.py",
        "database/small.py",
        "database/speakers.py",
        "database/stamps.py",
        "database/store.py",
        "dating",
        "identity",
        "sequences",
        "state",
        "store.py",
        "words.py",
    ]
)
COMMENT = re.compile(r"--[^\n]*|\s+")


def marks(messages: Sequence[Path] = ()) -> dict[str, str]:
    """The digests of today's code, with message files of the user's folders."""
    parts = {name: _content(entry) for name, entry in _parts().items()}
    deriving = [entry for name, entry in parts.items() if name not in AFTERWARDS]
    reading = [entry for name, entry in parts.items() if name not in AFTERWARDS | DERIVING]
    judging = [entry for name, entry in parts.items() if name not in AFTERWARDS - JUDGING]
    own = [_content(file) for folder in messages for file in sorted(folder.glob("*.toml"))]
    return {
        "schema": schema(),
        "reading": _digest([*reading, *own]),
        "deriving": _digest([*deriving, *own]),
        "findings": _digest([*judging, *own]),
    }


def schema() -> str:
    """The tables that reading fills: their names and columns, whatever the comments say."""
    text = files("pcmklog.database").joinpath("sql", "schema.sql").read_text("utf-8")
    return hashlib.sha256(f"{PAGE} {COMMENT.sub(' ', text)}".encode()).hexdigest()[:16]


def _parts() -> dict[str, Traversable]:
    """The modules and folders of the package by name; those of `database` one by one, for they are of all kinds."""
    top = {entry.name: entry for entry in files("pcmklog").iterdir()}
    own = {f"database/{entry.name}": entry for entry in top.pop("database").iterdir()}
    return dict(sorted((top | own).items()))


def _digest(entries: Sequence[bytes]) -> str:
    return hashlib.sha256(b"".join(entries)).hexdigest()[:16]


def _content(entry: Traversable) -> bytes:
    """The digest of a module, or of all in a folder."""
    digest = hashlib.sha256()
    for file in _files(entry):
        data = file.read_bytes()
        digest.update(f"{file.name} {len(data)}\n".encode() + data)
    return digest.digest()


def _files(entry: Traversable) -> Iterator[Traversable]:
    if entry.is_file():
        if entry.name.endswith((".py", ".toml", ".sql")):
            yield entry
    elif entry.name != "__pycache__":
        for child in sorted(entry.iterdir(), key=lambda child: child.name):
            yield from _files(child)
