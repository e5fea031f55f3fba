"""A fault that still stands at the end of the logs fails the check that it voids; one that was mended does not."""

from dataclasses import replace

import pytest

from pcmklog.analyze import check
from pcmklog.pipeline import examine
from pcmklog.rules.checks.setup import Setup
from tests.rules.checks.bundles import by_status, corosync, list_outcomes, list_traps, write
from tests.rules.checks.cibs import cib, history, online, primitive

NOW = 1_772_000_600
TOP = f'execution-date="{NOW}"'
TWO_NODE = corosync("a b", quorum="two_node: 1")
QDEVICE = corosync("a b", quorum="device {\nmodel: net\nvotes: 1\n}")
PDU = primitive("pdu", "stonith:fence_apc", {"pcmk_host_list": "a b", "pcmk_delay_max": "5"})
SBD = primitive("sbd", "stonith:fence_sbd", {"pcmk_delay_max": "5"})
NO_DISK = "sbd[71]: warning: open_device: Opening device /dev/sdc failed."
START = "pacemaker-controld[21]:  notice: Result of start operation for pdu on a: "
NO_WATCHDOG = "sbd[71]: error: watchdog_init_fd: Cannot open watchdog device '/dev/watchdog': No such file (2)"
NO_VOTE = "corosync-qdevice[18]: Connect timeout"
REFUSED = "pacemaker-fenced[20]:  warning: fence_apc[31] stderr: [ Unable to connect/login to fencing device ]"
FENCING = "pacemaker-fenced[20]:  notice: Operation 'reboot' targeting b by a for pacemaker-controld.21@a: "


def log(*lines):
    """Return a syslog of node a with one line a minute; None is a line of another program."""
    texts = (line or "CRON[9]: (root) CMD (true)" for line in lines)
    return "".join(f"2026-03-09T10:{minute:02}:00.000000+00:00 a {text}\n" for minute, text in enumerate(texts))


def run(folder, resources, conf, *lines, **files):
    return check(write(folder, {"cib.xml": cib(resources), "corosync.conf": conf, "messages": log(*lines)} | files))


QUIET = (None,) * 10
LOGS = {
    "disk away": (SBD, [NO_DISK] * 3, True),
    "disk back": (SBD, [NO_DISK, "sbd[72]: notice: servant_md: Monitoring slot 1 on disk /dev/sdc"], False),
    "disk no longer missed": (SBD, [NO_DISK, NO_DISK, *QUIET], False),
    "no watchdog": (SBD, [NO_WATCHDOG, *QUIET], True),
    "watchdog back": (SBD, [NO_WATCHDOG, "sbd[72]: notice: watchdog_init: Using watchdog device '/dev/wd'"], False),
    "sbd is not used": (PDU, [NO_WATCHDOG], False),
    "start failed": (PDU, [START + "Error occurred", *QUIET], True),
    "started later": (PDU, [START + "Error occurred", START + "OK"], False),
    "agent refused": (PDU, [REFUSED] * 2, True),
    "agent refused once": (PDU, [REFUSED, *QUIET], False),
    "agent refused before a start": (PDU, [REFUSED, START + "OK"], False),
    "fencing failed": (PDU, [FENCING + "Error occurred", *QUIET], True),
    "fenced later": (PDU, [FENCING + "Error occurred", *QUIET, FENCING + "OK (complete)"], False),
}


@pytest.mark.slow
@pytest.mark.parametrize("case", LOGS)
def test_fencing_fails_as_long_as_the_logs_show_no_recovery(tmp_path, case):
    device, lines, is_standing = LOGS[case]
    answer = run(tmp_path, device, TWO_NODE, *lines)
    assert "fence-targets" in by_status(answer, "failed" if is_standing else "passed")
    assert (set(list_outcomes(answer).values()) != {"fenced"}) == is_standing


def test_a_fault_is_worded_from_its_lines_and_not_from_a_title(tmp_path):
    done = examine(write(tmp_path, {"messages": log(NO_WATCHDOG, *QUIET)}))
    (fault,) = Setup(done.store, [replace(finding, title="Other words.") for finding in done.findings]).faults
    quote = NO_WATCHDOG.partition("watchdog_init_fd: ")[2]
    assert fault.text == f"a could not use the watchdog of sbd at 10:00:00: {quote}; no recovery is logged"


