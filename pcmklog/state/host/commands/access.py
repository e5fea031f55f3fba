"""Decide whether the owner and mode that a command sets keep an account from using a path."""

import re
from collections.abc import Collection, Iterable

from pcmklog.state.history.change import Change

READ_WRITE, SEARCH = 0o6, 0o1


def denies_access(effects: Iterable[Change], accounts: Collection[str], *, is_folder: bool = False) -> bool | None:
    """Return whether the effects of one command on one path shut a service out; None if they leave that open.

    A service whose `accounts` are not known is taken not to run as root, whom no mode denies.  A folder is entered
    by its execute bit, and a recursive command is taken to be for one.
    """
    details = {effect.kind: effect for effect in effects}
    owner, group = _split_owner(details["owner"]) if "owner" in details else ("", "")
    mode = details["mode"].detail if "mode" in details else ""
    is_foreign = owner == "root" or bool(owner and accounts and owner not in accounts and not owner.isdigit())
    if not re.fullmatch(r"[0-7]{3,5}", mode):
        return True if is_foreign and not mode else None
    needs_search = is_folder or details["mode"].is_recursive
    of_owner, of_group, of_others = (
        bits & READ_WRITE if bits & SEARCH or not needs_search else 0 for bits in map(int, mode[-3:])
    )
    if owner in accounts:
        possible = {of_owner}
    elif is_foreign:
        possible = {of_group} if group in accounts else {of_others} if group == "root" else {of_group, of_others}
    else:
        possible = {of_owner, of_group, of_others}
    return False if possible == {READ_WRITE} else True if possible == {0} else None


def is_owners_only(effect: Change) -> bool:
    """Return whether a mode lets nobody but the owner read a file, and nobody run it."""
    return effect.detail.lstrip("0") in ("600", "400")


def _split_owner(effect: Change) -> tuple[str, str]:
    owner, _, group = effect.detail.partition(":")
    return ("", group or owner) if effect.call.program == "chgrp" else (owner, group)
