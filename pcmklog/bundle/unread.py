"""Which logs could not be read and which parts of the analysis failed; beside them no verdict is an all-clear."""

from collections.abc import Iterable, Iterator, Sequence

from pcmklog.bundle.files import may_hold_log
from pcmklog.bundle.names import escape_unprintable
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import INTERNAL_ERROR, READ_ERROR, UNREAD_CIB, UNREAD_FILE, Note
from pcmklog.words import list_first

CANNOT_OPEN, STOPPED = "It cannot be read: ", "Reading stopped: "
"""How the notes on errors of the system begin.  In databases of 0.5.0 and earlier they have no code."""
MAX_NAMED = 2
NoteFields = tuple[str, str, str]
COPY_LISTING = "pcmklog-left-out.txt"
"""The file in which a redacted copy lists what it lacks.  The copy is intact even if its original was damaged."""
DAMAGE_TEXTS = {
    "LOG003": "It was already cut off or damaged when this redacted copy was made.",
    UNREAD_FILE: "It could not be read completely when this redacted copy was made.",
    UNREAD_CIB: "A CIB in it could not be read when this redacted copy was made.",
}
DAMAGE_RECORD = compile_lazily(rf"unread \[(?P<code>{'|'.join(DAMAGE_TEXTS)})\](?: (?P<name>.+))?")
ORIGINAL = "the original bundle"


def select_unread_logs(notes: Iterable[NoteFields]) -> dict[str, str]:
    """Return by path what may hold a log and was not read to its end, with the system's error if there was one."""
    found: dict[str, str] = {}
    for code, path, text in notes:
        is_error = code in (READ_ERROR, "") and text.startswith((CANNOT_OPEN, STOPPED))
        if (is_error or code in (READ_ERROR, UNREAD_FILE, "LOG003")) and may_hold_log(path):
            found[path] = found.get(path) or (text.partition(": ")[2].rstrip(".") if is_error else "")
    return dict(sorted(found.items()))


def summarize_unread_logs(notes: Iterable[NoteFields]) -> str:
    """Return one sentence on the logs that could not be read; nothing if there are none.

    >>> summarize_unread_logs([("read-error", "n1/messages", "Reading stopped: Input/output error.")])
    'Faults may be missing: n1/messages (Input/output error) could not be read completely.'
    """
    names = [f"{path} ({error})" if error else path for path, error in select_unread_logs(notes).items()]
    return f"Faults may be missing: {list_first(names, MAX_NAMED)} could not be read completely." if names else ""


def summarize_incompleteness(notes: Sequence[NoteFields]) -> str:
    """Return what each view says first: the failures inside pcmklog, then the unread logs; nothing without both."""
    unread = summarize_unread_logs(notes)
    if not (parts := sorted(path for code, path, _ in notes if code == INTERNAL_ERROR)):
        return unread
    failed = f"The analysis is incomplete: {list_first(parts, MAX_NAMED)} failed inside pcmklog."
    return f"{failed} Faults, causes and steps may be missing or wrong. {unread}".rstrip()


def format_damage(code: str, name: str) -> str:
    """Return the line with which a redacted copy records damage to a file, or without a `name` to its original.

    >>> format_damage("LOG003", "node1/messages"), format_damage("read-error", "")
    ('unread [LOG003] node1/messages', 'unread [file-unread]')
    """
    return f"unread [{code if code in DAMAGE_TEXTS else UNREAD_FILE}] {name}".rstrip()


def parse_damage(lines: Iterable[str], folder: str) -> Iterator[Note]:
    """Yield a note for each line of `format_damage`.  `folder` is the prefix of the copy's files in the bundle."""
    for line in lines:
        if record := DAMAGE_RECORD.fullmatch(line.rstrip()):
            path = folder + escape_unprintable(record["name"]) if record["name"] else ORIGINAL
            yield Note(record["code"], path, DAMAGE_TEXTS[record["code"]])
