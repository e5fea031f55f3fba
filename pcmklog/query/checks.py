"""The answer of `pcmklog check`: one dictionary, and its text."""

from __future__ import annotations

import json
import textwrap
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from pcmklog.database.internal_errors import list_failed_parts
from pcmklog.model import AdviceStep, PcmklogError
from pcmklog.query.changed_options import format_changed_option, list_changed_options
from pcmklog.query.examined import Examined
from pcmklog.query.missed_orders import find_missed_orders
from pcmklog.report import wording
from pcmklog.report.wording import BEFORE_CHANGES
from pcmklog.rules.advice.arguments import is_valid
from pcmklog.rules.advice.environment import detect_environment
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.rules.advice.next_step import find_first_safe_step
from pcmklog.rules.advice.plan import Action, Stage, plan_actions
from pcmklog.rules.advice.render import render_steps
from pcmklog.rules.checks.failover import Failover, simulate_losses
from pcmklog.rules.checks.run import Result, run_checks
from pcmklog.rules.checks.setup import Setup, Trap
from pcmklog.state.config.origins import find_origin
from pcmklog.state.host.collected.unread import describe_incompleteness
from pcmklog.state.placement.history import describe_omissions
from pcmklog.state.placement.reasons import drop_made_up
from pcmklog.store import Store
from pcmklog.words import COMMAND, IN_UTC, NODE_TIME, listing, local, shown_in

Section = dict[str, Any]
MAX_PROOFS = 4
MAX_NOTES = 2  # in a refusal
MAX_LISTED = 8  # in each list of the text
AFTER_LOSS = {
    "blocked": "nothing that ran there is recovered, because the node cannot be fenced: {}",
    "unsafe": "resources are started elsewhere while the lost node may still run them: {}",
    "no quorum": "{}, so nothing is fenced or recovered",
    "reset": "the whole cluster goes down: {}",
}


def check_clusters(done: Examined) -> Section:
    """Run the configuration checks on all clusters of a bundle; raise PcmklogError if there is nothing to check."""
    with shown_in(done.store.zone):
        clusters = [_check_cluster(setup, name) for name, setup in _list_setups(done)]
    answer = {
        "schema": "pcmklog.check/1",
        "bundle": done.bundle.name,
        "display_timezone": done.store.zone.name,
        "unread": describe_incompleteness(done.store),
        "failed_parts": list_failed_parts(done.store),
        "clusters": clusters,
    }
    if not count_status(answer, "failed"):
        _refuse_false_pass(done, answer)
    return answer


def _refuse_false_pass(done: Examined, answer: Section) -> None:
    """Raise PcmklogError if no check failed only because there was nothing, or not all of the CIB, to check."""
    stores = [part.store for part in done.parts] or [done.store]
    for store, cluster in zip(stores, answer["clusters"], strict=True):
        if cluster["notes"] and (cluster["cib"] is None or store.settings("cib.xml", "listing.missing")):
            raise PcmklogError(f"The configuration cannot be checked. {' '.join(cluster['notes'][:MAX_NOTES])}")
    made = (check for cluster in answer["clusters"] for check in cluster["checks"] if check["question"] != "releases")
    if not any(check["status"] in ("passed", "not applicable") for check in made):
        raise PcmklogError(
            f"There is nothing to check in {done.bundle.name}: it has no CIB, corosync.conf or `sbd dump`."
        )


def _list_setups(done: Examined) -> Iterator[tuple[str | None, Setup]]:
    """Yield the name and the setup of each cluster."""
    for part in done.parts:
        missed = find_missed_orders(part.store, done.incidents, part.localize_findings())
        yield part.name, Setup(part.store, part.findings, [*missed])
    if not done.parts:
        yield None, Setup(done.store, done.findings, [*find_missed_orders(done.store, done.incidents, done.findings)])


def _check_cluster(setup: Setup, name: str | None) -> Section:
    """Return the checks of one cluster and the consequences of losing each of its nodes."""
    store = setup.store
    used, cib = setup.input if setup.placement else None, None
    if used:
        cib = {
            "file": used.path,
            "at": _write_time(used.ts),
            "is_file_time": not used.is_exact,
            "version": setup.cib.version,
            "has_status": setup.cib.has_status,
        }
    losses, results = simulate_losses(setup), [*run_checks(setup)]
    warnings: list[AdviceStep] = []
    checks = [_describe_result(store, result, warnings) for result in results]
    return {
        "name": name,
        "cib": cib,
        "notes": describe_omissions(store, setup.input),
        "checks": checks,
        "precautions": [*dict.fromkeys(step.text for step in warnings)],
        "closing_steps": [],
        "roles": [*_describe_roles(setup)],
        "blocked": _describe_loss(losses[0])["stranded"] if losses else [],
        "failover": [_describe_loss(loss) for loss in losses[1:]],
        "changed_options": [*list_changed_options(setup)],
    }


