"""Score the findings of each case by their codes: recall, proof and precision.

The keys of expect.json:
  "bundle"        a file, or a list of files
  "expect"        the findings that must be reported, each with
                    "code"   one code, or a list of which any will do
                    "node"   its node, if that matters
                    "at"     its time on the true clock in seconds since 1970, to "within_s" (5)
                    "lines"  [[end of a path, line number], ...]: with one of them as evidence it is proved
  "allow"         findings that are true as well, but not demanded: "MEM407", or "ORD101@pcmk-2" for one node
  "forbid"        findings that are a mistake, in the same form
  "root_cause"    codes of which one must be the first root cause
  "stack"         {node: stack}
  "offset_s"      {node: how far its clock is ahead} of the node "reference", else of the first node not listed
  "parsed_lines"  at least so many lines are recognised
  "hosts"         these nodes are named

A finding of warning or above that is neither expected nor allowed is unlisted.  A case with an "answer" that
expects and allows nothing has no labelled codes, and counts for no precision; if it is "healthy", such a finding is
still wrong.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from tools.score.cases import Json, as_list, parse_time

WARNING_OR_ABOVE = frozenset({"critical", "error", "warning"})
SLACK_S = 5.0
CLOCK_SLACK_S = 0.25


@dataclass(frozen=True)
class Judgement:
    """How a report compares with its truth. Findings are named `CODE@node`; `wrong` describes all other mistakes."""

    expected: int
    found: int = 0
    proved: int = 0
    unlisted: list[str] = field(default_factory=list)
    forbidden: list[str] = field(default_factory=list)
    missed: list[str] = field(default_factory=list)
    wrong: list[str] = field(default_factory=list)

    def list_remarks(self) -> list[str]:
        """Return a remark for each kind of mistake that was made."""
        kinds = {"missed": self.missed, "unlisted": self.unlisted, "forbidden": self.forbidden, "wrong": self.wrong}
        return [f"{kind}: {', '.join(names)}" for kind, names in kinds.items() if names]


def judge(truth: Json, report: Json) -> Judgement:
    """Compare a report with the truth of its bundle."""
    findings, expected = report["findings"], truth.get("expect", [])
    matches = [(wanted, [one for one in findings if is_match(wanted, one)]) for wanted in expected]
    listed = {code for wanted in expected for code in as_list(wanted["code"])}.union(truth.get("allow", []))
    forbidden = set(truth.get("forbid", []))
    alarms = [one for one in findings if one["severity"] in WARNING_OR_ABOVE]
    unlisted = sorted({name_finding(one) for one in alarms if not _is_among(one, listed)})
    is_labelled = bool(listed) or "answer" not in truth
    false_alarms = [f"{name} on a healthy cluster" for name in unlisted if not is_labelled and truth.get("healthy")]
    return Judgement(
        expected=len(expected),
        found=sum(bool(found) for _, found in matches),
        proved=sum(any(_is_proved(wanted, one) for one in found) for wanted, found in matches),
        unlisted=unlisted if is_labelled else [],
        forbidden=sorted({name_finding(one) for one in findings if _is_among(one, forbidden)}),
        missed=[name_finding(wanted) for wanted, found in matches if not found],
        wrong=[*_check_facts(truth, report), *false_alarms],
    )


def judge_refusal(truth: Json, reason: str) -> Judgement:
    """Judge a case that could not be analysed: everything is missed, and that is a mistake too."""
    expected = truth.get("expect", [])
    return Judgement(len(expected), missed=[*map(name_finding, expected)], wrong=[reason])


def is_match(wanted: Json, finding: Json) -> bool:
    """Return whether a finding is the expected one: its code, and its node and time where the truth names them."""
    if finding["code"] not in as_list(wanted["code"]):
        return False
    nodes = {drop_domain(name) for name in (finding.get("node"), *(finding.get("nodes") or ())) if name}
    if wanted.get("node") and drop_domain(wanted["node"]) not in nodes:
        return False
    if wanted.get("at") is None:
        return True
    if finding.get("at") is None:
        return False
    began, ended = parse_time(finding["at"]), parse_time(finding.get("until") or finding["at"])
    slack_s = wanted.get("within_s", SLACK_S)
    return bool(began - slack_s <= wanted["at"] <= ended + slack_s)


def name_finding(finding: Json) -> str:
    """Return `CODE@node`."""
    return f"{finding['code']}@{finding.get('node')}"


def drop_domain(name: str) -> str:
    """Return the name of a node without its domain; an IPv4 address stays whole."""
    return name if name.replace(".", "").isdigit() else name.partition(".")[0]


def format_case(case_name: str, judgement: Judgement, seconds: float) -> str:
    """Return the line of a case."""
    counts = f"found {judgement.found}/{judgement.expected} proved {judgement.proved}"
    return f"{case_name:44} {counts}  {seconds:6.2f} s  {'  '.join(judgement.list_remarks())}"


def sum_up(judgements: Sequence[Judgement]) -> dict[str, Any]:
    """Return the figures of many cases."""
    expected = sum(one.expected for one in judgements)
    found = sum(one.found for one in judgements)
    proved = sum(one.proved for one in judgements)
    unlisted = sum(len(one.unlisted) for one in judgements)
    forbidden = sum(len(one.forbidden) for one in judgements)
    return {
        "cases": len(judgements),
        "expected": expected,
        "found": found,
        "proved": proved,
        "unlisted": unlisted,
        "forbidden": forbidden,
        "wrong": sum(len(one.wrong) for one in judgements),
        "recall": round(found / expected, 3) if expected else None,
        "proof": round(proved / expected, 3) if expected else None,
        "precision": round(found / (found + unlisted + forbidden), 3) if found else 0.0,
        "clean": sum(not one.list_remarks() for one in judgements),
    }


def _is_among(finding: Json, names: set[str]) -> bool:
    return finding["code"] in names or name_finding(finding) in names


def _is_proved(wanted: Json, finding: Json) -> bool:
    places = wanted.get("lines") or []
    return not places or any(
        evidence["line"] == number and evidence["file"].endswith(suffix)
        for evidence in finding["evidence"]
        for suffix, number in places
    )


def _check_facts(truth: Json, report: Json) -> Iterator[str]:
    nodes = {drop_domain(node["name"]): node for node in report["nodes"]}
    for name, stack in (truth.get("stack") or {}).items():
        if (reported := nodes.get(drop_domain(name), {}).get("stack")) != stack:
            yield f"stack of {name}: {reported}, not {stack}"
    yield from _check_clocks(truth, nodes)
    parsed = report["bundle"].get("parsed")
    if (parsed or 0) < truth.get("parsed_lines", 0):
        yield f"parsed {parsed} lines, not {truth['parsed_lines']}"
    if unseen := sorted({drop_domain(name) for name in truth.get("hosts", [])} - set(nodes)):
        yield f"nodes not seen: {', '.join(unseen)}"
    if wanted := truth.get("root_cause"):
        first = next(iter(report["verdict"]["root_causes"]), None)
        code = next((one["code"] for one in report["findings"] if one["id"] == first), None)
        if code not in as_list(wanted):
            yield f"root cause: {code}, not {wanted}"


def _check_clocks(truth: Json, nodes: Mapping[str, Json]) -> Iterator[str]:
    wanted = {drop_domain(name): offset_s for name, offset_s in (truth.get("offset_s") or {}).items()}
    reported = {name: (node.get("clock") or {}).get("offset_s") for name, node in nodes.items()}
    base = drop_domain(truth.get("reference") or next((name for name in nodes if name not in wanted), ""))
    for name, offset_s in wanted.items():
        own_s, base_s = reported.get(name), reported.get(base)
        ahead_s = None if own_s is None or base_s is None else own_s - base_s
        if ahead_s is None or abs(ahead_s - offset_s + wanted.get(base, 0.0)) > CLOCK_SLACK_S:
            yield f"clock of {name} against {base or None}: {ahead_s}, not {offset_s}"
