"""Values that a bundle gives away as secrets in one place, so that they are hidden in every other."""

import html
import re
from collections.abc import Collection, Container, Iterator, Sequence
from functools import lru_cache
from importlib import resources
from importlib.resources.abc import Traversable
from urllib.parse import quote

from pcmklog.bundle.files import SECRET_PATH
from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.once import once_per_bundle
from pcmklog.database.rawtext import decompress_frame
from pcmklog.database.store import IS_BULK
from pcmklog.database.wrapped_lines import MAX_PASTE_LINES
from pcmklog.ingest.files.markers import Marker
from pcmklog.parsers.secret_names import is_secret_setting
from pcmklog.report.privacy.secrets.arguments import drop_names, guess_in_histories
from pcmklog.report.privacy.secrets.configured import collect_configured_secrets
from pcmklog.report.privacy.secrets.here_documents import collect_written_secrets
from pcmklog.report.privacy.secrets.known_values import STRONG, ValueInContext
from pcmklog.report.privacy.secrets.multiline import find_wrapped_secrets
from pcmklog.report.privacy.secrets.search import SecretSearch
from pcmklog.store import Store, once

ONE_LINE_FILES = "select id from source where role = 'text' and lines = 1 and regexp_matches(path, ?)"
CLUSTER_NAMES = """
select node as name from source union select path from setting where file = 'hosts'
union select value from setting where path like 'primitive[%].id'
"""
CHUNKS = """
select source, first_line, place, size from (
  select source, first_line, place, size, signs | lag(signs, 1, 0) over here | lead(signs, 1, 0) over here as near
  from chunk window here as (order by place)
) where near & ? <> 0 order by place
"""
"""With those beside them: a name may stand at the end of one, and its secret at the beginning of the next."""
SHORT_TEXTS = f"""
select c.source, list(c.first_line) as first_lines from chunk c join source s on s.id = c.source
where c.signs & ? <> 0 and s.role in ('log', 'text') and s.lines <= ? and coalesce(s.parsed, 0) < s.lines
  and not {IS_BULK}
group by c.source order by c.source
"""  # noqa: S608 - a constant of ours
"""Those that may have a secret and wrapped lines."""
SET_FLAGS = "update chunk set signs = (signs | $1) - if(place in (select unnest($2::bigint[])), 0, $1)"
SHORTEST, SHORTEST_WORD, SHORTEST_NUMBER = 5, 6, 8
NUMERIC = compile_lazily(r"[\d.:/,_+-]+")
GENERATED = compile_lazily(r"(?=[a-f]*\d)(?=\d*[a-f])[0-9a-f]{24,}|(?=.*\d)(?=.*[a-z])(?=.*[A-Z])\w{8,}", re.ASCII)
SHORTEST_PART = 4  # letters of a word in the vocabulary
ONLY_LETTERS = bytes(byte if bytes([byte]).isalpha() else ord(" ") for byte in range(256))
TALKING = ("rules", "parsers/messages", "incidents", "report", "state", "bundle", "cli")
"""Folders whose texts users read."""
SILENT = frozenset({"checks", "diagnosis", "fleet", "host", "placement", "privacy", "sequences", "watch"})
"""Folders in those that add no words: a password that is such a word is hidden only where its place shows it."""


def collect_secrets(store: Store, *, with_parameters: bool = True) -> frozenset[str]:
    """Return the secrets of a bundle that are distinctive enough to be masked wherever they occur.

    Finding those in the parameters of the CIB and its changes takes longer, and a list of files does not need them.
    """
    return _known(store)[0] | _find_in_parameters(store) if with_parameters else _known(store)[0]


@once_per_bundle
def _find_in_parameters(store: Store) -> frozenset[str]:
    names = {row.name.lower() for row in store.rows(CLUSTER_NAMES) if row.name}
    return frozenset(select_distinctive(collect_configured_secrets(store, names), names))


def clear_unneeded_secret_flags(store: Store) -> None:
    """Clear the secret flag of log blocks that add no new secret, so that a saved database need not scan them."""
    if store.one("select 1 from duckdb_tables() where table_name = 'chunk' and database_name = 'memory'"):
        needed = _known(store)[1]
        places = [chunk.place for chunk in store.table("chunk") if (chunk.source, chunk.first_line) in needed]
        store.execute(SET_FLAGS, int(Marker.SECRET), places)


@once
def get_secret_search(_store: Store) -> SecretSearch:
    """Return the search that belongs to a store, for the scanner to feed; what it finds stays in memory."""
    return SecretSearch()


