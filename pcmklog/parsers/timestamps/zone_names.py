"""What the short name of a time zone can mean."""

from functools import lru_cache

from pcmklog.common import packaged
from pcmklog.parsers.timestamps.stamps import ZONES


@lru_cache(256)
def list_utc_offsets(name: str) -> tuple[float, ...]:
    """Return the seconds east of Greenwich of all zones with this name, the commonest first; none for another word.

    >>> list_utc_offsets("CET"), list_utc_offsets("PST"), list_utc_offsets("LOG")
    ((3600.0,), (-28800.0, 28800.0), ())
    """
    usual = [ZONES[name.encode()]] if name.encode() in ZONES else []
    further = packaged.table("pcmklog.parsers.timestamps", "zones.toml")["hours"].get(name, ())
    return tuple(hours * 3600.0 for hours in (*usual, *further))
