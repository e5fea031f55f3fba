"""The steps of an incident agree with what the input shows."""

import re
from dataclasses import replace

import pytest

from pcmklog.model import Finding
from pcmklog.rules.advice.arguments import Arguments, EvidenceEvents
from pcmklog.rules.advice.environment import detect_environment
from pcmklog.rules.advice.table import load_commands
from tests.incidents.diagnosis.scenes import SHOP, operate, ran, tell
from tests.rules.checks.cibs import primitive
from tests.support.diagnosis import line
from tests.support.failed_daemons import COROSYNC, end_unit, fail_corosync, read_screen
from tests.support.logs import loaded
from tests.support.stories import story, write

pytestmark = pytest.mark.slow

UNIT_EDIT = "sed -i s,/opt/shop/4.1/run,/opt/shop/4.2/run, /etc/systemd/system/widgetd.service"
NOT_EXECUTED = "systemd[1]: widgetd.service: Failed at step EXEC spawning /opt/shop/4.2/run: No such file or directory"
INCLUDE_EDIT = "sed -i s,/etc/widgetd/old.inc,/etc/widgetd/tuning.inc, /etc/widgetd/a.conf"
NOT_INCLUDED = 'widgetd[700]: fatal: cannot open "/etc/widgetd/tuning.inc": No such file or directory'
FULL = 'FATAL: could not write to file "spool/17": No space left on device'
ADDRESSES = """1: lo: <LOOPBACK,UP,LOWER_UP> mtu 65536 state UNKNOWN
    inet 127.0.0.1/8 scope host lo
2: eth0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 state UP
    inet 192.0.2.2/24 scope global eth0
"""
NO_NODE = (
    "[QUORUM] Quorum provider: corosync_votequorum failed to initialize.",
    (
        "[SERV  ] Service engine 'corosync_quorum' failed to load for reason 'configuration error: nodelist or "
        "quorum.expected_votes must be configured!'"
    ),
)


def advise(folder, error, *lines, **options):
    return tell(folder, *operate(100, "start", "ok"), *lines, *operate(2000, "start", "error", error), **options).steps


def read_steps(folder, lines, *, is_whole=False):
    _, plan = read_screen(folder, lines, is_whole=is_whole).split("What to do", maxsplit=1)
    return plan.partition("The lines")[0]


# ---------------------------------------------------------------------- a change refers to something missing


@pytest.mark.parametrize(
    ("edit", "error", "missing"),
    [(UNIT_EDIT, NOT_EXECUTED, "/opt/shop/4.2/run"), (INCLUDE_EDIT, NOT_INCLUDED, "/etc/widgetd/tuning.inc")],
)
def test_a_missing_file_can_be_supplied_instead_of_reverting_the_change(tmp_path, edit, error, missing):
    steps = advise(tmp_path, error, ran(500, edit))
    assert re.search("Revert|back to", steps.partition("keep the change")[0])
    assert f"install {missing} on n2" in steps
    assert "almost" not in steps


def test_a_missing_unit_can_be_supplied(tmp_path):
    edit = "sed -i s,cache.service,store.service, /etc/systemd/system/widgetd.service"
    error = "systemd[1]: widgetd.service: Failed to schedule restart job: Unit store.service not found."
    steps = advise(tmp_path, error, ran(500, edit), files={"n2/etc/systemd/system/stores.service": "[Unit]\n"})
    assert "install store.service on n2" in steps
    assert "n2 has stores.service" in steps


def test_a_parameter_that_refers_to_a_missing_file_can_be_kept(tmp_path):
    prefix = "pacemaker-based[111]:  info: "
    path = "/cib/configuration/resources/primitive[@id='shop']/instance_attributes[@id='shop-instance_attributes']"
    changed = [
        line(at, f"{prefix}{text}")
        for at, epoch, name in ((50, 5, "old"), (500, 6, "tuning"))
        for text in (
            f"Diff: --- 0.{epoch}.0 2",
            f"Diff: +++ 0.{epoch + 1}.0 (null)",
            f"+  {path}/nvpair[@id='shop-instance_attributes-config']:  @value=/etc/widgetd/{name}.inc",
        )
    ]
    resources = primitive("shop", "ocf:site:widgetd", {"config": "/etc/widgetd/tuning.inc"})
    steps = advise(tmp_path, NOT_INCLUDED, "".join(changed[:3]), "".join(changed[3:]), resources=resources)
    assert "/etc/widgetd/old.inc" in steps
    assert "install /etc/widgetd/tuning.inc on n2" in steps


def test_a_peer_that_has_the_missing_file_is_mentioned(tmp_path):
    steps = advise(tmp_path, NOT_INCLUDED, ran(500, INCLUDE_EDIT), files={"n1/etc/widgetd/tuning.inc": "a 1\n"})
    assert "n1 has a file with that name" in steps


@pytest.mark.parametrize("lines", [(), (ran(500, INCLUDE_EDIT),)], ids=["no change", "change"])
def test_a_file_with_an_almost_identical_name_is_mentioned(tmp_path, lines):
    files = {"n2/etc/widgetd/tunning.inc": "a 1\n", "n2/etc/widgetd/logging.inc": "a 1\n"}
    steps = advise(tmp_path, NOT_INCLUDED, *lines, files=files)
    assert "n2 has /etc/widgetd/tunning.inc" in steps
    assert "logging.inc" not in steps


