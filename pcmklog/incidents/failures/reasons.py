"""Classify the line of a cause, and read from it the things that it names."""

import re
from collections.abc import Iterator, Mapping
from functools import cache, lru_cache
from operator import itemgetter
from typing import Any, Literal, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import WordIndex, compile_lazily
from pcmklog.parsers.software.facts import clear_with_user_software, list_software, list_wordings
from pcmklog.parsers.user_patterns import compile_pattern
from pcmklog.state.config.config_files import is_address

PACKAGE = "pcmklog.incidents.failures"
LIMITS = "limits"  # the class of all entries of limits.toml
OPEN_REASONS = ("timeout", "missing device", "busy")
"""The classes of errors that only say that something else was wrong."""
OF_WHOLE_NODE = ("no space", "storage", "semaphores", LIMITS)
"""Those of something that all services of a node share."""
DENIED = ("permission", "owner or mode", "missing or unreadable")
QUOTED = compile_lazily(
    r"""(?<!\w)(?:"([^"]{1,300})"|['`]([^']{1,300})'(?!\w)|\[([^\[\]\s]{1,300})\])"""
    r"|[»«„“‘「] ?([^»«“”’」]{1,300}?) ?[»«“”’」]"  # noqa: RUF001 - the quotation marks of other languages
)
PATH = compile_lazily(r"(?<![\w./\]-])/[\w.+-][\w.+@-]*(?:/+[\w.+@-]+)*")
SPEAKER = compile_lazily(
    r"(?:^| )(/\S*bin/[^\s:]+): (?!(?:line )?\d)"
)  # a program that reports an error of another file
SCRIPT = compile_lazily(r"(?:^| )(/[^\s:]+): (?:line )?\d+: \S+: ")  # the shell names it before the command that failed
OPERAND = compile_lazily(r"(?:^|: )[a-z][\w.-]*: ((?!/etc/)(?:/[\w+@-]+)+): (?!line |\d)")  # as in `mount: /srv: ...`
UNRUN = compile_lazily(
    r": (?:line )?\d+: (?:eval: |exec: )?(?:[\w/][\w./+-]*\w: (?:command )?not found"
    r"|(?:\S*bin/[\w.+-]+|[\w+-]+): (?:Permission denied|No such file or directory|cannot execute.*))$"
    r"|: error while loading shared libraries: "
)
RELATIVE_PATH = compile_lazily(r"(?<![\w./-])\.\.?/[\w./+@-]+")
ADDRESS = compile_lazily(
    r"(?<![\w.])\d{1,3}(?:\.\d{1,3}){3}(?!\w|\.\d)"
    r"|(?<![\w:])[0-9a-fA-F]{0,4}(?::[0-9a-fA-F]{0,4}){2,7}(?![\w:])"
)
PORT = compile_lazily(r"(?:\b[Pp]ort[ =:] ?|(?:\d\.\d{1,3}|\]|\*|::|localhost):)(\d{1,5})\b")
HOST = compile_lazily(r"""(?:host ?name|host|address|upstream|resolve)\W{1,3}(?<=["'])([A-Za-z][\w.-]*)""")
BARE_HOST = compile_lazily(
    r"(?:\b(?:host(?: ?name)?|resolve|connect(?:ion|ing)? to):? |://)([A-Za-z][\w-]*[\d.][\w.-]*\b)(?<!\.)"
)
DEVICE = compile_lazily(
    r"""(?i:\b(?:device|dev|interface|nic)(?: name)?)[ =:]{1,2}"""
    r"""(?:["'\[]([A-Za-z][\w.:@-]*)["'\]]|([a-z][a-z-]*\d[\w.]*\b))"""
)
WORD = compile_lazily(r"(?!\d+$)[\w@][\w.@:+-]*")
Kind = Literal["address", "port", "path", "device", "host", "word"]


