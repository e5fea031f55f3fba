"""Read root's logins, and the shells that people opened with su or sudo, each from its begin to its end.

    sshd[812]: Accepted publickey for root from 192.0.2.7 port 50000 ssh2: ED25519 SHA256:...
    login[812]: ROOT LOGIN ON tty1
    su[812]: (to postgres) anna on pts/0
    sshd[812]: pam_unix(sshd:session): session closed for user root
    systemd-logind[500]: New session 7 of user root.

logind's line counts where the bundle lacks the others.  su without a terminal is a script, such as a resource agent.

Source: OpenSSH, auth.c; Linux-PAM, pam_unix_sess.c; util-linux, login-utils/{login,su-common}.c; shadow,
src/{login,su}.c; systemd, src/login/logind-session.c.
"""

import re
from bisect import bisect_right
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import chain
from math import inf

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import unknown_first
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.rows import coalesce, group_rows
from pcmklog.ingest.files.markers import LOGIN_WORDS, Marker
from pcmklog.ingest.shapes.rows import DAEMON_FORMATS
from pcmklog.ingest.time.raw_lines import find_chunks
from pcmklog.state.host.changes.change import HostChange
from pcmklog.state.host.changes.records import Place, get_place, list_marked_places, read_records, search_logs
from pcmklog.state.host.commands.logged import read_commands
from pcmklog.state.host.logs.search import Hit
from pcmklog.store import Row, Store, once

ENDING_WORDS = (b"(su:session): session closed", b"(su-l:session): session closed", b"Removed session ")
"""They end the sessions of all users and agents too, so no chunk is marked for them."""
MAX_CHUNKS, MARGIN_CHUNKS = 3, 1  # of one file: inside a time range, and on either side of it
LOGIN_MARGIN_S = 86400.0  # around the range, in which the starts and ends of its sessions are searched for
PID = r"(?:\[(?P<pid>\d+)\])?: "
PAM = r"pam_unix\([\w-]+:session\): session "
TERMINAL = r"(?:/dev/)?(?P<how>(?:pts|tty)\S+)"
PEER = r"(?P<address>\S+) port (?P<port>\d+)"
BEGINS = (
    ("sshd", compile_lazily(rf"\ssshd[\w-]*{PID}Accepted (?P<how>\S+) for root from {PEER}")),
    ("console", compile_lazily(r"\slogin(?:\[\d+\])?: ROOT LOGIN +(?:(?i:on) )?'?(?:/dev/)?(?P<how>[\w/]*)")),
    ("su", compile_lazily(rf"\ssu{PID}\(to (?P<account>\S+)\) (?P<user>\S*) on {TERMINAL}")),
    ("su", compile_lazily(rf"\ssu{PID}\+ {TERMINAL} (?P<user>[^\s:]+):(?P<account>\S+)")),
    ("su", compile_lazily(rf"\ssu{PID}{PAM}opened for user root(?:\(uid=0\))? by (?P<user>[^\s(]+)\(")),
    ("logind", compile_lazily(r"\ssystemd-logind(?:\[\d+\])?: New session '?(?P<pid>\d+)'? of user '?root['.]")),
)
ENDS = (
    ("sshd", compile_lazily(rf"\ssshd[\w-]*{PID}{PAM}closed for user root$")),
    ("sshd", compile_lazily(rf"\ssshd\S* Disconnected from user root {PEER}$")),
    ("console", compile_lazily(rf"\slogin(?:\[\d+\])?: {PAM}closed for user root$")),
    ("su", compile_lazily(rf"\ssu{PID}{PAM}closed for user (?P<account>\S+)")),
    ("logind", compile_lazily(r"\ssystemd-logind(?:\[\d+\])?: Removed session (?P<pid>\d+)\.")),
)
SHELL = compile_lazily(r"/\S*/(?:ba|da|z|k|t?c|fi)?sh(?: -[il]+| --login)*")
SUDO_ACCOUNT = compile_lazily(r"\bUSER=(\S+) ;")

Key = tuple[str | None, str, str]
"""The node, the kind of a session, and what its end is known by."""


@dataclass
class _Session:
    kind: str
    keys: list[Key]
    begin: float
    change: HostChange
    end: float | None = None


def select_login_chunks(store: Store, since: float, until: float) -> tuple[frozenset[Place], float]:
    """Return the chunks to read for the sessions of a time range, and up to when they show the ends of sessions.

    A file with few logins is read whole.  Of one that a script fills with them, only the end of the range is.
    """
    places, busy = _find_busy_files(store)
    chosen, seen_until = set(places), inf
    for chunks in busy:
        earlier = [one for one in chunks if since - LOGIN_MARGIN_S <= one.until < since][-MARGIN_CHUNKS:]
        inside = [one for one in chunks if one.until >= since and one.since <= until][-MAX_CHUNKS:]
        later = [one for one in chunks if until < one.since <= until + LOGIN_MARGIN_S][:MARGIN_CHUNKS]
        chosen.update(map(get_place, (*earlier, *inside, *later)))
        seen_until = min([seen_until, *(one.until for one in (inside + later)[-1:] if one is not chunks[-1])])
    return frozenset(chosen), max(seen_until, until)


