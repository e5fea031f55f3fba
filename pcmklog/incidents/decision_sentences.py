"""Word a decision: the reaction, and each setting with its value, its default and who changed it last."""

from __future__ import annotations

from collections.abc import Sequence

from pcmklog.state.reactions.matching import load_entries
from pcmklog.state.reactions.model import Constraint, Decision, OptionValue, Origin, Setting
from pcmklog.words import clock, duration, fill_placeholders, listing

RELATIONS = {
    "after": "orders {resource} after {other}",
    "with": "keeps {resource} with {other}",
    "apart": "keeps {resource} away from {other}",
    "bans": "bans {resource} from {other}",
    "avoids": "lets {resource} avoid {other}",
    "prefers": "lets {resource} prefer {other}",
    "places": "places {resource}",
    "only": "limits {resource} to other nodes",
    "ticket": "ties {resource} to the ticket {other}",
    "set": "does not tie the members of a set",
}
SECTIONS = {"rsc_defaults": "the resource defaults have", "op_defaults": "the operation defaults have"}
FILES = {"totem": "corosync.conf", "quorum": "corosync.conf", "sbd": "the configuration of sbd"}
STICKINESS = "resource-stickiness"
WITHOUT_DEFAULT = frozenset({"interval", "standby", "maintenance", "terminate"})
"""Options whose default would tell a reader nothing."""
MAX_SETTINGS = 3


def describe_decision(decision: Decision, resources: Sequence[str] = ()) -> str:
    """Return the sentence on a decision, which holds for all these `resources`."""
    reaction = decision.reaction
    values = {name: str(value) for name, value in reaction._asdict().items()}
    values |= {"resource": listing(resources or [reaction.resource]), "seconds": duration(reaction.seconds)}
    values["settings"] = describe_settings(decision)
    return fill_placeholders(load_entries()[decision.entry].text, values, needs_all=True)


def describe_settings(decision: Decision, *, is_bare: bool = False) -> str:
    """Return the settings of a decision as clauses; if `is_bare`, without their defaults and origins."""
    origins = decision.origins or (None,) * len(decision.settings)
    by_subject: dict[str, list[str]] = {}
    for setting, origin in [*zip(decision.settings, origins, strict=True)][:MAX_SETTINGS]:
        subject, rest = _name_constraint(setting) if isinstance(setting, Constraint) else _name_option(setting)
        by_subject.setdefault(subject, []).append(rest + ("" if is_bare else _write_remarks(setting, origin)))
    clauses = [f"{subject} {' and '.join(own)}" for subject, own in by_subject.items()]
    if more := len(decision.settings[MAX_SETTINGS:]):
        clauses.append(f"{more} more {'setting applies' if more == 1 else 'settings apply'}")
    return ", and ".join(clauses) if len(clauses) <= 2 else f"{', '.join(clauses[:-1])}, and {clauses[-1]}"


def _name_constraint(constraint: Constraint) -> tuple[str, str]:
    clause = RELATIONS[constraint.relation].format(resource=constraint.resource, other=constraint.other)
    options = listing(f"{name}={value}" for name, value in constraint.options)
    return f"the constraint {constraint.element}", clause + (options and f", with {options}")


def _name_option(setting: OptionValue) -> tuple[str, str]:
    """Return the subject and verb of a clause, and its rest."""
    value = f'"{setting.value}"' if " " in setting.value else setting.value
    if setting.scope in FILES:
        unit = " ms" * (setting.option.type == "milliseconds" and value.isdecimal())
        return f"{FILES[setting.scope]} has", f"{setting.name}={value}{unit}"
    only = "only " * (setting.name == STICKINESS)  # it speaks against a move
    if not setting.owner or not (setting.is_set or setting.scope in ("group", "clone", "operation")):
        return f"{setting.name} is", f"{only}{value or 'not set'}"
    owner = f"the {setting.operation} of {setting.owner}" if setting.operation else setting.owner
    subject = f"{'the group ' * (setting.scope == 'group')}{owner} has"
    return SECTIONS.get(setting.owner, subject), f"{only}{setting.name}={value}"


def _write_remarks(setting: Setting, origin: Origin | None) -> str:
    remarks = []
    if isinstance(setting, OptionValue) and setting.default and setting.name not in WITHOUT_DEFAULT:
        remarks.append("the default" if setting.is_default else f"default: {setting.default}")
    if origin:
        remarks.append(f"set{f' by {origin.user}' if origin.user else ''} at {clock(origin.ts)}")
    return f" ({'; '.join(remarks)})" if remarks else ""
