"""What the history answers to a question about a time: yes, no or unknown, with the lines that show it."""

from dataclasses import dataclass
from typing import Literal, NoReturn

from pcmklog.model import Line


@dataclass(frozen=True)
class Fact:
    """An answer and its evidence: the ids of events, or the addresses of other lines."""

    answer: Literal["yes", "no", "unknown"]
    evidence: tuple[int | Line, ...] = ()

    @classmethod
    def yes(cls, *evidence: int | Line | None) -> Fact:
        """Return a yes, with the evidence that there is."""
        return cls("yes", tuple(line for line in evidence if line is not None))

    @classmethod
    def no(cls, *evidence: int | Line | None) -> Fact:
        """Return a no, with the evidence that there is."""
        return cls("no", tuple(line for line in evidence if line is not None))

    @property
    def is_yes(self) -> bool:
        return self.answer == "yes"

    @property
    def is_no(self) -> bool:
        return self.answer == "no"

    @property
    def is_unknown(self) -> bool:
        return self.answer == "unknown"

    def __bool__(self) -> NoReturn:
        raise TypeError("use is_yes, is_no or is_unknown: a truth value would take unknown for no")


UNKNOWN = Fact("unknown")
