"""Word a hazard: what must wait, what is at stake, the facts, and the commands that look or back up."""

from collections.abc import Mapping, Sequence
from functools import cache, lru_cache
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.table_keys import read_record
from pcmklog.model import AdviceStep, Goal
from pcmklog.parsers.software.facts import is_user_software
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.final_state import FinalState
from pcmklog.rules.advice.guard import DATA_GUARD, continue_sentence, refer_to_guides
from pcmklog.rules.advice.next_step import list_safe_steps
from pcmklog.rules.advice.render import fill_text, render_steps
from pcmklog.state.hazards import Hazard
from pcmklog.words import clock, fill_placeholders, join_in_order, listing

if TYPE_CHECKING:
    from pcmklog.state.replication.copies import Copy, CopySet


class HazardEntry(NamedTuple):
    """A `[hazard.KIND]` of `hazards.toml`, which describes the keys."""

    clause: str
    step: str
    summary: str
    before_repairs: bool = False
    stopgap: str = ""
    decision: str = ""
    until: str = ""
    until_for: Mapping[str, str] = {}
    guide: str = ""
    guide_for: Mapping[str, str] = {}


class HazardWords(NamedTuple):
    """The content of `hazards.toml`."""

    hazard: Mapping[str, HazardEntry]
    lag: HazardEntry
    loop: HazardEntry
    unfenced_nodes: HazardEntry
    replication: Mapping[str, str]
    standing: Mapping[str, Sequence[str]]
    unmet: Mapping[str, str]
    harm: Mapping[str, str]
    until: Mapping[str, str]
    announcement: Mapping[str, str]
    caution: Mapping[str, str]
    withheld: Mapping[str, str]
    other_manager: Mapping[str, str]
    premise: Mapping[str, str]


@cache
def load_words() -> HazardWords:
    """Return the sentences on hazards, conditions and announcements."""
    table = packaged.table("pcmklog.rules.advice", "hazards.toml")
    hazards = {
        kind: read_record(HazardEntry, entry, f"hazards.toml, [hazard.{kind}]")
        for kind, entry in table["hazard"].items()
    }
    names = "lag", "loop", "unfenced_nodes"
    special = {name: read_record(HazardEntry, table[name], f"hazards.toml, [{name}]") for name in names}
    return read_record(HazardWords, table | {"hazard": hazards, **special}, "hazards.toml")


def get_entry(hazard: Hazard, state: FinalState) -> HazardEntry:
    """Return the words for a hazard."""
    if hazard.is_looping:
        return load_words().loop
    if _has_several_unfenced(hazard):
        return load_words().unfenced_nodes
    return load_words().lag if is_mere_lag(hazard, state) else load_words().hazard[hazard.kind]


def _has_several_unfenced(hazard: Hazard) -> bool:
    return hazard.kind == "unfenced" and len(hazard.nodes) > 1


def is_mere_lag(hazard: Hazard, state: FinalState) -> bool:
    """Return whether a secondary is only behind a primary that still runs in an undivided cluster."""
    if hazard.copies is None or not hazard.copies.is_only_behind or state.select("partition"):
        return False
    primary = hazard.copies.writers[0].node
    resources = hazard.resources or (hazard.copies.resource,)
    return state.nodes.get(primary) == "member" and not state.is_stopped_on(resources, primary)


def is_dormant(hazard: Hazard, state: FinalState) -> bool:
    """Return whether a hazard needs no warning, because the nodes that it is about run nothing and cannot fence."""
    if hazard.kind == "no-quorum" and _are_all_nodes_apart_and_idle(state):
        return True  # no node is missing, and the warning about the partition forbids forcing the quorum
    return hazard.is_idle and (hazard.kind == "no-quorum" or not state.select("no-quorum"))


def _are_all_nodes_apart_and_idle(state: FinalState) -> bool:
    return any(split.is_idle and {*split.nodes} == state.nodes.keys() for split in state.select("partition"))


def render_template(template: str, environment: Environment, values: Mapping[str, str]) -> list[AdviceStep]:
    """Return a template as a step; none if its commands do not exist in the environment."""
    return list_safe_steps(render_steps(f"1. {template}", environment, values.get, lambda: [DATA_GUARD]))


def write_warning(hazard: Hazard, state: FinalState) -> list[AdviceStep]:
    """Return the steps that warn of a hazard."""
    template, values = get_entry(hazard, state).step, {**_list_values(hazard), "sides": _name_sides(hazard, state)}
    if hazard.copies and not is_mere_lag(hazard, state):
        return _warn_of_copies(template, hazard, hazard.copies, state)
    without_command = template.rpartition(". ")[0] + "."
    warning = _render_warning(template, state, values) or _render_warning(without_command, state, values)
    if stopgap := get_entry(hazard, state).stopgap:
        warning += _render_warning(stopgap, state, values)
    return warning


