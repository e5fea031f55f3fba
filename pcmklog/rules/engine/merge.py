"""Merge candidates into the findings that report the same, compared by code, node, resources and time."""

from bisect import bisect_left, bisect_right, insort
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import require_time
from pcmklog.common.windows import ZONE_STEP_S
from pcmklog.database.near import TimeIndex
from pcmklog.ingest.identity.host_keys import is_same_host
from pcmklog.model import GRAVE, Event, Finding, Line
from pcmklog.rules.engine.candidates import Candidate, Origin
from pcmklog.rules.engine.causes import is_fault
from pcmklog.rules.engine.patterns import ERROR_LEVELS, UNRECOGNISED
from pcmklog.rules.engine.tables import LineEntry
from pcmklog.store import Store

SAME_FINDING_IN_ZONE_S = 5.0  # by which two findings of one fault differ, apart from a time zone
MAX_INDEXED_FINDING_S = 3600.0  # findings that last longer are not indexed by time
REPEAT_BEFORE_S, REPEAT_AFTER_S = 5.0, 30.0  # around the beginning of a finding
MAX_EVIDENCE = 5  # reports show few lines, and repeated errors must not take the place of better ones
GUEST = compile_lazily(r"^(?:(?:vm|ct):|guest )(?=\d+$)")
DECORATION = compile_lazily(
    r"^service:|(?:-clone|-master)?(?::\d+)?$"
)  # rgmanager's prefix, clones and their instances


class AcceptedFindings:
    """The candidates that were accepted so far, indexed by time."""

    def __init__(self, store: Store) -> None:
        self._store = store
        self.candidates: list[Candidate] = []
        self.evidence: set[int | Line] = set()
        self._short: list[Candidate] = []
        self._long_or_undated: list[Candidate] = []

    def add(self, candidate: Candidate) -> None:
        """Accept a candidate."""
        self.candidates.append(candidate)
        self.evidence.update(candidate.finding.evidence)
        at, until = candidate.finding.at, candidate.finding.until
        if at is None or (until or at) - at > MAX_INDEXED_FINDING_S:
            self._long_or_undated.append(candidate)
        else:
            insort(self._short, candidate, key=_begin)

    def find_original(self, candidate: Candidate) -> Finding | None:
        """Return an accepted finding of which the candidate is a duplicate, if there is one."""
        others = (other.finding for other in self._near(candidate) if is_duplicate(candidate, other))
        if not candidate.merge.same_resources:
            return next(others, None)
        parents = {row.resource: row.parent for row in self._store.table("service") if row.parent}
        missing = {*candidate.finding.resources}
        for other in others if missing else ():
            missing = {
                name for name in missing if not any(is_same_resource(name, own, parents) for own in other.resources)
            }
            if not missing:
                return other
        return None

    def _near(self, candidate: Candidate) -> Sequence[Candidate]:
        at, rule = candidate.finding.at, candidate.merge
        if at is None or rule.any_zone or rule.once:
            return self.candidates
        first = bisect_left(self._short, at - rule.after_s - MAX_INDEXED_FINDING_S, key=_begin)
        return [*self._short[first : bisect_right(self._short, at + rule.before_s, key=_begin)], *self._long_or_undated]


def _begin(candidate: Candidate) -> float:
    return require_time(candidate.finding.at)


def is_duplicate(candidate: Candidate, accepted: Candidate) -> bool:
    """Return whether an accepted finding covers a candidate by code, node and time; resources are compared apart."""
    return (
        _supersedes(accepted, candidate)
        and _has_node(accepted.finding, candidate)
        and _overlaps(accepted.finding, candidate)
    )


def _supersedes(accepted: Candidate, candidate: Candidate) -> bool:
    other, rule = accepted.finding, candidate.merge
    if other.is_only_quoted and not candidate.finding.is_only_quoted:
        return False
    if other.code.startswith((candidate.finding.code, *rule.superseded_by)):
        return True
    if rule.by_any == "error":
        return accepted.origin is Origin.RULE and other.severity in GRAVE
    return rule.by_any == "fault" and is_fault(other)


def _has_node(other: Finding, candidate: Candidate) -> bool:
    node, nodes = candidate.finding.node, (other.node, *other.nodes)
    if candidate.origin is Origin.STATUS:  # it may name no node, or spell one with its domain
        if candidate.merge.same_resources and other.code == candidate.finding.code and not any(nodes):
            return True  # the same fault of these resources, said of the whole cluster
        return node is None or any(is_same_host(node, name) for name in nodes if name)
    return candidate.merge.any_node or candidate.merge.by_any == "fault" or other.node is None or node in nodes


def _overlaps(other: Finding, candidate: Candidate) -> bool:
    at, rule = candidate.finding.at, candidate.merge
    if other.at is None or at is None:
        return True
    if rule.once and (other.code, other.severity) == (candidate.finding.code, "info"):
        return True
    if (
        rule.any_zone
        and abs((other.at - at + ZONE_STEP_S / 2) % ZONE_STEP_S - ZONE_STEP_S / 2) <= SAME_FINDING_IN_ZONE_S
    ):
        return True
    return other.at - rule.before_s <= at <= (other.until or other.at) + rule.after_s


def is_same_resource(one: str, other: str, parents: Mapping[str, str]) -> bool:
    """Return whether two names mean one resource, or one of them the group or clone of the other.

    >>> [is_same_resource("db", name, {"db": "ms_db"}) for name in ("db:1", "db-clone", "ms_db", "db2")]
    [True, True, True, False]
    >>> is_same_resource("vm:100", "guest 100", {}), is_same_resource("vm:100", "vm:101", {})
    (True, False)
    """
    one, other = (DECORATION.sub("", GUEST.sub("guest ", name)) for name in (one, other))
    return other in (one, parents.get(one)) or parents.get(other) == one


def attach_repeated_errors(
    store: Store, findings: Sequence[Finding], entries: Sequence[LineEntry]
) -> Iterator[Finding]:
    """Add to each finding the errors of its node and time that state it once more: they are not unexplained."""
    used = {proof for finding in findings for proof in finding.evidence}
    errors = {
        code: TimeIndex(event for event in _known_errors(store, code, entries) if event.id not in used)
        for code in {finding.code for finding in findings if _has_room(finding)}
    }
    for finding in findings:
        by_text: dict[str, int] = {}
        if finding.at is not None and finding.node and _has_room(finding):
            since, until = finding.at - REPEAT_BEFORE_S, finding.at + REPEAT_AFTER_S
            for event in errors[finding.code].between([finding.node], since, until):
                by_text.setdefault(event.text, event.id)
        yield replace(finding, evidence=(*finding.evidence, *by_text.values())[:MAX_EVIDENCE]) if by_text else finding


def _has_room(finding: Finding) -> bool:
    return finding.severity != "info" and not finding.is_only_quoted and len(finding.evidence) < MAX_EVIDENCE


def _known_errors(store: Store, code: str, entries: Sequence[LineEntry]) -> Iterator[Event]:
    """Yield the errors of the catalogue that a line entry of this code matches, about the node that logged them."""
    own = [entry for entry in entries if entry.code == code and not (entry.node_field or entry.witness)]
    own = [entry for entry in own if not entry.only_quotes]
    kinds = sorted({kind for entry in own for kind in entry.pattern.kinds} - {UNRECOGNISED})
    for event in store.events(*kinds) if kinds else ():
        if event.level in ERROR_LEVELS and any(entry.match(event) is not None for entry in own):
            yield event
