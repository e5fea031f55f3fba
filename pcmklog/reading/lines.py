"""Temporary alias."""

from pcmklog.reading.scanner.lines import *  # noqa: F403
