"""The log of a task of Proxmox VE that moved a guest, or that Proxmox HA began.

    task started by HA resource agent
    2026-01-07 09:17:50 starting migration of VM 101 to node 'pve2' (192.0.2.2)
    2026-01-07 09:17:52 ERROR: storage migration for 'tank:vm-101-disk-0' to storage 'tank' failed - exit code 255
    TASK ERROR: migration aborted

Sources: src/PVE/RESTEnvironment.pm of pve-common, src/PVE/AbstractMigrate.pm of pve-guest-common, PVE/QemuMigrate.pm of
qemu-server, src/PVE/LXC/Migrate.pm of pve-container.
"""

import re
from collections.abc import Iterator, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.status._snapshot import Snapshot, TextLine, find_time

TOOL = "the task log of Proxmox VE"
HOLDS = ()
DATED = r"[ \t*]*\d{4}-\d\d-\d\d \d\d:\d\d:\d\d "
BEGINS = compile_lazily(rf"[ \t*]*task started by HA resource agent|{DATED}starting migration of (?:VM|CT) \d+ ")
# Somebody pastes only the end of it.
# Any task of a guest or its storage; people stop tasks, and backups and updates are none of the cluster's.
ALONE = compile_lazily(
    rf"{DATED}.*(?:vm|subvol|base)-\d+-|{DATED}ERROR: (?:migration aborted|online migrate failure)"
    r"|[ \t*]*TASK ERROR: (?!job errors|interrupted|stopped|received interrupt|"
    r".*(?i:quorum|backup|vzdump|\bapt\b|acme|cert))"
)
GUEST = compile_lazily(r"\b(?P<kind>VM|CT) (?P<id>\d+)\b")
VOLUME = compile_lazily(r"\b(?P<kind>vm|subvol|base)-(?P<id>\d+)-(?P<use>disk|cloudinit|state)")
KINDS = {"VM": "vm:", "CT": "ct:", "subvol": "ct:", "cloudinit": "vm:", "state": "vm:"}  # `vm-` has disks of both
ERROR = compile_lazily(r"[ \t*]*(?:(?P<at>\d{4}-\d\d-\d\d \d\d:\d\d:\d\d) )?(?P<task>TASK )?ERROR: (?P<text>.+)")
ENDS = compile_lazily(r"[ \t*]*TASK (?:ERROR|OK|WARNINGS)")
MOVES = compile_lazily(r"\bmigrat(?:ion|e)\b")
STARTS = compile_lazily(r"start failed|no such|not exist|not online|not available|volume|storage|activate|zvol|\bkvm\b")
# What another program said before the task gave up; the task itself names the command that failed, not why.
CAUSE = compile_lazily(
    r"(?i)already exists|no such |does not exist|verification failed|permission denied|connection (?:refused|timed out)"
    r"|no route to host|no space left|out of space|not available on"
)
COMMAND = compile_lazily(r"(?: - |: )(?:command '.*|exit code \d+|got signal \d+)$")
LEAD = compile_lazily(rf"(?:{DATED})?(?:(?:TASK )?ERROR: )?")


def read(lines: Sequence[TextLine]) -> Snapshot | None:
    """Parse Proxmox VE task logs into one failed operation of a guest for each failed task."""
    found = Snapshot(TOOL, lines[0].number)
    for task in _tasks(lines):
        errors = [(line, match) for line in task if (match := ERROR.match(line.text))]
        if errors:
            _failed(found, task, errors)
    return found if found.facts else None


def _tasks(lines: Sequence[TextLine]) -> Iterator[list[TextLine]]:
    """The lines of each task up to its result."""
    task: list[TextLine] = []
    for line in lines:
        task.append(line)
        if ENDS.match(line.text):
            yield task
            task = []
    yield task


def _failed(found: Snapshot, task: Sequence[TextLine], errors: Sequence[tuple[TextLine, re.Match[str]]]) -> None:
    line, error = errors[0]
    texts = [one.text.strip(" *") for one in task if one.number <= errors[-1][0].number]
    guest = next((match for sort in (GUEST, VOLUME) for text in texts if (match := sort.search(text))), None)
    name = "a guest"
    if guest:
        kinds = (KINDS.get(guest[part]) for part in guest.groupdict() if part != "id")
        name = f"{next(filter(None, kinds), 'guest ')}{guest['id']}"
    said = COMMAND.sub("", error["text"].strip(" *"))
    cause = next((text for text in texts if CAUSE.search(text)), said)
    moved = any(MOVES.search(text) for text in texts)
    action = "migrate" if moved else "start" if STARTS.search(said) else "its task"
    found.add(
        line.number, "operation", name, "failed",
        said=said, action=action, reason=LEAD.sub("", cause, count=1), at=find_time(error["at"] or ""),
    )  # fmt: skip
