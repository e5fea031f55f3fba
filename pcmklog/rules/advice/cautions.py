"""Word the side effects of a runbook on this cluster.  A caution is given only if the input supports it."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import partial

from pcmklog.model import Goal
from pcmklog.rules.advice.conditions import ANNOUNCEMENTS
from pcmklog.rules.advice.final_state import FinalState, is_possible
from pcmklog.rules.advice.guard import choose_passages, load_cautions
from pcmklog.rules.advice.hazard_steps import load_words
from pcmklog.rules.advice.interruptions import Interruptions, forecast_runbook, map_hosts
from pcmklog.rules.advice.render import REFERENCE, parse_reference
from pcmklog.rules.advice.runbook import FAILURE_CLEARED, FENCING_RETRIED, load_runbooks
from pcmklog.rules.advice.table import FAILED_STOP, load_commands
from pcmklog.state.placement.consequences import name_service
from pcmklog.state.unfencing import PROBE_UNFENCES
from pcmklog.words import fill_placeholders, list_first, listing

MAX_NAMED = 4
MAX_CONSTRUCTS = 2
UNKNOWN_CHANGE = "change-is-known"
WITH_STOPS = ("moves", "checks", "restarts")
"""The announcements that name services which the cluster may stop."""
NAMING_SERVICES = ("moves", "stops", "restarts")


class Cautions:
    """Writes the cautions for the runbooks of one plan."""

    def __init__(self) -> None:
        self._has_reported_unmodelled = False
        self.announced: set[str] = set()  # the services that the cautions of the last runbook name

    def write(self, goal: Goal, state: FinalState) -> Iterator[str]:
        """Yield the sentences that stand before the commands of a runbook."""
        self.announced = set()
        if unfencing := _describe_unfencing(goal, state):
            yield unfencing
        for kind in load_runbooks()[goal.name].announces:
            if kind == "moves":
                forecast = forecast_runbook(goal, state)
                names = forecast.services
                yield from self._describe_forecast(forecast, state)
            elif names := {*ANNOUNCEMENTS[kind](goal, state)}:
                yield _fill(choose_wording(load_words().announcement, kind, state), names=names)
            if kind in NAMING_SERVICES:
                self.announced.update(names)
            if kind in WITH_STOPS and not _warns_of_failed_stop(goal):
                yield from _describe_failed_stops(names, state)

    def _describe_forecast(self, forecast: Interruptions, state: FinalState) -> Iterator[str]:
        if forecast.services:
            yield _describe_interruption(forecast, state)
        if forecast.unmodelled and not self._has_reported_unmodelled:
            self._has_reported_unmodelled = True
            words = load_cautions()["unmodelled"]
            constructs = listing(words["construct"][kind] for kind in forecast.unmodelled[:MAX_CONSTRUCTS])
            yield fill_placeholders(words["others" if forecast.services else "alone"], {"constructs": constructs})


def choose_wording(wordings: Mapping[str, str], name: str, state: FinalState) -> str:
    """Return an entry of hazards.toml, as it applies to this cluster."""
    without_fencing: Mapping[str, str] = load_cautions()["without-fencing"]
    wording = wordings[name] if state.can_fence else without_fencing.get(name, wordings[name])
    facts = _describe_dead_links(state) if name == UNKNOWN_CHANGE else ()
    return " ".join((choose_passages(wording, partial(is_possible, state)), *facts))


def _describe_dead_links(state: FinalState) -> Iterator[str]:
    """Yield a sentence for each link that is down, because a reload must not remove the links that replace it."""
    for link in sorted({dead.link for dead in state.dead_links}):
        pairs = {" and ".join(sorted(dead.nodes)) for dead in state.dead_links if dead.link == link}
        places = {f"between {pair}" for pair in pairs}
        yield _fill(load_cautions()["reload"]["dead-link"], link=[link], places=places)


def _describe_interruption(forecast: Interruptions, state: FinalState) -> str:
    """Return the most specific sentence that is true of all services in a forecast."""
    words, services = load_cautions()["interruption"], forecast.services
    if forecast.resets and not forecast.moves:
        attributes = {name for names in forecast.resets.values() for name in names}
        return _fill(words["resets"], names=services, attributes=attributes)
    if not forecast.moves:
        return _fill(words["restarts"], names=services)
    targets = {frozenset(forecast.moves.get(service, ())) for service in services}
    if len(targets) > 1 or len(nodes := targets.pop()) != 1:
        return _fill(load_words().announcement["moves"], names=services)
    (node,) = nodes
    is_return = all(_has_run_on(service, node, state) for service in services)
    return _fill(words["moves-back" if is_return else "moves"], names=services, nodes=nodes)


def _has_run_on(service: str, node: str, state: FinalState) -> bool:
    """Return whether the logs show a start of a service on a node; for a clone, that says nothing of its role."""
    if state.placement is None or state.placement.cib.resources[service].is_cloned:
        return False
    return any((unit, node) in state.started for unit in state.placement.cib.units(service))


def _describe_unfencing(goal: Goal, state: FinalState) -> str:
    """Return the caution for a cleanup of a fence device that restarts the running services, or nothing."""
    cleans_device = goal.name == FENCING_RETRIED or (
        goal.name == FAILURE_CLEARED and goal.get("resource") in state.unfencers
    )
    is_affected_version = state.environment.satisfies(PROBE_UNFENCES)
    if not (cleans_device and state.unfencers) or is_affected_version is False:
        return ""
    running = {"the running resources"}
    if placement := state.placement:
        running = {name_service(placement.cib, name) for name in map_hosts(placement, state)}
    wording = load_cautions()["unfencing"]["probe" if is_affected_version else "probe-if-old"]
    return _fill(wording, names=running) if running else ""


def _describe_failed_stops(services: Collection[str], state: FinalState) -> Iterator[str]:
    """Yield what another failed stop would cost, if a resource of some services has had one."""
    placement = state.placement
    units = {unit for service in services for unit in placement.cib.units(service)} if placement else set()
    if failed := {*services, *units}.intersection(state.failed_stops):
        yield _fill(load_cautions()["failed-stop"]["fences" if state.can_fence else "blocks"], names=failed)


def _warns_of_failed_stop(goal: Goal) -> bool:
    """Return whether a command of a runbook says by itself what a failed stop costs."""
    references = map(parse_reference, REFERENCE.findall(load_runbooks()[goal.name].form[goal.form]["step"]))
    return any(FAILED_STOP in load_commands()[reference.name].default.consequence for reference in references)


def _fill(sentence: str, **lists: Iterable[str]) -> str:
    return fill_placeholders(sentence, {key: list_first(sorted(names), MAX_NAMED) for key, names in lists.items()})
