"""Word findings as events, with the sentences in the `[[lesson]]` entries of their rules.

A finding without such a sentence is worded by its title, so the rules of users need none.
"""

from dataclasses import replace
from typing import Literal

from pcmklog.incidents.findings.tables import get_impact, get_time_of_effect
from pcmklog.model import Finding
from pcmklog.report.narrative.clauses.effects import describe_effect
from pcmklog.report.narrative.prose import (
    Value,
    compose,
    drop_full_stop,
    make_clause,
    make_sentence,
    quote,
    say,
    split_names,
    unmarked,
)
from pcmklog.report.narrative.types import Prose
from pcmklog.rules.engine.tables import Lesson, find_table
from pcmklog.words import NOBODY, PLACEHOLDER, clock

LessonText = Literal["event", "cause", "because", "mechanism", "explanation", "possible", "proof"]
ON_NODE = " on `<node>`"


def find_template(finding: Finding, key: LessonText) -> str:
    """Return the most specific sentence for a finding.  A variant inherits none, because it may be another event."""
    lessons = [lesson for lesson in find_table(finding.code).lessons if lesson.get(key, finding)]
    fitting = [lesson for lesson in lessons if _is_about(lesson, finding)]
    if fitting[1:]:  # a sentence whose values are missing gives way to a more general one
        fitting = [lesson for lesson in fitting if fill_template(getattr(lesson, key), finding)]
    best = max(fitting, key=lambda lesson: (bool(lesson.daemon), bool(lesson.operation)), default=None)
    return str(getattr(best, key)) if best else ""


def _is_about(lesson: Lesson, finding: Finding) -> bool:
    if finding.is_of_line and not (finding.variant or finding.operation):  # its title is all that is known of it
        return False
    is_of_variant = finding.variant in (lesson.variant, *lesson.also)
    return is_of_variant and lesson.daemon in ("", finding.daemon) and lesson.operation in ("", finding.operation)


def fill_template(template: str, finding: Finding) -> Prose:
    """Return a sentence of a rule with the values of a finding; nothing if a value is missing."""
    own = {
        "node": finding.node or "",
        "nodes": finding.nodes,
        "resource": finding.resources,
        "daemon": finding.daemon,
        "operation": finding.operation,
    }
    extra = {
        key: split_names(text) if f"`<{key}>`" in template else unmarked(text) for key, text in finding.extra.items()
    }
    values: dict[str, Value] = {**extra, **{key: value for key, value in own.items() if value}}
    if not all(values.get(key) for key in PLACEHOLDER.findall(template)):
        return []
    if finding.node == NOBODY:
        template = template.replace(ON_NODE, "")
    if (finding.node or "").startswith("node "):  # a node that is known only by its ID already has the noun
        template = template.replace("Node `<node>`", "`<node>`")
    return compose(template, values)


def word_lesson(finding: Finding, key: LessonText) -> Prose:
    """Return a sentence of a rule about a finding; nothing if the rule has none."""
    return fill_template(find_template(finding, key), finding)


def name_event(finding: Finding, *, has_node: bool = True) -> Prose:
    """Return what happened as a short clause without its time.  Without `has_node`, the sentence already names it."""
    template = find_template(finding, "event") or find_template(finding, "because")
    if clause := fill_template(template if has_node else template.removesuffix(ON_NODE), finding):
        return clause
    if get_impact(finding.code).text and not (finding.resources or finding.is_of_line):
        return unmarked(describe_effect([replace(finding, at=None, until=None)]), _list_names(finding))
    return make_clause(word_title(finding, has_time=False, has_quote=False))


def word_timed(finding: Finding) -> Prose:
    """Return what happened as a clause with its time; nothing if the rule has no such clause."""
    clause, at = word_lesson(finding, "event"), get_time_of_effect(finding)
    return compose("<event> at <time>", event=clause, time=clock(at)) if clause and at is not None else clause


def word_event(finding: Finding) -> Prose:
    """Return what happened as a sentence with its time."""
    return make_sentence(word_timed(finding)) or word_title(finding, has_quote=False)


def word_row(finding: Finding, node: str | None) -> Prose:
    """Return what happened for a table that has columns for the time and the node."""
    template = find_template(finding, "event") or find_template(finding, "because")
    if node and node == finding.node:
        template = template.removesuffix(ON_NODE)
    return make_sentence(fill_template(template, finding)) or word_title(finding, has_time=False, has_quote=False)


def word_title(finding: Finding, *, has_time: bool = True, has_quote: bool = True) -> Prose:
    """Return the title of a finding.  Without `has_quote`, the message that it quotes is left out if possible."""
    is_split = bool(finding.lead and finding.quote)
    text = finding.lead if is_split else finding.title
    if not has_time and (at := get_time_of_effect(finding)) is not None:
        text = _drop_time(text, at)
    sentence = make_sentence(unmarked(text, _list_names(finding)))
    if is_split and (has_quote or finding.is_of_line):
        return say("<event> with the message <message>", event=drop_full_stop(sentence), message=quote(finding.quote))
    return sentence


def _drop_time(title: str, at: float) -> str:
    """Return a title without the time that the rule has inserted into it."""
    stamp = clock(at)
    for time in (stamp, stamp.rpartition(" ")[2]):
        for phrase in (f", starting at {time}", f" at {time}"):
            title = title.replace(phrase, "", 1)
    return title


def _list_names(finding: Finding) -> list[str]:
    return [*finding.resources, *filter(str.islower, [finding.daemon])]
