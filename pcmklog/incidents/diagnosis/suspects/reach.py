"""Find where the effects of commands reach the footprint of what failed, and which errors they explain."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable, Sequence
from enum import IntEnum
from typing import NamedTuple

from pcmklog.incidents.diagnosis.catalogue import contradicts, explains, get_entry
from pcmklog.incidents.failures.footprints import Need, list_absolute_paths
from pcmklog.lazy_regex import compile_lazily
from pcmklog.state.host.commands.effects import ON_NAMES, Effect, is_within
from pcmklog.state.host.commands.sweeps import may_sweep

NAMED_PARTS = {
    "masked": "unit",
    "uninstalled": "package",
    "account-removed": "account",
    "account-locked": "account",
    "account-renumbered": "account",
    "link-down": "interface",
}
EXECUTED = ("agent", "program")
NOT_EXECUTABLE = compile_lazily(r"[0-7]?[0246]{3}|a?-[rw]*x[rw]*|ugo-x")
LETS_ALL_PASS = compile_lazily(r"[0-7]{2,3}[1357]|[ugoa]*-w")
PACKAGE_SUFFIX = compile_lazily(r"(?:-(?:server|core|common|bin|base|daemon|full|light|[\d.]+))+$")
OLD_FILE = compile_lazily(r"\.(?:log|gz|xz|bz2|old|bak|orig|tmp|pid|lock|\d+)$|\*.|~$")
"""What is removed or written in the course of a day's work."""


class Strength(IntEnum):
    """How well an effect explains a failure."""

    TOUCHES = 1  # it lies in the footprint
    BREAKS = 2  # what it hit cannot work so
    FITS = 3  # an error is of the kind that it leads to, and names no other path


class Hit(NamedTuple):
    """An effect with the part of the footprint that it hit."""

    strength: Strength
    effect: Effect
    need: Need


def list_hits(effects: Iterable[Effect], needs: Sequence[Need], errors: Sequence[str]) -> list[Hit]:
    """Return the effects that lie in a footprint: the strongest first, and of equal ones the latest."""
    found = []
    for effect in effects:
        is_sweep = effect.kind == "swept"
        own = filter(
            None,
            (_rate_sweep(effect, one, errors) if is_sweep else _rate(effect, one, needs, errors) for one in needs),
        )
        if best := max(own, key=lambda one: one.strength, default=None):
            found.append(best)
    return sorted(found, key=lambda one: (-one.strength, -one.effect.ts, one.effect.kind == "written"))


def _rate(effect: Effect, need: Need, needs: Sequence[Need], errors: Sequence[str]) -> Hit | None:
    if effect.kind == "mode" and need.part in EXECUTED and effect.target == need.name:
        if not NOT_EXECUTABLE.fullmatch(effect.detail):
            return None
        effect = effect._replace(kind="not-executable")
    table = get_entry(effect.kind)
    if "text" not in table or _restores_owner(effect, needs):
        return None
    covers = _covers(effect, need, reaches_below=table.get("below", False))
    refuting = (contradicts(table, error) and _is_about(error, effect, need) for error in errors[:1])
    if not (covers or _lies_in(effect, need)) or any(refuting):
        return None
    if any(explains(table, error) and _is_about(error, effect, need) for error in errors):
        return Hit(Strength.FITS, effect, need)
    if covers and need.part in table.get("breaks", ()):
        return Hit(Strength.BREAKS, effect, need)
    is_routine = OLD_FILE.search(effect.target) or effect.kind == "filled" or (not covers and "/log/" in effect.target)
    return None if is_routine else Hit(Strength.TOUCHES, effect, need)


def _rate_sweep(effect: Effect, need: Need, errors: Sequence[str]) -> Hit | None:
    """A cleaner counts only for a file that is missed, or by which a monitor finds the service."""
    table = get_entry(effect.kind)
    if not may_sweep(effect, need.name):
        return None
    if any(explains(table, error) and need.name in list_absolute_paths([error]) for error in errors):
        return Hit(Strength.FITS, effect, need)
    return Hit(Strength.BREAKS, effect, need) if need.part in table["breaks"] else None


def _restores_owner(effect: Effect, needs: Iterable[Need]) -> bool:
    return effect.kind == "owner" and Need("account", re.split("[:.]", effect.detail)[0]) in needs


def _covers(effect: Effect, need: Need, *, reaches_below: bool) -> bool:
    """Return whether an effect is on what is needed, or on a folder above it in a way that reaches it."""
    if effect.kind.startswith(ON_NAMES):
        names = (effect.target, PACKAGE_SUFFIX.sub("", effect.target) if need.part == "package" else None)
        return need.part == NAMED_PARTS.get(effect.kind) and need.name in names
    if not need.name.startswith("/") or not is_within(need.name, effect.target):
        return False
    depth = need.name.count("/") - effect.target.count("/")
    if reaches_below or effect.is_recursive or depth == 0:
        return True
    if effect.kind == "mode" and not LETS_ALL_PASS.fullmatch(effect.detail):
        return True
    return depth == 1 and need.part == "error" and effect.kind in ("mode", "owner", "immutable")


def _lies_in(effect: Effect, need: Need) -> bool:
    """Return whether the target of an effect is inside of a needed folder; what fills a disk may lie beside it."""
    folder = posixpath.dirname(need.name) if effect.kind == "filled" and need.part != "own" else need.name
    return folder.count("/") > 1 and is_within(effect.target, folder)


def _is_about(error: str, effect: Effect, need: Need) -> bool:
    """Return whether an error names what the effect hit; one without a path is about all that is surely needed."""
    paths = list_absolute_paths([error])
    if effect.kind == "uninstalled":
        return not paths or need.name in error.lower()
    if effect.kind.startswith(ON_NAMES) or effect.kind == "filled":
        return True
    if need.part == "storage":
        paths += [need.name + path.removeprefix(need.source) for path in paths if is_within(path, need.source)]
    if any(is_within(path, effect.target) for path in paths):
        return True
    if posixpath.basename(effect.target) in re.findall(r"[\w.-]*\.\w+", error) and not paths:
        return True
    is_needed = need.part not in ("own", "configured", "error") and is_within(need.name, effect.target)
    return not paths and is_needed
