"""Word a hazard: what must wait, what is at stake, the facts, and the commands that look or back up."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from typing import TYPE_CHECKING, NamedTuple

from pcmklog import packaged
from pcmklog.model import AdviceStep
from pcmklog.parsers.software.facts import is_user_software
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.final_state import FinalState
from pcmklog.rules.advice.guard import DATA_GUARD, continue_sentence
from pcmklog.rules.advice.next_step import list_safe_steps
from pcmklog.rules.advice.render import fill_text, render_steps
from pcmklog.state.hazards import Hazard
from pcmklog.table_keys import read_record
from pcmklog.words import clock, fill_placeholders, listing

if TYPE_CHECKING:
    from pcmklog.state.replication.copies import Copy, CopySet


class HazardEntry(NamedTuple):
    """A `[hazard.KIND]` of `hazards.toml`, which describes the keys."""

    clause: str
    step: str
    before_repairs: bool = False
    aim: str = ""
    guide: str = ""
    guide_for: Mapping[str, str] = {}


class HazardWords(NamedTuple):
    """The content of `hazards.toml`."""

    hazard: Mapping[str, HazardEntry]
    replication: Mapping[str, str]
    standing: Mapping[str, Sequence[str]]
    unmet: Mapping[str, str]
    announcement: Mapping[str, str]
    caution: Mapping[str, str]
    withheld: Mapping[str, str]


@cache
def load_words() -> HazardWords:
    """Return the sentences on hazards, conditions and announcements."""
    table = packaged.table("pcmklog.rules.advice", "hazards.toml")
    hazards = {
        kind: read_record(HazardEntry, entry, f"hazards.toml, [hazard.{kind}]")
        for kind, entry in table["hazard"].items()
    }
    return read_record(HazardWords, table | {"hazard": hazards}, "hazards.toml")


def render_template(template: str, environment: Environment, values: Mapping[str, str]) -> list[AdviceStep]:
    """Return a template as a step; none if its commands do not exist in the environment."""
    return list_safe_steps(render_steps(f"1. {template}", environment, values.get, lambda: [DATA_GUARD]))


def write_warning(hazard: Hazard, state: FinalState) -> list[AdviceStep]:
    """Return the steps that tell of a hazard."""
    template, values = load_words().hazard[hazard.kind].step, _list_values(hazard)
    if hazard.copies:
        return _warn_of_copies(template, hazard.copies, state)
    without_command = template.rpartition(". ")[0] + "."
    return render_template(template, state.environment, values) or render_template(
        without_command, state.environment, values
    )


def list_aims(hazard: Hazard, state: FinalState) -> Iterator[str]:
    """Yield what is so once a hazard is over, where that is not plain."""
    if aim := load_words().hazard[hazard.kind].aim:
        yield fill_text(aim, _list_values(hazard).get)
    if hazard.copies and state.nodes and not state.running:
        yield load_words().replication["stopped"]


def find_guide(hazard: Hazard) -> str | None:
    """Return the guide that says how to go on."""
    words = load_words().hazard[hazard.kind]
    own = words.guide_for.get(hazard.copies.software.provides) if hazard.copies else None
    return own or words.guide or None


def _list_values(hazard: Hazard) -> dict[str, str]:
    nodes, resources = listing(hazard.nodes), listing(hazard.resources)
    subject = resources or (f"the resources on {nodes}" if nodes else "any resource")
    resource = hazard.copies.resource if hazard.copies else ""
    return {"nodes": nodes, "node": next(iter(hazard.nodes), ""), "resource": resource, "subject": subject}


def _warn_of_copies(warning: str, copies: CopySet, state: FinalState) -> list[AdviceStep]:
    words = {**load_words().replication, **copies.software.replication}
    off = listing(copy.node for copy in copies.copies if state.nodes.get(copy.node) == "down")
    facts = "; ".join(map(_describe_copy, copies.copies))
    values = {**copies.arguments, "resource": copies.resource, "facts": facts, "off nodes": off}
    if any(copy.node in state.running for copy in copies.rivals):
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
    return [step for template in templates for step in render_template(template, state.environment, values)]


def _describe_copy(copy: Copy) -> str:
    dated, undated = load_words().standing[copy.standing]
    return fill_placeholders(undated if copy.since is None else dated, {"node": copy.node, "time": clock(copy.since)})
