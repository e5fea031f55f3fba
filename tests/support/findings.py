"""Findings made by hand."""

from pcmklog.model import Finding
from pcmklog.rule import rules

SEVERITY = {rule.code: rule.severity for rule in rules()}
NOON = 1795348800.0  # 2026-11-22 12:00:00 UTC


def finding(code, at=0.0, node="node1", title="", **more):
    more.setdefault("severity", SEVERITY[code])
    return Finding(node, title or f"{code} on {node}.", at=NOON + at if at is not None else None, code=code, **more)