class Thing(NamedTuple):
    """Something that a message names; a `device` is a block device or a network interface, a `word` is in quotes."""

    kind: Kind
    value: str


class Reason(NamedTuple):
    """A class of reasons; `fixes` has advice by the argument that it needs, under "" for none."""

    name: str
    pattern: re.Pattern[str]
    fixes: Mapping[str, str]
    brought_about_by: re.Pattern[str] | None
    unless: re.Pattern[str] | None = None
    is_aftermath: bool = False  # a failure of the service leaves this behind
    stops_commands: bool = False  # a fork or exec failed
    item: str = ""  # of limits.conf
    cause: str = ""  # the words of a service file, which are more specific than those of the class


@clear_with_user_software
@lru_cache(4096)
def classify_reason(message: str) -> Reason | None:
    """Return the class of the reason that a message gives; None if it has none, or if that is in doubt."""
    possible = (_load_reasons()[place] for place in _index_reasons().list_possible(message))
    fitting = (reason for reason in possible if reason.pattern.search(message))
    return next((reason for reason in fitting if not (reason.unless and reason.unless.search(message))), None)


def names_obstacle(message: str) -> bool:
    """Return whether a message says what was busy or absent; that is no cause yet, but its class has a step."""
    reason = classify_reason(message)
    return reason is not None and (reason.name in ("busy", "missing device") or lacks_pid_file(message))


def is_failed_launch(message: str) -> bool:
    """Return whether a message says that a limit kept a command from being run; bash's retry may yet succeed."""
    return (reason := classify_reason(message)) is not None and reason.stops_commands and ": retry: " not in message


def is_unrun_command(message: str) -> bool:
    """Return whether the shell of a script, or the loader, could not execute a program.

    >>> is_unrun_command("/usr/lib/shopd: 9: ip: not found"), is_unrun_command("shopd: 9: /run/a: Permission denied")
    (True, False)
    """
    return UNRUN.search(message) is not None


def lacks_pid_file(message: str) -> bool:
    """Return whether a message says that a pid file is missing, as it is after the service has ended."""
    return ".pid" in message and (reason := classify_reason(message)) is not None and reason.name == "missing file"


def list_reason_names() -> set[str]:
    """Return the names of all classes."""
    return {reason.name for reason in _load_reasons()}


def list_named_things(message: str) -> tuple[Thing, ...]:
    """Return all that a message names, in its order; a value comes once, and a path in quotation marks whole.

    >>> [*map(tuple, list_named_things('no device "eth7" for 10.0.0.5:80 in "/etc/my shop/a.conf", user "web"'))]
    [('device', 'eth7'), ('address', '10.0.0.5'), ('port', '80'), ('path', '/etc/my shop/a.conf'), ('word', 'web')]
    """
    places: dict[str, tuple[int, Kind]] = {}
    for at, kind, value in _find_things(message):
        places.setdefault(value, (at, kind))
    return tuple(Thing(kind, value) for value, (_, kind) in sorted(places.items(), key=itemgetter(1)))


