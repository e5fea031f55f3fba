"""Read the properties of systemd units and whether the units are enabled, and convert unit names.

A property has three notations:

    unit file                 systemctl show               systemd-analyze dump
    [Unit]                    Id=db.service                -> Unit db.service:
    After=a.service b.mount   After=a.service b.mount          After: a.service (origin-file)

Source: systemd.syntax(7), systemd.unit(5) and the dump of systemd 252; its shell_maybe_quote for the lists of `show`.
"""

import re
from collections.abc import Iterable, Iterator
from itertools import groupby
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line
from pcmklog.parsers.inventory.network import Lines

NAMES = ("After", "Before", "Wants", "Requires", "BindsTo", "PartOf", "Description", "ActiveState")
DUMPED_NAMES = {name: name for name in NAMES} | {"Unit Active State": "ActiveState"}
UNIT_NAME = compile_lazily(r"\S+\.(?:service|socket|timer|path|mount|automount|swap|scope|slice|target|device)")
LISTED = compile_lazily(
    r"(?:\S | {0,2})(?P<unit>[\w@:.\\-]+\.(?:service|mount|timer|path))"
    r"(?: - | +loaded +[a-z]+ +[a-z-]+ +(?:(?:start|stop|restart|reload) +)?)(?P<description>\S.*)"
)
"""The heading of a unit in `systemctl status`, or its row in `systemctl list-units`, which may have a pending job."""
SHOWN_SETTING = compile_lazily(
    r"(?P<key>Exec(?:Condition|Reload|Start|Stop)(?:Pre|Post)?(?==\{ path=\S+ ; argv)|Environment|PIDFile"
    r"|RemainAfterExit|RuntimeDirectory|SyslogIdentifier|Type|Where|WorkingDirectory)"
    r"=(?:\{ path=\S+ ; argv\[\]=)?(?P<value>\S.*?)(?: ; ignore_errors=.*)?"
)
"""A line of `systemctl show` that says what a unit runs.  Most other lines are defaults or the unit's state."""

ENABLED_UNIT = r"[\w@:.\\-]+\.(?:service|socket|timer|mount|path)"
# `enabled-runtime` ends with the next boot, and a `static` unit starts if another one wants it.
STATE_FORMS = (
    compile_lazily(rf"(?P<unit>{ENABLED_UNIT}) +(?P<state>enabled|disabled|masked)(?:\s|$)"),
    compile_lazily(rf"\s*Loaded: loaded \(/(?:[^/;]+/)+(?P<unit>{ENABLED_UNIT}); (?P<state>enabled|disabled)[;)]"),
    compile_lazily(r"\s*(?P<service>[\w-]+): (?:in)?active/(?P<state>enabled|disabled)\s*$"),
    compile_lazily(r"(?P<service>[\w.-]+)\s+0:\w+\s+1:\w+\s+2:\w+\s+3:(?P<state>on|off)\s"),
)
MAX_LINE_LENGTH = 300


class UnitProperty(NamedTuple):
    """One assignment; the value of a dependency has names of units with blanks between them."""

    unit: str
    name: str
    value: str


def parse_unit_file(unit: str, lines: Lines) -> Iterator[UnitProperty]:
    """Yield the properties in the section [Unit].  An empty assignment removes no dependency."""
    section = ""
    parts: list[str] = []
    for _, raw in lines:
        if (text := raw.strip()).startswith(("#", ";")):
            continue
        parts.append(text.removesuffix("\\"))
        if text.endswith("\\"):
            continue
        name, _, value = map(str.strip, " ".join(parts).partition("="))
        parts = []
        if name.startswith("["):
            section = name
        elif section == "[Unit]" and name in NAMES:
            yield UnitProperty(unit, name, value)


def split_shown_units(lines: Lines) -> Iterator[tuple[str, list[tuple[Line, str]]]]:
    """Yield each unit in the output of `systemctl show` with its paragraph, whose lines may be in any order."""
    for _, group in groupby(lines, lambda line: bool(line[1].strip())):
        paragraph = [*group]
        if unit := next((text.removeprefix("Id=") for _, text in paragraph if text.startswith("Id=")), ""):
            yield unit, paragraph


