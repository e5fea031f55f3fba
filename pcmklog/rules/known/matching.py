"""Find the known problems that fit some lines.

A symptom makes a problem a candidate.  It is confirmed only by a second piece of evidence: another line, an agent or a
setting.  A release can only speak against it, because distributions backport fixes.
"""

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache
from typing import NamedTuple, Protocol

from pcmklog.model import Line
from pcmklog.parsers.daemons import get_family
from pcmklog.rules.known.speakers import ANY_AGENT, FAILED_ACTION, name_speaker
from pcmklog.rules.known.table import Condition, Problem, Releases, Symptom, select_problems
from pcmklog.rules.known.wording import fold_text, search_wording

Proof = int | Line
ROUTINE_LEVELS = ("notice", "info", "debug", "trace")
MAX_TRIED = 50  # lines with the anchor of one symptom


class Record(NamedTuple):
    """A line as it is searched: its text, with or without a header, and what is known about it."""

    text: str
    proof: Proof
    program: str = ""
    node: str | None = None
    ts: float | None = None
    level: str = ""
    speaker: str = ""  # the agent whose output it is, by the lines before it

    @property
    def may_report_trouble(self) -> bool:
        """Whether it is a warning or worse, or has no level, like the output of a command."""
        return self.level not in ROUTINE_LEVELS


class Observed(NamedTuple):
    """Whether a condition holds in a bundle, and the line that shows it."""

    holds: bool
    proof: Proof | None = None


class ReleaseCheck(NamedTuple):
    """What a bundle shows of the affected releases: that it has none, or the `release` of one that it has."""

    is_excluded: bool = False
    release: str = ""


class Setup(Protocol):
    """What a bundle shows beside its lines."""

    def check_releases(self, releases: Releases, node: str | None, ts: float | None) -> ReleaseCheck:
        """Compare the release of a node, or those of all nodes, with the affected ones."""

    def observe(self, condition: Condition) -> Observed | None:
        """Return whether an agent is used or a setting has a value; None if the bundle does not tell."""


class NoSetup:
    """The setup of lines that come without a bundle."""

    def check_releases(self, releases: Releases, node: str | None, ts: float | None) -> ReleaseCheck:  # noqa: ARG002
        """Return that no release is known."""
        return ReleaseCheck()

    def observe(self, condition: Condition) -> Observed | None:  # noqa: ARG002
        """Return that nothing is known."""
        return None


class Match(NamedTuple):
    """A problem with the lines that have its symptoms, and the `fields` of the first.

    `confirmation` is the second piece of evidence, and `release` an affected one that the bundle states.
    """

    problem: Problem
    records: tuple[Record, ...]
    fields: tuple[tuple[str, str], ...] = ()
    confirmation: Observed | None = None
    release: str = ""

    @property
    def is_harmless(self) -> bool:
        """Whether the problem needs no action."""
        return self.problem.kind == "harmless"


def match_problems(
    records: Sequence[Record],
    setup: Setup,
    read_nearby: Callable[[Record], Sequence[Record]] | None = None,
    problems: Iterable[Problem] | None = None,
) -> list[Match]:
    """Return the problems that fit these lines, the most likely first.

    `read_nearby` gives the lines around a symptom, in which conditions are sought; by default these are `records`.
    """
    folded = [fold_text(record.text) for record in records]
    whole, nearby = "\n".join(folded), cache(read_nearby or (lambda _: records))
    matches = []
    for problem in select_problems(whole) if problems is None else problems:
        symptoms = [one for one in problem.symptoms if one.anchor in whole]
        found = {record: fields for one in symptoms for record, fields in _search(one, records, folded)}
        if found and (match := _judge(problem, found, setup, nearby)):
            matches.append(match)
    return sorted(_drop_rivals(matches), key=_rank)


def _search(
    symptom: Symptom, records: Sequence[Record], folded: Iterable[str]
) -> Iterator[tuple[Record, dict[str, str]]]:
    for record in [one for one, text in zip(records, folded, strict=True) if symptom.anchor in text][:MAX_TRIED]:
        if _is_from(record, symptom.programs) and (fields := search_wording(symptom.text, record.text)) is not None:
            yield record, fields


def _is_from(record: Record, programs: Sequence[str]) -> bool:
    """Return whether one of the programs wrote a line, or is named in it as a daemon that relays it does."""
    if not programs:
        return True
    speaker = record.speaker or name_speaker(record.text)
    if speaker == ANY_AGENT and FAILED_ACTION.search(record.text):  # a failed action does not name its agent
        return not all(map(get_family, programs))
    is_agent = speaker or "(" in record.program
    text = f"{record.program} {speaker} {ANY_AGENT if is_agent else ''} {record.text}"
    return any(re.search(rf"(?<![\w-]){re.escape(name)}(?![\w-])", text) for name in programs)


def _judge(
    problem: Problem, found: dict[Record, dict[str, str]], setup: Setup, nearby: Callable[[Record], Sequence[Record]]
) -> Match | None:
    """Return the match of a problem whose symptoms were found, unless the bundle speaks against it."""
    first = next(iter(found))
    release = setup.check_releases(problem.releases, first.node, first.ts) if problem.releases else ReleaseCheck()
    if release.is_excluded or (problem.releases and problem.releases.only_if_known and not release.release):
        return None

    def observe(condition: Condition) -> Observed | None:
        if condition.line is None:
            return setup.observe(condition)
        is_symptom = any(one.anchor == condition.line.anchor for one in problem.symptoms)
        lines = [one for one in nearby(first) if not (is_symptom and one.proof == first.proof)]
        hit = next(_search(condition.line, lines, (fold_text(one.text) for one in lines)), None)
        return Observed(hit is not None, hit[0].proof if hit else None)

    is_unmet = any(seen and not seen.holds for seen in map(observe, problem.requires))
    if is_unmet or any(seen and seen.holds for seen in map(observe, problem.rule_out)):
        return None
    confirmation = next((seen for seen in map(observe, problem.confirm) if seen and seen.holds), None)
    confirmation = confirmation or (Observed(holds=True) if problem.is_stated else None)
    return Match(problem, tuple(found), tuple(found[first].items()), confirmation, release.release)


def _drop_rivals(matches: Sequence[Match]) -> list[Match]:
    """Leave out the unconfirmed causes of lines that have a confirmed one."""
    settled = {record for one in matches if one.confirmation for record in one.records}
    return [one for one in matches if one.confirmation or not settled.issuperset(one.records)]


def _rank(match: Match) -> tuple[bool, bool, int, bool]:
    return not match.confirmation, not match.release, match.problem.rank, match.problem.kind == "bug"


def is_harmless(matches: Sequence[Match]) -> bool:
    """Return whether the problems that fit one line are all harmless; one that is not leaves it open."""
    return bool(matches) and all(one.is_harmless for one in matches)
