"""The earlier names of `timestamps.stamps`, for format modules."""

from pcmklog.parsers.timestamps.stamps import *  # noqa: F403
from pcmklog.parsers.timestamps.stamps import parse_bsd, parse_ctime, parse_iso, parse_nothing, parse_unix

bsd = parse_bsd
iso = parse_iso
ctime = parse_ctime
unix = parse_unix
none = parse_nothing
