"""Alias of `timestamps.times`, for format modules."""

from pcmklog.parsers.timestamps.times import *  # noqa: F403
