"""Write the entries on why the cluster reacted as it did."""

from collections.abc import Callable, Iterable, Iterator

from pcmklog.incidents.impact.decisions import ToldDecision, identify_setting, is_rare, is_unusual, weigh_decision
from pcmklog.model import Evidence, Line
from pcmklog.report.data.postmortem.types import DecidingSetting, Entry, make_entry
from pcmklog.report.narrative.clauses.decisions import MAX_SETTINGS, describe_decision
from pcmklog.state.reactions.model import Constraint, Decision, Origin, Setting
from pcmklog.words import format_iso

MAJOR_WEIGHT = 35  # from which an unusual setting takes the room of other details


def write_decisions(
    decisions: Iterable[ToldDecision], read_line: Callable[[int | Line], Evidence | None], *, has_cause: bool = False
) -> Iterator[Entry]:
    """Yield the entries of decisions.  The page quotes the line of each setting once."""
    known: set[object] = set()
    for told in decisions:
        decision = told.decision
        new = [setting for setting in decision.settings if identify_setting(setting) not in known]
        known.update(map(identify_setting, new))
        sentence = describe_decision(decision, told.resources)
        proofs = dict.fromkeys(setting.proof for setting in new[:MAX_SETTINGS] if setting.proof)
        entry = make_entry(
            sentence,
            [line._asdict() for line in map(read_line, proofs) if line],
            at=format_iso(decision.reaction.ts),
            basis="inferred",
        )
        short = sentence if told.is_shown else ""
        is_minor = not is_unusual(decision) or weigh_decision(decision) < MAJOR_WEIGHT
        is_minor |= has_cause and not is_rare(decision)
        yield entry | {
            "brief": short,
            "is_omitted": not told.is_shown,
            "for_customer": short,
            "is_minor": is_minor,
            "settings": write_settings(decision),
        }


def write_settings(decision: Decision) -> list[DecidingSetting]:
    """Return the settings of a decision for JSON."""
    return [*map(_write_setting, decision.settings, decision.origins, strict=False)]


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
