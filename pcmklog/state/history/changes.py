"""The history of changes.  It answers what was changed in a time range, and until when that was in force."""

from bisect import bisect_left, bisect_right
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from itertools import dropwhile, groupby, islice
from math import inf
from operator import attrgetter
from typing import NamedTuple

from pcmklog.state.config.changes import read_changes
from pcmklog.state.history.change import ANY, Change, is_on, is_within
from pcmklog.state.host.actions.activities import Activity, read_administration, read_effects, read_undated_effects
from pcmklog.state.host.changes.gather import read_sessions
from pcmklog.state.host.commands.effects import list_commands, list_undoing_kinds
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.logged import changes_cluster
from pcmklog.state.host.filters.rules import Edit, list_dropped
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.sequences.attempts import Attempt, map_attempts
from pcmklog.store import Store, once

MAX_REPEATS = 5  # of a command of unknown effect; one that is run more often is routine
LAST_COMMANDS = 5  # of a history without times, which may be those of its last session
OCCASIONS = ("stops_cluster", "starts_cluster", "reboots")  # commands that only bring a fault to light
TWIN_CHANGE_S = 30.0  # by which two witnesses can date the same change apart
get_time = attrgetter("ts")


class End(NamedTuple):
    """When a change ceased to be in force, and `by` which other; by none if a boot ended it, or nothing did."""

    at: float = inf
    by: Change | None = None


class Session(NamedTuple):
    """A time in which somebody had a shell on a node."""

    node: str | None
    since: float
    until: float


@dataclass(frozen=True)
class ChangeHistory:
    """The changes of a cluster in order of time, and the `undated` ones in the order of their files."""

    dated: Sequence[Change] = ()
    undated: Sequence[Change] = ()
    boots: Sequence[tuple[str, float]] = ()
    list_sessions: Callable[[float, float], Iterable[Session]] = field(default=lambda _since, _until: ())
    attempts: Mapping[str, Sequence[Attempt]] = field(default_factory=dict)

    def is_spent(self, change: Change, at: float) -> bool:
        """Return whether a stop of the cluster explains nothing at a time: it was orderly, or a start followed."""
        if change.kind != "stopped" or change.target not in ("corosync", "pacemaker"):
            return False
        starts = (sign.at for sign in self.attempts.get(change.node or "", ()) if sign.kind == "startup")
        is_over = "restart" not in change.activity.subject and any(change.ts < start <= at for start in starts)
        is_with_pacemaker = any(name.removesuffix(".service") == "pacemaker" for name in change.call.arguments)
        return change.target == "pacemaker" or is_with_pacemaker or is_over

    def add(self, changes: Iterable[Change]) -> ChangeHistory:
        """Return the history with further changes, which are read only near a harm."""
        added = [*changes]
        return replace(self, dated=sorted((*self.dated, *added), key=get_time)) if added else self

    def list_writes(self, name: str) -> list[Change]:
        """Return the dated edits of the files with a name."""
        return [change for change in self.dated if change.kind == "written" and change.target.endswith(f"/{name}")]

    def list_between(self, since: float, until: float) -> Sequence[Change]:
        """Return the dated changes of a time range."""
        return self.dated[bisect_left(self.dated, since, key=get_time) : bisect_right(self.dated, until, key=get_time)]

    def list_twins(self, change: Change) -> list[Change]:
        """Return the like changes that were made on other nodes at about the same time."""
        is_undated = change.activity.is_undated
        near = self.undated if is_undated else self.list_between(change.ts - TWIN_CHANGE_S, change.ts + TWIN_CHANGE_S)
        alike = (one for one in near if one.node != change.node and one.is_like(change))
        return [one for one in alike if not is_undated or self.is_among_last(one)]

    def list_like_filters(self, change: Change) -> list[Change]:
        """Return the firewall changes still in force that repeat one, or drop the same address or port."""
        dropped, filters = list_dropped(change.edits), (other for other in self.dated if other.kind == "filtered")
        alike = (other for other in filters if other.call == change.call or dropped & list_dropped(other.edits))
        return [other for other in alike if self.find_end(other).at == inf]

    def has_session(self, node: str | None, since: float, until: float) -> bool:
        """Return whether something may have been typed on a node that no log has with its time."""
        return any(
            one.node == node and one.since <= until and since <= one.until for one in self.list_sessions(since, until)
        )

    def is_among_last(self, change: Change) -> bool:
        """Return whether few commands that change anything follow an undated one in the histories of its node."""
        acts = (act for act, _ in groupby(one.activity for one in reversed(self.undated) if one.node == change.node))
        return change.activity in islice(acts, LAST_COMMANDS)

    def list_undos(self, change: Change, made: float | None = None, *, is_shared: bool = False) -> Iterator[Change]:
        """Yield the later changes that may end one; an undated one is taken to be `made` then.

        Any node can undo a shared one.
        """
        made = change.ts if made is None else made
        own = self.undated if change.activity.is_undated else self.list_between(made, inf)
        later = [*dropwhile(lambda other: other.activity != change.activity, own)]
        later += self.list_between(made, inf) if change.activity.is_undated else ()
        near = (one for one in later if is_shared or change.node is None or is_on(one, change.node))
        return (one for one in near if undoes(one, change))

    def find_end(
        self,
        change: Change,
        made: float | None = None,
        *,
        is_shared: bool = False,
        counts: Callable[[Change], bool] = bool,
    ) -> End:
        """Return the boot that ended a change, or the first of `list_undos` that `counts`.

        Whether that has repaired anything is a question for `repairs.py`.
        """
        made = change.ts if made is None else made
        undo = next(filter(counts, self.list_undos(change, made, is_shared=is_shared)), None)
        at = inf if undo is None else made if undo.activity.is_undated else undo.ts
        boots = (ts for node, ts in self.boots if ts > made and is_on(change, node))
        booted = min(boots, default=inf) if _is_transient(change) else inf
        return End(booted) if booted < at else End(at, undo)


