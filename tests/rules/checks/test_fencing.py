"""`check` knows whether a peer that is left can fence a node, and says the same in each of its parts."""

import pytest

from pcmklog.analyze import check
from pcmklog.parsers.cib.document import parse_cib
from pcmklog.query.checks import render_text
from pcmklog.rules.checks.fence_devices import map_fence_targets
from tests.rules.checks.bundles import by_status, corosync, list_outcomes, list_traps, write
from tests.rules.checks.cibs import ban, cib, history, online, pairs, primitive
from tests.support.documents import fold

TWO_NODE = corosync("a b", quorum="two_node: 1")
QDEVICE = corosync("a b", quorum="device {\nmodel: net\nvotes: 1\nsync_timeout: 4000\n}")
WATCHDOG = {"stonith-watchdog-timeout": "10", "have-watchdog": "true"}
UP = online("a") + online("b")


def device(name, hosts, agent="fence_ipmilan", meta=None, **params):
    return primitive(name, f"stonith:{agent}", {"pcmk_host_list": hosts} | params, meta)


def level(number, devices, target='target="a"'):
    name = f"level-{number}-{len(target)}-{devices[:6]}"
    return f'<fencing-level id="{name}" index="{number}" devices="{devices}" {target}/>'


def located(resource, node, score, more=""):
    return f'<rsc_location id="at-{resource}-{node}{score}" rsc="{resource}" node="{node}" score="{score}" {more}/>'


def ruled(resource, expression):
    rule = f'<rule id="rule" score="-INFINITY"><expression id="e" {expression}/></rule>'
    return f'<rsc_location id="ruled" rsc="{resource}">{rule}</rsc_location>'


def build(resources, constraints="", properties=None, levels="", **more):
    text = cib(resources + primitive("web"), constraints, properties, **more)
    rack = pairs("instance_attributes", "a", {"rack": "1"})
    text = text.replace('uname="a"/>', f'uname="a">{rack}</node>')
    return text.replace("</configuration>", f"<fencing-topology>{levels}</fencing-topology></configuration>")


def run(folder, text, conf=TWO_NODE, **files):
    return check(write(folder, {"cib.xml": text, "corosync.conf": conf} | files))


OWN, OTHER, KDUMP = device("fa", "a"), device("fb", "b"), device("kdump", "a b", "fence_kdump")
BOTH, PING = OWN + OTHER, device("ping", "a b", "fence_heuristics_ping")
OPT_IN = {"symmetric-cluster": "false"}
ALLOWED = located("fb", "a", 0) + located("web", "a", 0) + located("web", "b", 0)
CASES = {
    "banned from its target": (build(BOTH, ban("fa", "a", "no")), "fenced"),
    "banned from the peer": (build(BOTH, ban("fa", "b", "no")), "blocked"),
    "negative on the peer": (build(BOTH, located("fa", "b", -5)), "blocked"),
    "outweighed": (build(BOTH, located("fa", "b", -5) + located("fa", "b", 10)), "fenced"),
    "its group is banned": (build(f'<group id="g">{OWN}</group>{OTHER}', ban("g", "b", "no")), "blocked"),
    "by a rule": (build(BOTH, ruled("fa", 'attribute="#uname" operation="ne" value="a"')), "blocked"),
    "exclusive": (build(BOTH, located("fa", "a", 0, 'resource-discovery="exclusive"')), "blocked"),
    "not opted in": (build(BOTH, ALLOWED + located("fa", "a", 0), OPT_IN), "blocked"),
    "opted in": (build(BOTH, ALLOWED + located("fa", "b", 0), OPT_IN), "fenced"),
    "disabled": (build(device("fa", "a", meta={"target-role": "Stopped"}) + OTHER), "blocked"),
    "peer in standby": (build(BOTH, status=online("a") + online("b", standby="on")), "fenced"),
    "transient attribute": (
        build(BOTH, ruled("fa", 'attribute="up" operation="not_defined"'), status=online("a") + online("b", up="1")),
        "blocked",
    ),
    "level names another's": (build(BOTH, levels=level(1, "fb")), "blocked"),
    "level by pattern": (build(BOTH, levels=level(1, "fb", 'target-pattern="^[[:alpha:]]$"')), "blocked"),
    "level by attribute": (build(BOTH, levels=level(1, "fb", 'target-attribute="rack" target-value="1"')), "blocked"),
    "name before pattern": (build(BOTH, levels=level(1, "fb", 'target-pattern="."') + level(1, "fa")), "fenced"),
    "level needs all": (build(BOTH, levels=level(1, "fa,gone")), "blocked"),
    "later level": (build(BOTH, levels=level(1, "gone") + level(2, "fa")), "fenced"),
    "only kdump": (build(KDUMP + OTHER), "blocked"),
    "kdump first": (build(KDUMP + BOTH, levels=level(1, "kdump") + level(2, "fa")), "fenced"),
    "kdump in the same level": (build(KDUMP + BOTH, levels=level(1, "kdump,fa")), "blocked"),
    "heuristic with a device": (build(PING + BOTH, levels=level(1, "ping,fa")), "fenced"),
    "heuristic alone": (build(PING + BOTH, levels=level(1, "ping") + level(2, "fa")), "unsafe"),
    "dummy": (build(device("fa", "a", "fence_dummy") + OTHER), "unsafe"),
    "only asks for the status": (build(device("fa", "a", pcmk_reboot_action="status") + OTHER), "unsafe"),
    "switches off": (build(device("fa", "a", pcmk_reboot_action="off") + OTHER), "fenced"),
}