def _describe_roles(setup: Setup) -> Iterator[Section]:
    """Yield where each promotable resource has its primary and its secondaries; nothing without a status."""
    for name, state in setup.placement.resources.items() if setup.placement and setup.cib.has_status else ():
        if state.is_promotable:
            yield {"resource": name, "running_on": [*state.running_on], "promoted_on": [*state.promoted_on]}


def _write_time(ts: float | None) -> str | None:
    return None if ts is None else local(ts).isoformat(timespec="seconds")


def _show_time(iso: str) -> str:
    return iso[: len("2026-01-01T00:00:00")].replace("T", " ")


def _describe_date(cib: Mapping[str, Any], zone: str) -> str:
    """Return the time of a CIB.  It comes from seconds since 1970, so without the zone of the nodes it is in UTC."""
    lead = "file dated " if cib.get("is_file_time") else ""
    return f"{lead}{_show_time(cib['at'])} {IN_UTC.name if zone == NODE_TIME.name else zone}"


def _describe_result(store: Store, result: Result, warnings: list[AdviceStep]) -> Section:
    """Return the result of a check, and add its steps to `advised`."""
    entry = result.entry
    return {
        "name": result.name,
        "question": entry.get("question", "failure"),
        "status": result.status,
        "holds": entry["holds"],
        "otherwise": entry.get("otherwise"),
        "source": entry.get("source") or ", ".join(entry["codes"]),
        "not_checked": result.undecided or None,
        "told_by": result.told_by or None,
        "traps": [_describe_trap(store, trap, entry, warnings) for trap in result.traps],
        "remarks": [_describe_trap(store, trap, entry, warnings) for trap in result.remarks],
    }


def _describe_trap(store: Store, trap: Trap, entry: Mapping[str, Any], warnings: list[AdviceStep]) -> Section:
    template = entry.get("advice_for", {}).get(trap.cause) or entry.get("advice", "")
    step = find_first_safe_step(
        trap.steps or render_steps(f"1. {template}", detect_environment(store), trap.values.get)
    )
    resources = tuple(filter(None, [trap.values.get("resource")]))
    actions = [Action(step, fault=next(iter(trap.findings), None), resources=resources)] if step else []
    plan = plan_actions(actions, read_final_state(store))
    warnings += plan.select(Stage.HAZARD)
    steps = plan.select(*{*Stage} - {Stage.HAZARD})
    proofs = (proof for line in trap.proofs[:MAX_PROOFS] for proof in store.evidence(line))
    change = find_origin(store, trap.ids) if trap.is_change else None
    return {
        "text": trap.text,
        "ids": drop_made_up(trap.ids),
        "evidence": [{"file": proof.file, "line": proof.line} for proof in proofs],
        "set_by": change
        and {
            "at": _write_time(change.ts),
            "node": change.node,
            "user": change.user,
            "command": change.command or change.tool,
        },
        "advice": "\n".join(step.text for step in steps),
    }


def _describe_loss(loss: Failover) -> Section:
    stranded = [
        {
            "resources": list(group.resources),
            "role": group.role,
            "reasons": [
                {"kind": r.kind, "node": r.node, "ids": drop_made_up(r.ids), "text": r.text} for r in group.reasons
            ],
        }
        for group in loss.stranded
    ]
    fencing = loss.fencing and {"outcome": loss.fencing.outcome, "text": loss.fencing.text or None}
    return {"node": loss.node, "loses_quorum": loss.loses_quorum, "fencing": fencing, "stranded": stranded}


def count_status(answer: Mapping[str, Any], *statuses: str) -> int:
    """Count the checks of all clusters that have one of these statuses."""
    return sum(check["status"] in statuses for cluster in answer["clusters"] for check in cluster["checks"])


# ---------------------------------------------------------------------- views


def render_json(answer: Mapping[str, Any]) -> str:
    """Render the results of the checks as JSON."""
    return wording.escape_json_controls(json.dumps(answer, indent=1, ensure_ascii=False)) + "\n"


