"""The record of something that was done on a node."""

from typing import NamedTuple

from pcmklog.model import Line


class Activity(NamedTuple):
    """An action or occurrence on a host: `kind` is command, login, package, denial, boot, power or cloud.

    `text` says it in a clause (`ops ran: systemctl start apache2`).  `subject` is the command, user or package alone;
    of a denial, the program and the path.
    """

    ts: float
    node: str | None
    kind: str
    text: str
    subject: str
    proof: Line
    user: str = ""  # who ran a command
    until: float | None = None  # when its sudo session ended
    is_anonymous: bool = False  # the log has only the number of that user, or nothing
    is_removal: bool = False  # of a package
    folder: str = ""  # in which a command was run
    tool: str = ""  # that of a `HostChange`; the subject is then a line for a shell
    is_equivalent: bool = False  # nobody ran that line, but the tool did the same
    module: str = ""  # of the task for which an equivalent line stands
    arguments: str = ""  # of that task, as they were logged
    is_undated: bool = False  # `ts` is only the latest possible time
    verb: str = ""  # what happened to a package: installed, upgraded, updated, downgraded, changed or removed
    old_version: str = ""
    new_version: str = ""