@once_per_bundle
def _known(store: Store) -> tuple[frozenset[str], frozenset[tuple[int, int]]]:
    """The secrets, and source and first line of the chunks in which each was found first."""
    settings = store.rows("select distinct path, value from setting where value is not null")
    secret_paths = {*filter(is_secret_setting, {row.path for row in settings})}
    found = {row.value for row in settings if row.path in secret_paths}
    names = {row.value.lower() for row in settings if row.path not in secret_paths}
    names |= {row.name.lower() for row in store.rows("select distinct coalesce(node, host, '') as name from source")}
    found.update(_read_password_files(store))
    search = get_secret_search(store)
    if not search.has_begun:
        search = _search_flagged_chunks(store)
    found |= search.values | drop_names(store, (search.guesses | guess_in_histories(store)) - search.values)
    found |= collect_written_secrets(store, is_distinctive)
    chunks = {*search.chunks}
    for row in store.rows(SHORT_TEXTS, int(Marker.SECRET), MAX_PASTE_LINES):
        if wrapped := {*find_wrapped_secrets(store, row.source)}:
            found |= wrapped
            chunks.update((row.source, line) for line in row.first_lines)
    return frozenset(select_distinctive(found, names)), frozenset(chunks)


def _read_password_files(store: Store) -> Iterator[str]:
    """Yield the content of each key or password file that is a single line."""
    for source in store.rows(ONE_LINE_FILES, SECRET_PATH.pattern):
        yield from (line.strip() for line in store.raw_lines(source.id, 1, 1) if line.strip())


def select_distinctive(values: Collection[str], names: Container[str] = ()) -> set[str]:
    """Return the values that can be masked everywhere, in all spellings; a value with its context always can."""
    in_context: set[str] = {value for value in values if isinstance(value, ValueInContext)}
    distinctive = (value for value in values if value not in in_context and is_distinctive(value, names))
    return in_context.union(*map(_spellings, distinctive))


def is_distinctive(value: str, names: Container[str] = ()) -> bool:
    """Return whether a value can be masked everywhere without hitting ordinary words, numbers or `names`.

    >>> [is_distinctive(value) for value in ("S3cr+t!x", "calvin", "admin", "1", "node1")]
    [True, True, False, False, False]
    """
    if GENERATED.fullmatch(value):  # as most are where there are many
        return True
    kinds = sum(any(map(is_kind, value)) for is_kind in (str.islower, str.isupper, str.isdigit, _is_sign))
    if NUMERIC.fullmatch(value):
        return value.isdigit() and len(value) >= SHORTEST_NUMBER
    if len(value) >= STRONG and kinds > 2:
        return True
    if value.lower() in names or not value.strip("*"):
        return False
    if value.isalpha() and (value[1:].islower() or value.isupper()):
        return len(value) >= SHORTEST_WORD and value.lower() not in load_vocabulary()
    return len(value) >= SHORTEST and not all(
        part in load_vocabulary() for part in re.split(r"[^a-z]+", value.lower()) if part
    )


@lru_cache(1)
def load_vocabulary() -> frozenset[str]:
    """Return the words that occur in pcmklog's own texts and in its message templates."""
    package = resources.files("pcmklog")
    folders = (package.joinpath(*name.split("/")) for name in TALKING)
    module = package.joinpath("report", "privacy", "secrets", "bundle_secrets.py")
    files = [file for folder in folders for file in _files(folder)]
    return frozenset(packaged.derive_cached([module, *files], ".words", lambda: _list_words(files)))


def _list_words(files: Sequence[Traversable]) -> list[str]:
    texts = (file.read_bytes().lower() for file in files)
    words = {b"hidden", b"pcmklog", b"admin"}.union(*(text.translate(ONLY_LETTERS).split() for text in texts))
    return [word.decode() for word in words if len(word) >= SHORTEST_PART]


def _files(folder: Traversable) -> Iterator[Traversable]:
    for entry in folder.iterdir():
        if entry.name.endswith((".py", ".toml")):
            yield entry
        elif entry.name not in SILENT and entry.name != "__pycache__" and entry.is_dir():
            yield from _files(entry)


def _is_sign(letter: str) -> bool:
    return not letter.isalnum()


def _spellings(value: str) -> set[str]:
    """The value as it stands in XML, in addresses and in quotes too."""
    if value.isalnum():
        return {value}
    return {value, html.escape(value), quote(value, safe=""), value.replace("\\", "\\\\").replace('"', '\\"')}


def _search_flagged_chunks(store: Store) -> SecretSearch:
    """Search text that was scanned earlier: a saved database has no list of secrets, only flags on their chunks."""
    search, end = SecretSearch(), 0
    for chunk in store.rows(CHUNKS, int(Marker.SECRET)):
        frame = store.frames.read(chunk.place, chunk.size)
        secrets = search.find(decompress_frame(frame))
        search.add((chunk.source, chunk.first_line), secrets, frame, follows=chunk.place == end)
        end = chunk.place + chunk.size
    return search
