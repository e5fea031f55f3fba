"""Word the changes since a failed operation last worked, from the sentences of `incidents/since_success/`."""

from __future__ import annotations

from dataclasses import replace

from pcmklog.incidents.since_success import sentences
from pcmklog.incidents.since_success.value import CommandRan, JobRan, NodeRebooted, RankedChange
from pcmklog.report.narrative.claims import word_command
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.prose import (
    Value,
    add_citation,
    command,
    compose,
    join_sentences,
    make_sentence,
    quote,
    split_names,
    unmarked,
)
from pcmklog.report.narrative.types import ChangeList, Prose

QUOTED = '"<message>"'
COMMANDS = ("command", "job")  # the placeholders for whole command lines
FOREIGN_TEXTS = ("edits", "needed")  # outside backticks, these still come from the input


def write_changes(case: IncidentContext) -> ChangeList | None:
    """Return the section; None if the incident has no list of changes."""
    since = case.report.since_success
    if since is None:
        return None
    has_lead = since.earlier_error or since.collected_error or any(change.is_linked for change in since.changes)
    if case.cause is not None and not has_lead:
        return None
    is_established = case.cause is not None
    changes = [change for change in since.changes if change.is_linked or not is_established]
    opening = sentences.describe_opening(replace(since, changes=tuple(changes)), is_established=is_established)
    return {
        "opening": join_sentences(_word_statement(case, own) for own in opening),
        "changes": [_word_statement(case, sentences.describe_change(since, change)) for change in changes],
        "closing": join_sentences(_word_statement(case, own) for own in sentences.describe_closing(since)),
    }


def list_change_lines(case: IncidentContext) -> frozenset[tuple[str, int]]:
    """Return the places of the lines that the listed changes cite."""
    since = case.report.since_success
    lines = (case.report.read_line(change.proof) for change in (since.changes if since else ()))
    return frozenset((line.file, line.line) for line in lines if line)


def find_leading_change(case: IncidentContext) -> RankedChange | None:
    """Return the most relevant change, if its link to the failure is strong."""
    since = case.report.since_success
    return since.changes[0] if since and since.changes and since.changes[0].strength == "strong" else None


def describe_leading_change(case: IncidentContext, *, has_link: bool) -> Prose:
    """Return that change as a fact that is not proven to be the cause; nothing if there is none."""
    since, change = case.report.since_success, find_leading_change(case)
    if since is None or change is None:
        return []
    link = _word_sentence(sentences.describe_link(since, change)) if has_link else []
    return join_sentences([["An earlier change may be related."], _word_sentence(sentences.describe_act(change)), link])


def word_change(change: RankedChange) -> Prose:
    """Return a change without its time and node."""
    if isinstance(change.act, NodeRebooted) or (isinstance(change.act, CommandRan) and not change.act.is_equivalent):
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
