"""The findings that a kept database has."""

import json
from dataclasses import fields, replace
from typing import Any

from pcmklog.model import AdviceStep, EntryName, Finding, Goal, Line, Link
from pcmklog.store import Row, Store

FINDINGS, INCIDENTS = "findings", "incidents"
"""Their names in `Store.results`, where the cache keeps them."""


def load_saved_findings(store: Store) -> list[Finding] | None:
    """Return the findings of a saved database in the order of the report; None if the rules must run."""
    if "finding" not in store.relations:
        return None
    return [_load_finding(row) for row in store.rows("from finding order by n")]


def _load_step(values: list[Any]) -> AdviceStep:
    """Convert a step of the column `steps`; in an older database it lacks the last fields."""
    step = AdviceStep(*values)
    changes = tuple((line, on, nodes) for line, on, nodes in step.changes)
    step = step._replace(commands=tuple(step.commands), command_lines=tuple(step.command_lines), changes=changes)
    saved = (goal for goal in step.goals if len(goal) == len(Goal._fields))  # 0.7.0 kept parts of the text there
    goals = (Goal(name, tuple(nodes), form, tuple(dict(pairs).items())) for name, nodes, form, pairs in saved)
    return step._replace(
        goals=tuple(goals),
        additions=tuple(step.additions),
        premises=tuple(step.premises),
        instructions=tuple(step.instructions),
    )


def _load_finding(row: Row) -> Finding:
    """Convert a row of the table `finding`; a field whose column an older database lacks keeps its default."""
    values = {field.name: getattr(row, field.name) for field in fields(Finding) if hasattr(row, field.name)}
    values |= {name: tuple(value) for name, value in values.items() if isinstance(value, list)}
    return replace(
        Finding(**values),
        at=row.ts,
        evidence=tuple(Line(*proof) if isinstance(proof, list) else proof for proof in json.loads(row.evidence)),
        extra=json.loads(row.extra),
        steps=tuple(map(_load_step, json.loads(getattr(row, "steps", "[]")))),
        entry=EntryName(*json.loads(row.entry)) if getattr(row, "entry", None) else None,
        link=Link(row.link_basis, row.link_by) if getattr(row, "link_basis", None) else None,
    )
