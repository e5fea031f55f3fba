"""Word the changes that have a specific link to a failure, from the sentences of `incidents/comparisons/changes/`."""

import re
from collections.abc import Iterator
from dataclasses import replace

from pcmklog.incidents.cited_events import find_linked_change, list_undismissed_changes
from pcmklog.incidents.claims.concluded import EffectStands
from pcmklog.incidents.claims.observed import CommandRun
from pcmklog.incidents.comparisons.changes import sentences
from pcmklog.incidents.comparisons.changes.value import CommandRan, JobRan, NodeRebooted, RankedChange, SinceSuccess
from pcmklog.incidents.grades import ACTS
from pcmklog.report.narrative.claims import word_command
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.laws import Precedes, Statement, list_quotations, settle
from pcmklog.report.narrative.prose import (
    Value,
    add_citation,
    command,
    compose,
    join_sentences,
    make_sentence,
    quote,
    say,
    split_names,
    unmarked,
)
from pcmklog.report.narrative.types import Prose
from pcmklog.timeline.entry import Entry
from pcmklog.words import NOBODY, clock

QUOTED = '"<message>"'
COMMANDS = ("command", "job")  # the placeholders for whole command lines
FOREIGN_TEXTS = ("edits", "needed")  # outside backticks, these still come from the input
MAX_CHANGES = 2
CONFIGURATION_FILE = re.compile(r"(?<![\w.-])[\w.-]{1,100}\.(?:conf|cnf|cfg|ini)\b")


def describe_linked_changes(case: IncidentContext) -> Iterator[Prose]:
    """Yield the errors, changes and differences between the nodes that share an object with the failure."""
    since = case.report.since_success
    if since is None:
        return
    yield from (_word_statement(case, error) for error in sentences.describe_errors(since))
    changes = [change for change in list_linked_changes(case) if not _is_stated_as_trigger(case, change)]
    changes.sort(key=lambda change: change.at or 0.0)
    for place, change in enumerate(changes, 1):
        has_own_link = case.cause is None and all(later.link != change.link for later in changes[place:])
        yield _describe_change(case, since, change, has_link=has_own_link)
    if case.cause is None and all(change.link.kind != "difference" for change in changes):
        yield from (_word_statement(case, difference) for difference in sentences.describe_differences(since))


def _is_stated_as_trigger(case: IncidentContext, change: RankedChange) -> bool:
    """Return whether the sentence on the trigger of an outage quotes the same command."""
    if case.cause is None or not case.main_outages:
        return False
    commands = [claim for claim in case.report.first_triggers if isinstance(claim, CommandRun) and claim.at]
    return any(change.proof in trigger.evidence for trigger in commands[-1:])


def list_linked_changes(case: IncidentContext) -> list[RankedChange]:
    """Return the changes with a strong link, or else the most relevant change if it has any specific link."""
    changes = list_undismissed_changes(case.report)
    if case.cause is not None:
        return [*filter(None, [find_linked_change(case.report)])]
    strong = [change for change in changes if change.strength == "strong"]
    return strong[:MAX_CHANGES] or [change for change in changes[:1] if change.is_linked and not change.is_undone]


def list_cited_edits(case: IncidentContext) -> list[Entry]:
    """Return the last command on a file that the cause's own line names, if no other change is linked to the cause."""
    cause, claims = case.cause, case.report.cause
    if cause is None or cause.at is None or not case.has_timeline:
        return []
    if list_linked_changes(case) or any(isinstance(claim, (*ACTS, EffectStands)) for claim in claims):
        return []
    line = case.report.find_line(cause)
    files = set(CONFIGURATION_FILE.findall(line.text)) if line else set()
    commands = (entry for entry in case.entries if entry.kind == "command" and entry.ts <= cause.at)
    return [entry for entry in commands if files.intersection(CONFIGURATION_FILE.findall(entry.details.command))][-1:]


def describe_edit(case: IncidentContext, edit: Entry) -> Prose:
    """Return who ran such a command, when and where."""
    clause = word_command(edit.details.user, edit.details.command)
    template = "At <time>, <clause>" if edit.node in (None, NOBODY) else "At <time>, <clause> on `<node>`"
    sentence = say(template, time=clock(edit.ts), clause=clause, node=edit.node or "")
    return settle(case, Statement(sentence, list_quotations(sentence, edit.proofs)))


def _describe_change(
    case: IncidentContext, since: SinceSuccess, change: RankedChange, *, has_link: bool = True
) -> Prose:
    statement = sentences.describe_change(since, replace(change, other_nodes=(), is_before_success=False))
    text = _word_statement(case, statement if has_link else statement._replace(sentences=statement.sentences[:1]))
    assertions = [Precedes(change.at, case.harm_ended), *list_quotations(text, [change.proof])]
    return settle(case, Statement(text, assertions))


def list_change_lines(case: IncidentContext) -> frozenset[tuple[str, int]]:
    """Return the places of the lines that the linked changes cite."""
    lines = (case.report.read_line(change.proof) for change in list_linked_changes(case))
    return frozenset((line.file, line.line) for line in lines if line)


def describe_leading_change(case: IncidentContext) -> Prose:
    """Return the most relevant change if its link to the failure is strong, for a view that has room for only one."""
    since = case.report.since_success
    if since is None or not since.changes or since.changes[0].strength != "strong":
        return []
    return _describe_change(case, since, since.changes[0])


def describe_missing_history(case: IncidentContext) -> Iterator[Prose]:
    """Yield what the bundle lacks to decide whether a linked change is the cause."""
    since = case.report.since_success
    if since is not None and list_linked_changes(case):
        yield from (_word_statement(case, statement) for statement in sentences.describe_missing_history(since))


def word_change(change: RankedChange) -> Prose:
    """Return a change without its time and node."""
    if isinstance(change.act, NodeRebooted | CommandRan):
        return make_sentence(word_command(change.tool or change.user, change.act.command))
    if isinstance(change.act, JobRan):
        return make_sentence(compose("the scheduled job <job> ran", job=command(change.act.job)))
    return make_sentence(_word_sentence(sentences.describe_act(change, has_place=False)))


def _word_statement(case: IncidentContext, statement: sentences.Statement) -> Prose:
    is_cited = not statement.is_about_file  # the first line of a file proves nothing, and may be a key
    line = case.report.read_line(statement.proof) if is_cited and statement.proof is not None else None
    first, *others = map(_word_sentence, statement.sentences)
    return join_sentences([add_citation(first, line), *others])


def _word_sentence(sentence: sentences.Sentence) -> Prose:
    template = sentence.template.replace(QUOTED, "<message>")
    values: dict[str, Value] = {**sentence.values}
    if "nodes" in values:
        values["nodes"] = split_names(sentence.values["nodes"])
    if "message" in values:
        values["message"] = quote(sentence.values["message"])
    for key in (key for key in COMMANDS if key in values):
        template, values[key] = template.replace(f"`<{key}>`", f"<{key}>"), command(sentence.values[key])
    for key in (key for key in FOREIGN_TEXTS if key in values and f"`<{key}>`" not in template):
        values[key] = unmarked(sentence.values[key])
    return compose(template, values)
