"""The state of nodes and resources is read from the status section as Pacemaker reads it."""

import pytest

from pcmklog.model import PcmklogError
from pcmklog.parsers.cib.document import parse_cib
from tests.state.placement.cibs import DOWN, LOST, NOW, ONLINE, cib, history, node, pairs, place, primitive, wrap

DB = primitive("db")
REMOTE = primitive("far", agent='class="ocf" provider="pacemaker" type="remote"')


@pytest.mark.parametrize(
    ("state", "transient", "properties", "expected"),
    [
        (ONLINE, "", "", "online"),
        (f'in_ccm="{NOW}" crmd="{NOW}" join="member" expected="member"', "", "", "online"),
        (ONLINE, "standby=on", "", "standby"),
        (ONLINE, "maintenance=true", "", "maintenance"),
        (ONLINE, "terminate=true", "", "unclean"),
        ('in_ccm="true" crmd="online" join="pending" expected="member"', "", "", "pending"),
        (DOWN, "", "", "offline"),
        (LOST, "", "", "unclean"),
        (LOST, "shutdown=1700000000", "", "offline"),
        (LOST, "", "stonith-enabled=false", "offline"),
        (LOST, "", "fencing-enabled=false", "offline"),
        (LOST, "", "stonith-enabled=false fencing-enabled=true", "unclean"),
        (None, "", "", "unclean"),
        (None, "", "startup-fencing=false", "offline"),
    ],
)
def test_node_state(state, transient, properties, expected):
    status = node("a") + (node("b", state=state, transient=transient) if state else "")
    assert place(DB, status=status, properties=properties).nodes["b"].state == expected


@pytest.mark.parametrize(
    ("entries", "running", "failed"),
    [
        (["monitor=7"], False, False),
        (["monitor=0"], True, False),
        (["monitor=5"], False, False),
        (["start", "monitor/10000"], True, False),
        (["start", "monitor/10000=190"], True, False),
        (["start", "stop"], False, False),
        (["start=1"], True, True),
        (["start=1,2"], True, True),
        (["start", "monitor/10000=7"], True, True),
        (["start", "monitor/10000=7", "stop", "start"], True, False),
        (["start", "monitor/10000=1", "monitor/10000"], True, False),
        (["start", "monitor/10000=1", "monitor/20000"], True, True),
    ],
)
def test_operations_are_replayed(entries, running, failed):
    state = place(DB, status=node("a", history("db", *entries)) + node("b")).resources["db"]
    assert (bool(state.running_on), state.failed) == (running, failed)


def test_a_failed_stop_makes_the_node_unclean_or_blocks_without_fencing():
    status = node("a", history("db", "start", "stop=1")) + node("b")
    assert place(DB, status=status).nodes["a"].unclean_because == "the stop of db failed there"
    unfenced = place(DB, status=status, properties="stonith-enabled=false")
    assert (unfenced.nodes["a"].state, unfenced.resources["db"].held_on) == ("online", ("a",))
    assert unfenced.is_blocked("db")


@pytest.mark.parametrize(("timeout", "failed"), [("60s", False), ("10min", True)])
def test_a_failure_expires(timeout, failed):
    transient = f"fail-count-db#start_0=INFINITY last-failure-db#start_0={NOW - 99}"
    status = node("a", history("db", "start=1"), transient=transient) + node("b")
    placement = place(primitive("db", f"failure-timeout={timeout}"), status=status)
    assert (placement.resources["db"].failed, placement.open_nodes("db")) == (failed, ("b",) if failed else ("a", "b"))


@pytest.mark.parametrize("clone", [wrap("master", "ms", DB), wrap("clone", "ms", DB, meta="promotable=true")])
def test_instances_of_a_clone_are_one_resource(clone):
    status = node("a", history("db:0", "start", "promote")) + node("b", history("db:1", "start"))
    state = place(clone, status=status).resources["db"]
    assert (state.is_promotable, state.running_on, state.promoted_on) == (True, ("a", "b"), ("a",))


@pytest.mark.parametrize(("target", "running"), [(["monitor=7"], {"a", "b"}), (["migrate_from"], {"b"})])
def test_live_migration(target, running):
    status = node("a", history("db", "start", "migrate_to")) + node("b", history("db", *target, at=NOW - 200))
    assert set(place(DB, status=status).resources["db"].running_on) == running


@pytest.mark.parametrize(("entries", "expected"), [(["start"], "online"), (["start", "monitor/30000=1"], "unclean")])
def test_a_remote_node_follows_its_connection(entries, expected):
    status = node("far", history("db", "start"), state='remote_node="true"') + node("a", history("far", *entries))
    placement = place(DB + REMOTE, status=status + node("b"))
    assert (placement.nodes["far"].state, placement.resources["db"].running_on) == (expected, ("far",))


def test_a_bundle_runs_on_the_hosts_of_its_containers():
    bundle = f'<bundle id="web"><podman image="x" replicas="2"/><network control-port="3121"/>{DB}</bundle>'
    status = node("a") + node("b", history("web-podman-0", "start"), history("web-0", "start"))
    placement = place(bundle, status=status + node("web-0", history("db", "start"), state='remote_node="true"'))
    assert ([*placement.nodes], placement.resources["web"].running_on) == (["a", "b"], ("b",))


def test_meta_attributes_come_from_the_resource_then_template_parents_and_defaults():
    template = f'<template id="t" class="ocf" provider="x" type="Y">{pairs("t", "one=t two=t")}</template>'
    group = wrap("group", "g", primitive("db", "one=own", agent='template="t"'), meta="two=g three=g")
    defaults = f"<rsc_defaults>{pairs('d', 'three=d four=d')}</rsc_defaults>"
    db = place(template + group, extra=defaults).cib.resources["db"]
    assert [db.meta.text(name) for name in ("one", "two", "three", "four")] == ["own", "t", "g", "d"]
    assert db.agent == "ocf:x:Y"


@pytest.mark.parametrize("text", [cib(DB)[:300], "<cib/>", "<html><configuration/></html>", ""])
def test_what_is_no_whole_cib_is_refused(text):
    with pytest.raises(PcmklogError, match="CIB"):
        parse_cib(text.encode())


def test_sets_that_relate_too_many_pairs_are_refused(monkeypatch):
    monkeypatch.setattr("pcmklog.parsers.cib.constraints.MAX_RELATIONS", 5)
    refs = "".join(f'<resource_ref id="r{n}"/>' for n in range(4))
    apart = f'<rsc_colocation id="c" score="-INFINITY"><resource_set id="s">{refs}</resource_set></rsc_colocation>'
    with pytest.raises(PcmklogError, match="the limit"):
        place("".join(primitive(f"r{n}") for n in range(4)), apart)