def undoes(later: Change, change: Change) -> bool:
    """Return whether a later change ends an earlier one on its node."""
    if later.kind not in list_undoing_kinds(change.kind) or later.activity == change.activity or later.is_comment:
        return _supersedes(later, change)
    if change.kind in ("removed", "moved"):  # whatever is put there needs the folder, and a copied folder may have it
        is_copied = later.kind == "written" and is_within(change.target, later.target)
        return is_copied or is_within(later.target, change.target)
    if change.kind == "filtered":
        return _ends_filter(later, change)
    if (change.value or change.kind in ("masked", "account-locked")) and later.detail != change.detail:
        return False
    is_other_text = later.old != ANY and not (later.old and (change.new == ANY or later.old in change.new))
    if change.kind == later.kind == "written" and is_other_text:
        return False
    is_wide = later.is_recursive or later.kind in ("removed", "mounted")
    return later.target == change.target or (is_wide and is_within(change.target, later.target))


def _supersedes(later: Change, change: Change) -> bool:
    """Return whether a later change took away the interface or account whose state an earlier one had set."""
    if later.target != change.target or later.activity == change.activity:
        return False
    if later.kind == "account-removed":
        return change.kind in ("account-locked", "password")
    return (later.kind, later.detail) == ("network-changed", "gone") and change.kind == "link-down"


def _ends_filter(later: Change, change: Change) -> bool:
    edits = [edit for edit in change.edits if edit.may_shut_out]
    if later.statement is None:  # the stop of a unit, whose name begins with that of its tool
        tools = tuple(edit.table.tool for edit in edits if edit.table)
        return later.kind == "unfiltered" and later.target.startswith((change.target, *tools))
    if edits == [Edit("load")]:
        return any(edit.action in ("flush", "remove") and not edit.chain for edit in later.edits)
    return takes_rules_back(later, change)


def takes_rules_back(later: Change, change: Change) -> bool:
    """Return whether nothing is left of what a command did to a firewall that may shut packets out."""
    return all(any(edit.takes_back(one) for edit in later.edits) for one in change.edits if one.may_shut_out)


def _is_transient(change: Change) -> bool:
    if change.is_saved_filter:
        return False
    is_in_memory = change.detail == "runtime" or change.target.startswith(("/run/", "/var/run/"))
    return is_in_memory or "boot" in list_undoing_kinds(change.kind)


@once
def read_change_history(store: Store) -> ChangeHistory:
    """Return what commands, tools and package managers did to the nodes, and the values that were set in the CIB."""
    return ChangeHistory(
        sorted((*read_effects(store), *_list_other_commands(store), *_list_values(store)), key=get_time),
        read_undated_effects(store),
        _list_boots(store),
        partial(_list_sessions, store),
        map_attempts(store),
    )


def _list_boots(store: Store) -> list[tuple[str, float]]:
    """Return the boots that ended daemons, and those after a fencing that found none left running."""
    fenced = ((one.node, one.booted) for one in read_absences(store) if one.fenced and one.booted)
    return [*dict.fromkeys((*((row.node, row.ts) for row in store.table("boot")), *fenced))]


def _list_sessions(store: Store, since: float, until: float) -> Iterator[Session]:
    logins = read_sessions(store, since, until)
    return (Session(one.node, one.ts, one.until or one.ts) for one in logins if one.ts is not None)


def _list_other_commands(store: Store) -> Iterator[Change]:
    """Yield the commands whose effect is not known, unless they only read or are routine."""
    known = {change.activity.subject for change in read_effects(store)}
    activities = [one for one in read_administration(store) if one.subject not in known]
    counts = Counter((one.node, one.subject) for one in activities)
    for activity in (one for one in activities if counts[one.node, one.subject] <= MAX_REPEATS):
        for change in list_commands(activity):
            is_idle = is_command_of_kind(f"{change.detail} ", "only_reads", "only_looks", *OCCASIONS)
            if not (is_idle or changes_cluster(change.detail)):
                yield change._replace(new=" ".join(change.call.arguments))


def _list_values(store: Store) -> Iterator[Change]:
    """Yield the changed values of resources; those with which one was created have no earlier state to go back to."""
    for update in read_changes(store):
        created = set(update.created)
        changed = (value for value in update.values if value.owner not in created)
        for value in (one for one in changed if one.kind in ("parameter", "meta", "operation")):
            act = Activity(update.ts, update.node, "cib", "", update.version, update.get_proof(value.element_id))
            name = f"{value.operation} {value.name}".strip()
            yield Change(
                value.kind, value.owner, None, act, name, old=value.old or "", new=value.new or "", value=value
            )
