"""Transitions for a terminal and as JSON."""

import json
from collections.abc import Sequence
from math import ceil, floor
from typing import Any

from pcmklog.common.text_fit import shorten_to_width, wrap
from pcmklog.query.timeline.time_parser import format_exact_time
from pcmklog.query.transitions.differences import is_resource_or_node
from pcmklog.query.transitions.select import NOTHING, Plan, Step
from pcmklog.report.text.commands import wrap_shell_command
from pcmklog.report.wording import escape_json_controls, flatten_text, format_count
from pcmklog.words import Zone, format_iso, local

MOST = 60  # steps of a list on a terminal


def render_list(plans: Sequence[Plan], width: int, bundle: str = "BUNDLE") -> str:
    """Render transitions as a list, one line each."""
    room = max(len(plan.node) for plan in plans)
    lines = [
        shorten_to_width(
            f"{_stamp(plan.ts, plan.zone)}  {plan.number:>4}  {plan.node:{room}}  "
            f"{'; '.join(flatten_text(step.text) for step in plan.actions) or NOTHING}",
            width,
        )
        for plan in plans
    ]
    told = f"{format_count(len(plans), 'transition')}, times in {plans[0].zone.name}."
    more = f"`pcmklog transition {flatten_text(bundle)} N` explains one, `around f3` those around a finding."
    return "\n".join([*lines, "", f"{told}  {more}"]) + "\n"


def render_selection(plans: Sequence[Plan], wanted: str, width: int, bundle: str) -> str:
    """Render transitions to suit the selector: a list without one, the reasons for a name, or else in full."""
    if wanted and is_resource_or_node(wanted):
        return _as_reasons(plans, width, bundle)
    return (render_details if wanted else render_list)(plans, width, bundle)


def _as_reasons(plans: Sequence[Plan], width: int, bundle: str) -> str:
    """What was planned for a name, and why."""
    lines = []
    for plan in plans:
        lines += [f"{_stamp(plan.ts, plan.zone)}  transition {plan.name} of {plan.node}"]
        lines += [f"    {flatten_text(step.text)}" for step in plan.actions]
        why = "; ".join(dict.fromkeys(flatten_text(step.text) for step in plan.why)) or "not in these logs"
        lines += [*wrap(f"because: {why}", width, first="      ", rest="      "), ""]
    more = f"`pcmklog transition {flatten_text(bundle)} N` has all of one."
    return (
        "\n".join([*lines, f"{format_count(len(plans), 'transition')}, times in {plans[0].zone.name}.  {more}"]) + "\n"
    )


def render_details(plans: Sequence[Plan], width: int, bundle: str = "BUNDLE") -> str:
    """Render transitions in full; `bundle` is the path to use in suggested commands."""
    return "\n".join(_text(plan, width, bundle) for plan in plans) + f"\nTimes are in {plans[0].zone.name}.\n"


def render_json(plans: Sequence[Plan]) -> str:
    """Render transitions as JSON, in full."""
    return escape_json_controls(json.dumps([_document(plan) for plan in plans], indent=1, ensure_ascii=False)) + "\n"


def _text(plan: Plan, width: int, bundle: str) -> str:
    at = _stamp(plan.ts, plan.zone)
    lines = [f"Transition {plan.name}, planned by the scheduler on {plan.node} at {at}: {plan.result}"]
    for head, steps, otherwise in (
        *([(f"Since transition {plan.earlier}", plan.since, "nothing changed")] if plan.earlier else []),
        ("Why", plan.why, "not in these logs"),
        ("Planned", plan.actions, NOTHING),
        ("Operations", plan.operations, ""),
    ):
        if not steps and not otherwise:
            continue
        lines += ["", head]
        for step in steps[:MOST]:
            begin = f"  {_stamp(step.ts, plan.zone).partition(' ')[2] if step.ts else '':12}  "
            lines += wrap(flatten_text(step.text), width, first=begin, rest=" " * 16)
        lines += [f"  ... and {len(steps) - MOST:,} more: --format json has all"] if len(steps) > MOST else []
        lines += [] if steps else [f"  {otherwise}"]
    if plan.scores:
        lines += ["", "Scores (crm_simulate)"]
        for resource in dict.fromkeys(score.resource for score in plan.scores):
            mine = [f"{score.node} {score.score}" for score in plan.scores if score.resource == resource]
            lines.append(f"  {flatten_text(resource)}: {flatten_text(', '.join(mine))}")
    lines += ["", f"Input: {flatten_text(plan.input)}"] if plan.input else []
    lines += wrap(flatten_text(plan.note), width)
    since, until = format_exact_time(floor(plan.ts), plan.zone), format_exact_time(ceil(plan.until), plan.zone)
    command = f'pcmklog lines {bundle} --since "{since}" --until "{until}"'
    lines += ["", "Its log:", *wrap_shell_command(flatten_text(command), width)]
    return "\n".join(lines) + "\n"


def _stamp(ts: float, zone: Zone) -> str:
    return local(ts, zone).strftime("%Y-%m-%d %H:%M:%S.%f")[:-3]


def _steps(steps: Sequence[Step]) -> list[dict[str, Any]]:
    return [{"at": format_iso(step.ts), "text": step.text} for step in steps]


def _document(plan: Plan) -> dict[str, Any]:
    return {
        "number": plan.number,
        "node": plan.node,
        "at": format_iso(plan.ts),
        "result": plan.result,
        "why": _steps(plan.why),
        "planned": _steps(plan.actions),
        "operations": _steps(plan.operations),
        "scores": [score._asdict() for score in plan.scores],
        "input": plan.input,
        **({"note": plan.note} if plan.note else {}),
        **({"compared_with": plan.earlier, "since": _steps(plan.since)} if plan.earlier else {}),
    }
