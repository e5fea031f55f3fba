"""The settings that decided a reaction, on small CIBs; crm_simulate plans the reactions and tests the answers."""

import re

import pytest

from benchmarks.reactions import Case, judge_case, simulate
from pcmklog.parsers.options import load_options
from pcmklog.report.narrative.clauses.decisions import describe_decision, describe_settings
from pcmklog.state.placement.explain import explain
from pcmklog.state.reactions.history import is_aborted_move
from pcmklog.state.reactions.loose_ties import LooseTies
from pcmklog.state.reactions.matching import TESTS, load_entries, match_reaction
from pcmklog.state.reactions.model import Decision, OptionValue, Reaction
from pcmklog.state.reactions.plans import PlanJudge
from pcmklog.state.reactions.settings import CibSettings
from tests.state.placement.cibs import LOST, NOW, QUORATE, ban, cib, history, node, pairs, place, primitive, wrap
from tests.support.catalog import KINDS
from tests.support.logs import loaded

SIMULATOR = ["crm_simulate"]
ROOT = f'{QUORATE} validate-with="none" crm_feature_set="3.0.14" execution-date="{NOW}"'
DB, WEB = primitive("db"), primitive("web")
STICKY = f"<rsc_defaults>{pairs('defaults', 'resource-stickiness=100')}</rsc_defaults>"
ORDER = '<rsc_order id="db-then-web" first="db" then="web" {}/>'
FAILED = "monitor/10000=7"


def monitor(more=""):
    return f'<operations><op id="db-monitor" name="monitor" interval="10s" {more}/></operations>'


def on_a(*histories, failures="", b=None):
    """Return the status in which resources run on a."""
    counted = failures and f"fail-count-db#monitor_10000={failures} last-failure-db#monitor_10000={NOW - 90}"
    return node("a", *histories, transient=counted) + (b or node("b"))


RUNS, FAILS, WEB_RUNS = history("db", "start"), history("db", "start", FAILED), history("web", "start")
FAILED_BEFORE = node("b", transient=f"fail-count-db#monitor_10000=1 last-failure-db#monitor_10000={NOW - 90}")
PREFERS_B = '<rsc_location id="home" rsc="db" node="b" score="500"/>'
WATCHED = primitive("db", inside=monitor())


def complete(*parts, **more):
    """Return a CIB whose histories have the agent, the key and the digest (of no parameters) that Pacemaker needs."""
    xml = cib(*parts, root=ROOT, extra=STICKY, **more)
    xml = re.sub(r"<lrm_resource ", r'\g<0>class="ocf" provider="heartbeat" type="Dummy" ', xml)
    key = r'\g<0> operation_key="\1_\2_\3" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"'
    return re.sub(r'<lrm_rsc_op id="(\w+?)_\w+" operation="(\w+)" interval="(\d+)"', key, xml).encode()


PAIR = wrap("clone", "db-clone", DB, meta="promotable=true")
BESIDE_REPLICA = '<rsc_colocation id="reads" rsc="db-clone" rsc-role="Unpromoted" with-rsc="web" score="INFINITY"/>'
POD = '<bundle id="pod"><podman image="shop" replicas="1"/></bundle>'
POD_RUNS = history("pod-podman-0", "start").replace(" operation=", ' operation_key="pod-podman-0_start_0" operation=')

