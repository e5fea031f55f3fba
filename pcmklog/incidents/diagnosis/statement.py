"""What a diagnosis consists of."""

from __future__ import annotations

from typing import Literal, NamedTuple

from pcmklog.model import Line

Role = Literal["trigger", "cause", "before", "clue", "worse"]
"""What set it off; what was wrong; an earlier act that touched the cause; what only stands out; what made it worse."""
Basis = Literal["logged", "inferred", "same time"]
"""Whether the logs state the link to the incident, it follows from shared names or ids, or only the time is near."""


class Statement(NamedTuple):
    """A sentence about an incident, with the event or line that proves it."""

    role: Role
    basis: Basis
    at: float | None
    node: str | None
    text: str
    proof: int | Line | None = None
