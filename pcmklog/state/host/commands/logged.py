"""Read the commands that were run on the nodes, as sudo, audit, crmsh, pcsd and Pacemaker's tools log them.

sudo:    anna : TTY=pts/0 ; PWD=/root ; USER=root ; COMMAND=/usr/sbin/pcs property set stonith-enabled=false
sudo: pam_unix(sudo:session): session closed for user root
type=USER_CMD msg=audit(1795331561.123:88): ... cmd=7063732070726F7065727479 ...
crm_resource: notice: Invoked: crm_resource --ban -r vip
I, [2026-11-22T07:12:41.180235 #37871]  INFO -- : Running: /usr/sbin/crm_attribute --name stonith-enabled ...
Nov 22 07:12:41 node1 crmsh.ui_context: INFO: crm(live/node1)configure# property stonith-enabled=false
"""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import COPY_DELAY_S
from pcmklog.database.once import once_per_bundle
from pcmklog.ingest.files.command_lines import get_command_lines
from pcmklog.ingest.files.markers import COMMAND_WORDS, Marker
from pcmklog.ingest.time.raw_lines import find_chunks
from pcmklog.model import Line
from pcmklog.state.host.logs.search import Hit, get_chunks, search_system_logs, search_text
from pcmklog.store import Row, Store

# If sudo refuses a command, the reason stands in front of the first field.
SUDO = compile_lazily(r"sudo(?:\[\d+\])?:\s+(\S+) : (?:[A-Z]+=.*?)?COMMAND=(.+)")
REFUSED = compile_lazily(r"sudo(?:\[\d+\])?:\s+(\S+) : (?![A-Z]+=)([^;]+?) ; .*?COMMAND=(.+)")
SUDO_FOLDER = compile_lazily(r"\bPWD=(/.*?) ; ")
SESSION_END = compile_lazily(r"sudo(?:\[\d+\])?: +pam_unix\(sudo(?:-[il])?:session\): session closed")
SUDO_PID = compile_lazily(r"sudo(?:\[(\d+)\])?:")
FOLDER = compile_lazily(r"^/\S*/")
AUDIT = compile_lazily(r"type=USER_CMD .*?\bauid=(\S+).*?\bcmd=(\"[^\"]*\"|[0-9A-F]+)(?!.* res=failed)")
AUDIT_UID = compile_lazily(r"\buid=(\S+)")
AUDIT_NAMES = compile_lazily(r'UID="(?P<user>[^"(]+)" AUID="(?P<login>[^"(]+)"')  # with log_format = ENRICHED
AUDIT_ENCODED = compile_lazily(r"\b(?:cmd|cwd|name|proctitle|a\d+(?:\[\d+\])?)=([0-9A-F]+)\b")
AUDIT_UNSET = ("4294967295", "-1", "unset")
INVOKED = compile_lazily(r"Invoked: (.+)")
CRMSH = compile_lazily(r"\bcrm\(live[^)]*\)([\w ]*)# *(\S.*)")
PCSD = compile_lazily(r"^\w, \[[\dT:.-]+ #\d+\] +INFO -- : Running: (.+)")
TOOLS = compile_lazily(
    r"(?:^|[/\s])(?:pcs|crm|cibadmin|crm_(?:resource|attribute|standby|node|failcount|master|shadow)|stonith_admin)\s"
)
READING = compile_lazily(
    r"\s(?:status|show|config(?! update )|list|history|verify|report|describe|help)"
    r"(?![\w.-])"  # not a resource `report-ip`
    r"|\s(?:show-property|cluster cib(?!-)|get[_-]property|--query|-Q|-q|--version|-V|-l)\b"
)
ENTERING = compile_lazily(r"crm \w+")  # a command of crmsh that only changes its level, or leaves it
CONFIGURE = "crm configure# "
"""How a command begins that was typed at this level of crmsh, where it waits for a commit."""


class Command(NamedTuple):
    """A command, with who gave it as far as the line says; `logged_by` is sudo, audit, crmsh, pcsd or tool.

    `until` is the end of its sudo session; None if that is not known.
    """

    ts: float
    node: str | None
    user: str
    text: str
    proof: Line
    logged_by: str = ""
    until: float | None = None
    folder: str = ""  # in which it was run


@once_per_bundle
def read_commands(store: Store) -> list[Command]:
    """Return the commands of all nodes in order of time; one that several files have comes once for each."""
    return parse_commands(_search(store))


def read_refused_commands(store: Store) -> list[tuple[Command, str]]:
    """Return the commands that sudo refused, each with its reason, in order of time."""
    found = ((hit, REFUSED.search(hit.text)) for hit in _search(store))
    refused = ((Command(hit.ts, hit.node, one[1], one[3], hit.proof, "sudo"), one[2]) for hit, one in found if one)
    return sorted(refused, key=lambda one: (one[0].ts, one[0].proof))


