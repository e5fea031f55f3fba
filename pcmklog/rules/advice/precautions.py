"""Write the steps that surround risky ones while copies of data may differ."""

from __future__ import annotations

from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import TYPE_CHECKING, Any, NamedTuple

from pcmklog import packaged
from pcmklog.model import AdviceStep
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.guard import DATA_GUARD, continue_sentence
from pcmklog.rules.advice.next_step import join_steps, list_safe_steps
from pcmklog.rules.advice.render import lay_out_template, render_steps
from pcmklog.words import clock, listing

if TYPE_CHECKING:
    from pcmklog.state.replication.copies import Copy, CopySet


class Safeguards(NamedTuple):
    """The `precautions` come before all risky steps, the `choices` after the repair, and the `release` last."""

    precautions: Sequence[AdviceStep] = ()
    choices: Sequence[AdviceStep] = ()
    release: Sequence[AdviceStep] = ()


@dataclass(frozen=True)
class FinalState:
    """What the gate knows of the end of the logs.

    `nodes` has the states of `presence.py`; a node without one has never left.  `started` has the last good start of
    each resource on each node, and under the name "" that of a Pacemaker which still runs.
    """

    environment: Environment = field(default_factory=Environment)
    differing: Sequence[CopySet] = ()
    nodes: Mapping[str, str] = field(default_factory=dict)
    started: Mapping[tuple[str, str], float] = field(default_factory=dict)
    is_running: bool = True  # on any node
    is_in_maintenance: bool = False
    find_environment: Callable[[str], Environment] | None = None  # of one node
    single: Container[str] = ()  # the resources with one instance, and so without copies

    @cached_property
    def safeguards(self) -> Safeguards:
        """The steps around risky ones; none where no copies may differ."""
        return write_safeguards(self) if self.differing else Safeguards()

    @property
    def off_with_copies(self) -> set[str]:
        """The nodes that the precautions have powered on, for their copies."""
        return {copy.node for own in self.differing for copy in own.copies if self.nodes.get(copy.node) == "down"}


def write_safeguards(state: FinalState) -> Safeguards:
    """Return the steps that hold the cluster, show the roles and back up each copy, and those that end this."""
    writers = [_Writer(copies, state.environment) for copies in state.differing]
    precautions = [*_write_hold(state)]
    precautions += (step for writer in writers for step in writer.write_roles())
    precautions += (step for writer in writers for step in writer.write_backup())
    has_choice = any(copies.rivals for copies in state.differing)
    release = _render(_load_words()["release"]["refresh"], state.environment, {}) if has_choice else []
    release += _render(_load_words()["release"]["end"], state.environment, {})
    is_held = state.is_running or state.is_in_maintenance
    choices = [step for writer in writers for step in writer.write_choice()]
    return Safeguards(precautions, choices, [join_steps(release)] if release and is_held else [])


def _load_words() -> Mapping[str, Any]:
    return packaged.table("pcmklog.rules.advice", "precautions.toml")


def _render(template: str, environment: Environment, values: Mapping[str, str]) -> list[AdviceStep]:
    untried = replace(environment, forecast=None)  # that nothing can start is the purpose here
    return list_safe_steps(render_steps(f"1. {template}", untried, values.get, lambda: [DATA_GUARD]))


def _write_hold(state: FinalState) -> list[AdviceStep]:
    """Return the step that keeps the cluster from acting; each side of a partition has a CIB of its own."""
    words, away = _load_words()["hold"], {*state.nodes.values()} - {"member"}
    text = words["running"].format(place="each node where the cluster runs" if away else "any")
    if state.is_in_maintenance or not state.is_running:
        text = words["held" if state.is_in_maintenance else "stopped"]
    off = state.off_with_copies
    sentences = [text, words["clients"]] if any(own.writers[1:] for own in state.differing) else [text]
    values = {"resources": listing(own.resource for own in state.differing), "off nodes": listing(sorted(off))}
    return _render("\n".join([*sentences, words["off"]] if off else sentences), state.environment, values)


class _Writer:
    """Writes the steps for the copies of one resource."""

    def __init__(self, copies: CopySet, environment: Environment) -> None:
        self.copies, self.environment = copies, environment
        self.words = _load_words()["choice"]
        self.steps = {**_load_words()["replication"], **copies.software.replication}

    def _render(self, template: str, **values: str) -> list[AdviceStep]:
        return _render(template, self.environment, {**self.copies.arguments, "resource": self.copies.resource} | values)

    def write_roles(self) -> list[AdviceStep]:
        facts = "; ".join(map(_describe_copy, self.copies.copies))
        return self._render(f"{self.words['facts']} {self.steps['roles']}", facts=facts)

    def write_backup(self) -> list[AdviceStep]:
        return self._render(self.steps["backup"])

    def write_choice(self) -> list[AdviceStep]:
        """Return how to go on with either copy; nothing if only the primary has writes of its own."""
        return [join_steps([*self._render(self.words["choose"]), *self._list_options()])] if self.copies.rivals else []

    def _list_options(self) -> Iterator[AdviceStep]:
        writers, rivals = self.copies.writers, self.copies.rivals
        others = [copy.node for copy in self.copies.copies if copy != rivals[0]]
        if writers:
            kept, given_up = writers[0].node, listing(copy.node for copy in rivals)
            can_swap = not rivals[1:] and rivals[0] in writers
            adopt = self.steps["adopt"] if can_swap or writers[0].standing != "primary" else ""
            swap = self.words["swap"] if can_swap else ""
            yield from self._keep(kept, self.steps["former_primary"], adopt, swap, node=given_up, primary=kept)
            if not (can_swap or rivals[1:]):
                yield from self._keep(given_up, self.steps["last_primary"], node=given_up, secondary=kept)
        elif rivals[1:] or len(others) != 1:
            yield from self._render(self.words["open"])
        else:
            last, other = rivals[0].node, others[0]
            yield from self._keep(last, self.steps["last_primary"], node=last, secondary=other)
            takeover = (self.steps[name] for name in ("promote", "former_primary", "adopt"))
            yield from self._keep(other, *takeover, node=last, primary=other)

    def _keep(self, kept: str, *templates: str, **values: str) -> list[AdviceStep]:
        text = lay_out_template("1. " + continue_sentence(self.words["keep"], "\n".join(filter(None, templates))))
        return self._render(text.removeprefix("1. "), kept=kept, **values)


def _describe_copy(copy: Copy) -> str:
    dated, undated = _load_words()["standing"][copy.standing]
    text: str = undated if copy.since is None else dated.replace("<time>", clock(copy.since))
    return text.replace("<node>", copy.node)
