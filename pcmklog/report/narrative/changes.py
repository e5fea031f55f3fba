"""Word a change that preceded a failure, with the sentences of `incidents/comparisons/changes/`."""

from dataclasses import replace

from pcmklog.incidents.comparisons.changes import sentences
from pcmklog.incidents.comparisons.changes.value import CommandRan, JobRan, NodeRebooted, RankedChange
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
    split_names,
    unmarked,
)
from pcmklog.report.narrative.types import Prose

QUOTED = '"<message>"'
COMMANDS = ("command", "job")  # the placeholders for whole command lines
FOREIGN_TEXTS = ("edits", "needed")  # outside backticks, these still come from the input


def describe_leading_change(case: IncidentContext) -> Prose:
    """Return the most relevant change if its link to the failure is strong, for a view that has room for only one."""
    since = case.report.since_success
    if since is None or not since.changes or since.changes[0].strength != "strong":
        return []
    change = replace(since.changes[0], other_nodes=(), is_before_success=False)
    text = _word_statement(case, sentences.describe_change(since, change))
    return settle(case, Statement(text, [Precedes(change.at, case.harm_ended), *list_quotations(text, [change.proof])]))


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