def _render_warning(template: str, state: FinalState, values: Mapping[str, str]) -> list[AdviceStep]:
    """Return a template as a step.  It is rendered only once for the same state and values."""
    key = template, *values.items()
    if key not in state.rendered_warnings:
        state.rendered_warnings[key] = render_template(template, state.environment, values)
    return [*state.rendered_warnings[key]]


def summarize_warning(hazard: Hazard, state: FinalState) -> str:
    """Return the warning of a hazard in one sentence."""
    return fill_text(get_entry(hazard, state).summary, _list_values(hazard).get)


def write_decision(hazard: Hazard, state: FinalState) -> str:
    """Return what the reader has to decide to end a hazard; empty if its warning says enough."""
    if not (decision := get_entry(hazard, state).decision):
        return ""
    sentences = [fill_text(decision, _list_values(hazard).get)]
    if hazard.copies and state.nodes and not state.running:
        sentences.append(load_words().replication["stopped"])
    return " ".join(filter(None, (*sentences, refer_to_guides([find_guide(hazard, state)]))))


def write_condition(hazard: Hazard, goal: Goal, state: FinalState) -> str:
    """Return what has to be true before the reader may pursue a goal under a hazard."""
    entry = get_entry(hazard, state)
    clause = entry.until_for.get(goal.name) or entry.until or load_words().withheld["until-hazard"]
    return fill_text(clause, {**_list_values(hazard), "target": listing(goal.nodes)}.get)


def find_guide(hazard: Hazard, state: FinalState) -> str | None:
    """Return the guide that says how to go on."""
    words = get_entry(hazard, state)
    own = words.guide_for.get(hazard.copies.software.provides) if hazard.copies else None
    return own or words.guide or None


@lru_cache(64)
def _list_names(names: tuple[str, ...]) -> str:
    """Return a listing.  It is cached because the advice of each finding needs it, and sorting the names is slow."""
    return listing(names)


def _list_values(hazard: Hazard) -> dict[str, str]:
    nodes, resources = _list_names(hazard.nodes), _list_names(hazard.resources)
    subject = resources or (f"the resources on {nodes}" if nodes else "any resource")
    resource = hazard.copies.resource if hazard.copies else ""
    facts = ", and ".join(map(_describe_copy, hazard.copies.copies)) if hazard.copies else ""
    values = {"nodes": nodes, "resource": resource, "subject": subject, "facts": facts}
    if _has_several_unfenced(hazard):  # the command keeps its placeholder, because it is run for each node
        return values | {"every node": join_in_order(hazard.nodes)}
    return values | {"node": next(iter(hazard.nodes), "")}


def _name_sides(hazard: Hazard, state: FinalState) -> str:
    """Return the nodes that are apart, together with the other running nodes if there are any."""
    others = [node for node in state.running if node not in hazard.nodes]
    if len(others) > 1 or len(hazard.nodes) + len(others) == 1:
        others = ["the other nodes"]
    return listing([*hazard.nodes, *others])


def _warn_of_copies(warning: str, hazard: Hazard, copies: CopySet, state: FinalState) -> list[AdviceStep]:
    words = {**load_words().replication, **copies.software.replication}
    off = listing(copy.node for copy in copies.copies if state.nodes.get(copy.node) == "down")
    facts = _list_values(hazard)["facts"]
    values = {**copies.arguments, "resource": copies.resource, "facts": facts, "off nodes": off}
    if copies.is_split:
        warning = f"{warning} {words['split']}"
    elif any(_may_reconnect(copy, hazard, state) for copy in copies.rivals):
        warning = f"{warning} {words['rivals']}"
    if copies.writers[1:]:
        warning = f"{warning} {words['writers']}"
    backup = f"{words['backup']}\n{words['off']}" if off else words["backup"]
    templates = [f"{warning} {words['roles']}", backup]
    if is_user_software(copies.software) and copies.rivals:
        rival, own = copies.rivals[0].node, copies.software.replication
        other = next((copy.node for copy in (*copies.writers, *copies.copies) if copy.node != rival), "")
        values |= {"node": rival, "primary": other, "secondary": other}
        takeover = [own.get(key) for key in ("" if copies.writers else "promote", "former_primary", "adopt")]
        ways = {"<primary>": "\n".join(filter(None, takeover)), "<node>": own.get("last_primary")}
        templates += (continue_sentence(f"To keep the copy of {kept},", way) for kept, way in ways.items() if way)
    return [step for template in templates for step in _render_warning(template, state, values)]


def _may_reconnect(rival: Copy, hazard: Hazard, state: FinalState) -> bool:
    """Return whether a copy may be running, so that it would meet the primary as soon as their link works."""
    if rival.node not in state.running:
        return False
    is_stopped = state.is_stopped_on(hazard.resources, rival.node)
    return not (is_stopped and rival.standing == "former primary" and state.nodes[rival.node] == "member")


def _describe_copy(copy: Copy) -> str:
    dated, undated = load_words().standing[copy.standing]
    return fill_placeholders(undated if copy.since is None else dated, {"node": copy.node, "time": clock(copy.since)})
