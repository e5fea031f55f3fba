"""Say what one line of an excerpt means.  A meaning follows from that line alone, and suggests no cause."""

import re
from collections.abc import Sequence

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.catalog.meanings import MAX_CHARS, describe_line
from pcmklog.parsers.status import PROMPT
from pcmklog.report.log_excerpt.lines import describe_answer
from pcmklog.report.log_excerpt.numbers import describe_numbers
from pcmklog.report.log_excerpt.reading import ExcerptLine, compile_patterns
from pcmklog.report.narrative.agent_lines import describe_cause
from pcmklog.rules.engine.patterns import ERROR_LEVELS
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.commands.effects import list_effects
from pcmklog.state.status.status_facts import Stated
from pcmklog.words import list_first

LOGGED_COMMAND = compile_lazily(r" ; COMMAND=(.+)|^\(\S+\) CMD \((.+)\)")  # by sudo or cron
MAX_NAMES = 6


def describe_meaning(line: ExcerptLine, facts: Sequence[Stated], *, is_aside: bool) -> str:
    """Return the most specific explanation of a line, or an empty text.

    The known problems that match the line (`line.answer`) come first, then the messages of services and their agents,
    and then the general table of meanings.  If the line is status output, `facts` are the states that it reports.
    `is_aside` means that another line is more important, so a harmless line is explained in only a few words.
    """
    if line.answer and line.verdict == "harmless" and line.answer.matches and is_aside:
        return f"Harmless: {line.answer.matches[0].problem.title}."
    if line.answer and line.verdict in ("harmless", "known"):
        text = describe_answer(line.answer)
        return text[0].upper() + text[1:]
    if of_service := _describe_service_line(line):
        return of_service
    kind = "" if compile_patterns("plain_kinds").fullmatch(line.kind) else line.kind
    meaning = describe_line(kind, line.record.text) or _describe_command(line) or _describe_states(facts)
    numbers = describe_numbers([line.message]) if line.is_trouble else ""
    return f"{meaning} {numbers}".strip()


def _describe_service_line(line: ExcerptLine) -> str:
    if (agent := line.of_agent) is None:
        return ""
    if cause := describe_cause(agent):
        return cause
    if agent.meaning.means == "symptom" and (line.service or line.record.level in ERROR_LEVELS):
        return "The program reports a problem here. The underlying cause may be in other lines."
    if agent.meaning.means == "noise" and line.service:
        return "This line says nothing about a failure."
    return ""


def _describe_command(line: ExcerptLine) -> str:
    """Return what a logged or typed command is for.  The line does not show whether the command succeeded."""
    message = line.message[:MAX_CHARS]
    if logged := LOGGED_COMMAND.search(message):
        command = logged[1] or logged[2]
    elif typed := PROMPT.match(message):
        command = typed["command"].removeprefix("sudo ")
    else:
        return ""
    # The table of meanings knows commands in the form in which sudo logs them.
    if meaning := describe_line("", f"COMMAND=/{command}"):
        return meaning
    effects = list_effects(Activity(0.0, None, "command", "", command, line.place))
    return str(packaged.table(__package__, "paste.toml")["effects"].get(effects[0].kind, "")) if effects else ""


def _describe_states(facts: Sequence[Stated]) -> str:
    statements = [f"{fact.subject} {fact.name} {fact.state} {fact.said}"[:MAX_CHARS] for fact in facts]
    for pattern, meaning in packaged.table(__package__, "paste.toml")["states"].items():
        if any(re.search(pattern, statement) for statement in statements):
            return str(meaning)
    return ""


def describe_status_xml(facts: Sequence[Stated]) -> str:
    """Return the nodes and resources of an XML status by their states, in place of the elements that are omitted."""
    names_by_state: dict[str, dict[str, None]] = {}
    for fact in facts:
        if fact.subject in ("node", "resource"):
            names_by_state.setdefault(fact.describe_state(), {})[fact.name] = None
    sentences = (f"It lists {list_first([*names], MAX_NAMES)} as {state}." for state, names in names_by_state.items())
    return " ".join(["This is the cluster's status in XML.", *sentences])
