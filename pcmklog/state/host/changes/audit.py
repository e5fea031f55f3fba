"""Read from the records of audit what somebody who had logged in ran, wrote, or did to an account.

    type=SYSCALL msg=audit(1795331561.123:88): arch=c000003e syscall=59 success=yes ... auid=1000 ... comm="rm"
    kernel: audit: type=1309 audit(1795331561.123:88): argc=2 a0="rm" a1=2F7372762F612062
    audit[812]: ADD_USER pid=812 uid=0 auid=0 ses=3 msg='op=add-user acct="app" exe="/usr/sbin/useradd" res=success'

The records of one event have the same stamp; the journal has none, so there they belong to the last SYSCALL.  A daemon
has no login id (`auid`).  A job of cron has one, and is known by the records of its session.

Source: Linux, kernel/auditsc.c; audit 3.0.9, lib/audit_logging.c (`audit_log_acct_message`) and libaudit.h.
"""

import posixpath
import shlex
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import cache, partial
from math import inf
from typing import Any

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import COPY_DELAY_S
from pcmklog.ingest.files.markers import AUDIT_WORDS, Marker
from pcmklog.state.host.changes.change import HostChange
from pcmklog.state.host.changes.records import find_records
from pcmklog.state.host.changes.scripts import add_command
from pcmklog.state.host.collected.accounts import read_account_ids
from pcmklog.state.host.commands.effects import SHELLS
from pcmklog.state.host.commands.logged import AUDIT_UNSET, FOLDER, decode_audit_value
from pcmklog.state.host.logs.search import Hit
from pcmklog.store import Store

WORDS = (*AUDIT_WORDS, b" syscall=", b" cwd=", b" item=", b"proctitle=", b"EXECVE", b"terminal=cron", b"op=login ")
HEADER = compile_lazily(r"\btype=(\w+) (?:msg=)?audit\(([\d.:]+)\):|\saudit(?:\[\d+\])?: ([A-Z_]+) ")
FIELD = compile_lazily(r"""(?<![^\s'\x1d])([\w\[\]-]+)=("[^"]*"|[^\s'\x1d]*)""")
LOGIN_ID = compile_lazily(r" auid=(\S+)")
OPERATION = compile_lazily(r"\bop=(.{1,200}?) \w+=")  # may have blanks
ARGUMENT = compile_lazily(r"a(\d{1,9})(?:\[\d+\])?")
PARTS = ("EXECVE", "CWD", "PATH", "PROCTITLE")
WRITING_FLAGS = 0o3 | 0o100 | 0o1000  # O_WRONLY, O_RDWR, O_CREAT and O_TRUNC
APPENDING_FLAG = 0o2000  # O_APPEND
NAME_CHARS = 15  # of `comm`
GREETING = "run-parts --lsbsysinit /etc/update-motd.d"  # of Debian's pam_motd

Fields = Mapping[str, str]
Process = tuple[int, str | None, str | None, str | None]
"""A process, by the file with its records, its node, its session and its id."""


@dataclass
class _Event:
    """The first record of an event, and the fields of its further records by their type."""

    hit: Hit
    kind: str
    values: Fields
    parts: dict[str, list[Fields]] = field(default_factory=dict)

    def get_text(self, kind: str, name: str) -> str:
        return decode_audit_value(self.parts.get(kind, [{}])[0].get(name, ""))

    def get_process(self, name: str) -> Process:
        """Return the process in the field `pid` or `ppid`."""
        return self.hit.proof.source, self.hit.node, self.values.get("ses"), self.values.get(name)


