"""On random clusters, each service that Pacemaker interrupts when a node returns has a caution."""

import random
from itertools import combinations

import pytest

from pcmklog.model import Goal
from pcmklog.parsers.cib.document import parse_cib
from pcmklog.rules.advice.final_state import read_cib_state
from pcmklog.rules.advice.interruptions import forecast_runbook, list_displaced
from pcmklog.state.placement.consequences import name_service
from pcmklog.state.placement.explain import explain
from tests.state.placement.cibs import DOWN, NOW, cib, node, pairs, primitive, wrap
from tests.support.scheduler import list_interrupted, settle

pytestmark = [pytest.mark.slow, pytest.mark.needs("crm_simulate")]
START_B = Goal("node-runs", ("b",))
KNOWN_SEEDS = (27, 128, 352, 1057)  # shuffled clone instances, a clone that follows a move, and load balancing


def draw_service(dice, name):
    kind = dice.choice(("primitive", "primitive", "group", "clone"))
    if kind == "group":
        return wrap("group", name, primitive(f"{name}-1"), primitive(f"{name}-2"))
    if kind == "clone":
        return wrap("clone", name, primitive(f"{name}-1"), meta=dice.choice(("", "interleave=true")))
    return primitive(name)


def draw_cluster(seed):
    """Return the CIB of three nodes, of which b is offline."""
    dice, constraints = random.Random(seed), []
    services = {name: draw_service(dice, name) for name in ("db", "web", "mail")}
    for name in services:
        if dice.random() < 0.5:
            host, score = dice.choice("abbc"), dice.choice((50, 100, 150, 300, "INFINITY", "-INFINITY"))
            constraints.append(f'<rsc_location id="l-{name}" rsc="{name}" node="{host}" score="{score}"/>')
    for first, then in combinations(services, 2):
        if dice.random() < 0.3:
            constraints.append(f'<rsc_order id="o-{first}-{then}" first="{first}" then="{then}"/>')
        if dice.random() < 0.3:
            score = dice.choice(("INFINITY", "INFINITY", "INFINITY", "-INFINITY", 200, -5000))
            constraints.append(
                f'<rsc_colocation id="c-{first}-{then}" rsc="{then}" with-rsc="{first}" score="{score}"/>'
            )
    defaults = pairs("defaults", f"resource-stickiness={dice.choice((0, 100, 100, 100, 'INFINITY'))}")
    status = node("a") + node("b", state=DOWN) + node("c")
    xml = cib(
        "".join(services.values()), "".join(constraints), status, extra=f"<rsc_defaults>{defaults}</rsc_defaults>",
        root='have-quorum="1" dc-uuid="a" validate-with="none" crm_feature_set="3.16.1"',
    )  # fmt: skip
    return xml.replace("</nodes>", '<node id="c" uname="c"/></nodes>')


def compare_forecast(seed):
    """Return the services that Pacemaker interrupts, those that the cautions name, and the unmodelled constructs."""
    xml = settle(draw_cluster(seed)).cib
    placement = explain(parse_cib(xml.encode(), NOW))
    state = read_cib_state(placement)
    forecast = forecast_runbook(START_B, state)
    interrupted = {name_service(placement.cib, name) for name in list_interrupted(xml, "b")} - {"fence"}
    return interrupted, {*forecast.services, *list_displaced(START_B, state)}, forecast.unmodelled


def test_no_interruption_is_unannounced():
    results = {seed: compare_forecast(seed) for seed in (*range(20), *KNOWN_SEEDS)}
    missed = [
        seed for seed, (interrupted, named, unmodelled) in results.items() if interrupted - named and not unmodelled
    ]
    assert missed == []
    assert any(interrupted for interrupted, _, _ in results.values())
    assert any(not (named or unmodelled) for _, named, unmodelled in results.values())
