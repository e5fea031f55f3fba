"""Values that a bundle gives away as secrets in one place, so that they are hidden in every other."""

from __future__ import annotations

import html
import re
from collections.abc import Iterable, Iterator
from functools import lru_cache
from importlib import resources
from importlib.resources.abc import Traversable
from urllib.parse import quote

from pcmklog.database.rawtext import unpacked
from pcmklog.privacy.masking import is_secret, secrets
from pcmklog.privacy.patterns import IN_NAMES, NAMES, compiled
from pcmklog.reading.matcher import matcher
from pcmklog.reading.signs import BESIDE_SECRETS, CASELESS, HARMLESS, Seen, Sign
from pcmklog.store import Store, once

SECRET_PATH = re.compile(
    r"(?:^|[/!])(?:(?:lrm|mssql|run)/secrets/.+|pve/priv/.+|ssl/private/.+|\.ssh/.+"
    r"|authkeys?|passwd|g?shadow-?|\.pgpass|\.netrc|\.erlang\.cookie|userlist\.txt|pcsd/(?:known-hosts|tokens)"
    r"|ssh_host_\w+_key|[^/!]+\.(?:key|pem|p12|pfx|pse|jks|keytab))$"
)
"""Files that hold keys or passwords."""
ONE_LINE_FILES = "select id, path from source where role = 'text' and lines = 1 order by id"
SMALL = 1 << 20  # bytes of compressed text for which the engine counts that is made faster
TELLS = re.compile(rb"""["'=:@,<]|\s-|\sis\s|\sto\s|\s\S+$""")
PEM = re.compile(r"-----BEGIN [A-Z ]*PRIVATE KEY-----([^-]+)")
TOKENS = re.compile(r""""tokens"\s*:\s*\{([^{}]+)""")  # of pcsd, each below the name of its node
TOKEN = re.compile(r""":\s*"([^"]+)""")
# Names whose value stands on the next line: in YAML, in XML, and where a fence agent logs what it answered.
BELOW = (
    rf"""(?i)(?:{NAMES}[\w.-]{{0,60}}["']?(?:</\w+>)?[ \t\r]*\n\s*(?:<\w*value>|\w*value:[ \t]*)"""
    rf"""|{NAMES}[\w.-]{{0,60}}["']?:[ \t]*[|>][+-]?[ \t\r]*\n\s*"""
    r"""|password[^\n]{0,200}\n[^\n]{0,300}?\bsent:[ \t]+)["']?([^\s"'<>]+)"""
)
LOWER, UPPER = re.compile(rb"\s*<?\w*value[>:]|[^\n]*\bsent:", re.IGNORECASE), re.compile(rb"[+-]?[ \t\r]*\n")
AROUND = 1000  # bytes before and behind these that are looked at
LONGEST_LINE = 1 << 16
MOST = 50_000  # values
CHUNKS = """
select place, size from (
  select place, size, signs | lag(signs, 1, 0) over here | lead(signs, 1, 0) over here as near
  from chunk window here as (order by place)
) where near & ? <> 0 order by place
"""
"""With those beside them: a name may stand at the end of one, and its secret at the beginning of the next."""
UNSIGNED = "update chunk set signs = signs - ? where signs & ? <> 0 and not list_contains(?::bigint[], place)"
SHORTEST, SHORTEST_WORD, SHORTEST_NUMBER, STRONG = 5, 6, 8, 8
NUMERIC = re.compile(r"[\d.:/,_+-]+")
PARTS = re.compile(r"[A-Za-z]{4,}")
TALKING = ("rules", "messages", "findings", "report", "state", "bundle", "cli", "advice")
"""Folders whose texts users read."""


def known_secrets(store: Store) -> frozenset[str]:
    """The secrets of a bundle that are distinct enough to be hidden wherever they stand."""
    return _known(store)[0]


def mark(store: Store) -> None:
    """Takes the sign from the blocks that add no secret, for a kept database to be opened without a look at them."""
    if store.one("select 1 from duckdb_tables() where table_name = 'chunk' and database_name = 'memory'"):
        secret, places = int(Sign.SECRET), sorted(_known(store)[1])
        store.execute(UNSIGNED, secret, secret, places)


@once
def _known(store: Store) -> tuple[frozenset[str], frozenset[int]]:
    """The secrets, and the places of the blocks in which each was found first."""
    settings = store.rows("select distinct path, value from setting where value is not null")
    found = {row.value for row in settings if is_secret(row.path)}
    names = {row.value.lower() for row in settings if not is_secret(row.path)}
    names |= {row.name.lower() for row in store.rows("select distinct coalesce(node, host, '') as name from source")}
    found.update(_read_password_files(store))
    places = set()
    for place, value in _of_the_text(store):
        if value not in found:
            found.add(value)
            places.add(place)
        if len(found) > MOST:
            break
    known = (each for value in found for each in _spellings(value) if is_distinct(value, names))
    return frozenset(known), frozenset(places)