def read_audit(store: Store) -> Iterator[HostChange]:
    """Yield the changes; a command that both sudo and the kernel recorded comes once."""
    hits = find_records(store, Marker.AUDIT, WORDS, partial(_is_of_a_login, set()))
    names: dict[str | None, dict[str, str]] = {}
    by_sudo: dict[tuple[str | None, str], float] = {}
    for event, change in _join_writes(_drop_greetings(_group_events(hits))):
        key = change.node, FOLDER.sub("", change.command or "").replace("'", "")
        if event.kind == "USER_CMD":
            by_sudo[key] = event.hit.ts
        elif "EXECVE" in event.parts and abs(event.hit.ts - by_sudo.get(key, -inf)) <= COPY_DELAY_S:
            continue
        if change.node not in names:
            known = read_account_ids(store, change.node, "user") | {"root": 0}
            names[change.node] = {str(number): name for name, number in known.items()}
        login = event.values["auid"]
        yield replace(change, user=event.values.get("AUID", "").strip('"') or names[change.node].get(login, login))


def _is_of_a_login(stamps: set[str], record: str) -> bool:
    """Return False for most records of daemons, before their time is read; `stamps` collects those of the others."""
    if not (header := HEADER.search(record)):
        return False
    if header[2] and (login := LOGIN_ID.search(record)) and login[1] not in AUDIT_UNSET:
        stamps.add(header[2])
    return not header[2] or header[2] in stamps


def _group_events(hits: Iterable[Hit]) -> list[_Event]:
    """Return the events of those who had logged in, from records in the order of their files."""
    events: list[_Event] = []
    calls: dict[tuple[int, str | None, str | None], _Event] = {}
    of_cron: set[tuple[str | None, str | None]] = set()
    for hit in hits:
        if not (header := HEADER.search(hit.text)):
            continue
        kind = _load_table()["types"].get(header[1], header[1] or header[3])
        values = dict(reversed(FIELD.findall(hit.text, header.end())))
        key, session = (hit.proof.source, hit.node, header[2]), (hit.node, values.get("ses"))
        if kind in PARTS:
            if key in calls:
                calls[key].parts.setdefault(kind, []).append(values)
        elif values.get("terminal") == "cron":
            of_cron.add(session)
        elif kind == "USER_LOGIN":  # the numbers begin again after a boot
            of_cron.discard(session)
        elif values.get("auid", "unset") in AUDIT_UNSET or session in of_cron:
            calls.pop(key, None)
        else:
            events.append(_Event(hit, kind, values))
            if kind == "SYSCALL":
                calls[key] = events[-1]
    return events


def _drop_greetings(events: Iterable[_Event]) -> Iterator[_Event]:
    """Leave out the programs with which PAM composes the message of the day, which already have the login id."""
    greeting: set[Process] = set()
    for event in events:
        is_first = "EXECVE" in event.parts and GREETING in " ".join(_list_arguments(event))
        if is_first or event.get_process("ppid") in greeting:
            greeting.add(event.get_process("pid"))
        else:
            yield event


def _join_writes(events: Iterable[_Event]) -> list[tuple[_Event, HostChange]]:
    """Return the events that changed something; a file that a program writes at once is a target of its command."""
    changes: list[tuple[_Event, HostChange]] = []
    places: dict[Process, int] = {}
    for event in events:
        if (change := _parse_event(event)) is None:
            continue
        process = event.get_process("pid")
        is_write = event.kind == "SYSCALL" and "EXECVE" not in event.parts
        if is_write and process in places:
            start, command = changes[places[process]]
            is_covered = not _is_redirection(event) or {*change.targets} <= {*command.targets}
            if is_covered and abs(event.hit.ts - start.hit.ts) <= COPY_DELAY_S:
                targets = tuple(dict.fromkeys((*command.targets, *change.targets)))
                changes[places[process]] = start, replace(command, targets=targets)
                continue
        if "EXECVE" in event.parts:
            places[process] = len(changes)
        changes.append((event, change))
    return changes


