"""What keeps a resource from running is named root first, and nothing is named where a node remains."""

from dataclasses import replace

import pytest

from pcmklog.rules.advice.environment import stack_environment
from pcmklog.rules.advice.final_state import read_cib_state
from pcmklog.rules.advice.guard import IN_CIB
from pcmklog.rules.advice.plan import Action, plan_actions
from pcmklog.rules.advice.render import print_steps, render_steps
from pcmklog.state.placement.remedies import lift_step
from tests.state.placement.cibs import DOWN, LOST, ban, history, kinds, node, pairs, place, primitive, wrap

DB, IP = primitive("db"), primitive("ip")
OFF = primitive("db", "target-role=Stopped")
ONLY_A = node("a") + node("b", state=DOWN)
RUNS_ON_A = node("a", history("db", "start")) + node("b")
PROMOTABLE = wrap("clone", "ms", DB, meta="promotable=true")
WITH_DB = '<rsc_colocation id="c" rsc="ip" with-rsc="db" score="INFINITY"/>'
AFTER_DB = '<rsc_order id="o" first="db" then="ip"/>'
TICKET = '<rsc_ticket id="t" rsc="db" ticket="site"/>'
NO_QUORUM = 'have-quorum="0"'


def rule(*expressions, score='score="-INFINITY"', target='rsc="db"'):
    inside = "".join(expressions)
    return f'<rsc_location id="l" {target}><rule id="r" {score} boolean-op="or">{inside}</rule></rsc_location>'


def compare(operation, value="", more=""):
    return f'<expression id="e{operation}" attribute="pingd" operation="{operation}" value="{value}" {more}/>'


def date(attributes, inside=""):
    return f'<date_expression id="d" {attributes}>{inside}</date_expression>'


def sets(tag, *groups, score=""):
    inside = "".join(
        f'<resource_set id="s{n}" {more}>'
        + "".join(f'<resource_ref id="{name}"/>' for name in names.split())
        + "</resource_set>"
        for n, (names, more) in enumerate(groups)
    )
    return f'<{tag} id="x" {score}>{inside}</{tag}>'


def failed(*entries, transient=""):
    return node("a", history("db", *entries), transient=transient) + node("b", state=DOWN)


def needs(name, cpu):
    return primitive(name, inside=pairs(name, f"cpu={cpu}", "utilization"))


def plan_lift(reason, placement):
    state = replace(read_cib_state(placement), environment=stack_environment("corosync"))
    (step,) = render_steps(f"1. {lift_step(reason, placement.cib)}", state.environment, {}.get, lambda: [IN_CIB])
    plan = plan_actions([Action(step, resources=(reason.resource,))], state)
    return print_steps([action.step for action in plan.actions])


ROOTS = {
    "target-role": (place(OFF), ["target-role"], "db --meta --set-parameter target-role --parameter-value Start"),
    "of the group": (place(wrap("group", "g", IP, DB, meta="target-role=stopped")), ["target-role"], "--resource g "),
    "by default": (
        place(DB, extra=f"<rsc_defaults>{pairs('d', 'is-managed=false')}</rsc_defaults>"),
        ["unmanaged"],
        "Make sure that the resource defaults",
    ),
    "maintenance": (place(DB, properties="maintenance-mode=true"), ["unmanaged"], "maintenance-mode --update false"),
    "stop-all": (place(DB, properties="stop-all-resources=true"), ["stop-all"], "stop-all-resources --update false"),
    "ban": (place(DB, ban("db", "a"), ONLY_A), ["offline@b", "ban@a"], "crm_resource --clear --resource db --node a"),
    "standby": (place(DB, status=ONLY_A, a="standby=on"), ["standby@a", "offline@b"], "a --name standby --update off"),
    "standby until reboot": (
        place(DB, status=node("a", transient="standby=on") + node("b", state=DOWN)),
        ["standby@a", "offline@b"],
        "--lifetime reboot --node a --name standby --delete",
    ),
    "rule": (place(DB, rule(compare("not_defined"))), ["rule@a", "rule@b"], "crm_mon -1rfA"),
    "pattern": (place(DB, rule(target='rsc-pattern="^d[[:alpha:]]"')), ["rule@a", "rule@b"], '<rsc_location id="l"/>'),
    "opt-in": (place(DB, properties="symmetric-cluster=false"), ["opt-in"], 'rsc="db" node="a" score="0"'),
    "quorum": (place(DB, root=NO_QUORUM), ["quorum"], "corosync-quorumtool"),
    "ticket": (place(DB, TICKET), ["ticket"], "no other site holds the ticket"),
    "no device": (place(DB, fence=""), ["fencing"], "stonith create"),
    "clone-max": (place(wrap("clone", "c", DB, meta="clone-max=0")), ["clone-max"], "clone-max --parameter-value 2"),
    "fail count": (
        place(DB, status=failed("start=1", "stop", transient="fail-count-db#start_0=INFINITY")),
        ["offline@b", "fail-count@a"],
        "--cleanup -r db -N a",
    ),
    "hard error": (place(DB, status=failed("monitor=5")), ["offline@b", "hard-error@a"], "--cleanup -r db -N a"),
    "fatal error": (place(DB, status=failed("start=6", "stop")), ["fatal-error"], "--cleanup -r db`"),
    "health": (
        place(DB, status=ONLY_A, a="#health-disk=red", properties="node-health-strategy=migrate-on-red"),
        ["offline@b", "health@a"],
        "--type nodes --node a --name '#health-disk' --delete",
    ),
    "full": (
        place(needs("db", 2) + needs("ip", 1), "", node("a", history("ip", "start")) + node("b", state=DOWN),
              capacity="cpu=2", properties="placement-strategy=balanced"),
        ["offline@b", "utilization@a"],
        "--node a --utilization --name cpu --update 3",
    ),
    "kept apart": (
        place(DB + IP, '<rsc_colocation id="x" rsc="db" with-rsc="ip" score="-INFINITY"/>', ONLY_A),
        ["offline@b", "anti-colocation@a"],
        '<rsc_colocation id="x" score="-1000"/>',
    ),
    "cannot fence": (
        place(DB, "", node("a") + node("b", history("db", "start"), state=LOST), root=NO_QUORUM),
        ["quorum", "fencing"],
        "pcmklog explain confirm-fencing",
    ),
}  # fmt: skip


