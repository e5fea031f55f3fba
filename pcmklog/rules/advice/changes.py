"""What an advised command changes in the configuration, and what would follow from that."""

from __future__ import annotations

from typing import NamedTuple

from pcmklog.state.placement.history import find_input
from pcmklog.store import Store

SET_COROSYNC = "set-corosync"
"""The edit of corosync.conf, with a path and a value; those of the CIB are in parsers/cib/edits.py."""
MAY_UNFENCE = "In a cluster with fence_scsi or fence_mpath, a change of a fence device restarts the services."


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


def forecast_edits(store: Store, edits: tuple[Edit, ...]) -> Forecast:
    """Return what the edits of a step would do to the newest configuration of a bundle."""
    if edits[-1].is_of_fence_device and find_input(store) is None:
        return Forecast(additions=(MAY_UNFENCE,))
    if not store.has("setting"):
        return Forecast()
    from pcmklog.rules.advice.trial import load_model  # noqa: PLC0415 - logs alone do not need the checks

    return load_model(store).forecast(edits)