# By the values that the sentence has, in this order and up to its end.
CASES = {
    "move pod from a to b ... cli-ban-pod-on-a bans pod from a": (
        "move pod-podman-0",
        complete(POD, ban("pod", "a"), on_a(POD_RUNS)).replace(b"Dummy", b"podman"),
    ),
    "not restart web ... db-then-web orders web after db ... symmetrical=false": (
        "stop web",
        complete(
            primitive("db", "target-role=Stopped")
            + primitive("web", inside=pairs("web", "state=/x", "instance_attributes")),
            ORDER.format('symmetrical="false"'),
            on_a(WEB_RUNS),
        ),
    ),
    "demote db on a ... reads keeps db-clone with web ... rsc-role=Unpromoted": (
        "demote db",
        complete(
            PAIR + WEB,
            BESIDE_REPLICA + ban("web", "b"),
            node("a", history("db", "start", "promote"), WEB_RUNS, transient="master-db=10")
            + node("b", RUNS, transient="master-db=5"),
        ),
    ),
    "fence a ... monitor ... db has on-fail=fence ... default ... restart": (
        "fence",
        complete(primitive("db", inside=monitor('on-fail="fence"')), "", on_a(FAILS)),
    ),
    "fence a ... stop ... db has on-fail=fence ... default": (
        "fence",
        complete(DB, "", on_a(history("db", "start", "stop=1"))),
    ),
    "fence b ... startup-fencing is true ... default": ("fence", complete(DB, "", node("a"))),
    "fence b ... no longer control ... stonith-enabled is true ... default": (
        "fence",
        complete(DB, "", node("a") + node("b", state=LOST)),
    ),
    "restart db on a instead of ... migration-threshold is INFINITY ... default": (
        "recover db",
        complete(WATCHED, "", on_a(FAILS, failures="1")),
    ),
    "move db from a to b ... db has migration-threshold=1 ... default INFINITY": (
        "move db",
        complete(primitive("db", "migration-threshold=1", monitor()), "", on_a(FAILS, failures="1")),
    ),
    "db prefer b ... score 500 ... resource-stickiness ... only 100": (
        "move db",
        complete(DB, PREFERS_B, on_a(RUNS)),
    ),
    "move db to b ... db has failure-timeout=60s ... default 0": (
        "move db",
        complete(primitive("db", "migration-threshold=1 failure-timeout=60s"), PREFERS_B, on_a(RUNS, b=FAILED_BEFORE)),
    ),
    "restart web on a ... db-then-web orders web after db": (
        "restart web",
        complete(WATCHED + WEB, ORDER.format(""), on_a(FAILS, WEB_RUNS)),
    ),
    "restart web on a ... shop has ordered=true ... default": (
        "restart web",
        complete(wrap("group", "shop", WATCHED, WEB), "", on_a(FAILS, WEB_RUNS)),
    ),
    "take over db ... cli-ban-db-on-b bans db from b": (
        "stop db",
        complete(DB, ban("db", "b"), on_a(RUNS), a="standby=on"),
    ),
    "db has target-role=Stopped ... Started ... stop-all-resources is true ... default false": (
        "stop db",
        complete(primitive("db", "target-role=Stopped"), "", on_a(RUNS), properties="stop-all-resources=true"),
    ),
    "move db from a to b ... a has standby=on": (
        "move db",
        complete(DB, "", node("a", RUNS, transient="standby=on") + node("b")),
    ),
    "stop db ... no longer configured ... stop-orphan-resources is true ... default": (
        "stop db",
        complete(WEB, "", on_a(RUNS)),
    ),
}


@pytest.mark.needs("crm_simulate")
@pytest.mark.parametrize("values", CASES)
def test_with_the_named_settings_changed_the_scheduler_no_longer_plans_the_reaction(values):
    asked, xml = CASES[values]
    planned = simulate(SIMULATOR, xml)
    (reaction,) = (each for each in planned if f"{each.kind} {each.resource}".strip() == asked)
    verdict, decision = judge_case(Case("", xml, reaction, planned), SIMULATOR)
    assert re.search(values.replace(" ... ", ".*") + r"\W*$", describe_decision(decision))
    assert verdict == "confirmed"


def test_no_setting_is_named_for_what_a_lost_node_forces():
    placement = place(DB, ban("db", "a"), node("a", RUNS, state=LOST) + node("b"))
    planned = [Reaction("fence", node="a"), Reaction("move", node="a", resource="db", target="b")]
    assert PlanJudge(placement, planned).decide(planned[1]) is None


@pytest.mark.needs("crm_simulate")
def test_a_weak_preference_is_not_blamed_for_the_move_of_a_member_to_its_group():
    prefers_a = '<rsc_location id="home" rsc="shop" node="a" score="50"/>'
    xml = complete(wrap("group", "shop", DB, WEB), prefers_a, node("a", RUNS) + node("b", WEB_RUNS))
    planned = simulate(SIMULATOR, xml)
    (move,) = (each for each in planned if each.kind == "move")
    assert (move.resource, move.target) == ("web", "a")
    assert judge_case(Case("", xml, move, planned), SIMULATOR)[1] is None


