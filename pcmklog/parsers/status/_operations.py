"""Entries of failed operations and of fencing, in the words of all releases of Pacemaker."""

import re

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.status._snapshot import Snapshot, TextLine, date_result, find_time

TASK = r"start|stop|monitor|asyncmon|promote|demote|migrate_to|migrate_from|notify|reload(?:-agent)?"
KEY = rf"(?P<rsc>\S+?)_(?P<task>{TASK})_(?P<every>\d+)"
SINCE = r"(?:.*?(?:last-rc-change|last-run)='(?P<at>[^']*)')?"
OPERATIONS = (
    # 1.0 to 1.1.10: vip_start_0 (node=db1, call=3, rc=1, status=complete): unknown error (1.0.0 has no status)
    compile_lazily(
        rf"{KEY} \(node=(?P<node>[^,)]+), call=[^,]*, rc=[^,)]*(?:, status=(?P<status>[^,)]*))?"
        r"(?:, last-rc-change='?(?P<at>[^,')]*))?[^)]*\): (?P<result>.*)$"
    ),
    # 1.1.11 and later: vip_start_0 on db1 'unknown error' (1): call=3, status=complete, exitreason='...'
    # (also exit-reason)
    compile_lazily(
        rf"{KEY} on (?P<node>\S+) '(?P<result>[^']*)'(?:$| \(-?\d+\)(?:$|: call=[^,]*, status='?(?P<status>[^,']*)'?"
        rf"(?:, exit-?reason='(?P<reason>.*?)'(?=,|$))?{SINCE}))"
    ),
    # 2.1.3 and later: vip 10s-interval monitor on db1 returned 'error' (no address) at ... after 37ms
    # 2.1.2: vip start on db1 returned 'error' because 'no address' at ... after 37ms
    compile_lazily(
        r"(?P<rsc>\S+) (?:(?P<every>\S+)-interval )?(?P<task>[a-z_-]+(?: [a-z]+)?) on (?P<node>\S+) "
        r"(?:returned '(?P<result>[^']*)'"
        r"(?: \((?P<reason>.*?)\))?|could not be executed \((?P<status>[^:)]*)(?:: (?P<why>.*?))?\))"
        r"(?: because '(?P<because>.*?)')?(?: at (?P<at>[A-Z\d].*?))?(?: after \S+(?: \S+)*)?$"
    ),
    compile_lazily(rf"{KEY} on(?: (?P<node>[\w.-]+)(?: '(?P<result>[^']*))?)?$"),  # the terminal was no wider
)
ACTION = r"(?P<action>reboot|off|on|poweroff|list|status|monitor|turning \w+|turn \w+|fencing|unfencing|[\w-]+)"
WHEN = r"(?:.*?(?:last-failed|last-successful|completed)='(?P<at>[^']*)')?"
FENCING = (
    # 1.1.19 and later: reboot of db1 failed: delegate=db2, client=stonith_admin.41, origin=db2, last-failed='...'
    compile_lazily(
        rf"{ACTION} of (?P<target>\S+) (?P<state>failed|successful|pending)(?: \((?P<reason>.*?)\))? ?: "
        rf"(?:delegate=(?P<by>[^,]*), )?client=(?P<client>[^,]*)(?:$|, origin=[^,]*{WHEN}(?P<later>.*)$)"
    ),
    # 2.1 and later: reboot of db1 by db2 for pacemaker-controld.41@db2 last failed (no route) at Wed Jan ...
    compile_lazily(
        rf"{ACTION} of (?P<target>\S+)(?: by (?P<by>\S+))? for (?P<client>\S+) "
        r"(?:last )?(?P<state>failed|successful|pending)(?: \((?P<reason>.*?)\))?(?: at (?P<at>[^(]*))?(?P<later>.*)$"
    ),
    # stonith_admin --history up to 2.0.2, which alone has `failed reboot node` and `succeeded reboot node`
    compile_lazily(
        r"(?:We|This node|(?P<by>\S+)) (?P<state>failed|was able|succeeded)(?: to)? (?P<action>[\w ]+?) "
        r"node (?P<target>\S+) "
        r"on behalf of (?P<client>\S+) from \S+ at (?P<at>.*)(?P<later>)$"
    ),
)
TOOK = compile_lazily(r"(?:\bexec=| after )(?P<span>(?:\d{1,10}(?:\.\d+)?(?:ms|[dhms]) ?)+)(?:$|[,)])")
SPAN_PART = compile_lazily(r"(\d+(?:\.\d+)?)(ms|[dhms])")
UNITS_MS = {"ms": 1, "s": 1000, "m": 60_000, "h": 3_600_000, "d": 86_400_000}
SPREAD = compile_lazily(r"(?<=[a-z]) = (?=['\w])")  # a page that was translated by a machine

