"""Reactions of the cluster, and the settings that decided them, as plain values."""

from typing import NamedTuple

from pcmklog.model import Line
from pcmklog.parsers.options import Option, Scope, get_option

Edit = tuple[str, ...]
"""A change of a CIB, as `parsers.cib.edits.apply_edits` takes it."""


class Reaction(NamedTuple):
    """Something that the cluster did, or waited for.  `kind` is an action of the scheduler, or a sign in the logs.

    A resource leaves `node` for `target`.  `other` is the resource to which it is tied, or a fence device.  `seconds`
    is the wait that was measured, and `number` that of the actions, attempts or nodes.
    """

    kind: str
    ts: float = 0.0
    node: str = ""
    resource: str = ""
    target: str = ""
    other: str = ""
    operation: str = ""
    seconds: float = 0.0
    number: int = 0
    proof: int | None = None


class OptionValue(NamedTuple):
    """The value of an option at a time.  Unless it `is_set`, that is the `default`, which is None if it is not known.

    `owner` is the resource, node or section of defaults that has it, and `element` the CIB id that holds it.
    """

    scope: Scope
    name: str
    value: str
    default: str | None
    is_set: bool = False
    owner: str = ""
    operation: str = ""
    element: str = ""
    proof: Line | None = None

    @property
    def option(self) -> Option:
        """Its entry in the table of options."""
        return get_option(self.scope, self.name)

    @property
    def is_default(self) -> bool:
        """Whether it is unset, or set to what it would be anyway."""
        return not self.is_set or (bool(self.default) and self.equals(self.default or ""))

    @property
    def seconds(self) -> float:
        """The time that it stands for; 0 if it is none."""
        return self.option.parse_seconds(self.value) or 0.0

    def equals(self, value: str) -> bool:
        """Return whether it has a value, in any spelling."""
        return self.option.parse_value(self.value) == self.option.parse_value(value)


class Constraint(NamedTuple):
    """A constraint as it bears on one `resource`: its `relation` is to the node, resource or ticket `other`.

    `options` are those of its options that differ from their defaults.
    """

    scope: Scope
    element: str
    relation: str
    resource: str
    other: str
    options: tuple[tuple[str, str], ...] = ()
    proof: Line | None = None


Setting = OptionValue | Constraint


class Factor(NamedTuple):
    """Settings that have a part in a reaction, and the edit that would take that part away."""

    settings: tuple[Setting, ...]
    edit: Edit


class Origin(NamedTuple):
    """The last change of a setting before a reaction; `user` is empty if no log has it."""

    ts: float
    node: str | None
    user: str
    proof: int | Line


class Decision(NamedTuple):
    """A reaction with its settings, and the `entry` of reactions.toml that words it.

    With the `edits`, the scheduler would not have planned it.  `origins` are the last changes of the settings.
    """

    reaction: Reaction
    entry: str
    settings: tuple[Setting, ...]
    edits: tuple[Edit, ...] = ()
    origins: tuple[Origin | None, ...] = ()
