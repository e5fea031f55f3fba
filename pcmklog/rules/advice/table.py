"""The table of commands that advice may name.

An entry of `commands/*.toml` has these keys:

    purpose        what the command is for
    effect         reads, changes (configuration or state), interrupts (a service), or loses-data
    is_harmless    true if it changes something, but nothing that a service or its data depends on
    recovers       true if it starts, stops, reloads, kills, fences, promotes, cleans up, or switches maintenance or
                   standby.  Of our own advice, only runbooks and guides may name it
    log            the log that it reads for the time of a finding: system, kernel, cluster, or Pacemaker's detail log
    drastic        true if it forces an operation, resets a node or cannot be undone; implied by loses-data
    precondition   completes "Continue only if ..."; required unless the effect is reads or changes.  It may end with
                   `<and fencing works>`, which is left out if fencing is disabled
    consequence    completes "This ..."; required with a precondition.  `<failed stop>` is what follows from one
    if_stopped     the sentences that replace those two keys if the cluster is known to be stopped on the node
    note           a sentence to show below the command, unless the reference has `note=no`
    on             where it runs: node (that of the finding), any, each, other, or a place in words
    run            the command, or a list of commands; `<name>` is an argument, see arguments.py
    edits          what it changes in the CIB: lists of a key of EDITS (parsers/cib/edits.py) and its arguments.  They
                   are tried on the bundle's configuration before the command is advised, see trial.py
    unchecked_edits
                   the same for a change that the checks do not judge, because it concerns the status, is meant to stop
                   something, or is `unknown`.  edit_cautions.py names the services that either kind of edit interrupts
    keeps_placement
                   true if it writes to the CIB, but nothing that the scheduler uses to place a resource
    is_free_form   true if only the reader knows what it adds to the CIB; later commands of the advice are not tried
    only_with      an argument without which it is left out, with its sentence, where it follows another command
    needs          conditions under which `run` exists
    source         where the spelling and the effect were read, and whether it was `run` on a live cluster.  Each
                   spelling has its own; one without is unchecked
    variant        other spellings, of which the first whose conditions `when` hold is used.  A variant may override any
                   key above.  One with a `label` is also shown where the bundle does not decide its conditions.
    run_with       further variants, tried after those: the command for each entry of variants.toml

A condition names a fact of the environment with one or more values (`stack = ["cman", "rgmanager"]`), or a product
with ranges of releases (`pacemaker = "1.1.23-1.1.24, 2.0.4-"`).
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache
from importlib.resources import files
from typing import Any, NamedTuple

from pcmklog.common import packaged
from pcmklog.rules.advice.environment import Conditions, Environment

FAILED_STOP = "<failed stop>"
WORKING_FENCING = "<and fencing works>"
PACKAGE = "pcmklog.rules.advice.commands"
EFFECTS = ("reads", "changes", "interrupts", "loses-data")
LOGS = ("system", "kernel", "cluster", "detail", "service", "all-services", "agent", "other")
"""What a step can read; docs/contribute/writing-rules.md describes each.  Commands read only the first four."""


@dataclass(frozen=True)
class Spelling:
    """One variant of a command, for certain tools or releases, with its purpose and effect."""

    run: tuple[str, ...]
    purpose: str
    effect: str
    on: str
    source: str = ""
    when: Conditions = field(default_factory=dict)
    label: str = ""
    is_harmless: bool = False
    recovers: bool = False
    log: str = ""
    drastic: bool = False
    precondition: str = ""
    consequence: str = ""
    if_stopped: Sequence[str] = ()
    note: str = ""
    is_free_form: bool = False
    only_with: str = ""
    edits: Sequence[Sequence[str]] = ()
    unchecked_edits: Sequence[Sequence[str]] = ()
    keeps_placement: bool = False

    @property
    def is_drastic(self) -> bool:
        """Whether it must be kept out of summaries."""
        return self.drastic or self.effect == "loses-data"


class Choice(NamedTuple):
    """The variant of a command chosen for an environment, and the labelled alternatives that may also apply."""

    spelling: Spelling
    alternatives: tuple[Spelling, ...]


@dataclass(frozen=True)
class Command:
    """An entry in the table of commands that advice may refer to."""

    name: str
    default: Spelling
    variants: tuple[Spelling, ...]

    def choose(self, environment: Environment) -> Choice | None:
        """Return how to type the command in an environment; None if it does not exist there."""
        undecided: dict[str, Spelling] = {}
        for variant in self.variants:
            holds = environment.satisfies(variant.when)
            if holds:
                return Choice(variant, ())
            if holds is None and variant.label:
                undecided.setdefault(variant.label, variant)
        if environment.satisfies(self.default.when) is False:
            return None
        return Choice(self.default, tuple(undecided.values()))


@cache
def load_commands() -> Mapping[str, Command]:
    """Load the table of commands, by name."""
    names = sorted(file.name for file in files(PACKAGE).iterdir() if file.name.endswith(".toml"))
    return {name: _parse_entry(name, entry) for file in names for name, entry in packaged.table(PACKAGE, file).items()}


def find_by_spelling(text: str) -> Command | None:
    """Return the entry that has this one-line spelling, placeholders included."""
    return _index_spellings().get(text)


@cache
def _index_spellings() -> Mapping[str, Command]:
    commands = load_commands().values()
    variants = {one.run[0]: command for command in commands for one in command.variants if len(one.run) == 1}
    return variants | {one.default.run[0]: one for one in reversed([*commands]) if len(one.default.run) == 1}


@cache
def _load_variants() -> Mapping[str, Any]:
    return packaged.table("pcmklog.rules.advice", "variants.toml")


def _parse_entry(name: str, entry: Mapping[str, Any]) -> Command:
    shared = {key: value for key, value in entry.items() if key not in ("variant", "run_with", "needs")}
    named = (_load_variants()[variant] | {"run": run} for variant, run in entry.get("run_with", {}).items())
    variants = tuple(_parse_spelling(shared | {"source": ""} | own) for own in (*entry.get("variant", ()), *named))
    return Command(name, _parse_spelling(shared | {"when": entry.get("needs", {})}), variants)


def _parse_spelling(keys: Mapping[str, Any]) -> Spelling:
    run = keys["run"]
    return Spelling(**{**keys, "run": (run,) if isinstance(run, str) else tuple(run)})
