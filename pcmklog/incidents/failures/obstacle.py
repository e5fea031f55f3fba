"""The record of something that the host had in the way of an operation."""

from collections.abc import Mapping
from typing import NamedTuple

from pcmklog.model import Line


class Obstacle(NamedTuple):
    """An `entry` of the catalogue with its values and its line; `signs` say what the model of the host shows.

    `fix` names the entry with the step, if that is another one.
    """

    entry: str
    values: Mapping[str, str]
    signs: Mapping[str, bool]
    proof: int | Line
    at: float | None
    fix: str = ""
