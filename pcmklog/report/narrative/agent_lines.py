"""Read a single line of an agent or a service without its bundle, for `explain` and for pastes."""

from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.catalogue.meaning_steps import SIGNS, fill_cause, write_step
from pcmklog.incidents.failures.agent_lines import (
    find_agent_name,
    guess_software,
    is_of_agent,
    name_parameter,
    read_meaning,
)
from pcmklog.parsers.software.facts import Software, find_software
from pcmklog.parsers.software.meanings import LineMeaning
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.render import render_steps, state_goals
from pcmklog.words import full_stop

TAG = compile_lazily(
    r"(?P<agent>[\w.-]+)\((?P<resource>[^()\s]+)\)(?:\[\d+\])?:\s+(?:.*?\b(?=(?:ERROR|WARNING|INFO): ))?"
)
EXIT_REASON = compile_lazily(r"(?:exitreason='|ocf-exit-reason:)(?P<text>.*?)(?:',|'$|\\n| \]$|$)")


class AgentLine(NamedTuple):
    """The meaning of a line, its service, and the values that it gives for placeholders."""

    meaning: LineMeaning
    software: Software
    values: dict[str, str]

    def write_step_lines(self, shell: str | None = None) -> list[str]:
        """Return the sentences and commands of its step."""
        if not (step := write_step(self.meaning, self.software, self.values)):
            return []
        environment = Environment().with_facts(shell=shell)
        steps = render_steps(f"1. {step}", environment, self.values.get, lambda: SIGNS.get(self.meaning.means, ()))
        return [line.strip() for one in steps for line in state_goals(one).text.splitlines()]


def read_agent_line(line: str, program: str, message: str) -> AgentLine | None:
    """Return what is known of a line, whose `message` a `program` wrote."""
    tag, reason, file = TAG.search(line), EXIT_REASON.search(line), find_agent_name([line])
    text = reason["text"] if reason else line[tag.end() :] if tag else message
    agent = tag["agent"] if tag else file or ("" if reason else program)
    software = find_software(agent) if agent else guess_software(text)
    is_agent = bool(tag or reason or file or not program or is_of_agent(program))
    if (meaning := read_meaning(software, text, is_of_agent=is_agent)) is None:
        return None
    values = {**meaning.values, "name": name_parameter(meaning, text, {}, agent)}
    values |= {"resource": tag["resource"], "agent": agent, "provider": software.provider} if tag else {}
    return AgentLine(meaning, software, {key: value for key, value in values.items() if value})


def describe_agent_line(text: str, program: str, message: str) -> str:
    """Return the cause that the file of a service gives for a line, as a sentence; empty if it gives none."""
    found = read_agent_line(text, program, message)
    return describe_cause(found) if found and found.meaning.software else ""


def describe_cause(line: AgentLine) -> str:
    """Return what a line means, wherever it was logged; empty if it names no cause."""
    cause = fill_cause(line.meaning, {"resource": "the resource", **line.values, "node": "this node"})
    if not cause:
        return ""
    return full_stop(f"{'Probably' if line.meaning.entry.get('is_likely') else 'It means that'} {cause}")
