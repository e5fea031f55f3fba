"""Find hosts, domains and users in the lines of any program, by their form or their place."""

import re
from collections.abc import Iterator
from functools import cache
from typing import Any

from pcmklog.common import automata, packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.pattern_group import PatternGroup
from pcmklog.report.privacy.identity.ordinary import is_known_term

PLACEHOLDERS = {"<name>": r"([A-Za-z][\w.-]{2,252}+)", "<words>": r"^(?: [^\s;|&]{1,200}+){0,20}?"}
BEFORE_PROGRAM = (b"bin/", b"COMMAND=", b"CMD (", b"sudo ", b"\n", b"$ ", b"]# ", b"&& ", b"-c ", b"-c '", b'="', b": ")
DOTTED = compile_lazily(rb"(?<![\w.-])[\w-]{1,63}+(?:\.[\w-]{1,63}+)+")
"""A whole word with dots in it."""
REVERSED_NAME = compile_lazily(rb"([a-zA-Z]+(?:\.[\w-]{1,63}+)+)(@?)")
NUMBERED = compile_lazily(r"(?![0-9a-f-]{8,}$)[a-z][a-z-]+\d[a-z0-9-]*", re.IGNORECASE)
HOST = compile_lazily(r"(?![0-9a-f]{12,}$)[a-z][\w-]*[a-z0-9](?:\.[\w-]+)*", re.IGNORECASE)
SHORTEST, LONGEST, LONGEST_COMMAND = 3, 254, 1000  # characters


def find_free_names(text: bytes) -> Iterator[tuple[str, str]]:
    """Yield (kind, name) for the hosts, domains and users in a block of lines; some may be ordinary words."""
    for at, dotted in _find_dotted_names(text):
        if _is_domain_name(dotted.decode(), is_behind_at=bool(at)):
            yield from _split_host(dotted.decode())
    for kind, found, is_certain in _find_in_places(text):
        for name in re.split("[,:]", found.decode().rstrip(".")):
            if kind == "user":
                yield kind, name
            elif (HOST if is_certain else NUMBERED).fullmatch(name):
                yield from _split_host(name)


def name_owner(domain: str) -> str:
    """Return the label of a domain that names its owner.

    >>> name_owner("ad.acme.co.uk"), name_owner("acme.de")
    ('acme', 'acme')
    """
    return _select_registered(domain.split("."))[0]


def _is_domain_name(name: str, *, is_behind_at: bool) -> bool:
    """Return whether a dotted word is one, rather than a file, a unit, a setting or a name in code."""
    *labels, suffix = name.lower().split(".")
    if labels[0] in _load_words("packages"):
        return False
    has_host = len(labels) > 1 and NUMBERED.fullmatch(labels[0]) is not None
    has_own_word = any(len(label) >= SHORTEST and HOST.match(label) and not is_known_term(label) for label in labels)
    if suffix in _load_words("suffixes"):
        return has_own_word or is_behind_at
    if suffix not in _load_words("weak_suffixes") or not has_own_word:
        return False
    return is_behind_at or labels[-1] in _load_words("second_levels") or (has_host and labels[-1].isalpha())


def _split_host(name: str) -> Iterator[tuple[str, str]]:
    """Yield the host and the domains of a name.

    A host is replaced wherever it stands.  So one that may be any word, as in `ldap.acme.de`, stays part of its domain.
    """
    if re.fullmatch(_load_table()["public"], name.lower()) or name.startswith("localhost"):
        return
    first, *others = labels = name.lower().split(".")
    is_technical = re.fullmatch(_load_table()["technical"], first) is not None
    if not others:
        if len(first) >= SHORTEST and not is_technical:
            yield "host", name
        return
    registered = _select_registered(labels)
    if NUMBERED.fullmatch(first) and not is_technical:
        yield "host", name.partition(".")[0]
        labels = max(others, registered, key=len)
    domains = [labels] if is_known_term(registered[0]) else [labels, registered]
    for domain in map(".".join, domains):
        if not re.fullmatch(_load_table()["public"], domain):
            yield "domain", domain


def _select_registered(labels: list[str]) -> list[str]:
    has_second_level = len(labels) > 1 and labels[-2] in _load_words("second_levels")
    return labels[-3:] if has_second_level else labels[-2:]


@cache
def _load_table() -> dict[str, Any]:
    return packaged.table(__package__, "free_text.toml")


@cache
def _load_words(key: str) -> frozenset[str]:
    return frozenset(_load_table()[key].split())


def _find_dotted_names(text: bytes) -> set[tuple[bytes, bytes]]:
    """Return the words that end like a domain, each with the "@" before it, if any."""
    ends = (found.end() for found in _compile_suffixes().finditer(text))
    backwards = (REVERSED_NAME.match(text[max(end - LONGEST, 0) : end][::-1]) for end in ends)
    return {(found[2], found[1][::-1]) for found in backwards if found}


def _find_in_places(text: bytes) -> Iterator[tuple[str, bytes, bool]]:
    """Yield the kind and the text of what stands in each place, and whether nothing but a name can stand there."""
    for (kind, is_certain), found in group_places().find_distinct(text):
        yield kind, found, is_certain
    for entry in _load_table()["command"]:
        arguments = _select_arguments(text, entry["programs"])
        if not arguments:
            continue
        for kind, pattern in _list_places(entry):
            yield from ((kind, found, True) for found in set(pattern.findall(arguments)))


@cache
def group_places() -> PatternGroup[tuple[str, bool]]:
    """Return the places that any line can have, each with its kind and whether it is certain."""
    return PatternGroup(
        ((kind, section == "certain"), pattern)
        for section in ("certain", "likely")
        for kind, pattern in _list_places(_load_table()[section])
    )


def _list_places(section: dict[str, Any]) -> list[tuple[str, re.Pattern[bytes]]]:
    return [(kind, _compile_place(pattern)) for kind in ("host", "user") for pattern in section.get(kind, ())]


def _select_arguments(text: bytes, programs: str) -> bytes:
    """Return a line with the arguments of each call of these programs."""
    calls = _build_finder(programs).find_all(text)
    ends = (end for _, begin, end in calls if not begin or text.endswith(BEFORE_PROGRAM, 0, begin))
    return b"\n".join({text[end - 1 : end + LONGEST_COMMAND].partition(b"\n")[0] for end in ends})


@cache
def _build_finder(programs: str) -> automata.BytesFinder:
    return automata.BytesFinder([f"{program} ".encode() for program in programs.split()])


@cache
def _compile_suffixes() -> re.Pattern[bytes]:
    suffixes = "|".join(sorted(_load_words("suffixes") | _load_words("weak_suffixes")))
    return re.compile(rf"\.(?=[A-Za-z]{{2,11}}+(?![\w=@-]|\.\w|\(\D))(?:{suffixes}|{suffixes.upper()})\b".encode())


@cache
def _compile_place(pattern: str) -> re.Pattern[bytes]:
    expanded = re.sub("|".join(PLACEHOLDERS), lambda found: PLACEHOLDERS[found[0]], pattern)
    return re.compile(expanded.encode(), re.MULTILINE)
