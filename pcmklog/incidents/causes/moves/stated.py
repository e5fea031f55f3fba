"""Turn the `[[statement]]` entries of a rule's table into claims: some findings know their cause themselves."""

from collections.abc import Iterator
from functools import partial

from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Role, cite
from pcmklog.incidents.claims.observed import RuleStates
from pcmklog.model import Finding
from pcmklog.rules.engine.tables import find_table
from pcmklog.store import Store
from pcmklog.words import PLACEHOLDER, fill_placeholders


def list_stated(store: Store, finding: Finding, role: Role) -> Iterator[AnyClaim]:
    """Yield what a finding's rule says of it in a role, with the time and node of the line that proves it."""
    entries = [one for one in find_table(finding.code).statements if (one.variant, one.role) == (finding.variant, role)]
    numbers = [proof for proof in finding.evidence if isinstance(proof, int)]
    events = store.known(numbers) if entries else {}
    values = {"node": finding.node or "the node", **finding.extra}
    for entry in entries:
        text, because = fill_placeholders(entry.text, values), fill_placeholders(entry.because, values)
        named = tuple(values.get(name, "") for name in PLACEHOLDER.findall(entry.text))
        state = partial(RuleStates, role=role, text=text, because=because, named=named)
        if not entry.kinds and finding.evidence:
            yield state(**cite("inferred", finding.evidence[0], finding.at, finding.node))
        elif event := next((events[n] for n in numbers if n in events and events[n].kind in entry.kinds), None):
            yield state(**cite("inferred", event.id, event.ts, event.node))