@once
def _find_busy_files(store: Store) -> tuple[frozenset[Place], list[list[Row]]]:
    """Return the chunks of the files with few logins, and for each other file its chunks with logins."""
    places = list_marked_places(store, Marker.LOGIN)
    marked = (chunk for chunk in (find_chunks(store, -inf, inf) if places else ()) if get_place(chunk) in places)
    files = group_rows(sorted(marked, key=get_place), "source").values()
    busy = [chunks for chunks in files if len(chunks) > MAX_CHUNKS]
    return frozenset(places.difference(get_place(chunk) for chunks in busy for chunk in chunks)), busy


def read_logins(store: Store, places: Collection[Place], seen_until: float) -> Iterator[HostChange]:
    """Yield the sessions in some chunks, and those of sudo.  One that was open when its node went down ends there."""
    boots = group_rows(sorted(store.table("boot"), key=lambda boot: boot.ts), "node")
    hits = [*read_records(store, places, (*LOGIN_WORDS, *ENDING_WORDS))]
    sessions = _pair(hits)
    if unended := [session for session in sessions if _may_end_unmarked(session)]:
        spans = [
            (session.begin, _find_boot_end(boots.get(session.change.node, ()), session.begin)) for session in unended
        ]
        since, until = min(begin for begin, _ in spans), min(max(end for _, end in spans), seen_until)
        chunks = find_chunks(store, since, until, [*{session.change.node or "" for session in unended}])
        rest = (
            one for one in chunks if get_place(one) not in places and not (one.format or "").startswith(DAEMON_FORMATS)
        )
        if ends := [*search_logs(store, rest, ENDING_WORDS)]:
            sessions = _pair([*hits, *ends])
    for change in chain((replace(session.change, until=session.end) for session in sessions), _read_sudo_shells(store)):
        until = min(coalesce(change.until, inf), _find_boot_end(boots.get(change.node, ()), unknown_first(change.ts)))
        yield replace(change, until=None if until == inf else until)


def _pair(hits: Iterable[Hit]) -> list[_Session]:
    """Return the sessions with their ends; one that several lines or files tell of comes once."""
    sessions: list[_Session] = []
    latest: dict[Key, _Session] = {}
    for hit in sorted(hits, key=lambda hit: (hit.ts, hit.proof)):
        if begun := _parse_begin(hit):
            known = latest.get(begun.keys[0])
            if known is None or hit.ts - known.begin > SAME_MOMENT_S:
                sessions.append(begun)
                latest.update(dict.fromkeys(begun.keys, begun))
        elif ended := _match(ENDS, hit):
            for session in filter(None, map(latest.get, _list_keys(hit, *ended))):
                session.end = coalesce(session.end, hit.ts)
    told = {
        (session.change.node, session.begin // SAME_MOMENT_S + step)
        for session in sessions
        if session.kind != "logind"
        for step in (-1, 0, 1)
    }
    return [
        session
        for session in sessions
        if session.kind != "logind" or (session.change.node, session.begin // SAME_MOMENT_S) not in told
    ]


def _parse_begin(hit: Hit) -> _Session | None:
    if not (found := _match(BEGINS, hit)):
        return None
    kind, values = found
    change = HostChange(
        ts=hit.ts,
        node=hit.node,
        tool="su" if kind == "su" else "login",
        action="su" if kind == "su" else "login",
        targets=(values.get("account", "root"),) if kind == "su" else (),
        detail=f"{kind} {values.get('how', '')}".rstrip(),
        user=values.get("user") if kind == "su" else "root",
        origin=values.get("address"),
        proof=hit.proof,
    )
    return _Session(kind, _list_keys(hit, kind, values), hit.ts, change)


def _match(patterns: Iterable[tuple[str, re.Pattern[str]]], hit: Hit) -> tuple[str, dict[str, str]] | None:
    for kind, pattern in patterns:
        if found := pattern.search(hit.text):
            return kind, {name: value for name, value in found.groupdict().items() if value}
    return None


def _list_keys(hit: Hit, kind: str, values: dict[str, str]) -> list[Key]:
    """Return what a session is known by: its connection and its process, or else its account."""
    connection = f"{values['address']} {values['port']}" if "port" in values else ""
    names = [*filter(None, (connection, values.get("pid")))] or [values.get("account", "root")]
    return [(hit.node, kind, name) for name in names]


def _may_end_unmarked(session: _Session) -> bool:
    is_marked = session.kind in ("sshd", "console") or session.change.targets == ("root",)
    return session.end is None and not is_marked


def _find_boot_end(boots: Sequence[Row], at: float) -> float:
    """Return the last sign of life of a node before its next boot; infinite without one."""
    place = bisect_right(boots, at, key=lambda boot: boot.ts)
    return max(at, coalesce(boots[place].last, boots[place].ts)) if place < len(boots) else inf


def _read_sudo_shells(store: Store) -> Iterator[HostChange]:
    for command in read_commands(store):
        if command.logged_by == "sudo" and SHELL.fullmatch(command.text):
            source, line = command.proof
            account = SUDO_ACCOUNT.search("".join(store.raw_lines(source, line, line)))
            yield HostChange(
                ts=command.ts,
                until=command.until,
                node=command.node,
                tool="su",
                action="sudo",
                targets=(account[1] if account else "root",),
                detail=f"sudo {command.text}",
                user=command.user,
                proof=command.proof,
            )
