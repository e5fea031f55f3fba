"""The time range, nodes and filters that a user or a script asks for."""

from collections.abc import Sequence
from dataclasses import dataclass


@dataclass(frozen=True)
class Wanted:
    """A time range, nodes and filters for a timeline, as typed on the command line."""

    since: str | None = None
    until: str | None = None
    around: str | None = None
    within: str | None = None
    nodes: Sequence[str] = ()
    daemons: Sequence[str] = ()
    min_severity: str | None = None
    where: str | None = None
    exclude: Sequence[str] = ()
    origins: bool = False  # whether raw lines say where their message comes from
    about: Sequence[str] = ()  # names: what is of such a node, or names one of them
    grep: Sequence[str] = ()  # regular expressions that all have to match

    @property
    def filters_messages(self) -> bool:
        """Whether it has a filter that applies only to log messages."""
        return bool(self.daemons or self.min_severity or self.where or self.exclude or self.grep)

    def list_words(self) -> list[str | None]:
        """Return the times and names, any of which may be an incident."""
        return [self.since, self.until, self.around, *self.about]
