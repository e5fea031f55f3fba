"""Alias of `timestamps.stamps`, for format modules."""

from pcmklog.parsers.timestamps.stamps import *  # noqa: F403
