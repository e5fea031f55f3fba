"""The type of a log line that was split and put on the cluster's clock."""

from typing import NamedTuple

from pcmklog.model import Line


class LogLine(NamedTuple):
    """A line on the cluster's clock; `level` is one of `Event.level`, or empty.

    A line that `continues` a record has its time, program, process id and level.  `detail` is what Pacemaker's detail
    log has behind the message.
    """

    ts: float
    node: str | None
    file: str
    proof: Line
    program: str
    pid: int | None
    level: str
    message: str
    detail: str = ""
    continues: bool = False