LIKE_ENTRY = compile_lazily(
    rf"\S+_[a-z-]+_\d+ |\S+ (?:\S+-interval )?(?:{TASK}|probe) on \S+ (?:returned|could not)"
    r"|(?:reboot|turning off|unfencing) of \S+ (?:failed|by \S+ for|for \S+@)"
)
PLACEHOLDER = compile_lazily(r"\W*(?:none|n/a|snip(?:ped)?|omitted)?\W*", re.IGNORECASE)
MAX_ENTRY_LINES = 4  # an exit reason may have several lines, and mails wrap long ones


def read_failure(snapshot: Snapshot, number: int, text: str) -> bool:
    """Read an entry of a failed operation or fencing, and return whether it was one."""
    text = SPREAD.sub("=", text)
    return _operation(snapshot, number, text) or read_fencing_entry(snapshot, number, text)


def name_task(task: str, interval: str | None) -> str:
    """Return the operation: a monitor without interval is a probe, `asyncmon` a failure reported from outside."""
    if task == "monitor" and interval in (None, "0"):
        return "probe"
    return "monitor" if task == "asyncmon" else task.replace(" ", "_")


def _operation(snapshot: Snapshot, number: int, text: str) -> bool:
    match = next((found for pattern in OPERATIONS if (found := pattern.match(text))), None)
    if match is None:
        return False
    told = match.groupdict()
    status, result = (told.get("status") or "").strip(), (told.get("result") or "").strip()
    task = name_task(told["task"], told["every"])
    reason = told.get("reason") or told.get("why") or told.get("because") or ""
    timed_out = "timed out" in f"{status} {result}".lower()
    is_recurring = told["every"] not in (None, "0")
    snapshot.add(
        number, "operation", told["rsc"], "timed out" if timed_out else "failed",
        said=result or status, node=told["node"] or "", action=task, reason="" if reason == "none" else reason,
        at=date_result(find_time(told.get("at") or ""), _read_duration_ms(text), is_recurring=is_recurring),
    )  # fmt: skip
    return True


def _read_duration_ms(entry: str) -> int:
    """Return how long the operation of an entry ran; 0 if it does not say.

    >>> [_read_duration_ms(text) for text in ("queued=0ms, exec=20003ms", "2026 after 1m30.002s", "(1): call=3")]
    [20003, 90002, 0]
    """
    spans = TOOK.findall(entry)
    return round(sum(float(count) * UNITS_MS[unit] for span in spans[-1:] for count, unit in SPAN_PART.findall(span)))


def read_fencing_entry(snapshot: Snapshot, number: int, text: str) -> bool:
    """Read an entry of the fencing history, and return whether it was one."""
    match = next((found for pattern in FENCING if (found := pattern.match(text))), None)
    if match is None:
        return False
    told = match.groupdict()
    state = {"was able": "successful", "succeeded": "successful"}.get(told["state"], told["state"])
    if state == "failed" and "later attempt" in (told["later"] or ""):
        state = "failed, then successful"
    snapshot.add(
        number, "fencing", told["target"], state,
        said=text, node=told["by"] or "", action=told["action"], reason=told.get("reason") or "",
        at=find_time(told.get("at") or ""),
    )  # fmt: skip
    return True


# The entries under "Failed Resource Actions" and "Failed Fencing Actions"; one that is not understood is kept.
#
# People paste such a list with their own words below it.  A line counts as an entry if it is the first of the list, has
# the bullet of the entries before it, or names an operation the way entries do.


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
        if read_failure(self._snapshot, line.number, text):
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
            if read_failure(self._snapshot, self._unread[0].number, self._join()):
                self._unread = []

    def _join(self) -> str:
        return " ".join(line.text for line in self._unread)
