"""The time range, nodes and filters that a script asks for."""

from pcmklog.query.timeline import Timeline, Wanted

__all__ = ["Timeline", "Wanted"]
