"""The entries under "Failed Resource Actions" and "Failed Fencing Actions"; one that is not understood is kept.

People paste such a list with their own words below it.  A line counts as an entry if it is the first of the list, has
the bullet of the entries before it, or names an operation the way entries do.
"""

import re

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.status import _operations
from pcmklog.parsers.status._snapshot import Snapshot, TextLine

LIKE_ENTRY = compile_lazily(
    rf"\S+_[a-z-]+_\d+ |\S+ (?:\S+-interval )?(?:{_operations.TASK}|probe) on \S+ (?:returned|could not)"
    r"|(?:reboot|turning off|unfencing) of \S+ (?:failed|by \S+ for|for \S+@)"
)
PLACEHOLDER = compile_lazily(r"\W*(?:none|n/a|snip(?:ped)?|omitted)?\W*", re.IGNORECASE)
MAX_ENTRY_LINES = 4  # an exit reason may have several lines, and mails wrap long ones


class FailedList:
    """Reads the lines of one list into facts of a snapshot; `kind` is `resource` or `fencing`."""

    def __init__(self, snapshot: Snapshot, kind: str) -> None:
        self._snapshot, self._kind = snapshot, kind
        self._bullet: str | None = None  # with its indentation; None before the first entry
        self._after_blank = False
        self._unread: list[TextLine] = []

    def read(self, line: TextLine, text: str) -> None:
        """Read one line; `text` is the line without indentation and bullet."""
        if PLACEHOLDER.fullmatch(text):
            self.end_entry()
            self._after_blank = True
            return
        lead = line.text.rstrip().removesuffix(text)
        if _operations.read_failure(self._snapshot, line.number, text):
            self.end_entry()
        elif self._begins_entry(lead, text):
            self.end_entry()
            self._unread = [TextLine(line.number, text)]
        else:
            self._continue_entry(TextLine(line.number, text))
            return
        self._bullet, self._after_blank = lead if lead.strip() else "", False

    def end_entry(self) -> None:
        """Keep the entry that is being read, which no wording fits."""
        if self._unread:
            self._snapshot.add(self._unread[0].number, "unread action", "", self._kind, said=self._join())
            self._unread = []

    def _begins_entry(self, lead: str, text: str) -> bool:
        if LIKE_ENTRY.match(text):
            return True
        if self._bullet is None:
            return bool(lead) or not self._after_blank
        return bool(self._bullet) and lead == self._bullet and not self._after_blank

    def _continue_entry(self, line: TextLine) -> None:
        if 0 < len(self._unread) < MAX_ENTRY_LINES:
            self._unread.append(line)
            if _operations.read_failure(self._snapshot, self._unread[0].number, self._join()):
                self._unread = []

    def _join(self) -> str:
        return " ".join(line.text for line in self._unread)
