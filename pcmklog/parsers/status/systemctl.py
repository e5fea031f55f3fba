"""A unit of the cluster as systemd sees it: `systemctl status corosync pacemaker`.

    ● corosync.service - Corosync Cluster Engine
       Active: failed (Result: exit-code) since Wed 2026-03-11 09:22:14 CET; 1min 17s ago

Source: src/systemctl/systemctl-show.c of systemd.
"""

from collections.abc import Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.status import answers
from pcmklog.parsers.status._snapshot import Snapshot, TextLine, find_time

TOOL = "systemctl status"
HOLDS = ()
UNNAMED = "a service"
ALONE = compile_lazily(r"[ \t]*Active: (?:failed \(Result: |deactivating \((?:stop|final))")
UNITS = answers.UNITS
BEGINS = compile_lazily(rf"[ \t]*(?:\S+ )?(?:{UNITS})\.service - ")
UNIT = compile_lazily(rf"\s*(?:\S+ )?(?P<unit>{UNITS})\.service - ")
COMMAND = compile_lazily(rf"(?:sudo )?systemctl (?:-\S+ )*status (?:-\S+ )*(?P<unit>{UNITS})(?:\.service)?(?: -\S+)*")
TURNING = compile_lazily(
    r"(?P<way>de)?activating \((?!auto-restart).*; (?P<since>(?:.* )?\d+(?:min|h|days?|weeks?|months?)\b.*) ago"
)
ACTIVE = compile_lazily(r"\s*Active: (?P<state>\w+) ?(?:\((?:Result: )?(?P<result>[^)]*)\))?")
AGAIN = compile_lazily(r"activating \(auto-restart\)(?: \(Result: (?P<result>[^)]*)\))?")
RESULTS = {"exited": "exit-code", "killed": "signal", "dumped": "core-dump"}  # systemd's words for it
CLEAN = ("exited, 0/SUCCESS", "exited, 0", "killed, TERM")
PROCESS = compile_lazily(r"\s*(?:Main PID|Process): .*code=(?P<code>\w+), (?:status|signal)=(?P<status>[^)\s]+)\)")
MEMBER = compile_lazily(r"[\s│|]*(?:[├└]─|[|`]-) *\d+ \"?(?:\S*/)?(?P<program>[\w.-]+)")  # of the unit's control group
DAEMONS = {"pacemaker": "pacemakerd", "pacemaker_remote": "pacemaker-remoted"}  # the others are named like their unit


def read(lines: Sequence[TextLine]) -> Snapshot | None:
    """Parse `systemctl status` output into facts on the state of each unit and on how its process ended."""
    found, unit = Snapshot(TOOL, lines[0].number), ""
    for at, line in enumerate(lines):
        if named := UNIT.match(line.text):
            unit = named["unit"]
        elif (unit or line is lines[0]) and (state := ACTIVE.match(line.text)):
            if turning := TURNING.search(line.text):
                state_now = "stopping" if turning["way"] else "starting"
                found.add(
                    line.number, "unit", unit or UNNAMED, state_now,
                    said=line.text, reason=f"it had been {state_now} for {turning['since']}", at=find_time(line.text),
                )  # fmt: skip
                unit = ""
                continue
            if state["state"] == "inactive" and _lists_daemon(unit, lines[at + 1 :]):
                found.add(line.number, "unit", unit, "untracked", said=line.text)
                unit = ""
                continue
            again = AGAIN.search(line.text)  # it ended, and is started again and again
            how = _ended(lines[:at], lines[at + 1 :])
            died = "" if state["state"] != "inactive" or how in CLEAN else RESULTS.get(how.partition(",")[0], "")
            found.add(
                line.number, "unit", unit or UNNAMED, "failed" if again or died else state["state"],
                said=line.text, action=died or (again or state)["result"] or "",
                reason=how, at=find_time(line.text),
            )  # fmt: skip
            unit = ""
    return found if found.facts else None


def name_unit(snapshot: Snapshot, command: str) -> None:
    """Name the unit of a state that was copied without its heading, if the command asks for a single one."""
    if asked := COMMAND.fullmatch(command):
        snapshot.facts = [one._replace(name=asked["unit"]) if one.name == UNNAMED else one for one in snapshot.facts]


def _lists_daemon(unit: str, after: Sequence[TextLine]) -> bool:
    """Return whether the main daemon of a unit is among the running processes that are listed below its state."""
    for line in after:
        if UNIT.match(line.text):
            break
        if (member := MEMBER.match(line.text)) and member["program"] == DAEMONS.get(unit, unit):
            return True
    return False


def _ended(before: Sequence[TextLine], after: Sequence[TextLine]) -> str:
    """How the process of a unit ended, of several the one that failed.

    They stand behind the state, or before it in old releases.
    """
    ended: list[str] = []
    for line in (*after, *reversed(before)):
        if match := PROCESS.match(line.text):
            ended.append(f"{match['code']}, {match['status']}")
        elif UNIT.match(line.text):
            break
    return next((one for one in ended if not one.startswith("exited, 0")), ended[0] if ended else "")
