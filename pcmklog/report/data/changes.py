"""The key `changes`: who changed what in the configuration of the cluster."""

from typing import Any

from pcmklog.incidents.findings.evidence import build_evidence_row
from pcmklog.state.config.changes import read_changes
from pcmklog.store import Store
from pcmklog.words import format_iso

MAX_CHANGES = 500


def list_config_changes(store: Store) -> list[dict[str, Any]]:
    """Return the configuration changes in chronological order; only the latest if there are very many."""
    found = read_changes(store)[-MAX_CHANGES:]
    proofs = store.evidences([change.proof for change in found], most=1)
    return [
        {
            "at": format_iso(change.ts),
            "node": change.node,
            "user": change.user or None,
            "tool": change.tool or None,
            "command": change.command or None,
            "by_hand": change.by_hand,
            "edits": list(change.edits),
            "version": change.version,
            "evidence": next((build_evidence_row(line) for line in proof), None),
        }
        for change, proof in zip(found, proofs, strict=True)
    ]
