"""What the rules find in their own samples; each sample is read once for all tests."""

from typing import NamedTuple

from pcmklog import analyze, pipeline
from pcmklog.rule import rules
from pcmklog.rules.engine.causes import says_why
from pcmklog.store import Store
from tests.support.consistency import require_consistent
from tests.support.paths import RULE_SAMPLES
from tests.support.row_invariants import require_entries
from tests.support.selection import WANTS_ALL
from tests.support.shared import shared
from tests.support.step_tables import require_marked_tables

RULES = {rule.code: rule for rule in rules()}


class Outcome(NamedTuple):
    """What a rule finds in a sample: how many lines prove each finding, and which kinds of events are in the sample.

    A faulty sample also has its `report`, and `alone`, which is what the rule finds when no other runs.
    `undeclared_reasons` are the titles of any rule that say "because" although their finding declares no reason.
    """

    proofs: tuple[int, ...]
    kinds: frozenset[str]
    severities: set[str]
    by_function: bool
    alone: list | None
    report: dict | None
    advice: str
    undeclared_reasons: list[str]


def load_sample(code, sample):
    """Return a store with the tables that rules read."""
    analyze.load([RULE_SAMPLES / code / sample], store := Store(), jobs=1)
    return store


def find_alone(store, code):
    """Apply only this rule; return its findings with their evidence."""
    return [(finding, store.evidences(finding.evidence)) for finding in analyze.find(store, [RULES[code]])]


@shared
def examine_sample(code, sample):
    """Apply all rules to a sample of one of them."""
    report = None
    if sample.startswith("bad"):
        done = require_marked_tables(
            require_entries(pipeline.examine([RULE_SAMPLES / code / sample], jobs=1, with_tables=WANTS_ALL))
        )
        store, findings, report = done.store, done.findings, require_consistent(analyze.build_report(done, page=False))
    else:
        store = load_sample(code, sample)
        findings = analyze.find(store, [*RULES.values()])
    found = [one for one in findings if one.code == code]
    assert store.rows("from note where text like 'It failed%'") == []
    proofs = tuple(sum(len(store.evidence(proof, f.node)) for proof in f.evidence) for f in found)
    kinds = frozenset(row.kind for row in store.rows("select distinct kind from event"))
    alone = find_alone(store, code) if sample == "bad" else None
    advice = "\n".join(finding.advice for finding in found)
    severities = {one.severity for one in found}
    undeclared = [one.title for one in findings if " because " in one.title and not says_why(one)]
    return Outcome(proofs, kinds, severities, any(RULES[code].findings(store)), alone, report, advice, undeclared)
