"""The types for a change of the configuration, and for what would follow from it."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

Lookup = Callable[[str], str | None]
"""Gives the value of a placeholder, or None."""

SET_COROSYNC = "set-corosync"
"""The edit of corosync.conf, with a path and a value; those of the CIB are in parsers/cib/edits.py."""
MAY_UNFENCE = "This cluster uses unfencing, so changing a fence device's parameters restarts the running resources."
"""The caution for a cluster that is known to use unfencing."""
UNFENCING_UNKNOWN = "If the cluster uses fence_scsi or fence_mpath, this change restarts the running resources."


class Edit(NamedTuple):
    """One change of the configuration.  Unless it `is_known`, the reader has to fill in some of its arguments."""

    verb: str
    arguments: tuple[str, ...]
    is_known: bool = True
    is_of_fence_device: bool = False


class Caution(NamedTuple):
    """What a command does to this cluster and when it may be run, worded as in the table of commands."""

    consequence: str
    precondition: str


class Forecast(NamedTuple):
    """What a change would do to this cluster.

    With a `failure` it is not advised.  `additions` are sentences on what has to be done with it.
    """

    failure: str = ""
    additions: tuple[str, ...] = ()
    caution: Caution | None = None


class Assessment(NamedTuple):
    """What a declared risk means for this cluster.

    The `cautions` are shown before the step.  A `replacement` is a template that is advised instead of the step.
    """

    cautions: tuple[str, ...] = ()
    replacement: str = ""
    is_undecided: bool = False  # the input cannot show whether the danger exists
