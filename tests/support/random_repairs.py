"""Seeded clusters with one fault each, and what Pacemaker's scheduler does after the command that repairs it."""

import random
import re
from dataclasses import replace
from functools import cache
from itertools import combinations
from typing import NamedTuple
from xml.etree.ElementTree import fromstring, tostring

from pcmklog.parsers.cib.document import parse_cib
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.render import render_steps
from pcmklog.state.placement.consequences import map_last_hosts, name_service
from pcmklog.state.placement.explain import explain
from tests.state.placement.cibs import NOW, ban, cib, node, pairs, primitive, wrap
from tests.support.advised_changes import COMMAND_LINE
from tests.support.scheduler import inject_failure, run_command, settle, start_all_nodes

NODES, SERVICES = "abc", ("db", "web", "mail", "log")
MONITOR = '<operations><op id="{0}-monitor" name="monitor" interval="10s" {1}/></operations>'
NOT_RUNNING = 7
ROOT = 'have-quorum="1" dc-uuid="a" validate-with="none" crm_feature_set="3.16.1"'
REPAIRS = {
    "ban": "@clear-ban resource={service} node={node}",
    "banned everywhere": "@remove-location constraint=cli-ban-{service}-on-{node}",
    "moved": "@clear-moves resource={service}",
    "disabled": "@enable-resource resource={unit}",
    "standby": "@end-standby node={node}",
    "unmanaged": "@set-meta-attribute resource={service} name=is-managed value=true",
    "blocked": "@set-operation-option operation={unit}-monitor name=on-fail value=restart",
    "ignored": "@set-operation-option operation={unit}-monitor name=on-fail value=restart",
    "threshold": "@set-meta-attribute resource={unit} name=migration-threshold value=5",
    "failed": "@clean-up resource={unit}",
    "parameter": "@set-parameter resource={unit} name=fake value=new",
    "apart": "@soften-anti-colocation constraint=apart",
    "colocation": "@colocate-resources first={other} resource={service}",
    "order": "@order-start first={other} resource={service}",
    "stickiness": "@set-resource-default name=resource-stickiness value=0",
    "timeout": "@set-operation-timeout operation={unit}-monitor seconds=90",
    "begin standby": "@start-standby node={node}",
    "disable": "@disable-resource resource={unit}",
}
"""The reference that repairs each fault."""


class Comparison(NamedTuple):
    """The running primitives of a cluster, those that a step names, and those that the scheduler interrupts."""

    running: set[str]
    named: set[str]
    interrupted: set[str]
    text: str
    is_sticky: bool


def draw_cluster(seed, fault):
    """Return a CIB at rest that has a fault, and the values for its repair."""
    dice = random.Random(f"{fault} {seed}")
    service, other = dice.sample(SERVICES, 2)
    kinds = {
        name: dice.choice(("primitive", "primitive", "group", "group", "clone", "promotable")) for name in SERVICES
    }
    members = {
        name: [f"{name}{n}" for n in range(1, 1 + {"group": 3, "clone": 1, "promotable": 1}.get(kinds[name], 0))]
        for name in SERVICES
    }
    unit, host = dice.choice(members[service] or [service]), dice.choice(NODES)
    threshold = 1 if fault in ("threshold", "failed") else dice.choice((1, 3))
    policy = {"blocked": 'on-fail="block"', "ignored": 'on-fail="ignore"'}.get(fault, "")

    def define(name):
        meta = f"migration-threshold={threshold}" + " target-role=Stopped" * (fault == "disabled")
        return primitive(name, meta if name == unit else "", MONITOR.format(name, policy if name == unit else ""))

    resources = "".join(
        define(name)
        if kind == "primitive"
        else _wrap(kind, name, map(define, members[name]), dice.choice(("", "interleave=true")))
        for name, kind in kinds.items()
    )
    constraints = _draw_constraints(dice, kinds) + {
        "ban": ban(service, host),
        "banned everywhere": "".join(ban(service, name) for name in NODES),
        "moved": f'<rsc_location id="cli-prefer-{service}" rsc="{service}" node="{host}" score="INFINITY"/>',
        "apart": f'<rsc_colocation id="apart" rsc="{service}" with-rsc="{other}" score="-INFINITY"/>',
    }.get(fault, "")
    defaults = pairs("defaults", f"resource-stickiness={dice.choice((0, 1, 100, 100, 100, 'INFINITY'))}")
    xml = cib(
        resources, constraints, "".join(map(node, NODES)), extra=f"<rsc_defaults>{defaults}</rsc_defaults>", root=ROOT
    )
    xml = start_all_nodes(xml.replace("</nodes>", '<node id="c" uname="c"/></nodes>')).cib
    values = {"service": service, "other": other, "unit": unit, "node": host}
    return settle(_add_fault(xml, fault, values)).cib, values