def _read_password_files(store: Store) -> Iterator[str]:
    """Yield the content of each key or password file that is a single line."""
    for source in store.rows(ONE_LINE_FILES):
        if SECRET_PATH.search(source.path):
            yield from (line.strip() for line in store.raw_lines(source.id, 1, 1) if line.strip())


def is_distinct(value: str, names: Iterable[str] = ()) -> bool:
    """Whether a value can be hidden everywhere without harm to ordinary words, numbers and the `names` of the bundle.

    >>> [is_distinct(value) for value in ("S3cr+t!x", "calvin", "admin", "1", "node1")]
    [True, True, False, False, False]
    """
    kinds = sum(any(map(is_kind, value)) for is_kind in (str.islower, str.isupper, str.isdigit, _is_sign))
    if "*" in value and not value.strip("*"):
        return False
    if NUMERIC.fullmatch(value):
        return value.isdigit() and len(value) >= SHORTEST_NUMBER
    if len(value) >= STRONG and kinds > 2:
        return True
    if value.lower() in names:
        return False
    if value.isalpha() and (value[1:].islower() or value.isupper()):
        return len(value) >= SHORTEST_WORD and value.lower() not in vocabulary()
    return len(value) >= SHORTEST and not all(
        part in vocabulary() for part in re.split(r"[^a-z]+", value.lower()) if part
    )


@lru_cache(1)
def vocabulary() -> frozenset[str]:
    """The words of our own texts and of the messages that we know."""
    package = resources.files("pcmklog")
    folders = (entry for entry in package.iterdir() if entry.name in TALKING)
    texts = (file.read_text("utf-8") for folder in folders for file in _files(folder))
    return frozenset(word.lower() for text in texts for word in PARTS.findall(text)) | {"hidden", "pcmklog", "admin"}


def _files(folder: Traversable) -> Iterator[Traversable]:
    for entry in folder.iterdir():
        if entry.is_dir():
            yield from _files(entry)
        elif entry.name.endswith((".py", ".toml")):
            yield entry


def _is_sign(letter: str) -> bool:
    return not letter.isalnum()


def _spellings(value: str) -> set[str]:
    """The value as it stands in XML, in addresses and in quotes too."""
    return {value, html.escape(value), quote(value, safe=""), value.replace("\\", "\\\\").replace('"', '\\"')}


def _of_the_text(store: Store) -> Iterator[tuple[int, str]]:
    """What the lines of all files show as secrets, each with the place of its block."""
    chunks = store.rows(CHUNKS, int(Sign.SECRET))
    small = sum(chunk.size for chunk in chunks) < SMALL
    finder = matcher([], "ahocorasick" if small else "", CASELESS)
    seen = Seen()
    last, place, across = b"", 0, False
    for chunk in chunks:
        text = unpacked(store.frames.read(chunk.place, chunk.size))
        done = -1
        found: list[str] = []
        numbers, ends = finder.hits(text)
        beside = numbers < len(BESIDE_SECRETS)
        for end in ends[~beside].tolist():
            found += _below(text, end)
        if chunk.place == place and (across or (ends[~beside] < AROUND).any()):
            found += compiled(BELOW).findall((last + text[:AROUND]).decode("utf-8", "replace"))
        last, place = text[-AROUND:], chunk.place + chunk.size
        across = bool((ends[~beside] > len(text) - AROUND).any())
        for end in sorted(ends[beside].tolist()):
            if end <= done or text.startswith(HARMLESS, end):
                continue
            begin, done = text.rfind(b"\n", 0, end - 1) + 1, text.find(b"\n", end - 1)
            done = len(text) if done < 0 else done
            if seen.is_new(text, end) and TELLS.search(text, max(begin, end - 20), done):
                found += secrets(text[begin : min(done, begin + LONGEST_LINE)].decode("utf-8", "replace"))
        if b'"tokens"' in text or b"PRIVATE KEY-" in text:
            found += _on_their_own(text.decode("utf-8", "replace"))
        yield from ((chunk.place, value) for value in found)


def _on_their_own(text: str) -> Iterator[str]:
    """Secrets on lines that have nothing else to tell them by."""
    for tokens in TOKENS.findall(text):
        yield from TOKEN.findall(tokens)
    for body in PEM.findall(text):
        yield from (line.strip() for line in body.split("\n") if len(line.strip()) > STRONG)


def _below(text: bytes, end: int) -> list[str]:
    """The secret that stands below its name, where one of VALUES ends."""
    if not (LOWER.fullmatch(text, text.rfind(b"\n", 0, end) + 1, end) or UPPER.match(text, end)):
        return []
    around = text[max(end - AROUND, 0) : end + AROUND].decode("utf-8", "replace")
    before = around[:AROUND].lower()
    return compiled(BELOW).findall(around) if any(part in before for part in IN_NAMES) else []
