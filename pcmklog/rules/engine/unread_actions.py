"""Report the entries under "Failed ... Actions" in status output that no parser understood.

The heading says that something failed.  So the entry is quoted as it stands, without a guess at node or operation.
"""

from collections.abc import Iterator
from typing import Literal

from pcmklog.detectors.status import CONFIDENCE, facts_about, status_candidate
from pcmklog.model import Finding
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.general_advice import load_general_advice
from pcmklog.store import Store
from pcmklog.words import full_stop

WHY = "Pacemaker recorded this failure. Its node, operation and time could not be read from this wording."


def detect_unread_actions(store: Store, kind: Literal["resource", "fencing"]) -> Iterator[Candidate]:
    """Yield a candidate for each distinct entry under "Failed ... Actions" that no parser understood.

    `kind` selects the list.
    """
    entries = {fact.said: fact for fact in facts_about(store, "unread action", kind)}
    for text, fact in entries.items():
        finding = Finding(
            None,
            f"{fact.tool} lists a failed {kind} action in an unknown wording: {full_stop(text)}",
            evidence=(fact.proof,),
            severity="error",
            confidence=CONFIDENCE,
            explanation=WHY,
            advice=load_general_advice()["unread-action"],
        )
        # It names no resource, so no other finding is taken for the same one.
        yield status_candidate(store, fact, finding, same_resources=True)
