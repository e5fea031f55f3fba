"""The functions that `effects.toml` names: they pick the targets of a command, or test the values of its options."""

import posixpath
import re
from collections.abc import Callable, Mapping, Sequence
from datetime import UTC, datetime
from itertools import pairwise, takewhile
from math import inf, nan

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import DAY_S
from pcmklog.parsers.software.facts import list_software
from pcmklog.state.host.commands.copies import list_copies
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.mounts import parse_mount
from pcmklog.state.host.commands.options import Call
from pcmklog.state.host.commands.substitutions import split_sed

TEMPORARY = ("/tmp", "/var/tmp")  # noqa: S108 - systemd: tmpfiles.d/tmp.conf
ENDING_SIGNALS = ("TERM", "15", "KILL", "9", "INT", "2", "QUIT", "3", "ABRT", "6", "SEGV", "11")  # signal(7)
GRANT = compile_lazily(r"d(?:efault)?:.*|(?:u|user|g|group):[^:]+:(?:r[wxX-]*|[4-7])|.*:(?:rw[xX]|7)")
"""An entry of an ACL that is for future files, lets a named user or group read, or allows everything."""
RPM_VERSION = compile_lazily(r"-\d[^-]*-\d[^-]*$|\.(?:rpm|x86_64|noarch|aarch64|ppc64le|s390x)$")


def _list_packages(call: Call) -> list[str]:
    """Return the names of packages that may be given as files, or with a version, a release or an architecture."""
    names = (posixpath.basename(word) if word.endswith((".rpm", ".deb")) else word for word in call.operands)
    if call.program in ("apt", "apt-get", "dpkg"):
        return [re.split(r"[_=/:]|\.deb$", name)[0] for name in names]
    return [RPM_VERSION.sub("", re.split(r"[<=>]", name)[0]) for name in names]


def _select_interface(call: Call) -> list[str]:
    named = [name for word, name in pairwise(call.operands) if word == "dev"]
    return named or [word for word in call.operands if word not in ("up", "down")][:1]


def _find_signal(call: Call) -> str:
    given = (name[1:] for name, _ in call.options if re.fullmatch(r"-(?:\d+|[A-Za-z]{3,}\d?)", name))
    return (call.get_value("--signal") or next(given, "TERM")).upper().removeprefix("SIG")


def _may_deny(call: Call, _at: float) -> bool:
    entries = (entry for value in call.list_values("-m") for entry in value.split(","))
    replaces = call.has("-b", "-x", "-X", "-M", "--set", "--set-file")
    return not call.has("-d") and (replaces or not all(map(GRANT.fullmatch, entries)))


def _find_remounted_access(call: Call) -> str:
    options = parse_mount(call).options
    return next((option for option in reversed(options) if option in ("ro", "rw") and "remount" in options), "")


def _parse_expiry(call: Call) -> float:
    """Return when an account expires; NaN, which is neither before nor after any time, if that is not known."""
    value = call.get_value("--expiredate")
    # An empty value leaves no trace in a log, so that the name of the account seems to be the value.
    if call.has("--expiredate") and (value in ("", "-1") or not call.operands):
        return inf
    try:
        if value.isdecimal():
            return float(value) * DAY_S
        return datetime.strptime(value, "%Y-%m-%d").replace(tzinfo=UTC).timestamp()
    except ValueError:
        return nan


def _select_service(call: Call) -> list[str]:
    owners = (one.service or one.name for one in list_software() if call.program.startswith((*one.tools,)))
    return [next(owners, call.program)]


SELECTORS: Mapping[str, Callable[[Call], Sequence[str]]] = {
    "last": lambda call: (call.operands or call.arguments)[-1:],
    "leading": lambda call: [*takewhile(lambda word: not word.startswith(("-", "!", "(")), call.arguments)],
    "temporary": lambda _: TEMPORARY,
    "sources": lambda call: [source for source, _ in list_copies(call)],
    "copies": lambda call: [copy for _, copy in list_copies(call)],
    "edited": lambda call: split_sed(call)[1],
    "mount point": lambda call: [parse_mount(call).directory],
    "packages": _list_packages,
    "interface": _select_interface,
    "service": _select_service,
    "first": lambda call: call.operands[:1],
    "processes": lambda call: [posixpath.basename(word) for word in call.operands],
}
TESTS: Mapping[str, Callable[[Call, float], bool]] = {
    "may deny": _may_deny,
    "ends": lambda call, _: _find_signal(call) in ENDING_SIGNALS and not call.has("-l", "-L"),
    "freezes": lambda call, _: _find_signal(call) in ("STOP", "19"),
    "continues": lambda call, _: _find_signal(call) in ("CONT", "18"),
    "hangs up": lambda call, _: _find_signal(call) in ("HUP", "1"),
    "changes network": lambda call, _: is_command_of_kind(call.text, "changes_network"),
    "mounts": lambda call, _: "remount" not in parse_mount(call).options,
    "remounts read-only": lambda call, _: _find_remounted_access(call) == "ro",
    "remounts writable": lambda call, _: _find_remounted_access(call) == "rw",
    "has expired": lambda call, at: _parse_expiry(call) <= at,
    "expires later": lambda call, at: _parse_expiry(call) > at,
    "refuses logins": lambda call, _: call.get_value("-s").endswith(("/nologin", "/false")),
}
"""Each takes a command and its time."""
