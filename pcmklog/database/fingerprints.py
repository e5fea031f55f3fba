"""Fingerprint the code and data behind each stage, so that a saved database knows which tables are still valid."""

import hashlib
from collections.abc import Iterator, Sequence
from functools import cache
from importlib.resources import files
from importlib.resources.abc import Traversable
from pathlib import Path

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.packaged import USER_TOML
from pcmklog.database.rawtext import PAGE

MARKS = ("schema", "reading", "deriving")
"""The fingerprints that every saved database has; later ones also have `findings` and `code`."""
# Whatever is not listed counts as part of reading, so a new module can only cause needless work, never a stale table.
# The rules with their engine, the timeline, and the report, which words the titles that are saved.
JUDGING = frozenset(
    [
        "database/internal_errors.py",
        "detectors",
        "incidents",
        "ingest/origins.py",
        "privacy",
        "report",
        "rule.py",
        "rules",
        "timeline",
    ]
)
# What runs after the tables are derived, or only stores them.
AFTERWARDS = JUDGING | frozenset(
    [
        "__main__.py",
        "analyze.py",
        "cli",
        "compare.py",
        "database/atomic_write.py",
        "database/fingerprints.py",
        "database/layout.py",
        "database/saved.py",
        "database/views",
        "notebook.py",
        "pipeline.py",
        "query",
    ]
)
# What derives the tables from the raw events.
DERIVING = frozenset(
    [
        "database/near.py",
        "database/once.py",
        "database/events.py",
        "database/requirements.py",
        "database/table_cache.py",
        "database/tuning.py",
        "database/speakers.py",
        "database/sql",
        "database/store.py",
        "ingest/time",
        "ingest/identity",
        "state",
        "store.py",
        "words.py",
    ]
)
MIXED = ("database", "ingest")
COMMENT = compile_lazily(r"--[^\n]*|\s+")


def compute_fingerprints(messages: Sequence[Path] = ()) -> dict[str, str]:
    """Return a hash of the code and message files behind each stage; `code` is that of the package alone."""
    parts = _hash_parts()
    deriving = [entry for name, entry in parts.items() if name not in AFTERWARDS]
    reading = [entry for name, entry in parts.items() if name not in AFTERWARDS | DERIVING]
    judging = [entry for name, entry in parts.items() if name not in AFTERWARDS - JUDGING]
    own = [_content(file) for folder in messages for file in sorted(folder.glob(USER_TOML))]
    return {
        "code": _digest(judging),
        "schema": hash_schema(),
        "reading": _digest([*reading, *own]),
        "deriving": _digest([*deriving, *own]),
        "findings": _digest([*judging, *own]),
    }


def hash_schema() -> str:
    """Return the fingerprint of the tables that reading fills, ignoring comments."""
    text = files("pcmklog.database").joinpath("sql", "schema.sql").read_text("utf-8")
    return hashlib.sha256(f"{PAGE} {COMMENT.sub(' ', text)}".encode()).hexdigest()[:16]


@cache
def _hash_parts() -> dict[str, bytes]:
    """Hash the top-level modules and folders; of those that serve several stages, what they contain."""
    top = {entry.name: entry for entry in files("pcmklog").iterdir()}
    own = {f"{name}/{entry.name}": entry for name in MIXED for entry in top.pop(name).iterdir()}
    return {name: _content(entry) for name, entry in sorted((top | own).items())}


def _digest(entries: Sequence[bytes]) -> str:
    return hashlib.sha256(b"".join(entries)).hexdigest()[:16]


def _content(entry: Traversable) -> bytes:
    """Hash a module, or all modules in a folder."""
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