def test_nothing_is_supplied_for_a_file_that_the_change_does_not_mention(tmp_path):
    steps = advise(tmp_path, NOT_INCLUDED, ran(500, "sed -i s/10/20/ /etc/widgetd/a.conf"))
    assert "keep the change" not in steps


def test_an_edit_that_the_error_does_not_name_gets_no_step(tmp_path):
    copies = (ran(500, "cp /root/new.conf /etc/widgetd/a.conf", node) for node in ("n1", "n2"))
    steps = advise(tmp_path, "widgetd[700]: fatal: handshake rejected", *copies)
    assert "/etc/widgetd/a.conf" not in steps


# ---------------------------------------------------------------------- a full file system


@pytest.mark.parametrize(
    ("agent", "program", "protected"), [("pgsql", "postgres", "pg_wal"), ("mysql", "mariadbd", "ib_logfile")]
)
def test_freeing_space_begins_with_the_files_that_a_database_needs(tmp_path, agent, program, protected):
    steps = advise(tmp_path, f"{program}[700]: {FULL}", resources=primitive("shop", f"ocf:heartbeat:{agent}"))
    assert -1 < steps.find(protected) < steps.find("free space and free inodes")


def test_a_cluster_without_a_database_gets_no_warning_about_one(tmp_path):
    steps = advise(tmp_path, f"widgetd[700]: {FULL}", resources=SHOP)
    assert "free space and free inodes" in steps
    assert "Do not delete" not in steps


# ---------------------------------------------------------------------- steps that the input contradicts


def test_the_catalog_text_of_the_journal_is_not_an_error(tmp_path):
    ended = line(2002, "systemd[1]: widgetd.service: Failed with result 'signal'.")
    catalog = "-- Subject: Unit failed\n-- \n-- The unit widgetd.service has entered the 'failed' state.\n"
    told = tell(tmp_path, *operate(100, "start", "ok"), ended + catalog, *operate(2000, "start", "error"))
    assert not any("has entered" in text for _, text in told.statements)
    assert "grep" not in told.steps


def test_a_provider_that_the_error_names_is_not_added(tmp_path):
    steps = read_steps(tmp_path, "".join(f"01.0 corosync[70]:   {text}\n" for text in NO_NODE))
    assert "provider:" not in steps
    assert "ring0_addr" in steps.partition(" 2. ")[0]
    assert "quorumtool" not in steps


def test_corosync_3_gets_no_command_of_cman(tmp_path):
    store = loaded(tmp_path, {"paste.txt": "".join(f"May 14 11:40:09 n1 corosync[70]:   {text}\n" for text in NO_NODE)})
    environment = replace(detect_environment(store), facts={})
    assert load_commands()["show-quorum"].choose(environment).alternatives == ()


@pytest.mark.parametrize(("ip", "has_subnet"), [("192.0.2.50", True), ("198.51.100.50", False)])
def test_the_addresses_of_the_node_can_rule_out_a_wrong_parameter(tmp_path, ip, has_subnet):
    steps = advise(
        tmp_path,
        "IPaddr2(shop)[700]: ERROR: Unable to find nic or netmask.",
        resources=primitive("shop", "ocf:heartbeat:IPaddr2", {"ip": ip}),
        files={"n2/sos_commands/networking/ip_-d_address": ADDRESSES},
    )
    assert "ip route add" not in steps
    assert ("cidr_netmask" in steps) != has_subnet


def test_the_working_node_is_filled_in(tmp_path):
    write(tmp_path, [own for own in story("corosync3") if own.second < 100 and own.node == 1])
    store = loaded(
        tmp_path, {"node2/messages": "Nov 22 10:00:05 node2 corosync[32]:   [MAIN  ] parse error in config: x\n"}
    )
    finding = Finding("node2", "")
    assert Arguments(EvidenceEvents(store, [finding]), finding).get("working node") == "node1"


def test_a_wrong_program_gets_a_repair(tmp_path):
    error = "nginx(shop)[700]: ERROR: httpd: Syntax error on line 80 of /etc/apache2/apache2.conf: bad directory"
    steps = advise(tmp_path, error, resources=primitive("shop", "ocf:heartbeat:nginx"))
    assert "parameter httpd of shop" in steps
    assert "--show-metadata ocf:heartbeat:nginx" in steps
    assert "Correct or remove line 80" not in steps


# ---------------------------------------------------------------------- the object decides, not the wording


@pytest.mark.parametrize(
    "error",
    [
        "[MAIN  ] Could not open /etc/corosync/authkey: No such file or directory",
        "[MAIN  ] Could only read 8 bits of minimum 1024 bits from /etc/corosync/authkey",
        "[MAIN  ] Could not read /etc/corosync/authkey: Is a directory",
    ],
)
def test_every_error_about_the_key_gets_the_same_repair(tmp_path, error):
    assert "Copy /etc/corosync/authkey to n1" in read_steps(tmp_path, fail_corosync(8, error))


def test_the_step_for_a_unit_names_the_setting(tmp_path):
    assert "WorkingDirectory=" in read_steps(tmp_path, COROSYNC + end_unit("corosync", 200), is_whole=True)
