"""The models: which steps a start and a stop have, per stack and release; data in `models/*.toml`."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cache
from importlib.resources import files
from typing import Any

from pcmklog.common import packaged
from pcmklog.words import version_key

__all__ = ["StackModel", "StepModel", "get_child_order", "is_version_in", "load_stack_model", "version_key"]

FORKED, ADOPTED, STOPPING = "forked ", "adopted ", "stopping "
"""Followed by the name of a daemon, each of these is a step of the models."""
ENDED = " ended"
"""After the name of a daemon, it is a step of the models."""
OUT_OF_ORDER = "out-of-order"


@dataclass(frozen=True)
class StepModel:
    """One expected step of a startup or shutdown, as the model files describe it; see `models/common.toml`."""

    step: str
    kinds: frozenset[str]
    layer: str
    required: bool = False
    after: tuple[str, ...] = ()
    before: tuple[str, ...] = ()
    slow: float | None = None
    goal: bool = False
    late: bool = False
    recurs: bool = False
    unexpected: bool = False
    each_child: bool = False
    quiet: str = ""
    goal_of_quiet: bool = False
    daemon: frozenset[str] = frozenset()
    field: Mapping[str, list[str]] = field(default_factory=dict)

    @property
    def orders(self) -> list[tuple[str, str]]:
        """The orders that it requires, each as the earlier and the later step."""
        return [*((earlier, self.step) for earlier in self.after), *((self.step, later) for later in self.before)]


@dataclass(frozen=True)
class StackModel:
    """The steps of the startup and of the shutdown of one stack."""

    stack: str
    startup: tuple[StepModel, ...]
    shutdown: tuple[StepModel, ...]

    def get_steps(self, kind: str | None) -> tuple[StepModel, ...]:
        """Return the steps of a `startup`, or else those of a shutdown."""
        return self.startup if kind == "startup" else self.shutdown


def is_version_in(version: str | None, versions: str) -> bool:
    """Return whether a release lies in a range such as `1.1.7-1.1.24`, both ends included."""
    low, _, high = versions.partition("-")
    key = version_key(version)[:3]
    return bool(key) and version_key(low) <= key <= version_key(high)


@cache
def load_stack_model(stack: str) -> StackModel:
    """Load the steps of a stack from its files, in the order of their names."""
    used = [data for data in _load_files() if stack in data.get("stacks", [stack])]
    startup, shutdown = (
        tuple(_parse_step(row) for data in used for row in data.get(kind, [])) for kind in ("startup", "shutdown")
    )
    return StackModel(stack, startup, shutdown)


@cache
def list_step_kinds() -> frozenset[str]:
    """Return the kinds of events that are a step of any stack."""
    rows = [row for data in _load_files() for kind in ("startup", "shutdown") for row in data.get(kind, [])]
    return frozenset(kind for row in rows for kind in row["kinds"])


@cache
def _load_files() -> tuple[Mapping[str, Any], ...]:
    """Load the files of the models in the order of their names."""
    folder = files("pcmklog.state.sequences").joinpath("models")
    written = sorted((entry for entry in folder.iterdir() if entry.name.endswith(".toml")), key=lambda e: e.name)
    return tuple(
        packaged.table("pcmklog.state.sequences", f"models/{entry.name}")
        for entry in written
        if entry.name != "orders.toml"
    )


@cache
def get_child_order(parent: str, version: str | None) -> tuple[str, ...]:
    """Return the roles in the order in which a parent (`messaging`, `mcp`) forks them; () if it is not known."""
    data = packaged.table("pcmklog.state.sequences", "models/orders.toml")
    for row in data["order"]:
        if row["parent"] == parent and is_version_in(version, row["versions"]):
            return tuple(row["roles"])
    return ()


def _parse_step(row: Mapping[str, Any]) -> StepModel:
    values = dict(row)
    for name in ("kinds", "daemon"):
        values[name] = frozenset(values.get(name, ()))
    for name in ("after", "before"):
        values[name] = tuple(values.get(name, ()))
    return StepModel(**values)