def extract_arguments(message: str) -> dict[str, str]:
    """Return the absolute path, port and host that a message is about: the first, unless its class names another.

    An error of syntax may also have a line, and some classes have the name of what is missing.

    >>> extract_arguments("cannot open '/srv/my-data/a.db'."), extract_arguments("bind() to [::]:443 failed")
    ({'path': '/srv/my-data/a.db'}, {'port': '443'})
    >>> extract_arguments("/usr/sbin/mariadbd: unknown variable 'innodb_log=64M'").get("path") is None
    True
    """
    things = [one for one in list_named_things(message) if one.kind != "path" or one.value.startswith("/")]
    reason = classify_reason(message)
    if not (reason and reason.name == "syntax"):  # `file:line` only says where the thing is configured
        things.sort(
            key=lambda one: one.kind == "path" and re.search(rf"{re.escape(one.value)}:\d", message) is not None
        )
        things = [one for one in things if one.value not in SCRIPT.findall(message)]
    else:  # neither the program that speaks, nor the folder on which it works, has the syntax
        others = {*SPEAKER.findall(message)[:1], *OPERAND.findall(message)}
        things = [one for one in things if one.value not in others]
    first = {one.kind: one.value for one in reversed(things)}
    named = reason.pattern.search(message) if reason else None
    first |= {"path": named["path"]} if named and named.groupdict().get("path") else {}
    found: dict[str, str] = {kind: first[kind] for kind in ("path", "port", "host") if kind in first}
    groups = named.groupdict() if named else {}
    if name := next((value for group, value in groups.items() if value and group.startswith("name")), None):
        found["name"] = name
    if groups.get("certificate") and groups.get("key"):
        found |= {"certificate": groups["certificate"], "key file": groups["key"]}
    if reason and reason.name == "syntax" and "path" in found:
        path = re.escape(found["path"])
        if place := re.search(rf"{path}\W{{0,3}}(?::|\bline )(\d+)|\bline (\d+) (?:of|in) \W?{path}", message):
            return {"line": place[1] or place[2], **found}
    return found


def _find_things(message: str) -> Iterator[tuple[int, Kind, str]]:
    """Yield place, kind and value of each thing, the more exact kinds first."""
    quoted = [(found.start(), found[found.lastindex or 0]) for found in QUOTED.finditer(message)]
    yield from ((at, "path", text) for at, text in quoted if _is_path(text))
    rest = QUOTED.sub(lambda found: " " * len(found[0]) if _is_path(found[found.lastindex or 0]) else found[0], message)
    yield from ((found.start(), "address", found[0]) for found in ADDRESS.finditer(rest) if is_address(found[0]))
    patterns: tuple[tuple[Kind, re.Pattern[str]], ...] = (
        ("path", PATH), ("path", RELATIVE_PATH), ("port", PORT), ("device", DEVICE),
        ("host", HOST), ("host", BARE_HOST),
    )  # fmt: skip
    for kind, pattern in patterns:
        for found in pattern.finditer(rest):
            yield found.start(found.lastindex or 0), kind, found[found.lastindex or 0].rstrip(".")
    yield from ((at, "word", text) for at, text in quoted if WORD.fullmatch(text) and not PORT.search(text))


def _is_path(quoted: str) -> bool:
    """Return whether a quoted text is one path, and no command line, list, error text or place in a file."""
    return re.fullmatch(r"(?:\.{0,2}/|[\w.-]+/(?=\S*$))(?:(?! [-/]|:[ \d]).)+", quoted) is not None


def list_service_reasons() -> list[Mapping[str, Any]]:
    """Return the errors of single services that count in the line of any program."""
    return [entry for one in list_software() for entry in one.reason]


@clear_with_user_software
@cache
def _index_reasons() -> WordIndex:
    return WordIndex(reason.pattern.pattern for reason in _load_reasons())


@clear_with_user_software
@cache
def _load_reasons() -> list[Reason]:
    limits = [{"name": LIMITS, **entry} for entry in packaged.table(PACKAGE, "limits.toml")["limit"]]
    return [
        Reason(
            entry["name"],
            compile_pattern(pattern, re.IGNORECASE),
            {key[4:]: text for key, text in entry.items() if key.startswith("fix")},
            compile_lazily(entry["brought_about_by"]) if "brought_about_by" in entry else None,
            compile_lazily(entry["unless"], re.IGNORECASE) if "unless" in entry else None,
            entry.get("is_aftermath", False),
            entry.get("stops_commands", False),
            entry.get("item", ""),
            entry.get("cause", ""),
        )
        for entry in (*list_service_reasons(), *limits, *packaged.table(PACKAGE, "reasons.toml")["reason"])
        for pattern in filter(None, (entry.get("pattern"), *list_wordings(entry.get("wordings", ""))))
    ]
