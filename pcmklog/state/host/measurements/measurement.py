"""The record of something that a node measured about itself."""

from typing import NamedTuple

from pcmklog.model import Line


class Measurement(NamedTuple):
    """A value that is clearly abnormal, or clearly normal, in a time range.

    `topic` is steal, iowait, swap, clock, pause, link, bond, interface or space.  `text` is a clause; `at` is None for
    a counter that has no times.
    """

    topic: str
    is_abnormal: bool
    text: str
    at: float | None
    proof: Line

    @classmethod
    def abnormal(cls, topic: str, text: str, at: float | None, proof: Line) -> Measurement:
        """Create a measurement that may explain a failure."""
        return cls(topic, is_abnormal=True, text=text, at=at, proof=proof)

    @classmethod
    def normal(cls, topic: str, text: str, at: float | None, proof: Line) -> Measurement:
        """Create a measurement that speaks against an explanation."""
        return cls(topic, is_abnormal=False, text=text, at=at, proof=proof)