def test_on_fail_is_not_blamed_for_the_recovery_after_a_failed_probe():
    placement = place(DB, ban("db", "b"), on_a(history("db", "monitor=1")))
    recovery = Reaction("recover", node="a", resource="db", target="a")
    assert PlanJudge(placement, [recovery]).decide(recovery) is None


def test_a_cib_that_is_too_large_to_try_gets_no_untested_answer(monkeypatch):
    placement = place(DB, ban("db", "a"), on_a(RUNS))
    move = Reaction("move", node="a", resource="db", target="b")
    assert PlanJudge(placement, [move]).decide(move)
    monkeypatch.setattr("pcmklog.state.reactions.plans.MAX_TRIED_ELEMENTS", 10)
    assert PlanJudge(explain(placement.cib), [move]).decide(move) is None


def judge_order(options):
    placement = place(DB + WEB, ORDER.format(options), on_a(RUNS, WEB_RUNS))
    ties = LooseTies(placement, CibSettings(placement.cib), [Reaction("stop", node="a", resource="db")])
    return [*map(describe_decision, ties.list_decisions())]


@pytest.mark.parametrize("option", ['kind="Optional"', 'symmetrical="false"'])
def test_an_option_that_loosens_an_order_is_named_where_a_resource_did_not_follow(option):
    (sentence,) = judge_order(option)
    assert re.search(f"web running .* stopped db.* db-then-web .*{option.replace(chr(34), '')}", sentence)


@pytest.mark.parametrize("option", ["", 'kind="Mandatory"', 'first-action="start" then-action="promote"'])
def test_the_defaults_of_an_order_loosen_nothing(option):
    assert not judge_order(option)


@pytest.mark.parametrize(("release", "default"), [("2.1.5-a3f44794f94", "false"), ("3.0.0-3.0.0", "true"), ("", None)])
def test_a_default_is_that_of_the_release_or_unknown(release, default):
    settings = CibSettings(place(DB, properties=release and f"dc-version={release}").cib)
    assert settings.read_property("concurrent-fencing").default == default


def test_a_property_is_found_under_its_newer_name():
    setting = CibSettings(place(DB, properties="fencing-action=off").cib).read_property("stonith-action")
    assert (setting.value, setting.is_default) == ("off", False)


@pytest.mark.parametrize(("waited", "entries"), [(32, ["fencing-slow"]), (12, []), (200, [])])
def test_a_delay_explains_a_wait_only_if_it_fits(waited, entries):
    def look_up(_, scope, name):
        return [OptionValue(scope, name, "30", "0", is_set=True, owner="fence")] if name == "delay" else []

    found = match_reaction(Reaction("fenced", node="a", operation="reboot", seconds=waited), look_up)
    assert [each.entry for each in found if not load_entries()[each.entry].is_fallback] == entries


@pytest.mark.parametrize("name", load_entries())
def test_an_entry_names_only_options_tests_and_events_that_exist(name):
    entry = load_entries()[name]
    options = (each.split() for each in (*entry.options, *entry.context))
    assert all(option in (*load_options(scope), "*") for scope, option in options)
    assert entry.test in TESTS
    assert {kind.split()[0] for kind in entry.on if "." in kind} <= KINDS
    setting = OptionValue("cluster", "stonith-action", "off", "reboot", is_set=True)
    describe = describe_settings if entry.is_fallback else describe_decision
    assert re.search("stonith-action.*off.*default.*reboot", describe(Decision(Reaction("stop"), name, (setting,))))


@pytest.mark.parametrize(("tasks", "is_aborted"), [(["start"], True), (["start", "stop"], False), ([], False)])
def test_a_planned_move_is_aborted_if_the_resource_runs_on(tmp_path, tasks, is_aborted):
    line = "Nov  2 10:0{}:00 a pacemaker-controld[65]: notice: Result of {} operation for {} on a: ok\n"
    log = line.format(0, "start", "web") + "".join(line.format(at, task, "db") for at, task in enumerate(tasks))
    store = loaded(tmp_path, {"a/messages": log})
    assert is_aborted_move(store, Reaction("move", next(store.events()).ts + 30, "a", "db", "b")) == is_aborted
