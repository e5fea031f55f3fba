r"""Read the commands of shells from their history files, and from syslog if bash logs them there.

    #1795331561                       bash with HISTTIMEFORMAT: the time of the next line
    #+1795331561                      tcsh: the same
    : 1795331561:0;pcs node standby   zsh with EXTENDED_HISTORY; a command goes on behind a `\`
    bash[812]: HISTORY: PID=812 UID=0 pcs node standby

A file does not tell where one shell's commands end: a folder counts from its `cd` to the next, or to `exit`.

Source: bash, bashhist.c (`bash_syslog_history`); zsh, Src/hist.c (`savehistfile`); tcsh, sh.hist.c (`phist`).
"""

import posixpath
from collections.abc import Iterable, Iterator, Sequence
from itertools import accumulate
from math import inf

from pcmklog.bundle.files import SHELL_HISTORY
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.time.node_clock import get_clock
from pcmklog.model import Line
from pcmklog.state.host.changes.change import HostChange
from pcmklog.state.host.changes.scripts import add_command
from pcmklog.state.host.commands.options import split_script
from pcmklog.state.host.logs.search import Hit
from pcmklog.store import Row, Store

WORDS = (b"HISTORY: PID=", b"HISTORY (TRUNCATED): PID=")
LOGGED = compile_lazily(r"(?s)HISTORY(?: \(TRUNCATED\))?: PID=\d+ UID=(\d+) (?:\(seq=(\d+)\) )?(.*)")
TIME_LINE = compile_lazily(r"#\+?([0-9]{9,10})\s*")
ZSH_TIME = compile_lazily(r": ([0-9]{9,10}):\d+;")
STRAY_WORD = compile_lazily(r"(?![./~]*/|[a-z][a-z._-]*$|#\+?\d+$)\S+")
HOME = compile_lazily(r"(?:^|[/!])(?:(root)|(?:home|var/lib)/([^/!]+))/[^/!]+$")


def read_history_files(store: Store) -> Iterator[HostChange]:
    """Yield the commands that may have changed something, in the order of the files."""
    for source in store.sources:
        if "hist" in source.path and source.role == "text" and SHELL_HISTORY.search(source.path):
            yield from _read_file(store, source)


def read_logged_history(hits: Iterable[Hit]) -> Iterator[HostChange]:
    """Yield the commands that bash sent to syslog; of one in several parts, the first."""
    for hit in hits:
        if (logged := LOGGED.search(hit.text)) and logged[2] in (None, "1") and not may_be_password(logged[3]):
            user = "root" if logged[1] == "0" else logged[1]
            typed = HostChange(ts=hit.ts, node=hit.node, tool="history", action="", user=user, proof=hit.proof)
            if change := add_command(typed, logged[3].strip()):
                yield change


def may_be_password(line: str) -> bool:
    """Return whether a line of a history is one word unlike a program's name, as when a prompt came too late.

    >>> [may_be_password(line) for line in ("Winter25", ": 1795331561:0;s3cret", "reboot", "./fix2.sh", "#1795331561")]
    [True, True, False, False, False]
    """
    return bool(STRAY_WORD.fullmatch(ZSH_TIME.sub("", line).strip()))


def _read_file(store: Store, source: Row) -> Iterator[HostChange]:
    clock, home, folder = get_clock(store, source.node), HOME.search(source.path), ""
    entries = [*_split_entries(store.raw_lines(source.id, 1, source.lines))]
    bounds = _list_latest_times([epoch for _, epoch, _ in entries], source.mtime or None)
    for (number, epoch, command), latest in zip(entries, bounds, strict=True):
        typed = HostChange(
            ts=None if epoch is None else clock.convert(epoch, 0.0),
            latest=inf if latest is None else clock.convert(latest, 0.0),
            node=source.node,
            tool="history",
            action="",
            user=home[1] or home[2] if home else None,
            proof=Line(source.id, number),
        )
        if not may_be_password(command) and (change := add_command(typed, command, folder)):
            yield change
        folder = _follow_folder(folder, command)


def _list_latest_times(epochs: Sequence[float | None], modified: float | None) -> Sequence[float | None]:
    """Return the latest possible time of each entry: its own, that of the next one with a time, or that of the file.

    >>> _list_latest_times([None, 5, None], 9)
    [5, 5, 9]
    """
    return [*accumulate(reversed(epochs), lambda later, own: own or later, initial=modified)][:0:-1]


def _split_entries(lines: Iterable[str]) -> Iterator[tuple[int, int | None, str]]:
    """Yield the number of the line, the time and the text of each command."""
    epoch, numbered = None, enumerate(lines, 1)
    for number, line in numbered:
        if stamp := TIME_LINE.fullmatch(line):
            epoch = int(stamp[1])
            continue
        parts = [line]
        if stamp := ZSH_TIME.match(line):
            epoch, parts = int(stamp[1]), [line[stamp.end() :]]
            while parts[-1].endswith("\\") and (further := next(numbered, None)):
                parts[-1:] = parts[-1][:-1], further[1]
        yield number, epoch, "\n".join(parts).replace("\\\n", " ").strip()
        epoch = None


def _follow_folder(folder: str, command: str) -> str:
    """Return the folder in which a shell is after a command; empty if that is not known."""
    for words, _ in split_script(command):
        if words[:1] == ["cd"] and words[1:] and words[-1][:1] not in "~$`-" and (folder or words[-1][0] == "/"):
            folder = posixpath.normpath(posixpath.join(folder, words[-1]))
        elif words and words[0] in ("cd", "pushd", "popd", "exit", "logout"):
            folder = ""
    return folder
