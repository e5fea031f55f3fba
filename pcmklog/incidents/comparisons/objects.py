"""Extract the objects that an error, a change or a difference mentions, and tell how closely two objects match."""

import posixpath
import re
from collections.abc import Iterator
from functools import cache, lru_cache
from ipaddress import ip_network
from typing import Any, Literal, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.failures.reasons import list_named_things
from pcmklog.state.history.change import is_within

ObjectKind = Literal[
    "path", "file", "package", "library", "unit", "interface", "subnet", "address", "host", "port", "user", "key",
    "resource", "name", "word", "cluster word", "subsystem", "subsystem part",
]  # fmt: skip

MAX_TEXT = 2000  # characters
MIN_STEM = 3  # characters
NAME = compile_lazily(r"[a-z0-9][a-z0-9_-]*")
LETTERS = compile_lazily(r"[a-z]{3,}")
ADDRESS = compile_lazily(r"(?<![\w.])\d{1,3}(?:\.\d{1,3}){3}(?!\.?\d)")
PATH = compile_lazily(r"(?<![\w/])/[\w.@+-]+(?:/[\w.@+-]+)*")
LOCAL = ("127.0.0.1", "0.0.0.0", "::", "::1")  # noqa: S104 - no socket is bound
KIND_BY_THING: dict[str, ObjectKind] = {
    "path": "path", "address": "address", "port": "port", "host": "host", "device": "interface", "word": "name",
}  # fmt: skip
PATTERNS: tuple[tuple[ObjectKind, re.Pattern[str]], ...] = (
    ("path", compile_lazily(r"(?<![\w./*-])(/[\w.@+-]+/[\w.@+/-]*[*?][\w.@+/*?-]*)")),
    ("subnet", compile_lazily(r"(?<![\w.])(\d{1,3}(?:\.\d{1,3}){3}/\d{1,2})\b")),
    ("library", compile_lazily(r"\b(\w[\w+-]*)(?:\.\d+)*\.so\b")),
    ("library", compile_lazily(r"(?i)\b(?:no module named|can't locate) '?(\w+)")),
    ("unit", compile_lazily(r"(?<![\w@.-])(\w[\w@.\\-]*?)\.(?:service|socket|mount|timer)\b")),
    ("interface", compile_lazily(r"\b((?:eth|en[ospx]|bond|team|br|vlan|ib)\d\w*(?:\.\d+)?)\b")),
    ("port", compile_lazily(r"(?i)(?:port|\blisten)[ =:]{1,3}(\d{2,5})\b(?!\.\d)")),
    ("port", compile_lazily(r"\b(\d{2,5})/(?:tcp|udp)\b")),
    ("user", compile_lazily(r"""(?i)\b(?:user|role|group|owner)[ =:]+['"]?([a-z_][\w.-]*\w)""")),
    ("file", compile_lazily(r"(?<![\w.@-])([A-Za-z][\w.@-]*\.[a-z]{2,6})(?![\w/-]|\.\w)")),
    ("key", compile_lazily(r"(?<![\w./-])([A-Za-z][A-Za-z0-9]*(?:[_.][A-Za-z][A-Za-z0-9]*)+)(?![\w/-])")),
)
NAME_KINDS = frozenset(("package", "library", "unit", "user", "resource", "host", "name", "key", "file", "word"))
"""The kinds that can match each other, because software gives its package, unit, user and files similar names."""
PACKAGING = compile_lazily(r"^(?:libapache2-|python3?-|php[\d.]*-|lib)|(?<=[a-z]{3})[\d.-]*(?:t64)?$")

# How closely two objects match.
SAME, PARENT, CHILD, SAME_NAME, SIBLING, SIMILAR_NAME, WIDE_PARENT = 1.0, 0.9, 0.85, 0.8, 0.55, 0.65, 0.5
NEIGHBOUR = 0.45  # next to a parent directory, as the target of a symbolic link often is
SAME_TREE = 0.4  # below the same specific directory
NAMED_AFTER = 0.5  # as /etc/logrotate.d/shop is named after /var/log/shop
PART = 0.5  # of a subsystem


class NamedObject(NamedTuple):
    """Something that an error, a change or a difference mentions.

    A `file` has no directory, a `name` was quoted in its text, and a `word` is any other uncommon word.
    A `cluster word` is an argument of a cluster tool, such as the name of a ticket or an attribute.
    """

    kind: ObjectKind
    name: str


@lru_cache(8192)
def list_objects(text: str) -> tuple[NamedObject, ...]:
    """Return the objects in a text, the most specific first.

    >>> [*map(tuple, list_objects("libfoo.so.1: no route to 10.0.0.0/24 on eth1"))][:4]
    [('address', '10.0.0.0'), ('subnet', '10.0.0.0/24'), ('library', 'libfoo'), ('interface', 'eth1')]
    """
    text = text[:MAX_TEXT]
    found = [NamedObject(KIND_BY_THING[thing.kind], thing.value) for thing in list_named_things(text)]
    found += (NamedObject(kind, name) for kind, pattern in PATTERNS for name in pattern.findall(text))
    words = NAME.findall(PATH.sub("", text.lower()))
    found += (NamedObject("word", word) for word in words if len(word) > MIN_STEM and word[0].isalpha())
    return tuple(dict.fromkeys(_normalize(one) for one in found if not is_general(one.name)))


def _normalize(found: NamedObject) -> NamedObject:
    return found._replace(name=posixpath.normpath(found.name)) if found.kind == "path" else found


def is_general(name: str) -> bool:
    """Return whether unrelated texts share a name by chance."""
    name = name.lower().rstrip("/")
    return not name or name in LOCAL or name in load_words("general_words") or name in load_words("general_folders")


