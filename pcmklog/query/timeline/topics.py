"""What an event is about where it stands out: membership, quorum, fencing, a failure, a startup or a shutdown."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache

from pcmklog import packaged


@cache
def topics() -> Mapping[str, str]:
    """Kind of an event -> its topic; kinds of routine events are not in it."""
    told = packaged.table(__package__, "topics.toml")
    return {kind: topic for topic, kinds in told.items() for kind in kinds}
