"""Look up the startups and shutdowns of the table `sequence`: their neighbours, and a good one to compare with."""

from __future__ import annotations

from itertools import zip_longest
from math import inf
from typing import Literal, NamedTuple

from pcmklog.database.rows import group_rows, sort_rows
from pcmklog.store import Store, once

SLACK_S = 1.0  # timestamps of whole seconds
FIRST_STARTS_S = 180.0  # after a node has joined, in which a start of a resource is still part of its startup


class SequenceRecord(NamedTuple):
    """A row of the table `sequence`, with the time that its neighbours on the node leave to it.

    The sequence before it ended at `earliest`, and the next one began at `latest`.
    """

    id: int
    node: str
    kind: Literal["startup", "shutdown"]
    stack: str
    began: float
    ended: float
    outcome: str
    layers: str
    version: str | None
    messaging: int | None
    mcp: int | None
    earliest: float = -inf
    latest: float = inf

    @property
    def has_pacemaker(self) -> bool:
        """Whether Pacemaker was started or stopped in it."""
        return "pacemaker" in self.layers


@once
def list_sequences(store: Store) -> list[SequenceRecord]:
    """Return the startups and shutdowns of all nodes in order of time."""
    found = []
    for own in group_rows(sort_rows(store.table("sequence"), "began", "id"), "node").values():
        for before, row, after in zip_longest([None, *own[:-1]], own, own[1:]):
            assert row is not None
            earliest = min(before.ended, row.began) if before else -inf
            found.append(SequenceRecord._make((*row, earliest, after.began if after else inf)))
    return sorted(found, key=lambda one: (one.began, one.node, one.id))
