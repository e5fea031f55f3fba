"""A change or a possible cause is ruled out only by something that the bundle shows."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.incidents.causes.judging.judge import Verdict
from pcmklog.incidents.causes.judging.refutation import is_refuted
from pcmklog.incidents.causes.known_problems import CHECKS
from pcmklog.incidents.comparisons.differs import rate_consequence
from pcmklog.incidents.failures.harm import Harm, Success
from pcmklog.rules.known.table import COLLECTED_STATES
from pcmklog.state.history.changes import ChangeHistory
from tests.support.diagnosis import line, report_of, said, start

SUDO = "sudo[300]:      ops : TTY=pts/0 ; PWD=/ ; USER=root ; COMMAND=/usr/bin/"
FULL = "widgetd[700]: cannot write /srv/shop/data/index: No space left on device"
LOOPBACK = "1: lo    inet 127.0.0.1/8 scope host lo\\       valid_lft forever preferred_lft forever\n"
CONF = "totem {\n version: 2\n}\nnodelist {\n node {\n  ring0_addr: 192.0.2.12\n  nodeid: 2\n }\n}\n"


def judge(test, kind="start", node="n2", errors=()):
    harm = Harm(kind=kind, name="shop", nodes=("n2",), at=900.0, errors=errors, has_spoken=bool(errors))
    return is_refuted(Verdict(None, test, control=Success(500.0, node)), harm, ChangeHistory())


@pytest.mark.parametrize("test", ["undone", "restored", "worked here", "not repaired"])
def test_the_logs_refute_a_change(test):
    assert judge(test)


@pytest.mark.parametrize(
    "test",
    [
        "other node",
        "not needed",
        "too early",
        "not loaded",
        "undated",
        "content",
        "worked on peer",
        "first value",
        "rival",
    ],
)
def test_a_missing_link_refutes_nothing(test):
    assert not judge(test)


def test_a_success_refutes_only_a_comparable_failure():
    assert not judge("worked here", node="n1")
    assert not judge("worked here", kind="run")
    assert not judge("worked here", errors=[FULL])


@pytest.mark.slow
def test_the_report_separates_refuted_changes_from_those_without_a_link(tmp_path):
    acts = [(1700, "systemctl mask widgetd"), (1750, "systemctl unmask widgetd"), (1990, "chmod 600 /etc/issue")]
    commands = [line(second, SUDO + command) for second, command in acts]
    report = report_of(tmp_path, *start(100, "ok"), *commands, *start(2000, "error"))
    incident = report["postmortem"]["incidents"][0]
    refuted, no_link = ([one["text"] + one["quote"] for one in incident[key]] for key in ("ruled_out", "no_link"))
    assert any("systemctl mask" in text for text in refuted)
    assert any("/etc/issue" in text for text in no_link)
    assert not any("/etc/issue" in text for text in refuted)


@pytest.mark.slow
@pytest.mark.parametrize(("address", "is_suspected"), [("192.0.2.12", False), ("192.0.2.99", True)])
def test_the_collected_addresses_refute_a_known_problem(tmp_path_factory, address, is_suspected):
    root = tmp_path_factory.mktemp("bundle")
    node = root / "n2"
    for path, text in {
        "etc/corosync/corosync.conf": CONF,
        "sos_commands/networking/ip_-o_addr": LOOPBACK + f"2: eth0    inet {address}/24 scope global eth0\n",
        "var/log/messages": "".join(line(second, f"cron[{second}]: job ran") for second in range(80))
        + line(100, "corosync[9]:   [QUORUM] Quorum provider: corosync_votequorum failed to initialize.")
        + line(
            100,
            "corosync[9]:   [SERV  ] Service engine 'corosync_quorum' failed to load for reason "
            "'configuration error: nodelist or quorum.expected_votes must be configured!'",
        ),
    }.items():
        (node / path).parent.mkdir(parents=True, exist_ok=True)
        (node / path).write_text(text)
    candidates = said(analyze([root]), "candidate")
    assert any("no ring0_addr" in text for text in candidates) == is_suspected


def test_each_state_that_a_problem_can_name_has_a_check():
    assert {*CHECKS} == {*COLLECTED_STATES}


def test_differences_are_ranked_by_their_consequence():
    paths = ["totem.cluster_name", "nodelist.node[0].name", "totem.crypto_hash", "quorum.two_node", "totem.token"]
    points = [*map(rate_consequence, [*paths, "system.state_dir", "logging.debug"])]
    assert points == sorted({*points}, reverse=True)
    assert rate_consequence("cluster.name") > rate_consequence("cluster.logging.debug")


@pytest.mark.slow
def test_a_routine_hint_is_no_cause(tmp_path):
    hint = "widgetd[700]: [6-2] 2026-11-02 10:33:22.093 UTC [700] HINT:  The file may be corrupt, or missing."
    report = report_of(tmp_path, *start(100, "ok"), *start(2000, "error", hint))
    assert not [one for one in report["incidents"][0]["diagnosis"]["statements"] if "HINT" in one["text"]]
