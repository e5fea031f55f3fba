"""What the rules find in their own samples; each sample is read once for all tests."""

from typing import NamedTuple

from pcmklog import analyze
from pcmklog.rule import rules
from pcmklog.store import Store
from tests.support.paths import RULE_SAMPLES
from tests.support.shared import shared

RULES = {rule.code: rule for rule in rules()}


class Outcome(NamedTuple):
    """What a rule finds in a sample: how many lines prove each finding, and which kinds of events are in the sample.

    `alone` is what it finds in the sample `bad` when no other rule runs.
    """

    proofs: tuple[int, ...]
    kinds: frozenset[str]
    severities: set[str]
    by_function: bool
    alone: list | None


def find_alone(code):
    """Apply only this rule to its sample `bad`; return the store, and the findings with their evidence."""
    done = analyze.examine([RULE_SAMPLES / code / "bad"], jobs=1, select=[code])
    return done.store, [(finding, done.store.evidences(finding.evidence)) for finding in done.findings]


@shared
def examine_sample(code, sample):
    """Apply all rules to a sample of one of them."""
    if sample == "bad":
        store, alone = find_alone(code)
    else:
        store, alone = Store(), None
        analyze.load([RULE_SAMPLES / code / sample], store)
    found = [one for one in analyze.find(store, [*RULES.values()]) if one.code == code]
    assert store.rows("from note where text like 'It failed%'") == []
    proofs = tuple(sum(len(store.evidence(proof, f.node)) for proof in f.evidence) for f in found)
    kinds = frozenset(row.kind for row in store.rows("select distinct kind from event"))
    return Outcome(proofs, kinds, {one.severity for one in found}, any(RULES[code].find(store)), alone)