def _wrap(kind, name, members, meta):
    if kind == "promotable":
        return wrap("clone", name, *members, meta=f"promotable=true {meta}")
    return wrap(kind, name, *members, meta=meta)


def _draw_constraints(dice, kinds):
    constraints = []
    for name in SERVICES:
        if dice.random() < 0.5:
            host, score = dice.choice(NODES), dice.choice((50, 100, 150, 500, "INFINITY", "-INFINITY"))
            constraints.append(f'<rsc_location id="l-{name}" rsc="{name}" node="{host}" score="{score}"/>')
    for first, then in combinations(SERVICES, 2):
        is_promotable = kinds[first] == "promotable"
        action, role = (
            ('first-action="promote" then-action="start"', 'with-rsc-role="Master"') if is_promotable else ("", "")
        )
        if dice.random() < 0.2:
            kind = dice.choice(("Mandatory", "Mandatory", "Optional"))
            constraints.append(
                f'<rsc_order id="o-{first}-{then}" first="{first}" then="{then}" kind="{kind}" {action}/>'
            )
        if dice.random() < 0.2:
            score = dice.choice(("INFINITY", "INFINITY", "INFINITY", "-INFINITY", 200, -5000))
            constraints.append(
                f'<rsc_colocation id="c-{first}-{then}" rsc="{then}" with-rsc="{first}" score="{score}" {role}/>'
            )
    return "".join(constraints)


def _add_fault(xml, fault, values):
    standby = f"crm_attribute --type nodes --node {values['node']} --name standby --update on"
    if fault == "standby":
        return run_command(xml, standby)
    if fault == "unmanaged":
        unmanage = (
            f"crm_resource --resource {values['service']} --meta --set-parameter is-managed --parameter-value false"
        )
        return run_command(run_command(xml, unmanage), standby)
    hosts = read_placement(xml).resources[values["unit"]].running_on
    if fault in ("blocked", "ignored", "threshold", "failed") and hosts:
        return inject_failure(xml, f"{values['unit']}_monitor_10000", hosts[0], NOT_RUNNING)
    return xml


def read_placement(xml):
    return explain(parse_cib(xml.encode(), NOW))


def compare_step(xml, reference):
    """Render a step for a CIB at rest, run its commands with the real tools, and simulate the result."""
    placement = read_placement(xml)
    (step,) = render_steps(f"1. Do it:\n{reference}", replace(Environment(), cluster=placement), {}.get)
    pending = settle(xml).interrupted  # a few random clusters never come to rest
    for line in COMMAND_LINE.findall(step.text):
        xml = _clean_up(xml, line.split()[-1]) if "--cleanup" in line else run_command(xml, line)
    running = {*map_last_hosts(placement, {})}
    named, interrupted = list_named(step.text, placement.cib), settle(xml).interrupted - pending
    is_sticky = not re.search(r'name="resource-stickiness" value="0"', xml)
    return Comparison(running, named & running, interrupted & running, step.text, is_sticky)


def list_named(text, parsed):
    """Return the primitives that the cautions of a step say may stop, move or restart."""
    listings = re.findall(r"Caution: ([^.:]+?) may (?:be stopped|move|restart)", text)
    names = {name for listing in listings for name in re.split(r", | and ", listing)}
    return {name for name in parsed.resources if {name, name_service(parsed, name)} & names}


def _clean_up(xml, resource):
    """Forget the failures of a resource that is stopped where it failed, as a cleanup does in a running cluster."""
    root = fromstring(xml)  # noqa: S314 - test data
    for state in root.iter("node_state"):
        failures = [pair for pair in state.iter("nvpair") if f"-{resource}#" in pair.get("name")]
        for parent in state.iter() if failures else ():
            parent[:] = [child for child in parent if child not in failures and child.get("id") != resource]
    return tostring(root, encoding="unicode")


@cache
def compare_repair(seed, fault):
    xml, values = draw_cluster(seed, fault)
    return compare_step(xml, REPAIRS[fault].format(**values))