def render_text(answer: Mapping[str, Any], width: int) -> str:
    """Render the checks as text: problems, the effect of losing each node, then passed and skipped checks."""
    lines, wrapper = [], textwrap.TextWrapper(width, break_long_words=False, break_on_hyphens=False)
    rows = [(0, unread)] if (unread := answer.get("unread")) else []
    rows += (row for cluster in answer["clusters"] for row in _list_rows(answer, cluster))
    for indent, text in rows:
        plain = wording.flatten_text(text)
        if COMMAND.fullmatch(plain):
            lines.append(" " * (indent + 4) + plain[1:-1])
        else:
            first, rest = " " * indent, " " * (indent + 2 * (indent > 0 and plain.startswith("- ")))
            wrapper.initial_indent, wrapper.subsequent_indent = first, rest
            lines += wrapper.wrap(plain) or [""]
    return "\n".join(lines).rstrip() + "\n"


def _list_rows(answer: Mapping[str, Any], cluster: Mapping[str, Any]) -> Iterator[tuple[int, str]]:
    """Yield the paragraphs of a cluster with their indentation."""
    by_status: dict[str, list[Section]] = {
        status: [] for status in ("failed", "passed", "not checked", "not applicable")
    }
    for check in cluster["checks"]:
        by_status[check["status"]].append(check)
    counts = ", ".join(f"{len(checks)} {status}" for status, checks in by_status.items() if checks)
    yield 0, f"{answer['bundle']}{', cluster ' + cluster['name'] if cluster['name'] else ''}: {counts}"
    if cib := cluster["cib"]:
        when = f", {_describe_date(cib, answer['display_timezone'])}" if cib["at"] else ""
        version = "" if cib["version"] == "0.0.0" else f" {cib['version']}"  # a listing has none
        yield 0, f"CIB{version}{when}: {cib['file']}"
    yield from ((0, note) for note in cluster["notes"])
    is_zone_named = cib and cib["at"] and answer["display_timezone"] != NODE_TIME.name
    if by_status["failed"] and not is_zone_named:
        yield 0, f"Times: {answer['display_timezone']}"
    yield from _list_steps(BEFORE_CHANGES, cluster["precautions"])
    for check in (check for check in by_status["failed"] if not check["told_by"]):
        names = ", ".join(one["name"] for one in by_status["failed"] if check["name"] in (one["name"], one["told_by"]))
        yield from ((0, ""), (0, f"Failed: {names}"), *_list_traps(check["traps"], check["otherwise"]))
    for check in (check for check in cluster["checks"] if check["remarks"]):
        yield from ((0, ""), (0, f"Remark: {check['name']}"), *_list_traps(check["remarks"], None))
    yield from _list_roles(cluster["roles"])
    if cluster["failover"]:
        yield from ((0, ""), *_list_losses(cluster))
    yield from _list_reboot([check for check in cluster["checks"] if check["question"] == "reboot"])
    yield from _list_steps("Changed from the defaults", [*map(format_changed_option, cluster["changed_options"])])
    if by_status["not checked"]:
        yield from ((0, ""), (0, "Not checked"))
    for reason in dict.fromkeys(check["not_checked"] for check in by_status["not checked"]):
        names = ", ".join(check["name"] for check in by_status["not checked"] if check["not_checked"] == reason)
        yield 2, f"- {names}: {reason}"
    if by_status["passed"]:
        yield from ((0, ""), (0, "Passed"), *((2, f"- {check['holds']}") for check in by_status["passed"]))
    yield 0, ""


def _list_steps(heading: str, steps: Sequence[str]) -> Iterator[tuple[int, str]]:
    yield from ((0, ""), (0, heading)) if steps else ()
    for step in steps:
        first, *rest = step.splitlines()
        yield from ((2, f"- {first}"), *((4, line) for line in rest))


def _list_roles(roles: Sequence[Section]) -> Iterator[tuple[int, str]]:
    if roles:
        yield from ((0, ""), (0, "Roles now"), *((2, f"- {_state_roles(one)}") for one in roles))


def _state_roles(roles: Section) -> str:
    primaries = roles["promoted_on"]
    others = [node for node in roles["running_on"] if node not in primaries]
    first = f"primary on {listing(primaries)}" if primaries else "no primary, so it is down"
    return f"{roles['resource']}: {first}; {f'secondary on {listing(others)}' if others else 'no secondary'}."


