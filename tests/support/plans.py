"""Made-up actions, hazards and end states for the tests of plans."""

from pcmklog.model import Finding
from pcmklog.parsers.software.facts import find_software
from pcmklog.rules.advice.environment import stack_environment
from pcmklog.rules.advice.final_state import FinalState
from pcmklog.rules.advice.guard import DATA_GUARD
from pcmklog.rules.advice.next_step import find_first_safe_step
from pcmklog.rules.advice.plan import Action
from pcmklog.rules.advice.render import render_steps
from pcmklog.state.hazards import Hazard
from pcmklog.state.replication.copies import Copy, CopySet

ENVIRONMENT = stack_environment("corosync").with_facts(companions="none")
NODES, FAILED_AT = ("n1", "a-node-with-a-long-name"), 100.0
WELL = FinalState(ENVIRONMENT, dict.fromkeys(NODES, "member"))
LOOK, NOTE, REPAIR = "[reads] LOOK:\n@show-quorum", "[changes: harmless] NOTE it.", "REPAIR <node>:\n@unmask-unit"


def make_action(template, node="n1", **fields):
    values = {"node": node, "resource": "db", "unit": "other", "fence device": "pdu"}
    steps = render_steps(f"1. {template}", ENVIRONMENT, values.get, lambda: [DATA_GUARD])
    fault = Finding(node, "", at=FAILED_AT, resources=("db",), operation="start")
    return Action(find_first_safe_step(steps), (node,), fault=fault, **fields)


def make_hazard(kind, software="redis"):
    copies = CopySet("db", find_software(software), [Copy(NODES[0], "former primary"), Copy(NODES[1], "primary")], {})
    return Hazard(kind, NODES[:1], copies=copies if kind == "copies" else None)


def list_stages(plan):
    return [action.stage for action in plan.actions]
