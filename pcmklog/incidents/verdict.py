"""The verdict: what happened and what it did to the services, what began it, what to do next, and what is not known."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from pcmklog.incidents.downtime import describe_outages, describe_returns
from pcmklog.incidents.grouping import Incident, incidents
from pcmklog.incidents.impact import happened, impact_of, phrase
from pcmklog.incidents.open_lines import OpenLine
from pcmklog.model import UNREAD_CIB, Finding
from pcmklog.rules.advice.next_step import first_safe_step
from pcmklog.rules.engine import causes
from pcmklog.words import NOBODY, clock, day, full_stop, listing

Section = Mapping[str, Any]
EFFECTS = 4  # consequences that are named; the rest is counted
OTHERS = 2  # further incidents that are named
UNKNOWNS = 4
REMARKS = 2
CASES = 2  # of one open question that are named
NODES = 3  # that are named in a title
LOCAL = re.compile(r"`(?:journalctl|dmesg|last|ps|free|ip|fuser|coredumpctl|systemctl|corosync-cfgtool|multipath) ")
"""A command that shows what is so on the node where it runs."""
OPEN = {
    "When did the node last log anything?": "when the node last logged anything",
    "Did the other nodes notice the loss?": "whether the other nodes noticed the loss",
    "Was recovery calculated?": "whether recovery was calculated",
    "Was fencing scheduled?": "whether fencing was scheduled",
    "Was fencing attempted?": "whether fencing was attempted",
    "Did fencing succeed?": "whether fencing succeeded",
    "What was the result?": "the result",
    "What did the agent print?": "what the agent printed",
    "What did the cluster do, and was the resource recovered?": "what the cluster did",
}


@dataclass(frozen=True)
class Verdict:
    """What happened in words, the ids of the root causes, the most likely first, and what the last sentences say."""

    summary: str
    root_causes: tuple[str, ...] = ()
    next_step: str = ""
    unknown: tuple[str, ...] = ()
    sentences: tuple[str, ...] = ()  # of the summary: what happened, without the next step and what is not known


def verdict(  # noqa: PLR0913 - all that it is about
    findings: Sequence[Finding],
    told: Section | None = None,
    known: Sequence[Incident] | None = None,
    unexplained: Sequence[OpenLine] = (),
    *,
    seen: bool = True,
    logs: bool = True,
    diagnosed: Sequence[str] = (),
) -> Verdict:
    """The ranked roots and the words; `told` is what `sections` gives, `known` the incidents if they were made.

    `unexplained` are errors that no finding has: beside them nobody is told that there are no faults.
    `seen` tells whether there is any node, `logs` whether there are log lines beside status output and configuration.
    `diagnosed` are sentences on the cause of the first incident.
    """
    found = incidents(findings) if known is None else known
    by_id = {finding.id: finding for finding in findings}
    roots = causes.roots(findings)
    unknown = tuple(_unknown(findings, told or {}))
    if not roots:
        nothing = "No faults found." if seen or not logs else "There are no cluster logs in it."
        remarks = [] if logs else [finding.title for finding in findings[:REMARKS]]  # what a command answered
        words = [*_unexplained(unexplained)] or remarks or [nothing, *_invariants(told or {})]
        return Verdict(" ".join([*words, *_not_known(unknown)]), (), "", unknown, tuple(words))
    if found:
        first = by_id[found[0].root]
        words = [*account(found[0], by_id, diagnosed), *_others(found, by_id)]
    else:
        first = roots[0]
        words = [f"{_when(first)}{full_stop(first.title)}"]
    step = next_step(urgent(by_id[found[0].headline], first) if found else first)
    return Verdict(summarize(words, step, unknown), tuple(root.id for root in roots), step, unknown, tuple(words))


def summarize(sentences: Sequence[str], step: str, unknown: Sequence[str]) -> str:
    """Return what happened, the next step and what is not known as one paragraph."""
    return " ".join([*sentences, *([f"Next: {' '.join(step.split())}"] if step else []), *_not_known(unknown)])


def urgent(headline: Finding, root: Finding) -> Finding:
    """What to deal with first: the root, unless all recovery waits for a fencing that failed.

    Where a wrong setting led to that fencing, a device that works would only reset the node again and again.
    """
    blocked = impact_of(headline.code).blocks_recovery and headline.severity == "critical"  # else a success heads it
    return headline if blocked and not (headline.caused_by and causes.is_setting(root)) else root


def next_step(finding: Finding) -> str:
    """What to do first about a finding, and on which node where the command is for one."""
    step, node = first_safe_step(finding.advice), finding.node
    if (
        not node
        or node == NOBODY
        or not LOCAL.search(step)
        or node in step
        or re.search(r"\sOn [^:`]+:", step)  # the table of commands has named the place
        or re.search(r"\b(?:nodes?|ends|host)\b", step)
    ):
        return step
    return f"On {node}, {step[:1].lower() if step[1:2].islower() else step[:1]}{step[1:]}"


def _unexplained(lines: Sequence[OpenLine]) -> Iterator[str]:
    """Errors without a finding, the gravest in its own words."""
    if lines:
        count, first = sum(line.often for line in lines), lines[0]
        errors = "1 error in the logs was" if count == 1 else f"{count:,} errors in the logs were"
        where = f" on {listing(first.nodes)}" if first.nodes else ""
        yield f"No known fault was found, but {errors} not recognised."
        yield f"{first.daemon}{where} at {clock(first.at)}: {full_stop(first.text)}"


def account(
    incident: Incident, by_id: Mapping[str, Finding], diagnosed: Sequence[str] = (), *, followed: bool = True
) -> Iterator[str]:
    """What happened, what was down and for how long, what began it, what else `followed`, and who came back.

    `diagnosed` are sentences on its cause, beyond the finding that began it.
    """
    headline, root = by_id[incident.headline], by_id[incident.root]
    alike = _alike(headline, [by_id[name] for name in incident.findings])
    where = listing(each.node or "" for each in alike) if len(alike) <= NODES else f"{len(alike)} nodes"
    title = headline.title.replace(headline.node or "", where, 1) if len(alike) > 1 else headline.title
    yield f"{_when(headline)}{full_stop(title)}"
    yield from describe_outages(incident.outages)
    led = root is not headline and root in causes.ancestors(headline, by_id)
    if led or diagnosed:
        yield " ".join(["Cause:", *([full_stop(root.title)] if led else []), *diagnosed])
    if root is not headline and not led:
        yield f"Around the same time: {full_stop(root.title)}"
    if followed:
        yield from _followed([each for each in map(by_id.__getitem__, incident.findings) if each not in (root, *alike)])
    yield from describe_returns(incident.absences)


def _alike(finding: Finding, others: Sequence[Finding]) -> list[Finding]:
    """The finding, and those that tell the same of other nodes at the same time, if one sentence can name them all."""
    happened = finding.title.removeprefix(finding.node or "")
    if happened == finding.title or happened.startswith((" is ", " was ", " has ", "'s ")):
        return [finding]
    return [each for each in others if each.node and each.title == each.node + happened]


def _when(finding: Finding) -> str:
    """The date, for titles have the time of day only."""
    return f"{day(finding.at)}: " if finding.at is not None else ""


def _invariants(told: Section) -> Iterator[str]:
    found = [row["status"] for row in told.get("invariants") or ()]
    if found.count("holds"):
        checks = f"{found.count('holds')} of {len(found)} consistency checks"
        yield f"{checks} across all nodes (membership, DC, fencing, quorum, resources) were possible, and all passed."


def _followed(below: Sequence[Finding]) -> Iterator[str]:
    """The other consequences, the gravest for the service first."""
    if said := _phrases(below):
        yield f"This also happened: {said}."


def _phrases(below: Sequence[Finding]) -> str:
    """One phrase for each code: those that matter most for the service, in order of time; the rest is counted."""
    by_code: dict[str, list[Finding]] = {}
    for finding in below:
        if finding.severity != "info":
            by_code.setdefault(finding.code, []).append(finding)
    ranked = sorted(by_code, key=lambda code: impact_of(code).rank)
    named = sorted(ranked[:EFFECTS], key=lambda code: (happened(by_code[code][0]) is None, happened(by_code[code][0])))
    said = [phrase(by_code[code]) for code in named]
    left = sum(len(by_code[code]) for code in ranked[EFFECTS:])
    return listing([*said, *([f"{left} more {'finding' if left == 1 else 'findings'}"] if left else [])])


def _others(found: Sequence[Incident], by_id: Mapping[str, Finding]) -> Iterator[str]:
    """The other incidents that were grave, in a phrase each."""
    others = [by_id[incident.headline] for incident in found[1:] if incident.severity in ("critical", "error")]
    if others:
        named = "; ".join(_short(finding) for finding in others[:OTHERS])
        more = f"; and {len(others) - OTHERS} more" if len(others) > OTHERS else ""
        yield f"Separately: {named}{more}."


def _short(finding: Finding) -> str:
    """The title without what comes after its first colon, which is detail."""
    return re.split(r": |; ", finding.title.rstrip("."), maxsplit=1)[0]


def _unknown(findings: Sequence[Finding], told: Section) -> Iterator[str]:
    """What the bundle lacks for a whole account."""
    for finding in findings:
        if causes.is_about_bundle(finding):
            yield _short(finding)
    for note in told.get("unread") or ():
        if note["code"] == UNREAD_CIB:
            yield f"what the CIB in {note['path']} says, because it could not be read"
    cases: dict[str, list[str]] = {}
    for case in told.get("questions") or ():
        # An answer with lines is known as far as the logs go: that they end before the recovery is no open question.
        open_ = (row for row in case["answers"] if row["verdict"] == "unknown" and not row.get("evidence"))
        lacking = [OPEN.get(row["question"], row["question"]) for row in open_]
        if lacking:
            cases.setdefault(listing(lacking), []).append(case["title"])
    for asked, titles in cases.items():
        more = f"; and {len(titles) - CASES} more" if len(titles) > CASES else ""
        yield f"{asked} ({'; '.join(titles[:CASES])}{more})"


def _not_known(unknown: Sequence[str]) -> Iterator[str]:
    if unknown:
        more = f"; and {len(unknown) - UNKNOWNS} more" if len(unknown) > UNKNOWNS else ""
        yield f"Not known: {'; '.join(unknown[:UNKNOWNS])}{more}."
