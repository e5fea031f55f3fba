"""The earlier names of `timestamps.times`, for format modules."""

from pcmklog.parsers.timestamps.times import *  # noqa: F403
from pcmklog.parsers.timestamps.times import parse_time

read = parse_time
