"""Turn commands, changes, other activities and the `[[statement]]` entries of a rule's table into claims."""

from collections.abc import Iterator
from functools import partial

from pcmklog.common.windows import COMMAND_EFFECT_S, ROUNDING_S
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Basis, Role, Support, cite
from pcmklog.incidents.claims.observed import CommandRun, ConfigurationChanged, HostRecorded, RuleStates
from pcmklog.model import Finding
from pcmklog.rules.engine.tables import find_table
from pcmklog.state.config.changes import WORD, Change, has_set_other_values, read_changes
from pcmklog.state.host.actions.activities import Activity, read_typed_commands
from pcmklog.state.host.commands.logged import changes_cluster
from pcmklog.store import Store
from pcmklog.words import PLACEHOLDER, fill_placeholders

MAX_EDITS = 2  # of a change, whose names are looked for in commands


def cite_activity(activity: Activity, role: Role | None, basis: Basis) -> AnyClaim:
    """Return the claim that an activity took place."""
    support = cite(basis, activity.proof, None if activity.is_undated else activity.ts, activity.node)
    if activity.kind == "command" and not activity.is_equivalent:
        return CommandRun(role=role, user=activity.user, quote=activity.subject, tool=activity.tool, **support)
    job_command = activity.subject if activity.kind == "job" else ""
    return HostRecorded(role=role, text=activity.text, tool=activity.tool, job_command=job_command, **support)


def is_logged_command(activity: Activity) -> bool:
    """Return whether the subject of an activity is a command line that a person, a tool or a job really ran."""
    return activity.kind in ("command", "job") and not activity.is_equivalent


def quote_act(activity: Activity) -> str:
    """Return a command in quotation marks, or name a task by its logged module and arguments.

    The line that pcmklog composed to classify a task never appears in a sentence, because nobody ran it.
    """
    if is_logged_command(activity):
        return f'"{activity.subject}"'
    if not activity.module:
        return f"the logged change ({activity.text})"
    arguments = f' and the arguments "{activity.arguments}"' if activity.arguments else ""
    return f"the {activity.user} task with the module {activity.module}{arguments}"


def cite_update(change: Change, role: Role | None, support: Support) -> ConfigurationChanged:
    """Return the claim that a person or a program changed the CIB."""
    return ConfigurationChanged(
        role=role, user=change.author, program=change.program, tool=change.tool, edits=change.edits, **support
    )


def cite_change(store: Store, change: Change, role: Role, basis: Basis) -> AnyClaim:
    """Return the command behind a change, with its user if a log has it; or else the change itself."""
    support = cite(basis, change.proof, change.ts, change.node)
    terms = set(WORD.findall(" ".join(change.list_terms(MAX_EDITS)))) - {"node", "resource", "group"}
    since = min(change.ts - COMMAND_EFFECT_S, change.typed.ts if change.typed else change.ts)
    typed = read_typed_commands(store, since, change.ts + ROUNDING_S, {change.node})
    typed = [one for one in typed if changes_cluster(one.subject)]
    if change.program:  # a command at that time made the change only if it sets the same attribute
        names = [value.name for value in change.values] if change.is_of_agent else []
        setter = next((one for one in typed if any(name in one.subject for name in names)), None)
        return cite_activity(setter, role, basis) if setter else cite_update(change, role, support)
    possible = (one for one in typed if not has_set_other_values(one.subject, change, read_changes(store)))
    shared = {one: len(terms.intersection(WORD.findall(one.subject)[1:])) for one in possible}
    if fitting := [one for one, count in shared.items() if count or change.command.endswith(one.subject)]:
        return cite_activity(max(fitting, key=shared.__getitem__), role, basis)
    if change.command:
        return CommandRun(role=role, user=change.author, quote=change.command, **support)
    return cite_update(change, role, support)


def list_stated(store: Store, finding: Finding, role: Role) -> Iterator[AnyClaim]:
    """Yield what a finding's rule says of it in a role, with the time and node of the line that proves it."""
    entries = [one for one in find_table(finding.code).statements if (one.variant, one.role) == (finding.variant, role)]
    numbers = [proof for proof in finding.evidence if isinstance(proof, int)]
    events = store.known(numbers) if entries else {}
    values = {"node": finding.node or "the node", **finding.extra}
    for entry in entries:
        text, because = fill_placeholders(entry.text, values), fill_placeholders(entry.because, values)
        named = tuple(values.get(name, "") for name in PLACEHOLDER.findall(entry.text))
        state = partial(RuleStates, role=role, text=text, because=because, named=named)
        if not entry.kinds and finding.evidence:
            yield state(**cite("inferred", finding.evidence[0], finding.at, finding.node))
        elif event := next((events[n] for n in numbers if n in events and events[n].kind in entry.kinds), None):
            yield state(**cite("inferred", event.id, event.ts, event.node))
