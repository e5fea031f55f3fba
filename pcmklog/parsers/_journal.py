"""Alias of `journal.fields`, for format modules."""

from pcmklog.parsers.journal.fields import *  # noqa: F403
