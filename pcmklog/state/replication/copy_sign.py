"""One sign of the state of a copy of a database."""

from typing import Literal, NamedTuple

from pcmklog.model import Line

Shown = Literal[
    "sync", "async", "behind", "outdated", "primary", "unconfirmed", "stuck", "writing", "timeout", "released"
]


class CopySign(NamedTuple):
    """What a `quote` shows of the copy on a node; `docs/contribute/services.md` explains the values of `shows`.

    A sign `is_stated` if the agent or a hook has set it as an attribute, and `is_refused` if it could not.  One that
    `is_late` is from a CIB or status output, so its state began earlier.  One that `is_reported` is the
    agent's own line, which holds whether or not the CIB got the value.
    """

    ts: float
    node: str
    shows: Shown
    proof: int | Line
    quote: str
    is_stated: bool = False
    is_refused: bool = False
    is_reported: bool = False
    is_late: bool = False
    is_stopped: bool = False  # it is the end of the instance