@pytest.mark.slow
@pytest.mark.parametrize("case", CASES)
def test_the_check_and_the_loss_of_a_node_agree(tmp_path, case):
    text, outcome = CASES[case]
    answer = run(tmp_path, text)
    assert [one[:2] for one in list_traps(answer).get("fence-targets", [])] == ["a "] * (outcome != "fenced")
    assert list_outcomes(answer) == {"a": outcome, "b": "fenced"}


def test_what_runs_on_a_node_that_cannot_be_fenced_stays_down(tmp_path):
    status = online("a", history("web")) + online("b", history("other"))
    answer = run(tmp_path, build(BOTH + primitive("other"), ban("fa", "b", "no"), status=status))
    assert list_traps(answer)["fence-targets"] == ["a cannot be fenced: fa may not be used by b (no)."]
    a, b = answer["clusters"][0]["failover"]
    assert ([group["resources"] for group in a["stranded"]], b["stranded"]) == ([["web"]], [])
    shown = fold(render_text(answer, 200))
    assert "If a fails, nothing that ran there is recovered, because the node cannot be fenced" in shown


def test_only_the_peers_that_are_online_count_for_the_loss_of_a_node(tmp_path):
    text = build(device("pdu", "a b c"), ban("pdu", "b", "no"), nodes="a b c", status=UP)
    answer = run(tmp_path, text, corosync("a b c"))
    assert "fence-targets" in by_status(answer, "passed")
    assert list_outcomes(answer) == {"a": "no quorum", "b": "no quorum"}


TIE_BREAKER = corosync("a b", quorum="auto_tie_breaker: 1")
WATCHDOG_CASES = {
    "two_node": (build("", properties=WATCHDOG), TWO_NODE, "", ("reset", "reset")),
    "two_node with power": (build(BOTH, properties={"have-watchdog": "true"}), TWO_NODE, "", ("reset", "reset")),
    "quorum device": (build("", properties=WATCHDOG), QDEVICE, "", ("fenced", "fenced")),
    "automatic timeout": (build("", properties={"fencing-watchdog-timeout": "-1"}), QDEVICE, "", ("fenced", "fenced")),
    "tie breaker": (build("", properties=WATCHDOG), TIE_BREAKER, "", ("reset", "fenced")),
    "with a disk": (build("", properties=WATCHDOG), TWO_NODE, "SBD_DEVICE=/dev/sdb\n", ("unsafe", "unsafe")),
    "host list": (build(device("watchdog", "b", "fence_watchdog"), "", WATCHDOG), QDEVICE, "", ("blocked", "fenced")),
    "levels without it": (build(OTHER, "", WATCHDOG, level(1, "fb")), QDEVICE, "", ("blocked", "fenced")),
    "levels with it": (build("", "", WATCHDOG, level(1, "watchdog")), QDEVICE, "", ("fenced", "fenced")),
}


@pytest.mark.slow
@pytest.mark.parametrize("case", WATCHDOG_CASES)
def test_watchdog_fencing_needs_a_survivor_and_a_node_that_resets_itself(tmp_path, case):
    text, conf, disk, outcomes = WATCHDOG_CASES[case]
    answer = run(tmp_path, text, conf, sbd=f"{disk}SBD_WATCHDOG_TIMEOUT=5\n")
    assert len(list_traps(answer).get("fence-targets", [])) == sum(one != "fenced" for one in outcomes)
    assert tuple(list_outcomes(answer).values()) == outcomes
    assert answer["clusters"][0]["blocked"] == []