def test_a_log_alone_is_enough_to_fail(tmp_path):
    (trap,) = by_status(check(write(tmp_path, {"messages": log(NO_DISK, NO_DISK)})), "failed")["fence-targets"]["traps"]
    assert trap["text"] == "sbd on a cannot use /dev/sdc since 10:00:00; no recovery is logged."
    assert (trap["evidence"][0]["line"], "`sbd -d /dev/sdc list`" in trap["advice"]) == (1, True)


@pytest.mark.slow
@pytest.mark.parametrize("line", [REFUSED, FENCING + "Error occurred"])
def test_a_log_that_ends_with_a_failure_of_fencing_fails_without_a_cib(tmp_path, line):
    assert list(list_traps(check(write(tmp_path, {"messages": log(line)})))) == ["fence-targets"]


def test_a_fault_that_leaves_fencing_working_is_a_remark(tmp_path):
    answer = run(tmp_path, SBD, TWO_NODE, NO_DISK, sbd='SBD_DEVICE="/dev/sdb;/dev/sdc;/dev/sdd"\n')
    assert "fence-targets" in by_status(answer, "passed")
    assert "/dev/sdc" in list_traps(answer, "remarks")["fence-targets"][0]


@pytest.mark.slow
@pytest.mark.parametrize(("after", "outcome"), [((), "no quorum"), (QUIET, "fenced")])
def test_a_quorum_device_that_is_still_missed_has_no_vote(tmp_path, after, outcome):
    answer = run(tmp_path, PDU, QDEVICE, NO_VOTE, NO_VOTE, *after)
    assert "quorum-device" in by_status(answer, "passed" if after else "failed")
    assert list_outcomes(answer) == {"a": outcome, "b": outcome}


@pytest.mark.slow
@pytest.mark.parametrize(("elsewhere", "status"), [("", "failed"), (history("pdu"), "passed")])
def test_a_device_that_failed_in_the_cib_has_recovered_if_it_runs(tmp_path, elsewhere, status):
    text = cib(PDU, status=online("a", history("pdu", rc=1)) + online("b", elsewhere), top=TOP)
    assert "fence-targets" in by_status(check(write(tmp_path, {"cib.xml": text})), status)


COUNTED = {"fail-count-web#start_0": "INFINITY", "last-failure-web#start_0": str(NOW - 600)}


def check_count(folder, meta, attributes=COUNTED, constraints=""):
    status = online("a", history("web")) + online("b", **attributes)
    return check(
        write(folder, {"cib.xml": cib(PDU + primitive("web", meta=meta), constraints, status=status, top=TOP)})
    )


def test_an_old_fail_count_that_bars_a_node_fails_with_its_command(tmp_path):
    (trap,) = by_status(check_count(tmp_path, {}), "failed")["fail-counts"]["traps"]
    assert "`crm_resource --cleanup -r web -N b`" in trap["advice"]


@pytest.mark.slow
@pytest.mark.parametrize(("timeout", "status"), [("5min", "passed"), ("PT1H", "failed")])
def test_a_fail_count_bars_a_node_until_its_failure_timeout(tmp_path, timeout, status):
    traps = by_status(check_count(tmp_path, {"failure-timeout": timeout}), status)["fail-counts"]["traps"]
    assert all("failure-timeout ends that at" in trap["text"] for trap in traps)


@pytest.mark.slow
def test_a_fail_count_below_the_threshold_or_on_a_forbidden_node_passes(tmp_path):
    below = check_count(tmp_path, {"migration-threshold": "3"}, {"fail-count-web#monitor_10000": "2"})
    never = '<rsc_location id="never" rsc="web" node="b" score="-INFINITY"/>'
    assert "fail-counts" in set(by_status(below, "passed")) & set(
        by_status(check_count(tmp_path, {}, COUNTED, never), "passed")
    )
