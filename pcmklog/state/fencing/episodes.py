"""Which node was fenced when: requests and results by target, as Pacemaker's fencer and CMAN's fenced log them."""

from __future__ import annotations

import re
from typing import NamedTuple

from pcmklog.state.fencing.requests import (
    EVIDENCE_RANKS,
    FAILURE_KINDS,
    FENCING_KINDS,
    REQUEST_KINDS,
    SUCCESS_KINDS,
    Request,
    _list_lines,
    list_requests,
)
from pcmklog.store import Row, Store, once

__all__ = ["FENCING_KINDS", "REQUEST_KINDS", "SUCCESS_KINDS", "FencingEpisode", "list_fencing_episodes"]
MAX_GAP_S = 180.0  # seconds from the request to the result at most; a longer silence separates two operations
# `pcs stonith fence` and `crm node fence` run it too; so does CMAN's agent fence_pcmk, which adds a tag.
MANUAL_CLIENT = re.compile(r"\bstonith_admin\b(?!\.cman\b)")
CONFIRMED = ("fencing.confirmed_by_hand", "fenced.overridden")
PLANNED = ("fencing.asked_by_cman", "fencing.scheduled", "fencing.planned", "fencing.requested")


class FencingEpisode(NamedTuple):
    """What was logged about the fencing of one node until it succeeded or failed.

    `request` is the one of its requests that succeeded first.
    """

    target: str
    rows: tuple[Row, ...]
    request: Request | None = None

    def select_lines(self, kinds: tuple[str, ...]) -> list[Row]:
        """Return the lines of some kinds, in order of time."""
        return [row for row in self.rows if row.kind in kinds]

    @property
    def done(self) -> list[Row]:
        """The rows that report success."""
        return self.select_lines(SUCCESS_KINDS)

    @property
    def fenced(self) -> float | None:
        """When the node was fenced: the column `ended` of that request, unless that has an earlier success."""
        result = self.request.result if self.request else next(iter(self.done), None)
        return result.ts if result else None

    @property
    def failed(self) -> list[Row]:
        """The rows that report failure."""
        return self.select_lines(FAILURE_KINDS)

    @property
    def by_hand(self) -> str:
        """The command with which a person requested it; empty if a daemon did."""
        if self.rows[0].daemon == "fence_node":
            return "fence_node"
        if (
            any(row.kind.startswith("fenced.") for row in self.rows)
            or self.select_lines(REQUEST_KINDS)[:1] == self.select_lines(PLANNED)[:1] != []
        ):
            return ""
        return next((found[0] for row in self.rows if (found := MANUAL_CLIENT.search(row.client or ""))), "")

    @property
    def confirmed(self) -> bool:
        """Whether a person only said that the node is off."""
        return all(row.kind in CONFIRMED or row.device == "a human" for row in self.done)

    @property
    def began(self) -> float | None:
        """The first request, or else the first word."""
        first: float | None = (self.select_lines(REQUEST_KINDS) or self.rows)[0].ts
        return first

    @property
    def events(self) -> list[int]:
        """The results first, then what the devices said, then the requests."""
        return [row.id for row in sorted(self.rows, key=lambda row: (EVIDENCE_RANKS.get(row.kind, 9), row.id))]


@once
def list_fencing_episodes(store: Store) -> list[FencingEpisode]:
    """The fencing operations in order of time; an operation ends with its success or with a long silence."""
    by_target: dict[str, list[list[Row]]] = {}
    for row in _list_lines(store):
        groups = by_target.setdefault(row.target, [])
        if groups and _continues(groups[-1], row):
            groups[-1].append(row)
        else:
            groups.append([row])
    succeeded = {row.id: request for request in list_requests(store) for row in request.select_lines(SUCCESS_KINDS)[:1]}
    found = [
        FencingEpisode(target, tuple(group), next((succeeded[row.id] for row in group if row.id in succeeded), None))
        for target, groups in by_target.items()
        for group in groups
    ]
    return sorted(found, key=lambda o: (o.began is not None, o.began or 0.0, o.target))


def _continues(group: list[Row], row: Row) -> bool:
    last = group[-1].ts
    if row.ts is None or last is None:
        return True
    done = [r.ts for r in group if r.kind in SUCCESS_KINDS and r.ts is not None]
    if done and row.kind in REQUEST_KINDS:
        return bool(row.ts - done[0] < 1.0)
    return bool(row.ts - last < MAX_GAP_S)