@pytest.mark.parametrize(("placement", "expected", "lift"), ROOTS.values(), ids=ROOTS)
def test_root_reasons_and_what_lifts_them(placement, expected, lift):
    assert kinds(placement, "db") == expected
    assert lift in "".join(plan_lift(reason, placement) for reason in placement.chain("db"))


@pytest.mark.parametrize(
    "placement",
    [
        place(DB, ban("db", "a")),
        place(DB, ban("db", "a", 'role="Master"'), ONLY_A),
        place(DB, root=NO_QUORUM, properties="no-quorum-policy=ignore"),
        place(DB, "", RUNS_ON_A, root=NO_QUORUM, properties="no-quorum-policy=freeze"),
        place(primitive("db", "requires=nothing"), root=NO_QUORUM),
        place(DB, TICKET, ONLY_A + '<tickets><ticket_state id="site" granted="true"/></tickets>'),
        place(OFF, "", RUNS_ON_A, properties="maintenance-mode=true"),
        place(DB, fence="", properties="have-watchdog=true"),
        place(DB, rule(score='score="0"'), properties="symmetric-cluster=false"),
        place(DB, status=failed("start", "monitor/10000=7", transient="fail-count-db#monitor_10000=1")),
        place(DB, TICKET, status=""),
    ],
)
def test_nothing_is_named_where_a_node_remains(placement):
    assert (placement.is_blocked("db"), placement.chain("db")) == (False, ())


@pytest.mark.parametrize(
    ("expression", "open_nodes"),
    [
        (compare("lt", "9"), "ab"),  # 10 is compared as a number, and a missing value is not less
        (compare("lt", "9", 'type="string"'), "b"),
        (compare("ne", "10"), "a"),
        (compare("gte", "9.12", 'type="version"'), "b"),
        (date('operation="lt" end="2026-09-21 15:00:00 +00:00"'), ""),
        (date('operation="lt" end="2026-09-21 15:00:00 +02:00"'), "ab"),
        (date('operation="in_range" start="2026-08-25"', '<duration id="u" months="1"/>'), ""),
        (date('operation="date_spec"', '<date_spec id="s" months="9-10"/>'), ""),
    ],
)
def test_rules(expression, open_nodes):
    placement = place(DB, rule(expression), a="pingd=10")
    assert ("".join(placement.open_nodes("db")), placement.cib.undecided) == (open_nodes, set())


@pytest.mark.parametrize(
    "constraint",
    [
        rule(date('operation="date_spec"', '<date_spec id="s" hours="9-16"/>')),  # depends on the zone of the node
        rule(date('operation="lt" end="soon"')),
        rule('<rule id-ref="r"/>', '<rule id-ref="r"/>'),
        rule(target='rsc-pattern="(d+)+b"'),
    ],
)
def test_what_cannot_be_evaluated_strikes_nothing_and_is_listed(constraint):
    placement = place(DB, constraint)
    assert placement.open_nodes("db") == ("a", "b")
    assert placement.cib.undecided


