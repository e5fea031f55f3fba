"""What an event is about where it stands out: membership, quorum, fencing, a failure, a startup or a shutdown."""

from collections.abc import Mapping
from functools import cache

from pcmklog.common import packaged


@cache
def load_topics() -> Mapping[str, str]:
    """Map each kind of event to its topic, such as quorum or fencing; routine events have none."""
    told = packaged.table(__package__, "topics.toml")
    return {kind: topic for topic, kinds in told.items() for kind in kinds}
