"""A procedure as a list of steps, and the mistakes that can be made of it."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum
from typing import Literal, NamedTuple


class Deed(Enum):
    """What the lab does to a machine, since no command in it can."""

    POWER_ON = "power on"
    SWAP_SYSTEM = "install Debian 13 while the node is off"
    SWAP_PACKAGES = "install Pacemaker and Corosync of Debian 13"
    SWAP_LIBRARIES = "install the libraries that those need"
    NEW_PDU_LOGIN = "change the password of the power switch"


@dataclass(frozen=True)
class Step:
    """One point of a checklist. It is taken on all its nodes at once."""

    text: str
    on: Sequence[str]
    commands: Sequence[str | Deed]
    keys: str = ""  # what is typed into the editor, as a script for `sed -Ez`
    then_s: float = 0  # the operator waits so long, and then until the cluster is at rest
    drop: bool = False  # it can be forgotten
    swap: int = 0  # it can change places with the step that comes so much later
    alone: Sequence[str | Deed] = ()  # it can be taken on its first node only, with these commands

    def allow(self, *, drop: bool = True, swap: int = 0) -> Step:
        """Return the step, open to these mistakes."""
        return replace(self, drop=drop, swap=swap)

    def allow_alone(self) -> Step:
        """Return the step, open to being taken on one node only."""
        return replace(self, alone=self.commands) if len(self.on) > 1 else self


@dataclass(frozen=True)
class Procedure:
    """Steps, and what they lead to if they are taken right."""

    steps: Sequence[Step]
    downtime: Literal["none", "moves", "planned"] = "none"
    before: Sequence[Step] = ()  # done before the logs begin
    joins: str = ""
    leaves: str = ""
    fences: str = ""
    renames: Mapping[str, str] = field(default_factory=dict)


class Deviation(NamedTuple):
    """One mistake."""

    kind: Literal["dropped", "swapped", "one node"]
    position: int  # of the first step that differs from the procedure
    text: str
    steps: Sequence[Step]  # all, as they are taken


def list_deviations(steps: Sequence[Step]) -> list[Deviation]:
    """Return each mistake that the steps allow."""
    found = []
    for at, step in enumerate(steps):
        earlier, later = steps[:at], steps[at + 1 :]
        if step.drop:
            found.append(Deviation("dropped", at, f'"{step.text}" was left out.', [*earlier, *later]))
        if step.swap:
            *between, other = steps[at + 1 : at + step.swap + 1]
            swapped = [*earlier, other, *between, step, *later[step.swap :]]
            found.append(Deviation("swapped", at, f'"{other.text}" came before "{step.text}".', swapped))
        if step.alone:
            partial = replace(step, text=f"{step.text} (only on {step.on[0]})", on=step.on[:1], commands=step.alone)
            text = f'"{step.text}" was done only on {step.on[0]}.'
            found.append(Deviation("one node", at, text, [*earlier, partial, *later]))
    return found
