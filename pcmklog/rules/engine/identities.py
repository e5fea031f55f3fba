"""Find the ids and names by which two findings are known to be about the same thing."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Event, Finding, Line, Link
from pcmklog.store import Row, Store

Identities = frozenset[tuple[str, str]]
LEADING_PROOFS = 4  # the later evidence of a finding is often context
FAILED_THERE = compile_lazily(r"(\S+?)(?::\d+)? failed there")  # the scheduler's reason for fencing
BASES = {
    "fencing reason": "logged",
    "fencing id": "logged",
    "call id": "logged",
    "pid": "logged",
    "ring id": "logged",
    "transition": "logged",
    "line": "inferred",
    "resource": "inferred",
    "daemon": "inferred",
}
"""The kinds of identity, the strongest first.  An id that both have in their lines makes a link logged."""
REFERS_TO = {"fencing reason": "failure", "pid": "process"}
"""What a cause must have for these identities of an effect; for the others it is the same kind."""
SHORT_LIVED = ("call id", "transition")
"""These end with the recovery at the latest, and a daemon that starts again gives out the same numbers."""
BY_TIME = Link("inferred", "time window")


def add_identities(store: Store, findings: Sequence[Finding]) -> list[Finding]:
    """Return the findings with `ids` filled in from the identifiers in their leading evidence."""
    leading = [[proof for proof in one.evidence[:LEADING_PROOFS] if isinstance(proof, int)] for one in findings]
    events = store.known({proof for proofs in leading for proof in proofs})
    fencings = {event: row for row in store.table("fencing") for event in row.events or ()} if events else {}
    return [
        replace(finding, ids=frozenset(_read_ids([events[n] for n in proofs if n in events], fencings)))
        for finding, proofs in zip(findings, leading, strict=True)
    ]


def _read_ids(events: Sequence[Event], fencings: Mapping[int, Row]) -> Iterator[tuple[str, str]]:
    for event in events:
        fields = event.fields
        if ring := fields.get("ring") if event.kind.startswith(("totem.", "plugin.")) else None:
            yield "ring id", ring
        if call := fields.get("call"):
            yield "call id", f"{fields.get('node') or event.node} {call}"
        if transition := fields.get("transition"):
            yield "transition", f"{event.node} {transition}"
        if fencing := fencings.get(event.id):
            yield "fencing id", str(fencing.id)
            if reason := FAILED_THERE.match(fencing.reason or ""):
                yield "fencing reason", f"{fencing.target} {reason[1]}"


def list_identities(finding: Finding) -> Identities:
    """Return all that identifies what a finding is about, as pairs of a kind and a value."""
    resources = [name.partition(":")[0] if name.rpartition(":")[2].isdigit() else name for name in finding.resources]
    found = {*finding.ids, *(("resource", name) for name in resources)}
    found |= {("line", str(tuple(proof))) for proof in finding.evidence if isinstance(proof, Line)}
    if finding.node:
        found |= {("process", f"{finding.node} {pid}") for pid in (finding.pid, *finding.other_pids) if pid}
        found |= {("pid", f"{finding.node} {finding.pid}")} if finding.pid else set()
        found |= {("daemon", f"{finding.node} {finding.daemon}")} if finding.daemon else set()
        found |= {("failure", f"{finding.node} {name}") for name in resources if finding.operation}
    return frozenset(found)


def find_shared_kinds(cause: Identities, effect: Identities) -> list[str]:
    """Return the kinds of identity that tie an effect to a cause, the strongest first."""
    shared = {kind for kind, value in effect if (REFERS_TO.get(kind, kind), value) in cause}
    return [kind for kind in BASES if kind in shared]