def parse_commands(hits: Iterable[Hit]) -> list[Command]:
    """Return the commands in order of time, from lines in the order of their files.

    The end of a session belongs to the last open command with its process id; without ids, sessions count as nested.
    """
    commands: list[Command] = []
    running: dict[tuple[int, str | None, str | None], list[int]] = defaultdict(list)
    for hit in hits:
        sudo = SUDO_PID.search(hit.text)
        key = hit.proof.source, hit.node, sudo[1] if sudo else None
        if command := _parse_command(hit):
            if command.logged_by == "sudo":
                running[key] = running[key] if key[2] is None else []  # a process id is used again
                running[key].append(len(commands))
            commands.append(command)
        elif running.get(key) and SESSION_END.search(hit.text):
            place = running[key].pop()
            commands[place] = commands[place]._replace(until=max(hit.ts, commands[place].ts))
    return _share_session_ends(sorted(commands, key=lambda command: (command.ts, command.proof)))


def _share_session_ends(commands: list[Command]) -> list[Command]:
    """Give the end of a session to the copies of its command in files that do not have it."""
    for places in (range(len(commands)), range(len(commands))[::-1]):
        ended: dict[tuple[str | None, str], Command] = {}
        for place in places:
            one = commands[place]
            key = one.node, FOLDER.sub("", one.text)
            if one.until is not None:
                ended[key] = one
            elif key in ended and abs(ended[key].ts - one.ts) <= COPY_DELAY_S:
                commands[place] = one._replace(until=ended[key].until)
    return commands


def changes_cluster(text: str) -> bool:
    """Return whether a command may change the configuration or the state of a cluster."""
    return TOOLS.search(f"{text} ") is not None and not READING.search(f" {text} ") and not ENTERING.fullmatch(text)


def _search(store: Store) -> Iterator[Hit]:
    logs = sorted(find_chunks(store, -inf, inf), key=lambda chunk: (chunk.source, chunk.first_line))
    yield from search_system_logs(store, _select_chunks(logs), COMMAND_WORDS, get_command_lines(store))
    for source in store.sources:
        chunks = get_chunks(store, source.id)
        if "pcsd.log" in source.path:
            yield from search_text(store, source, chunks, [b" : Running: "])
        elif source.role == "text" and source.same_as is None and any(chunk.signs for chunk in chunks):
            yield from search_text(store, source, _select_chunks(chunks), COMMAND_WORDS)


def _select_chunks(chunks: Sequence[Row]) -> list[Row]:
    """Return the chunks with commands, and the next one of the file, in which a session may end."""
    ends = {(chunk.source, chunk.first_line + chunk.lines) for chunk in chunks if chunk.signs & Marker.COMMAND}
    return [chunk for chunk in chunks if chunk.signs & Marker.COMMAND or (chunk.source, chunk.first_line) in ends]


def _parse_command(hit: Hit) -> Command | None:
    user = ""
    if sudo := SUDO.search(hit.text):
        logged_by, user, text = "sudo", sudo[1], sudo[2]
    elif audit := AUDIT.search(hit.text):
        logged_by, user, text = "audit", _find_audit_user(hit.text, audit[1]), decode_audit_value(audit[2])
    elif shell := CRMSH.search(hit.text):
        logged_by, level, typed = "crmsh", shell[1].strip(), shell[2].strip()
        text = f"{CONFIGURE}{typed}" if level == "configure" else f"crm {level} {typed}".replace("  ", " ")
    elif running := PCSD.match(hit.text):
        logged_by, text = "pcsd", running[1]
    elif invoked := INVOKED.search(hit.text):
        logged_by, text = "tool", invoked[1]
    else:
        return None
    folder = SUDO_FOLDER.search(hit.text) if sudo else None
    return Command(hit.ts, hit.node, user, text.strip(), hit.proof, logged_by, folder=folder[1] if folder else "")


def _find_audit_user(line: str, login_user: str) -> str:
    """Return who logged in; for a process without a login, such as one of cron or a unit, the user that it ran as."""
    if names := AUDIT_NAMES.search(line):
        return names["user" if login_user in AUDIT_UNSET else "login"]
    if login_user not in AUDIT_UNSET:
        return login_user
    return found[1] if (found := AUDIT_UID.search(line)) else ""


def decode_audit_commands(line: str) -> str:
    """Return a line, followed by the commands, arguments and paths that audit wrote in hexadecimal in it.

    >>> decode_audit_commands("cmd=6C73202F res=success")
    'cmd=6C73202F res=success ls /'
    """
    return " ".join((line, *(decode_audit_value(value) for value in AUDIT_ENCODED.findall(line))))


def decode_audit_value(value: str) -> str:
    """Return the text of a field: audit puts it in quotes, or writes it in hexadecimal if it has blanks.

    >>> decode_audit_value('"ls"'), decode_audit_value("6C73202F")
    ('ls', 'ls /')
    """
    if re.fullmatch(r"[0-9A-F]+", value):
        return bytes.fromhex(value[: len(value) // 2 * 2]).decode(errors="replace")
    return value.strip('"')
