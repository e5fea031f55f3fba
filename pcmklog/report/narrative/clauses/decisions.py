"""Word a decision: the reaction, and each setting with its value, its default and who changed it last."""

from collections.abc import Sequence

from pcmklog.state.reactions.matching import load_entries
from pcmklog.state.reactions.model import Constraint, Decision, OptionValue, Origin, Setting
from pcmklog.words import clock, duration, fill_placeholders, listing

RELATIONS = {
    "after": "orders {resource} after {other}",
    "with": "keeps {resource} with {other}",
    "apart": "keeps {resource} away from {other}",
    "bans": "bans {resource} from {other}",
    "avoids": "makes {resource} avoid {other}",
    "prefers": "makes {resource} prefer {other}",
    "places": "decides where {resource} runs",
    "only": "limits {resource} to other nodes",
    "ticket": "makes {resource} depend on ticket {other}",
    "set": "leaves the members of a resource set independent of each other",
}
CONSTRAINT_KINDS = {
    "after": "ordering constraint",
    **dict.fromkeys(("with", "apart"), "colocation constraint"),
    **dict.fromkeys(("bans", "avoids", "prefers", "places", "only"), "location constraint"),
}
SECTIONS = {"rsc_defaults": "the resource defaults set", "op_defaults": "the operation defaults set"}
FILES = {"totem": "corosync.conf", "quorum": "corosync.conf", "sbd": "the sbd configuration"}
STICKINESS = "resource-stickiness"
WITHOUT_DEFAULT = frozenset({"interval", "standby", "maintenance", "terminate", STICKINESS})
"""Options whose default would tell a reader nothing."""
MAX_SETTINGS = 3


def describe_decision(decision: Decision, resources: Sequence[str] = ()) -> str:
    """Return the sentence on a decision, which holds for all these `resources`."""
    reaction = decision.reaction
    values = {name: str(value) for name, value in reaction._asdict().items()}
    names = filter(None, resources or [reaction.resource])
    values |= {"resource": listing(names), "seconds": duration(reaction.seconds)}
    values["settings"] = _join_settings(decision, has_defaults=True, has_origins=False)
    sentence = fill_placeholders(load_entries()[decision.entry].text, values, needs_all=True)
    origins = (_describe_origin(setting, origin) for setting, origin in _list_shown(decision) if origin)
    return " ".join((sentence, *dict.fromkeys(origins))) if sentence else ""


def describe_settings(decision: Decision, *, is_bare: bool = False) -> str:
    """Return the settings of a decision as clauses; if `is_bare`, without their defaults and origins."""
    return _join_settings(decision, has_defaults=not is_bare, has_origins=not is_bare)


def _list_shown(decision: Decision) -> list[tuple[Setting, Origin | None]]:
    origins = decision.origins or (None,) * len(decision.settings)
    return [*zip(decision.settings, origins, strict=True)][:MAX_SETTINGS]


def _join_settings(decision: Decision, *, has_defaults: bool, has_origins: bool) -> str:
    by_subject: dict[str, list[str]] = {}
    for setting, origin in _list_shown(decision):
        subject, rest = _name_constraint(setting) if isinstance(setting, Constraint) else _name_option(setting)
        if has_defaults:
            rest += _compare_with_default(setting)
        if has_origins and origin:
            rest += f" ({_word_origin(origin)})"
        by_subject.setdefault(subject, []).append(rest)
    clauses = [f"{subject} {' and '.join(own)}" for subject, own in by_subject.items()]
    if more := len(decision.settings[MAX_SETTINGS:]):
        clauses.append(f"{more} more {'setting applies' if more == 1 else 'settings apply'}")
    return ", and ".join(clauses) if len(clauses) <= 2 else f"{', '.join(clauses[:-1])}, and {clauses[-1]}"


def _name_constraint(constraint: Constraint) -> tuple[str, str]:
    clause = RELATIONS[constraint.relation].format(resource=constraint.resource, other=constraint.other)
    options = listing(f"score {value}" if name == "score" else f"{name}={value}" for name, value in constraint.options)
    kind = CONSTRAINT_KINDS.get(constraint.relation, "constraint")
    return f"{kind} {constraint.element}", clause + (options and f" ({options})")


def _name_option(setting: OptionValue) -> tuple[str, str]:
    """Return the subject and verb of a clause, and its rest."""
    value = f'"{setting.value}"' if " " in setting.value else setting.value
    if setting.scope in FILES:
        unit = " ms" * (setting.option.type == "milliseconds" and value.isdecimal())
        return f"{FILES[setting.scope]} sets", f"{setting.name}={value}{unit}"
    only = "only " * (setting.name == STICKINESS)  # it speaks against a move
    if not setting.owner or not (setting.is_set or setting.scope in ("group", "clone", "operation")):
        return f"{setting.name} is", f"{only}{_quote_word(value) or 'not set'}"
    if setting.name == STICKINESS:
        return f"{STICKINESS}{'' if setting.owner in SECTIONS else f' of {setting.owner}'} is", f"only {value}"
    owner = f"the {setting.operation} operation of {setting.owner}" if setting.operation else setting.owner
    subject = f"{'group ' * (setting.scope == 'group')}{owner} has"
    return SECTIONS.get(setting.owner, subject), f"{setting.name}={value}"


def _quote_word(value: str) -> str:
    """Quote a value such as "stop", which would otherwise read as part of the sentence."""
    is_word = value[:1].isalpha() and value.lower() not in ("true", "false", "infinity")
    return f'"{value}"' if is_word else value


def _compare_with_default(setting: Setting) -> str:
    if not isinstance(setting, OptionValue) or not setting.default or setting.name in WITHOUT_DEFAULT:
        return ""
    return " (the default)" if setting.is_default else f" instead of the default {_quote_word(setting.default)}"


def _describe_origin(setting: Setting, origin: Origin) -> str:
    """Return the sentence that says who changed a setting last, and when."""
    subject = f"Constraint {setting.element}" if isinstance(setting, Constraint) else f"Option {setting.name}"
    return f"{subject} was {_word_origin(origin)}."


def _word_origin(origin: Origin) -> str:
    user = f" by user {origin.user}" if origin.user else ""
    return f"set{user} at {clock(origin.ts)}"
