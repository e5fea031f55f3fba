"""Temporary alias."""

from pcmklog.reading.catalog.proofread import *  # noqa: F403
