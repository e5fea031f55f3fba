"""List what the evidence of a finding shows, in the terms of damages.toml."""

from collections.abc import Iterator

from pcmklog.model import Line
from pcmklog.rules.advice.arguments import Arguments
from pcmklog.rules.advice.guard import IN_CIB
from pcmklog.state.placement.history import list_inputs
from pcmklog.state.status.status_facts import list_status_facts


def list_signs(arguments: Arguments) -> Iterator[str]:
    """Yield the kinds of the cited log lines, and then what the cited listings say."""
    yield from (f"event:{event.kind}" for event in arguments.events)
    if lines := {proof for proof in arguments.finding.evidence if isinstance(proof, Line)}:
        facts = list_status_facts(arguments.store)
        yield from (f"listed:{fact.subject}:{fact.state}" for fact in facts if fact.proof in lines)
        if not {line.source for line in lines}.isdisjoint(cib.source for cib in list_inputs(arguments.store)):
            yield IN_CIB