SYSCONFIG = "SBD_PACEMAKER=yes\nSBD_WATCHDOG_DEV=/dev/watchdog\n"
SBD, SBD_WITH_DISK = device("sb", "a b", "external/sbd"), device("sb", "a b", "fence_sbd", devices="/dev/sdb")
RUNS = {"have-watchdog": "true"}
DISK_CASES = {
    "a disk": (build(SBD, properties=RUNS), TWO_NODE, f"{SYSCONFIG}SBD_DEVICE=/dev/sdb\n", "fenced"),
    "a disk as an option": (build(SBD, properties=RUNS), TWO_NODE, f'{SYSCONFIG}SBD_OPTS="-d /dev/sdb"\n', "fenced"),
    "a part of the file": (build(SBD, properties=RUNS), TWO_NODE, "SBD_DELAY_START=no\n", "fenced"),
    "no disk, two nodes": (build(SBD, properties=WATCHDOG), TWO_NODE, SYSCONFIG, "reset"),
    "no disk for the agent": (build(SBD, properties=RUNS), QDEVICE, SYSCONFIG, "blocked"),
    "no disk for the daemon": (build(SBD_WITH_DISK, properties=RUNS), QDEVICE, SYSCONFIG, "unsafe"),
    "no daemon": (build(SBD_WITH_DISK, properties={"have-watchdog": "false"}), TWO_NODE, "SBD_OPTS=\n", "unsafe"),
}


@pytest.mark.slow
@pytest.mark.parametrize("case", DISK_CASES)
def test_an_sbd_device_needs_a_disk_and_a_daemon_that_reads_it(tmp_path, case):
    text, conf, sysconfig, outcome = DISK_CASES[case]
    answer = run(tmp_path, text, conf, sbd=sysconfig)
    assert list_outcomes(answer) == {"a": outcome, "b": outcome}
    assert ("fence-targets" in list_traps(answer)) == (outcome != "fenced")


def test_a_watchdog_timeout_without_sbd_is_no_fencing(tmp_path):
    answer = run(tmp_path, build("", properties=WATCHDOG | {"have-watchdog": "false"}), QDEVICE)
    assert set(list_traps(answer)) == {"fencing-enabled", "sbd-watchdog"}


PDU = device("pdu", "a b", "fence_apc", delay="5")
LATER = device("fa", "a", pcmk_delay_base="PT5S") + OTHER
PDU_SECOND = level(1, "fa") + level(2, "pdu") + level(1, "fb", 'target="b"') + level(2, "pdu", 'target="b" ')
RACES = {
    "a delay of another device": (build(BOTH + PDU), True),
    "a delay in the second level": (build(BOTH + device("pdu", "a b", pcmk_delay_max="9"), levels=PDU_SECOND), True),
    "a delay in the first level": (build(LATER + PDU, levels=PDU_SECOND), False),
    "any device may be first": (build(LATER + PDU), True),
    "by node": (build(device("pdu", "a b", pcmk_delay_base="a:0s;b:5s")), False),
    "by node, equal": (build(device("pdu", "a b", pcmk_delay_base="a:5s;b:5")), True),
    "by node, misspelled": (build(device("pdu", "a b", pcmk_delay_base="c:5s")), True),
    "nothing left to chance": (build(device("pdu", "a b", pcmk_delay_base="5", pcmk_delay_max="5")), True),
    "random": (build(device("pdu", "a b", pcmk_delay_max="5")), False),
}


@pytest.mark.slow
@pytest.mark.parametrize("case", RACES)
def test_delays_are_compared_by_target(tmp_path, case):
    text, is_race = RACES[case]
    assert "fence-race" in by_status(run(tmp_path, text), "failed" if is_race else "passed")


def test_the_nodes_of_each_device_are_those_that_it_would_fence():
    text = build(BOTH + PDU + KDUMP + primitive("cloud", "stonith:fence_gce"), levels=level(1, "fa"))
    assert map_fence_targets(parse_cib(text.encode())) == {"fa": {"a"}, "fb": {"b"}, "pdu": {"b"}, "cloud": None}
