"""The types for a change of the configuration, and for what would follow from it."""

from collections.abc import Callable, Iterable
from typing import NamedTuple

Lookup = Callable[[str], str | None]
"""Gives the value of a placeholder, or None."""

SET_COROSYNC = "set-corosync"
"""The edit of corosync.conf, with a path and a value; those of the CIB are in parsers/cib/edits.py."""
CLEAR_MOVES = "clear-moves"
UNKNOWN_EDIT = "unknown"
"""An edit of the CIB that cannot be applied to a copy.  Its optional argument is the resource that it concerns."""
ANNOUNCED = "announced"
"""The value with which a runbook passes on the services that its own cautions name, separated by blanks."""
MAY_UNFENCE = "This cluster uses unfencing, so changing a fence device's parameters restarts the running resources."
"""The caution for a cluster that is known to use unfencing."""
UNFENCING_UNKNOWN = "If the cluster uses fence_scsi or fence_mpath, this change restarts the running resources."
MOVE_UNKNOWN = "Caution: without this constraint, the service may move to another node, which causes a short outage."
"""The caution for clearing a move or a ban in a cluster whose CIB is not known."""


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


class EditCautions(NamedTuple):
    """What a step has to say before a command.

    `interruptions` are complete cautions that name services.  `precautions` say what to check or do first.  A command
    that `retries` lets the cluster start a failed resource again, so it has to follow the fix of that failure.
    """

    interruptions: tuple[str, ...] = ()
    precautions: tuple[str, ...] = ()
    retries: bool = False


class Assessment(NamedTuple):
    """What a declared risk means for this cluster.

    The `cautions` are shown before the step.  A `replacement` is a template that is advised instead of the step.
    """

    cautions: tuple[str, ...] = ()
    replacement: str = ""
    is_undecided: bool = False  # the input cannot show whether the danger exists


def describe_without_cib(edits: Iterable[Edit]) -> EditCautions:
    """Return the cautions for some edits if there is no CIB to make a forecast from."""
    if any(edit.verb == CLEAR_MOVES for edit in edits):
        return EditCautions((MOVE_UNKNOWN,))
    return EditCautions()