def _parse_event(event: _Event) -> HostChange | None:
    hit, values = event.hit, event.values
    if values.get("success") == "no" or values.get("res") == "failed":
        return None
    change = HostChange(ts=hit.ts, node=hit.node, tool="audit", action="", proof=hit.proof)
    if event.kind == "USER_CMD":
        return add_command(change, decode_audit_value(values.get("cmd", "")), decode_audit_value(values.get("cwd", "")))
    if "EXECVE" in event.parts:
        words = _list_arguments(event)
        is_sudo = values.get("comm") == '"sudo"'  # what it runs has an event of its own
        return None if is_sudo else add_command(change, shlex.join(words), event.get_text("CWD", "cwd"))
    if event.kind == "SYSCALL":
        return _describe_write(change, event)
    if event.kind not in _load_table()["types"].values() or not (operation := OPERATION.search(hit.text)):
        return None
    account = decode_audit_value(values.get("acct") or values.get("ID", ""))
    if not account or account.startswith("unknown("):  # auditd looks a new account up before it is saved
        account = values.get("id", "")
    program = posixpath.basename(decode_audit_value(values.get("exe", "")))
    return replace(change, action=program, targets=(account,) if account else (), detail=f"{operation[1]} {account}")


def _list_arguments(event: _Event) -> list[str]:
    """Return the words of a command, of which a long one has several parts; a script without its interpreter."""
    pieces: dict[int, list[str]] = {}
    for values in event.parts["EXECVE"]:
        for name, value in reversed([*values.items()]):
            if argument := ARGUMENT.fullmatch(name):
                pieces.setdefault(int(argument[1]), []).append(value)
    words = [decode_audit_value("".join(pieces[number]).replace('""', "")) for number in sorted(pieces)]
    program = decode_audit_value(event.values.get("comm", ""))
    places = (place for place, word in enumerate(words[:3]) if posixpath.basename(word)[:NAME_CHARS] == program)
    return words[next(places, 0) :]


def _describe_write(change: HostChange, event: _Event) -> HostChange | None:
    """Return the change if a system call wrote to a file."""
    values = event.values
    call, flags = _get_call(event), _read_flags(event)
    if call is None or (flags is not None and not flags & WRITING_FLAGS):
        return None
    named = (
        decode_audit_value(path.get("name", "(null)"))
        for path in event.parts.get("PATH", ())
        if "PARENT" not in (path.get("nametype"), path.get("objtype"))
    )
    folder = event.get_text("CWD", "cwd")
    paths = dict.fromkeys(posixpath.normpath(posixpath.join(folder, name)) for name in named if name != "(null)")
    if not paths:
        return None
    return replace(
        change,
        action=decode_audit_value(values.get("comm", "")),
        targets=tuple(paths),
        command=_name_writer(event, next(iter(paths))),
        folder=folder,
        detail=" ".join((call, *paths)),
    )


def _name_writer(event: _Event, path: str) -> str | None:
    """Return the title of the process, which has at most 128 bytes; for a shell, the redirection that was typed."""
    if _is_redirection(event):
        operator = ">>" if (_read_flags(event) or 0) & APPENDING_FLAG else ">"
        return f"... {operator} {shlex.quote(path)}"
    title = event.get_text("PROCTITLE", "proctitle").rstrip("\0")
    return shlex.join(title.split("\0")) if title else None


def _is_redirection(event: _Event) -> bool:
    return decode_audit_value(event.values.get("comm", "")) in SHELLS and _read_flags(event) is not None


def _get_call(event: _Event) -> str | None:
    return _list_calls(event.values.get("arch", "")).get(event.values.get("syscall", ""))


def _read_flags(event: _Event) -> int | None:
    """Return the flags with which a file was opened; None for another system call."""
    try:
        return int(event.values[_load_table()["flags"][_get_call(event)]], 16)
    except KeyError, ValueError:
        return None


@cache
def _list_calls(architecture: str) -> Mapping[str, str]:
    return dict(word.split("=") for word in _load_table()["calls"].get(architecture, "").split())


@cache
def _load_table() -> Mapping[str, Any]:
    return packaged.table("pcmklog.state.host.changes", "audit.toml")