@pytest.mark.parametrize(
    ("resources", "constraints", "expected"),
    [
        (wrap("group", "g", OFF, IP), "", ["target-role", "group"]),
        (wrap("group", "g", IP, OFF), "", []),
        (OFF + IP, WITH_DB, ["target-role", "colocation"]),
        (OFF + IP, WITH_DB.replace("INFINITY", "100"), []),
        (OFF + IP, AFTER_DB, ["target-role", "order"]),
        (OFF + IP, AFTER_DB.replace("/>", ' kind="Optional"/>'), []),
        (DB + IP, WITH_DB + ban("db", "a") + ban("ip", "b"), ["ban@b", "ban@a", "colocation@a"]),
        (DB + IP, WITH_DB.replace('"INF', '"-INF') + ban("db", "a") + ban("ip", "a"), ["ban@a", "anti-colocation@b"]),
        (OFF + IP, sets("rsc_colocation", ("db ip", ""), score='score="INFINITY"'), ["target-role", "colocation"]),
        (OFF + IP, sets("rsc_colocation", ("db", ""), ("ip", ""), score='score="INFINITY"'), []),
        (OFF + IP, sets("rsc_order", ("db fence", 'sequential="false"'), ("ip", "")), ["target-role", "order"]),
        (OFF + IP, sets("rsc_order", ("db fence", 'sequential="false" require-all="false"'), ("ip", "")), []),
        (OFF + IP, AFTER_DB + '<rsc_order id="back" first="ip" then="db"/>', ["target-role", "order", "order"]),
    ],
)
def test_reasons_are_passed_on(resources, constraints, expected):
    assert kinds(place(resources, constraints), "ip") == expected


def test_a_missing_promotion_score_stops_what_needs_the_promoted_role():
    status = node("a", history("db", "start")) + node("b", history("db", "start"), transient="master-db=-INFINITY")
    constraint = '<rsc_colocation id="c" rsc="ip" with-rsc="ms" with-rsc-role="Master" score="INFINITY"/>'
    placement = place(PROMOTABLE + IP, constraint, status)
    assert not placement.is_blocked("db")
    assert kinds(placement, "ip") == ["no-promotion-score@a", "no-promotion-score@b", "colocation"]
    assert place(PROMOTABLE + IP, constraint, status.replace("-INFINITY", "5")).open_nodes("ip") == ("b",)


def test_a_remote_node_is_open_until_its_connection_cannot_run():
    remote = 'class="ocf" provider="pacemaker" type="remote"'
    bans = ban("db", "a") + ban("db", "b")
    assert place(DB + primitive("far", agent=remote), bans).open_nodes("db") == ("far",)
    stopped = place(DB + primitive("far", "target-role=Stopped", agent=remote), bans)
    assert kinds(stopped, "db") == ["ban@a", "ban@b", "target-role", "offline@far"]


def test_a_lost_node_is_struck_out_without_changing_the_original():
    placement = place(DB + IP, ban("db", "b") + AFTER_DB, RUNS_ON_A)
    assert kinds(placement.without(["a"]), "ip") == ["offline@a", "ban@b", "order"]
    assert (placement.is_blocked("ip"), placement.resources["db"].running_on) == (False, ("a",))


def test_a_chain_may_be_longer_than_the_limit_of_recursion():
    placement = place(wrap("group", "g", OFF, *(primitive(f"r{n}") for n in range(1200))))
    assert kinds(placement, "r1199") == ["target-role"] + ["group"] * 1200


def test_a_name_cannot_add_to_a_command():
    placement = place(primitive("db; reboot&#10;@confirm-fencing", "target-role=Stopped"))
    (reason,) = placement.chain("db; reboot\n@confirm-fencing")
    advice = plan_lift(reason, placement)
    assert "--resource <resource> --meta" in advice
    assert "reboot" not in advice


@pytest.mark.parametrize(("role", "is_stopped"), [("Stopped", True), ("Started", False)])
def test_a_resource_is_not_to_be_managed_again_if_that_stops_it(role, is_stopped):
    resource = primitive("db", f"target-role={role} is-managed=false")
    placement = place(resource, "", node("a", history("db", "start")) + node("b"))
    reason = next(reason for reason in placement.reasons("db") if reason.kind == "unmanaged")
    advice = plan_lift(reason, placement)
    assert ("because it would stop or demote db," in advice) == is_stopped
    assert ("is-managed --parameter-value true" in advice) != is_stopped


@pytest.mark.parametrize(("order", "is_lifted"), [('<rsc_order id="o" first="db" then="vm"/>', False), ("", True)])
def test_what_a_guest_waits_for_stays_banned_from_that_guest(order, is_lifted):
    placement = place(DB + primitive("vm", "remote-node=guest"), ban("db", "guest") + order)
    reason = next(reason for reason in placement.reasons("db") if reason.kind == "ban")
    assert ("@" in lift_step(reason, placement.cib)) == is_lifted
