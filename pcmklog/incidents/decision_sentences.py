"""Word a decision: the reaction, and each setting with its value, its default and who changed it last."""

from __future__ import annotations

from collections.abc import Sequence

from pcmklog.rules.advice.render import PLACEHOLDER
from pcmklog.state.reactions.matching import load_entries
from pcmklog.state.reactions.model import Constraint, Decision, OptionValue, Origin, Setting
from pcmklog.words import clock, duration, listing

RELATIONS = {
    "after": "orders {resource} after {other}",
    "with": "keeps {resource} with {other}",
    "apart": "keeps {resource} away from {other}",
    "bans": "bans {resource} from {other}",
    "avoids": "lets {resource} avoid {other}",
    "prefers": "lets {resource} prefer {other}",
    "only": "limits {resource} to other nodes",
    "ticket": "ties {resource} to the ticket {other}",
    "set": "does not tie the members of a set",
}
SECTIONS = {"rsc_defaults": "the resource defaults", "op_defaults": "the operation defaults"}
FILES = {"totem": " in corosync.conf", "quorum": " in corosync.conf"}
WITHOUT_DEFAULT = frozenset({"interval", "standby", "maintenance", "terminate"})
"""Options whose default would tell a reader nothing."""
MAX_SETTINGS = 3


def describe_decision(decision: Decision, resources: Sequence[str] = ()) -> str:
    """Return the sentence on a decision, which holds for all these `resources`."""
    reaction = decision.reaction
    values = {name: str(value) for name, value in reaction._asdict().items()}
    values |= {"resource": listing(resources or [reaction.resource]), "seconds": duration(reaction.seconds)}
    values["settings"] = describe_settings(decision)
    return PLACEHOLDER.sub(lambda found: values[found[1]], load_entries()[decision.entry]["text"])


def describe_settings(decision: Decision, *, is_bare: bool = False) -> str:
    """Return the settings of a decision as clauses; if `is_bare`, without their defaults and origins."""
    origins = decision.origins or (None,) * len(decision.settings)
    clauses = [
        _name_setting(setting) + ("" if is_bare else _write_remarks(setting, origin))
        for setting, origin in zip(decision.settings, origins, strict=True)
    ]
    if more := len(clauses[MAX_SETTINGS:]):
        clauses[MAX_SETTINGS:] = [f"{more} more {'setting applies' if more == 1 else 'settings apply'}"]
    return ", and ".join(clauses) if len(clauses) <= 2 else f"{', '.join(clauses[:-1])}, and {clauses[-1]}"


def describe_meanings(settings: Sequence[Setting]) -> str:
    """Return what the options among some settings do."""
    options = {each.option: None for each in settings[:MAX_SETTINGS] if isinstance(each, OptionValue)}
    return " ".join(f"{option.name}: {option.what}" for option in options)


def _name_setting(setting: Setting) -> str:
    if isinstance(setting, Constraint):
        clause = RELATIONS[setting.relation].format(resource=setting.resource, other=setting.other)
        options = listing(f"{name}={value}" for name, value in setting.options)
        return f"the constraint {setting.element} {clause}" + (options and f", with {options}")
    value = f'"{setting.value}"' if " " in setting.value else setting.value
    if not setting.owner or not (setting.is_set or setting.scope in ("group", "clone", "operation")):
        unit = " ms" * (setting.option.type == "milliseconds" and setting.value.isdecimal())
        return f"{setting.name} is {value or 'not set'}{unit}{FILES.get(setting.scope, '')}"
    if setting.owner in SECTIONS:
        return f"{SECTIONS[setting.owner]} have {setting.name}={value}"
    owner = f"the {setting.operation} of {setting.owner}" if setting.operation else setting.owner
    return f"{'the group ' * (setting.scope == 'group')}{owner} has {setting.name}={value}"


def _write_remarks(setting: Setting, origin: Origin | None) -> str:
    remarks = []
    if isinstance(setting, OptionValue) and setting.default and setting.name not in WITHOUT_DEFAULT:
        remarks.append("the default" if setting.is_default else f"default: {setting.default}")
    if origin:
        remarks.append(f"set{f' by {origin.user}' if origin.user else ''} at {clock(origin.ts)}")
    return f" ({'; '.join(remarks)})" if remarks else ""
