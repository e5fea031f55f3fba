"""Alias of `timestamps.days`, for format modules."""

from pcmklog.parsers.timestamps.days import *  # noqa: F403