def parse_shown_units(lines: Lines) -> Iterator[UnitProperty]:
    """Yield the properties in the output of `systemctl show`."""
    for unit, paragraph in split_shown_units(lines):
        for name, _, value in (text.partition("=") for _, text in paragraph if text.startswith(NAMES)):
            if name in NAMES:  # in a list, a name with a backslash is quoted as for a shell
                yield UnitProperty(unit, name, value.replace('"', "").replace("\\\\", "\\"))


def parse_dumped_units(lines: Lines) -> Iterator[UnitProperty]:
    """Yield the properties in the output of `systemd-analyze dump`."""
    unit = ""
    for _, text in lines:
        label, _, value = text.strip().partition(": ")
        if label.startswith(("-> Unit ", "→ Unit ")):
            unit = label.split()[-1].removesuffix(":")
        elif unit and (name := DUMPED_NAMES.get(label)):
            yield UnitProperty(unit, name, value if name == "Description" else value.partition(" ")[0])


def parse_listed_units(lines: Lines) -> Iterator[UnitProperty]:
    """Yield the descriptions in the output of `systemctl list-units` or `systemctl status`."""
    for _, text in lines:
        found = LISTED.match(text)
        if found and "..." not in found["unit"]:  # systemctl shortens a long name
            yield UnitProperty(found["unit"], "Description", found["description"].rstrip())


def name_template(unit: str) -> str:
    """Return the template of an instance, such as `getty@.service` for `getty@tty1.service`, or else the unit."""
    prefix, is_instance, rest = unit.partition("@")
    return f"{prefix}@.{rest.rpartition('.')[2]}" if is_instance else unit


def name_mount(path: str) -> str:
    """Return the name of the unit that mounts a directory: `srv-data.mount` for `/srv/data`, and `-.mount` for `/`."""
    escaped = re.sub(rb"^\.|[^\w:./]", lambda sign: b"\\x%02x" % sign[0][0], path.strip("/").encode(errors="replace"))
    return f"{escaped.decode().replace('/', '-') or '-'}.mount"


def unescape_name(name: str) -> str:
    """Return the text or relative path that a part of a unit's name stands for."""
    escaped = name.replace("-", "/").encode(errors="replace")
    return re.sub(rb"\\x([0-9a-f]{2})", lambda code: bytes([int(code[1], 16)]), escaped).decode(errors="replace")


def expand_specifiers(value: str, unit: str) -> str:
    """Replace the specifiers that depend only on the name of a unit.

    >>> expand_specifiers("%p of %f (%i), 100%% on %H", "check@srv-a.service")
    'check of /srv/a (srv-a), 100% on %H'
    """
    stem = unit.rpartition(".")[0]
    prefix, _, instance = stem.partition("@")
    parts = {"i": instance, "p": prefix, "j": prefix.rpartition("-")[2]}
    parts |= {letter.upper(): unescape_name(part) for letter, part in parts.items()}
    parts |= {"n": unit, "N": stem, "f": f"/{unescape_name(instance or prefix).lstrip('/')}", "%": "%"}
    return re.sub(r"%(.)", lambda found: parts.get(found[1], found[0]), value)


# Whether units are enabled, from `systemctl list-unit-files`, `systemctl status`, `pcs status` and `chkconfig --list`.
#
# corosync.service     enabled     disabled
#    Loaded: loaded (/usr/lib/systemd/system/corosync.service; enabled; preset: disabled)
#   corosync: active/enabled              under "Daemon Status"
# corosync        0:off   1:off   2:on    3:on    4:on    5:on    6:off


class UnitState(NamedTuple):
    """Whether a unit is started at boot; an init script has the name that systemd would give it."""

    unit: str
    is_enabled: bool
    proof: Line


def parse_unit_states(lines: Iterable[tuple[Line, str]]) -> Iterator[UnitState]:
    """Yield the units that are enabled or disabled."""
    for proof, text in lines:
        if found := next(filter(None, (form.match(text[:MAX_LINE_LENGTH]) for form in STATE_FORMS)), None):
            unit = found.groupdict().get("unit") or f"{found['service']}.service"
            yield UnitState(unit, found["state"] in ("enabled", "on"), proof)
