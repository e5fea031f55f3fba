"""Compare the causes, outages and steps in the report of a recording with those in the report of its conversion."""

import re
from datetime import datetime
from math import inf
from typing import NamedTuple

from pcmklog.state.resources.service_lines import SLOW_STOP_S

PRECISION_S = 1.0
"""A timestamp without a fraction is up to one second early."""
COMMAND = re.compile(r"(?m)^`(.+)`$")
EQUIVALENT_PROGRAMS = {
    "cluster tool": {"crm", "pcs", "cibadmin", "crm_attribute", "crm_resource", "stonith_admin"},
    "package tool": {"apt", "apt-get", "dnf", "dpkg", "rpm", "yum", "zypper"},
}


class Difference(NamedTuple):
    """How the `cause`, the `outages` or the `steps` differ.  A weaker answer only lacks a part of the original."""

    aspect: str
    is_weaker: bool
    detail: str


class Cause(NamedTuple):
    """What an incident is blamed on: the first failure, and the other names in the statement of its cause."""

    code: str
    variant: str | None
    node: str | None
    category: str | None
    is_established: bool
    names: frozenset[str]


class Answer(NamedTuple):
    """What a report says about one incident.  The cause is None if the report gives none."""

    began: float
    ended: float
    cause: Cause | None
    steps: frozenset[str]


def _read_time(text, default=None):
    return datetime.fromisoformat(text).timestamp() if text else default


def _list_names(rich_text):
    spans = [span for span in rich_text if isinstance(span, dict)]
    marked = [span["text"] for span in spans if span["kind"] == "name"]
    return frozenset([*marked, *(name for span in spans for name in span.get("names", ()))])


def name_command(command):
    """Return what a command does, without the syntax and the values that depend on the system."""
    program, *arguments = command.split()
    for name, programs in EQUIVALENT_PROGRAMS.items():
        if program in programs:
            return name
    if program == "systemctl":
        return " ".join([program, *(word for word in arguments if not word.startswith("-"))][:2])
    return program


def read_answers(report):
    """Return the answer for each incident of the post-mortem."""
    incidents = {incident["id"]: incident for incident in report["incidents"]}
    findings = {finding["id"]: finding for finding in report["findings"]}
    answers = []
    for account in (*report["postmortem"]["incidents"], *report["postmortem"]["other_incidents"]):
        incident, narrative = incidents[account["id"]], account["narrative"]
        root, cause = findings[incident["root"]], None
        if account["grade"] == "cause":
            category = (incident["diagnosis"] or {}).get("reason")
            names = _list_names(narrative["cause"]) - {root["node"], root["daemon"], *root["resources"]}
            cause = Cause(root["code"], root["variant"], root["node"], category, narrative["is_established"], names)
        commands = (command for step in account["plan"] for command in COMMAND.findall(step["text"]))
        began = _read_time(incident["began"], 0.0)
        answers.append(
            Answer(began, _read_time(incident["ended"], began), cause, frozenset(map(name_command, commands)))
        )
    return answers


def _overlap(first, second):
    return first.began - PRECISION_S <= second.ended and second.began - PRECISION_S <= first.ended


def _compare_causes(originals, conversions):
    for original in originals:
        causes = [answer.cause for answer in conversions if _overlap(answer, original)]
        if original.cause and original.cause not in causes:
            yield Difference("cause", is_weaker=True, detail=f"lost: {original.cause}")
    for conversion in conversions:
        causes = [answer.cause for answer in originals if answer.cause and _overlap(answer, conversion)]
        if conversion.cause and not any(_is_part_of(conversion.cause, cause) for cause in causes):
            yield Difference("cause", is_weaker=False, detail=f"new: {conversion.cause}")


def _is_part_of(cause, original):
    """Return whether a cause claims nothing that the original does not claim."""
    is_same_failure = (cause.code, cause.node) == (original.code, original.node)
    is_same_statement = bool(cause.names) and cause._replace(code=original.code, variant=original.variant) == original
    if not (is_same_failure or is_same_statement):
        return False
    return not cause.is_established or (original.is_established and cause.names <= original.names)


def _compare_steps(originals, conversions):
    was, now = ({step for answer in answers for step in answer.steps} for answers in (originals, conversions))
    if was - now:
        yield Difference("steps", is_weaker=True, detail=f"lost: {sorted(was - now)}")
    if now - was:
        yield Difference("steps", is_weaker=False, detail=f"new: {sorted(now - was)}")


def _is_near(first, second, tolerance_s):
    if first is None or second is None:
        return first is second
    return abs(_read_time(first) - _read_time(second)) <= tolerance_s


def _is_same_outage(first, second):
    is_same_period = all(_is_near(first[key], second[key], PRECISION_S) for key in ("down", "up"))
    return first["service"] == second["service"] and is_same_period


def _is_less_precise(outage, original):
    """Return whether an outage is the original one as far as Pacemaker's own messages date it.

    pcmklog reports a range for the beginning only if a stop may have taken `SLOW_STOP_S` to reach the service.
    """
    tolerance_s = SLOW_STOP_S + PRECISION_S
    earliest = _read_time(outage["down_earliest"], -inf) - PRECISION_S
    latest = _read_time(outage["down_latest"], inf) + tolerance_s
    has_same_end = _is_near(outage["up"], original["up"], tolerance_s)
    began = _read_time(original["down"])
    is_in_range = began is not None and earliest <= began <= latest
    return outage["service"] == original["service"] and has_same_end and is_in_range


def _describe_outage(outage):
    return f"{outage['service']} from {outage['down']} to {outage['up']}"


def _compare_outages(originals, conversions):
    for original in originals:
        if not any(_is_same_outage(outage, original) for outage in conversions):
            yield Difference("outages", is_weaker=True, detail=f"lost: {_describe_outage(original)}")
    for outage in conversions:
        if not any(_is_same_outage(outage, original) or _is_less_precise(outage, original) for original in originals):
            yield Difference("outages", is_weaker=False, detail=f"new: {_describe_outage(outage)}")


def compare_answers(original, conversion):
    """Return the differences between the report of a recording and the report of its conversion."""
    was, now = read_answers(original), read_answers(conversion)
    return [
        *_compare_causes(was, now),
        *_compare_outages(original["impact"], conversion["impact"]),
        *_compare_steps(was, now),
    ]
