"""List the decisions of a time range, each with the values that its settings had then, and with who changed them."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import islice
from math import inf
from typing import TYPE_CHECKING

from pcmklog.common.times import is_at_or_after
from pcmklog.common.windows import LEFT_DOWN_S, MAX_CHANGE_AGE_S, SAME_MOMENT_S
from pcmklog.parsers.options import Scope
from pcmklog.state.config.changes import WORD
from pcmklog.state.config.config_files import read_files
from pcmklog.state.config.origins import find_next_change, find_origin
from pcmklog.state.host.actions.activities import read_administration
from pcmklog.state.placement.history import Input, find_input, list_inputs, load_cib, load_placement, load_placement_at
from pcmklog.state.reactions import observed
from pcmklog.state.reactions.loose_ties import LooseTies
from pcmklog.state.reactions.matching import index_entries, load_entries, match_reaction
from pcmklog.state.reactions.model import Decision, OptionValue, Origin, Reaction, Setting
from pcmklog.state.reactions.observed import list_planned
from pcmklog.state.reactions.plans import PlanJudge
from pcmklog.state.reactions.settings import CibSettings, read_file_option
from pcmklog.state.reactions.unusual import list_unusual_settings
from pcmklog.state.releases.installed import list_releases
from pcmklog.state.resources.tables import NO_SERVICES, date_by_request, list_outages, list_runs
from pcmklog.state.resources.transitions import Transition, list_transitions
from pcmklog.store import Store, once
from pcmklog.words import version_key

if TYPE_CHECKING:
    from pcmklog.state.placement.explain import Placement

MAX_PLANS, MAX_ACTIONS, MAX_OBSERVED = 8, 30, 60
"""Of one time range, so many transitions with actions are examined, so many actions of each, and so many signs."""
PLANNED_STOP_S = 1800.0  # in which the stop of a planned move begins

FILES: dict[Scope, str] = {"totem": "corosync.conf", "quorum": "corosync.conf", "sbd": "pacemaker.env"}
RELOAD = "corosync.reload_requested"


def list_decisions(store: Store, since: float, until: float, *, latest_first: bool = False) -> list[Decision]:
    """Return the decisions in a time range, in order of time; of a reaction that repeats, only one.

    Where there are more than are examined, it is the first ones, or with `latest_first` the last ones.
    """
    distinct: dict[tuple[object, ...], Decision] = {}
    found = _Search(store, since, until, latest_first).list_decisions()
    for each in sorted(found, key=lambda each: each.reaction.ts, reverse=latest_first):
        distinct.setdefault(_identify(each), each)
    dated = (add_origins(store, each) for each in sorted(distinct.values(), key=lambda each: each.reaction.ts))
    return [each for each in dated if each.settings]


def is_aborted_move(store: Store, reaction: Reaction) -> bool:
    """Return whether a resource that was to move has run on where it was, as far as the logs show."""
    if reaction.kind != "move":
        return False
    own = (run for run in list_runs(store) if (run.resource, run.node) == (reaction.resource, reaction.node))
    return any(run.covers(reaction.ts) and run.covers(reaction.ts + PLANNED_STOP_S) for run in own)


def find_unusual_settings(store: Store, at: float | None, resources: Collection[str] | None = None) -> Decision | None:
    """Return the rare settings of the CIB at a time, or at the end, as far as they concern some resources."""
    used = find_input(store, None if at is None else at + SAME_MOMENT_S)
    cib = load_cib(store, used.source) if used else None
    settings = list_unusual_settings(CibSettings(cib, used.source), resources) if used and cib else []
    if used is None or not settings:
        return None
    reaction = Reaction("configured", at or used.ts or inf)
    return add_origins(store, Decision(reaction, "unusual-in-cib", (*settings[:MAX_ACTIONS],)))


def list_plan_decisions(store: Store, transition: Transition) -> list[Decision]:
    """Return the decisions on the actions of a transition, and on what its loose ties left out; without origins."""
    known, key = _get_cache(store), (transition.scheduler, transition.ts, transition.event)
    if key not in known:
        known[key] = [*_judge_plan(store, transition)]
    return known[key]


@once
def _get_cache(_store: Store) -> dict[tuple[object, ...], list[Decision]]:
    return {}


def _judge_plan(store: Store, transition: Transition) -> Iterator[Decision]:
    planned, look_up = list_planned(transition), OptionHistory(store).look_up
    if found := find_plan_input(store, transition):
        placement, source = found
        if not placement.cib.has_quorum and observed.was_fenced_soon(store, transition.scheduler, transition.ts):
            return  # the other side has decided
        judge = PlanJudge(placement, planned, source)
        devices = {name for name, each in placement.cib.resources.items() if each.is_fence_device}
        planned = [reaction for reaction in planned if reaction.resource not in devices]
        yield from filter(None, map(judge.decide, planned[:MAX_ACTIONS]))
        yield from islice(LooseTies(placement, judge.settings, planned).list_decisions(), MAX_ACTIONS)
        yield from judge.pulls.list_shortages()
        online = sum(state.is_online for state in placement.nodes.values())
        planned = [reaction._replace(number=online) for reaction in planned]
        if not placement.cib.has_quorum and any(reaction.kind in ("stop", "demote") for reaction in planned):
            planned.insert(0, Reaction("no-quorum", transition.ts, transition.scheduler, proof=transition.event))
    planned += [
        each._replace(kind="leave-unfenced") for each in planned if each.target and each.node in transition.fences
    ]
    for reaction in planned[:MAX_ACTIONS]:
        yield from match_reaction(reaction, look_up)


def _identify(decision: Decision) -> tuple[object, ...]:
    settings = (setting._replace(proof=None) for setting in decision.settings)
    return decision.entry, decision.reaction.resource, decision.reaction.node, *settings


def add_origins(store: Store, decision: Decision) -> Decision:
    """Return a decision with the last change of each of its settings."""
    origins = {each: _find_origin(store, each, decision.reaction.ts) for each in decision.settings}
    if load_entries()[decision.entry].needs_origin:
        origins = {each: origin for each, origin in origins.items() if origin}
    if load_entries()[decision.entry].is_beside:  # of those that may matter, a person's last change comes first
        origins = dict(sorted(origins.items(), key=lambda pair: -pair[1].ts if pair[1] and pair[1].user else 0.0))
    return decision._replace(settings=(*origins,), origins=(*origins.values(),))


def _find_origin(store: Store, setting: Setting, ts: float) -> Origin | None:
    if isinstance(setting, OptionValue) and setting.scope in FILES:
        acts = () if setting.is_default else reversed(read_administration(store))
        commands = (each for each in acts if each.kind == "command" and ts - MAX_CHANGE_AGE_S <= each.ts <= ts)
        naming = (each for each in commands if {setting.name, setting.value} <= {*WORD.findall(each.subject)})
        return next((Origin(each.ts, each.node, each.user, each.proof) for each in naming), None)
    change = find_origin(store, [setting.element], ts) if setting.element else None
    if change is None or not change.by_hand:
        return None
    return Origin(change.ts, change.node, change.user, change.typed.proof if change.typed else change.proof)


def find_plan_input(store: Store, transition: Transition) -> tuple[Placement, int] | None:
    """Return the input of a transition, and its source.  An unchanged input is not saved again, so it may be older."""
    fitting = (
        each for each in _index_inputs(store).get(transition.saved, ()) if each.node in (transition.scheduler, None)
    )
    used = next((each for each in fitting if each.ts and each.ts <= transition.ts + SAME_MOMENT_S), None)
    if used is None or used.ts is None:
        return None
    is_rerun = transition.event is not None and transition.ts - used.ts > SAME_MOMENT_S and used.is_exact
    rerun = store.event(transition.event).logged if is_rerun and transition.event is not None else None
    placement = load_placement_at(store, used.source, rerun) if rerun else load_placement(store, used.source)
    return (placement, used.source) if placement else None


@once
def _index_inputs(store: Store) -> dict[str, list[Input]]:
    index: dict[str, list[Input]] = {}
    for each in reversed(list_inputs(store)):
        index.setdefault(each.path.replace("!", "/").rpartition("/")[2].partition(".")[0], []).append(each)
    return index


@dataclass
class _Search:
    store: Store
    since: float
    until: float
    latest_first: bool

    @cached_property
    def transitions(self) -> list[Transition]:
        """Those with actions that are examined."""
        own = (each for each in list_transitions(self.store) if self.since <= each.ts <= self.until)
        busy = [each for each in own if each.moves or each.fences]
        return busy[-MAX_PLANS:] if self.latest_first else busy[:MAX_PLANS]

    def list_decisions(self) -> Iterator[Decision]:
        for transition in self.transitions:
            yield from list_plan_decisions(self.store, transition)
        yield from self._list_stays()
        look_up = OptionHistory(self.store).look_up
        for reaction in self._list_observed():
            yield from match_reaction(reaction, look_up)

    def _list_stays(self) -> Iterator[Decision]:
        """Yield why services stayed down, by the input with which the cluster went on waiting."""
        rows = (
            row
            for row in map(date_by_request, list_outages(self.store))
            if self.since <= row.latest and row.began <= self.until
        )
        rows = (row for row in rows if row.form not in NO_SERVICES and row.role == "started" and not row.is_removed)
        for row in [row for row in rows if (row.ended or inf) - (row.noticed or row.latest) >= LEFT_DOWN_S][
            :MAX_ACTIONS
        ]:
            began = row.noticed or row.latest
            used = find_input(self.store, None if row.ended is None else (began + row.ended) / 2)
            placement = (
                load_placement(self.store, used.source)
                if used and is_at_or_after(used.ts, began - SAME_MOMENT_S)
                else None
            )
            if used and placement and row.resource in placement.resources and placement.is_blocked(row.resource):
                reaction = Reaction("stay-down", used.ts or began, row.source, row.resource, proof=row.began_event)
                yield from filter(None, [PlanJudge(placement, (), used.source).decide(reaction)])
                if not placement.cib.has_quorum:
                    lack = Reaction("no-quorum", reaction.ts, used.node or "", proof=row.began_event)
                    yield from match_reaction(lack, OptionHistory(self.store).look_up)

    def _list_observed(self) -> Iterator[Reaction]:
        store, span = self.store, (self.since, self.until)
        kinds = {kind.partition(" ")[0] for kind in index_entries() if "." in kind}
        logged = [*observed.list_logged(store, sorted(kinds), *span)]
        sources: Sequence[Iterable[Reaction]] = (
            logged,
            observed.list_timed_plans(logged, self.transitions),
            observed.list_queues(store, self.transitions, self.until),
            observed.list_fencings(store, *span),
            observed.list_failures(store, *span),
            observed.list_outage_waits(store, *span),
            observed.list_slow_operations(store, *span),
        )
        for reactions in sources:
            own = [each for each in reactions if each.kind in index_entries()]
            ordered = own if self.latest_first else reversed(own)
            distinct = {(each.kind, each.node, each.resource, each.operation, each.other): each for each in ordered}
            yield from [*distinct.values()][-MAX_OBSERVED:]


class OptionHistory:
    """The options of a bundle by time."""

    def __init__(self, store: Store) -> None:
        self.store = store
        self._inputs: dict[float, Input | None] = {}

    def look_up(self, reaction: Reaction, scope: Scope, name: str) -> list[OptionValue]:
        """Return the values of an option; none if it may have been changed between the reaction and its file."""
        store, ts = self.store, reaction.ts
        if scope in FILES:
            return self._look_up_file(reaction, scope, name)
        if ts not in self._inputs:
            self._inputs[ts] = find_input(store, ts + SAME_MOMENT_S) or find_input(store)
        if (used := self._inputs[ts]) is None or (cib := load_cib(store, used.source)) is None:
            return []
        found = filter(None, _read_option(CibSettings(cib, used.source), reaction, scope, name))
        if used.ts is not None and used.ts <= ts + SAME_MOMENT_S:
            return [*found]
        return [each for each in found if not find_next_change(store, [each.element], ts)]

    def _look_up_file(self, reaction: Reaction, scope: Scope, name: str) -> list[OptionValue]:
        store, is_corosync = self.store, scope != "sbd"
        file = min(read_files(store, FILES[scope]), key=lambda each: each.node != reaction.node, default=None)
        if file is None or (is_corosync and reaction.ts < _date_last_reload(store)):
            return []
        return [read_file_option(file.values, scope, name, _find_corosync_release(store) if is_corosync else ())]


@once
def _date_last_reload(store: Store) -> float:
    reloads = store.events(RELOAD)
    return max((event.ts for event in reloads if event.ts), default=-inf)


@once
def _find_corosync_release(store: Store) -> tuple[int, ...]:
    """Return the release of Corosync, if all nodes have the same."""
    releases = {version_key(each.release) for each in list_releases(store, "corosync")}
    return releases.pop() if len(releases) == 1 else ()


def _read_option(settings: CibSettings, reaction: Reaction, scope: Scope, name: str) -> list[OptionValue | None]:
    """Return the values of an option of the CIB; without the name of a fence device, those of all."""
    resources, resource = settings.cib.resources, reaction.resource
    match scope:
        case "cluster":
            return [settings.read_property(name)]
        case "operation":
            return [settings.read_operation(resource, reaction.operation, name)]
        case "device":
            named = [each for each in (resource, reaction.other) if each in resources]
            return [settings.read_parameter(device, name, scope) for device in named or resources]
        case "remote":
            return [settings.read_parameter(resource, name, scope)]
    guest = settings.cib.implicit.get(resource)
    return [settings.read_meta(guest.container if guest else resource, name, scope)]
