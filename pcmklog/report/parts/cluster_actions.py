"""What the cluster did, in the words of all views: fencing, invariants and upstream's questions as rows."""

from typing import NamedTuple

from pcmklog.report import facts, wording
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row
from pcmklog.words import listing

STATUS = {"violated": "violated", "holds": "OK", "not checkable": "cannot be checked"}
STEPS = (
    ("loss noticed by the other nodes", "loss not noticed by the other nodes"),
    ("recovery calculated", "no recovery calculated"),
    ("fencing scheduled", "fencing not scheduled"),
    ("fencing attempted", "fencing not attempted"),
    ("fencing succeeded", "fencing failed"),
)
"""What `yes` and `no` mean as answers about a node that was lost, behind the first question."""
ASKED = ("Loss noticed", "Recovery calculated", "Fencing scheduled", "Fencing attempted", "Fencing succeeded")
"""The questions about a node that was lost or fenced, behind the first, as heads of columns."""


class InvariantCheck(NamedTuple):
    """The result of checking an invariant: its sentence, status, what was compared or is missing, and breaches."""

    sentence: str
    status: str
    what: str
    breaches: tuple[Row, ...]


def list_invariant_checks(report: Report) -> list[InvariantCheck]:
    """Return the invariants, the violated ones first."""
    found = [
        InvariantCheck(
            str(row.get("sentence") or ""),
            STATUS.get(str(row.get("status")), wording.UNKNOWN),
            str(row.get("what") or row.get("lacks") or ""),
            tuple(row.get("breaches") or ()),
        )
        for row in facts.get_rows(report, "invariants")
    ]
    return sorted(found, key=lambda check: check.status != STATUS["violated"])


def summarize_invariants(report: Report) -> str:
    """Count the invariants by status in one line; return "" for a report that has none."""
    found = [str(row.get("status")) for row in facts.get_rows(report, "invariants")]
    return ", ".join(f"{found.count(status)} {word}" for status, word in STATUS.items() if status in found)


def describe_fencing(row: Row) -> str:
    """Describe a fencing operation: its target, requester, device and outcome."""
    asker = " on ".join(str(row[key]) for key in ("client", "origin") if row.get(key)) or "an unknown client"
    action = f" ({row['action']})" if row.get("action") else ""
    text = f"{row.get('target')}{action}: requested by {asker}"
    if row.get("reason"):
        text += f", because {str(row['reason']).removeprefix('because ')}"
    if row.get("device") or row.get("executor"):
        text += "; " + " by ".join(str(row[key]) for key in ("device", "executor") if row.get(key))
    took = f" after {wording.format_exact_duration(row['seconds'])}" if row.get("seconds") is not None else ""
    said = f" ({row['said']})" if row.get("said") else ""
    back = f"; back at {wording.format_timestamp(row['returned'], row.get('ended'))}" if row.get("returned") else ""
    return f"{text}; {row.get('outcome')}{took}{said}{back}"


def select_node_cases(cases: list[Row]) -> list[Row]:
    """Return the cases about a lost node, whose answers fit the columns in `ASKED`."""
    return [case for case in cases if _of_node(case)]


def select_resource_cases(cases: list[Row]) -> list[Row]:
    """Return the cases about a failed resource."""
    return [case for case in cases if not _of_node(case)]


def _of_node(case: Row) -> bool:
    return case.get("kind") == "node" and len(case.get("answers") or ()) == len(STEPS) + 1


def summarize_case(case: Row) -> str:
    """Summarize in one line how the cluster handled a lost node or a failed resource."""
    answers = list(case.get("answers") or ())
    if not _of_node(case):
        last = answers[-1] if answers else {}
        return f"{case.get('title')}. {last.get('text') or ''}"
    verdicts = [str(answer.get("verdict")) for answer in answers[1:]]
    *_, scheduled, attempted, succeeded = verdicts
    implied = {4} if attempted != "yes" else {3} if succeeded != "unknown" else set()
    implied |= {3} if (scheduled, attempted) == ("no", "no") else set()
    said = [
        words[verdict == "no"]
        for at, (words, verdict) in enumerate(zip(STEPS, verdicts, strict=True))
        if verdict != "unknown" and at not in implied
    ]
    open_ = [
        str(answer.get("indirect"))
        for at, (answer, verdict) in enumerate(zip(answers[1:], verdicts, strict=True))
        if verdict == "unknown" and at not in implied
    ]
    return f"{case.get('title')}: {', '.join([*said, *([f'not known {listing(open_)}'] if open_ else [])])}"