def _list_traps(traps: Sequence[Section], otherwise: str | None) -> Iterator[tuple[int, str]]:
    for trap in traps[:MAX_LISTED]:
        yield 2, f"- {trap['text']}"
        if by := trap["set_by"]:
            when = _show_time(by["at"])
            yield 4, f"Set at {when} by {by['user'] or 'somebody'} on {by['node'] or 'a node'}: {by['command']}"
        yield from ((4, f"{proof['file']}:{proof['line']}") for proof in trap["evidence"][:1])
    if len(traps) > MAX_LISTED:
        yield 2, f"- {len(traps) - MAX_LISTED} more; --format json has all."
    if otherwise:
        yield 2, otherwise
    steps: dict[str, list[str]] = {}  # a sentence is said once, with the commands of all traps that have it
    for advice in dict.fromkeys(trap["advice"] for trap in traps[:MAX_LISTED] if trap["advice"]):
        sentence, *commands = (line.strip() for line in advice.splitlines())
        steps.setdefault(sentence, []).extend(commands)
    yield from ((2, line) for sentence, commands in steps.items() for line in (sentence, *commands))


def _list_reboot(checks: Sequence[Section]) -> Iterator[tuple[int, str]]:
    """Yield what the checks of a reboot come to, unless none of them could be made."""
    if not any(check["status"] in ("failed", "passed") for check in checks):
        return
    groups = {
        "Expect trouble": [check["name"] for check in checks if check["traps"]],
        "See the remarks": [check["name"] for check in checks if check["remarks"] and not check["traps"]],
        "Not checked": [check["name"] for check in checks if check["not_checked"]],
    }
    yield from ((0, ""), (0, "If a node reboots"))
    if not any(check["traps"] or check["remarks"] for check in checks):
        yield 2, "- Nothing found. What a resource needs without naming it in a parameter cannot be checked."
    yield from ((2, f"- {lead}: {', '.join(names)}.") for lead, names in groups.items() if names)


def _list_losses(cluster: Mapping[str, Any]) -> Iterator[tuple[int, str]]:
    has_status = cluster["cib"]["has_status"]
    if cluster["blocked"]:
        yield from (
            (0, "Without a place " + ("now" if has_status else "by the configuration")),
            *_list_stranded("", cluster["blocked"]),
            (0, ""),
        )
    yield 0, "If one node fails" + ("" if has_status else " (the CIB has no status: all nodes count as online)")
    if len(cluster["failover"]) == 1:
        yield 2, f"- {cluster['failover'][0]['node']} is the only node that is online."
        return
    rest = "the other resources" if cluster["blocked"] else "a resource"
    alike: dict[str, list[str]] = {}  # the nodes of which one sentence says all
    for loss in cluster["failover"]:
        said = _state_fencing(loss)
        if not loss["stranded"]:
            doubt = ", provided that the node can be fenced" if loss["fencing"]["outcome"] == "unknown" else ""
            said = said or f"nothing found keeps {rest} from running elsewhere{doubt}"
            alike.setdefault(said, []).append(loss["node"])
        elif said:
            yield 2, f"- {loss['node']}: {said}."
        yield from _list_stranded(f"{loss['node']}: ", loss["stranded"])
    yield from ((2, f"- {listing(nodes)}: {said}.") for said, nodes in alike.items())
    if has_status and is_valid("node", node := cluster["failover"][0]["node"]):
        yield 2, "Scores and capacities are not computed. For Pacemaker's own plan, run on the cluster:"
        yield 2, f"`crm_simulate --live-check --simulate --node-fail {node}`"


def _state_fencing(loss: Mapping[str, Any]) -> str:
    """Return what follows if the lost node cannot be fenced; nothing if it can, or if that is not known."""
    return AFTER_LOSS.get(loss["fencing"]["outcome"], "").format(loss["fencing"]["text"])


def _list_stranded(prefix: str, groups: Sequence[Section]) -> Iterator[tuple[int, str]]:
    for group in groups[:MAX_LISTED]:
        what = "cannot be promoted" if group["role"] == "promoted" else "cannot run"
        reasons = [reason["text"] for reason in group["reasons"]] or ["no other node is left"]
        reasons[MAX_LISTED:] = [f"and {len(reasons) - MAX_LISTED} more"] if len(reasons) > MAX_LISTED else []
        yield 2, f"- {prefix}{listing(group['resources'])} {what}: {'; '.join(reasons)}."
    if len(groups) > MAX_LISTED:
        yield 2, f"- {prefix}{len(groups) - MAX_LISTED} more; --format json has all."