def rate_match(changed: NamedObject, needed: NamedObject) -> float:
    """Return how closely a changed object matches a needed one, from 0 to 1.

    >>> rate_match(NamedObject("package", "libfoo1"), NamedObject("library", "libfoo"))
    1.0
    """
    kinds = {changed.kind, needed.kind}
    if kinds == {"path"}:
        return _rate_paths(changed.name, needed.name)
    is_part = kinds == {"subsystem", "subsystem part"} and changed.name == needed.name
    if changed == needed or is_part:
        return PART if is_part else SAME
    if "subnet" in kinds and kinds <= {"subnet", "address"}:
        return PARENT if _overlap(changed.name, needed.name) else 0.0
    if kinds <= NAME_KINDS:
        return _rate_names(changed, needed)
    if "path" in kinds and kinds - {"path"} <= NAME_KINDS:
        path, other = (changed, needed) if changed.kind == "path" else (needed, changed)
        return _rate_name_in_path(other, path.name)
    return 0.0


def list_match_keys(found: NamedObject) -> set[str]:
    """Return keys for an index: two objects match only if they have a key in common."""
    if found.kind in ("address", "subnet"):
        return {"an address"}
    if found.kind != "path":
        return {found.name.lower(), *find_stem(found.name).split("-")}
    parts = (part for stem in _list_path_stems(found.name) for part in stem.split("-"))
    return {"/".join(found.name.split("/")[:2]), posixpath.basename(found.name).lower(), *parts}


def _rate_paths(changed: str, needed: str) -> float:
    if changed == needed:
        return SAME
    if is_within(needed, changed):
        is_wide = is_general(changed.rstrip("*"))
        return WIDE_PARENT if is_wide else PARENT
    if is_within(changed, needed):
        return 0.0 if is_general(needed) else CHILD
    directory = posixpath.dirname(changed)
    if is_general(directory) or not is_within(needed, directory):
        return _rate_distant_paths(changed, needed)
    return SIBLING if directory == posixpath.dirname(needed) else NEIGHBOUR


def _rate_distant_paths(changed: str, needed: str) -> float:
    if not set(list_directories(changed)).isdisjoint(list_directories(needed)):
        return SAME_TREE
    return NAMED_AFTER if posixpath.basename(changed).removesuffix(".conf") in _list_path_stems(needed) else 0.0


def _rate_names(changed: NamedObject, needed: NamedObject) -> float:
    if changed.name.lower() == needed.name.lower():
        return SAME_NAME
    first, second = find_stem(changed.name), find_stem(needed.name)
    kinds = {changed.kind, needed.kind}
    if first == second and not is_general(first):
        return SAME if kinds == {"package", "library"} else SIMILAR_NAME
    shorter, longer = sorted((first, second), key=len)
    if kinds.isdisjoint(("package", "unit")) or len(shorter) < MIN_STEM or is_general(shorter):
        return 0.0
    return SIMILAR_NAME if f"-{shorter}-" in f"-{longer}-" else 0.0


def _rate_name_in_path(other: NamedObject, path: str) -> float:
    if other.name == posixpath.basename(path):
        return SAME_NAME
    return SIMILAR_NAME if find_stem(other.name) in _list_path_stems(path) else 0.0


@lru_cache(4096)
def _list_path_stems(path: str) -> frozenset[str]:
    """Return the stems of the components of a path, except those of its general directories."""
    places = (path, *list_directories(path))
    stems = (find_stem(posixpath.basename(place).partition(".")[0]) for place in places if not is_general(place))
    return frozenset(stem for stem in stems if len(stem) >= MIN_STEM and not is_general(stem))


@lru_cache(8192)
def find_stem(name: str) -> str:
    """Return a name without the prefix and the version that packaging adds.

    >>> [find_stem(name) for name in ("libssl3t64", "postgresql-15", "libapache2-mod-wsgi", "mod_wsgi", "redis@a")]
    ['ssl', 'postgresql', 'mod-wsgi', 'mod-wsgi', 'redis']
    """
    return PACKAGING.sub("", name.lower().partition("@")[0].replace("_", "-").replace(" ", "-"))


@lru_cache(4096)
def _overlap(first: str, second: str) -> bool:
    try:
        return ip_network(first, strict=False).overlaps(ip_network(second, strict=False))
    except ValueError:
        return False


@lru_cache(8192)
def list_words(text: str) -> frozenset[str]:
    """Return the keys under which a text is looked up: words and their parts, addresses, paths and their parents.

    >>> sorted(list_words("mask squid2.service /srv/a/b"))
    ['/srv/a', '/srv/a/b', 'a', 'b', 'mask', 'service', 'squid', 'squid2', 'srv']
    """
    text = text[:MAX_TEXT].lower()
    paths = [path.rstrip(".") for path in PATH.findall(text)] if "/" in text else []
    parents = (parent for path in paths for parent in list_directories(path))
    return frozenset((*NAME.findall(text), *LETTERS.findall(text), *ADDRESS.findall(text), *paths, *parents))


def list_directories(path: str) -> Iterator[str]:
    """Yield the parent directories of a path, except the general ones."""
    while path.startswith("/") and len(path := posixpath.dirname(path)) > 1 and path.strip("/"):
        if path not in load_words("general_folders"):
            yield path


@cache
def load_lead_table() -> dict[str, Any]:
    """Return `leads.toml`."""
    return packaged.table(__package__, "leads.toml")


@cache
def load_lead_pattern(key: str) -> re.Pattern[str]:
    """Return the regular expressions of a key of `leads.toml` as one."""
    patterns = load_lead_table()[key]
    return re.compile(patterns if isinstance(patterns, str) else "|".join(patterns))


@cache
def load_words(key: str) -> frozenset[str]:
    """Return a list of words from `leads.toml`."""
    return frozenset(load_lead_table()[key].split())
