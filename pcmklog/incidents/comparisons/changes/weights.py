"""Estimate how likely a command is to break anything, whatever the failure is."""

from collections.abc import Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.comparisons.changes.subsystems import is_listed_as
from pcmklog.state.history.change import Change
from pcmklog.state.host.commands.kinds import is_command_of_kind

# The weights are relative to a command that has a known effect.
USUAL, UNKNOWN_EFFECT, MINOR, HARMLESS = 1.0, 0.85, 0.55, 0.25
ADDING_KINDS = ("created", "reloaded", "opened", "account-added", "account-unlocked", "link-up", "unmasked")
COPYING_PROGRAMS = ("cp", "rsync", "scp")
BACKUP_NAME = compile_lazily(r"(?:[._-](?:bak|backup|orig|old|save|\d{6,}|\d{4}-\d\d-\d\d)|~)$")


def weigh_command(command: str, effects: Sequence[Change]) -> float:
    """Return the weight of a command, which is that of its most harmful effect."""
    if is_listed_as("harmless", command):
        return HARMLESS
    if effects:
        weight = max(map(_weigh_effect, effects))
    elif is_command_of_kind(command, "changes_unit"):
        weight = MINOR  # a start or a reload only applies earlier changes
    else:
        weight = HARMLESS if is_command_of_kind(f"{command} ", "leaves_storage_unchanged") else UNKNOWN_EFFECT
    return min(weight, MINOR) if is_listed_as("minor", command) else weight


def _weigh_effect(effect: Change) -> float:
    if effect.is_comment or _is_backup(effect) or (effect.kind, effect.call.program) == ("created", "touch"):
        return HARMLESS
    return MINOR if effect.kind in ADDING_KINDS or is_listed_as("incidental", effect.target) else USUAL


def _is_backup(effect: Change) -> bool:
    """Return whether a file was copied to a name or a place that no service reads."""
    if effect.kind != "written" or effect.call.program not in COPYING_PROGRAMS:
        return False
    extends_source = any(effect.target.startswith(f"{source}.") for source in effect.call.operands[:-1])
    return extends_source or BACKUP_NAME.search(effect.target) is not None or is_listed_as("incidental", effect.target)
