"""Write the entries on why the cluster reacted as it did."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING

from pcmklog.incidents.decision_sentences import describe_decision, describe_meanings
from pcmklog.model import Evidence, Line
from pcmklog.report.postmortem.types import DecidingSetting, Entry, make_entry
from pcmklog.state.reactions.model import Constraint, Decision, Origin, Setting
from pcmklog.words import format_iso

if TYPE_CHECKING:
    from pcmklog.incidents.decisions import ToldDecision


def write_decision(told: ToldDecision, read_line: Callable[[int | Line], Evidence | None]) -> Entry:
    """Return the entry of a decision, with the line of its first setting; the page also says what its options do."""
    decision = told.decision
    sentence = describe_decision(decision, told.resources)
    proof = next((setting.proof for setting in decision.settings if setting.proof), None)
    line = read_line(proof) if proof else None
    entry = make_entry(
        f"{sentence} {describe_meanings(decision)}".strip(),
        [line._asdict()] if line else [],
        at=format_iso(decision.reaction.ts),
        basis="inferred",
    )
    short = sentence if told.is_shown else ""
    return entry | {"brief": short, "for_customer": short, "settings": write_settings(decision)}


def write_settings(decision: Decision) -> list[DecidingSetting]:
    """Return the settings of a decision for JSON."""
    return [*map(_write_setting, decision.settings, decision.origins)]


def _write_setting(setting: Setting, origin: Origin | None) -> DecidingSetting:
    changed_at, changed_by = (format_iso(origin.ts), origin.user or None) if origin else (None, None)
    if isinstance(setting, Constraint):
        name, value, default = setting.element, " ".join(map("=".join, setting.options)), None
        owner, is_default = setting.resource, False
    else:
        name, value, default = setting.name, setting.value, setting.default or None
        owner, is_default = setting.owner, setting.is_default
    return {
        "scope": setting.scope, "name": name, "value": value, "owner": owner or None, "default": default,
        "is_default": is_default, "changed_at": changed_at, "changed_by": changed_by,
    }  # fmt: skip
