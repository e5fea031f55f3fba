"""The first divergence of a start or stop, and what the table of ends makes of it."""

import re

import pytest

from pcmklog.model import Line
from pcmklog.state.divergence.bound_stops import list_bound_stops
from pcmklog.state.divergence.exits import DaemonExit
from pcmklog.state.divergence.jobs import trace_refusal
from pcmklog.state.divergence.missed_starts import list_missed_starts
from pcmklog.state.divergence.readings import describe_edit, get_table, load_readings, read_troubles
from pcmklog.state.divergence.troubles import Trouble
from pcmklog.state.host.logs.records import LogLine
from pcmklog.state.sequences.attempts import Attempt, select_attempt
from tests.support.logs import loaded

INVALID = "CIB does not validate with pacemaker-4.0"
PEER = {"peer": "n1", "other": "n1", "schema": "pacemaker-4.0"}


def log(message):
    return Trouble(LogLine(1.0, "n2", "", Line(1, 1), "systemd", 1, "", message), "pacemakerd")


def end(at=1.0, *, is_silent=True, **how):
    return log("")._replace(end=DaemonExit("pacemakerd", None, at, "pacemaker.service", **how), is_silent=is_silent)


@pytest.mark.parametrize(
    ("troubles", "facts", "name"),
    [
        ([end(status=127)], {}, "library"),
        ([end(status=226)], {}, "execution-setting"),
        ([end(signal=7)], {}, "short-library"),
        ([end(signal=11)], {}, "damaged-program"),
        ([end(signal=11, is_silent=False)], {}, None),
        ([end(60.0, signal=11)], {}, None),
        ([end(signal=9)], {}, None),
        ([log("odd"), end(signal=11)], {}, None),
        ([log("odd"), end(signal=31)], {}, "system-call"),
        ([log("odd"), end(status=1)], {"fatal": "odd"}, "unknown"),
        ([log("odd authkey"), end(status=1)], {"fatal": "odd", "of_corosync": "yes", "peer": "n2"}, "unknown-of-key"),
        ([log("odd authkey"), end(status=1)], {"fatal": "odd", "of_corosync": "yes"}, "unknown"),
        (
            [log("odd corosync.conf"), end(status=1)],
            {"fatal": "odd", "of_corosync": "yes", "peer": "n2"},
            "unknown-of-corosync-conf",
        ),
        (
            [log("Transformation failed"), end(status=1)],
            {"fatal": "odd", "of_pacemaker": "yes", "peer": "n2", "same_schema": "a", "same_content": "yes"},
            "unknown-of-shared-cib",
        ),
        ([log("Lost connection to the CIB"), end(status=1)], {"fatal": "Lost"}, None),
        ([log("pacemaker.service: Watchdog timeout (limit 15s)!")], {}, "watchdog"),
        ([log("x was skipped because of an unmet condition check (ConditionPathExists=/a).")], {}, "named-condition"),
        ([log("Failed to allocate a handle: Address family not supported by protocol")], {}, "address-family"),
        ([log("Failed to allocate a handle: Permission denied")], {}, None),
        ([log("Could not start worker thread: Operation not permitted")], {}, None),
        ([log("Could not start worker thread: Resource temporarily unavailable")], {}, "memory"),
        ([log("Failed to allocate a handle: Cannot allocate memory")], {}, "memory"),
        ([log("Unable to allocate memory for buffers: Success")], {}, "memory"),
        ([log("Failed to allocate a handle")], {}, "memory"),
        ([log("Failed to allocate a handle"), log("socket: Address family not supported")], {}, "address-family"),
        ([log(INVALID)], {}, None),
        ([log(INVALID)], PEER | {"same_schema": "pacemaker-4.0"}, None),
        ([log(INVALID)], PEER | {"same_schema": "pacemaker-4.0", "same_content": "yes"}, "own-schemas"),
        ([log(INVALID)], PEER | {"other_schema": "pacemaker-3.9"}, "foreign-schema"),
    ],
)
def test_a_trouble_is_read_only_as_far_as_the_facts_go(troubles, facts, name):
    found = read_troubles(troubles, {"startup": "yes", **facts}, "FRK205", 0.0)
    assert (found and found.reading.name) == name
    assert not (found and re.search("<[a-z]", str(found.list_words())))


@pytest.mark.parametrize(
    ("facts", "harm", "attempt"),
    [
        ((), "Pacemaker failed to start", "startup"),
        (("parent_stays",), "Pacemaker started only partially", "startup"),
        (("was_up",), "Pacemaker failed", "run"),
        (("was_up", "parent_stays"), "Pacemaker failed", "run"),
    ],
)
def test_what_was_up_before_its_trouble_has_not_failed_to_start(facts, harm, attempt):
    words = read_troubles([end(status=127)], dict.fromkeys(("startup", *facts), "yes"), "FRK205", 0.0).list_words()
    assert (words.harm, words.attempt) == (harm, attempt)


@pytest.mark.parametrize(("at", "began"), [(50, None), (102, 100), (109.5, 110), (130, 110), (900, None)])
def test_the_turns_of_a_restart_loop_are_one_attempt(at, began):
    signs = [Attempt(100, "shutdown"), *(Attempt(ts, "startup") for ts in (110, 111, 126))]
    found = select_attempt(signs, at)
    assert (found and found.at) == began


def load(tmp_path, *lines, files=None):
    syslog = "".join(f"2026-03-12T14:{at}+00:00 n1 {text}\n" for at, text in lines)
    return loaded(tmp_path, {"n1/syslog": syslog, **(files or {})})


STOPPING = "systemd[1]: Stopping pacemaker.service - Pacemaker High Availability Cluster Manager..."
ENDED = "systemd[1]: {}: Deactivated successfully."
FAILED = "systemd[1]: vpn.service: Failed with result 'exit-code'."


@pytest.mark.parametrize(
    ("ended", "unit", "count"),
    [
        ("10:05.100000", "prepare.service", 1),
        ("10:04.100000", "prepare.service", 0),
        ("10:05.100000", "srv-data.mount", 1),
        ("10:05.100000", "run-user-0.mount", 0),
    ],
)
def test_a_stop_is_bound_only_to_a_unit_that_has_just_ended(tmp_path, ended, unit, count):
    store = load(tmp_path, (ended, ENDED.format(unit)), ("10:05.101000", STOPPING))
    assert len([*list_bound_stops(store)]) == count


@pytest.mark.parametrize(
    ("lines", "bound", "count"),
    [
        ([("10:05", FAILED), ("10:05", STOPPING)], "", 1),
        ([("10:05", STOPPING), ("10:05", FAILED)], "", 0),
        ([("09:35", FAILED), ("10:05", FAILED), ("10:05", STOPPING)], "", 0),
        ([("10:05", ENDED.format("vpn.service")), ("10:05", STOPPING)], "", 0),
        ([("10:04", ENDED.format("vpn.service")), ("10:05", STOPPING)], "pacemaker", 1),
        ([("10:04", ENDED.format("vpn.service")), ("10:05", STOPPING)], "corosync", 1),
        ([("10:04", ENDED.format("vpn.service")), ("10:05", STOPPING)], "nginx", 0),
        ([("10:02", ENDED.format("vpn.service")), ("10:05", STOPPING)], "pacemaker", 0),
    ],
    ids=["failed", "failed later", "fails often", "ended", "declared", "by corosync", "by another", "ended before"],
)
def test_whole_seconds_need_a_rare_failure_or_the_binding_in_a_unit_file(tmp_path, lines, bound, count):
    files = {f"n1/etc/systemd/system/{bound}.service.d/bind.conf": "[Unit]\nBindsTo=vpn.service\n"} if bound else {}
    assert len([*list_bound_stops(load(tmp_path, *lines, files=files))]) == count


def test_a_boot_waits_for_the_unit_that_has_not_finished(tmp_path):
    store = load(
        tmp_path,
        ("10:00.100000", "systemd[1]: Starting corosync.service - Corosync Cluster Engine..."),
        ("10:01.100000", "systemd[1]: Startup finished in 2s."),
        ("10:40.100000", "systemd[1]: Starting san.service..."),
        ("10:40.200000", 'rsyslogd: [origin software="rsyslogd" swVersion="8.2504.0" x-pid="67" x-info="x"] start'),
        ("15:00.100000", "systemd[1]: Started cron.service - Regular background program processing daemon."),
    )
    assert [unit.unit for start in list_missed_starts(store) for unit in start.awaited] == ["san.service"]


REFUSED = "Dependency failed for Corosync Cluster Engine."
SIBLING = (
    "Dependency failed for app.service - App.",
    "app.service: Job app.service/start failed with result 'dependency'.",
)


@pytest.mark.parametrize(
    ("before", "wanted"),
    [
        (["Timed out starting san.service.", *SIBLING], ("san.service", ())),
        (
            ["Failed to start The SAN.", "Dependency failed for Network is Online."],
            ("The SAN", ("network-online.target",)),
        ),
        (["Failed to start The NAS."], ("nas.service", ())),
        (["san.service - The SAN is inactive."], ("san.service", ())),
        (["Failed to start backup.service.", "Started cron.service."], None),
        ([], None),
    ],
)
def test_a_refused_start_is_traced_only_to_the_job_that_failed_with_it(before, wanted):
    lines = [log(text).line._replace(proof=Line(1, number)) for number, text in enumerate([*before, REFUSED])]
    found = trace_refusal(lines, ["corosync.service"], {"The NAS": "nas.service"})
    assert (found and (found.unit, found.through)) == wanted


@pytest.mark.parametrize(
    ("error", "wanted"),
    [
        ('The Knet link mode "x" specified is invalid', 'has "link_mode: x"'),
        ("Nodeid 1 appears twice in corosync.conf", 'has "nodeid: 1"'),
        ("crypto_cipher requires crypto_hash with value other than none", 'lacks "crypto_hash"'),
        ("Could not open /etc/corosync/authkey: No such file or directory", ""),
    ],
)
def test_a_difference_in_the_file_is_blamed_only_if_the_error_names_it(error, wanted):
    own = {"totem.link_mode": "x", "totem.interface[0].bindnetaddr": "10.0.0.2", "nodelist.node[1].nodeid": "1"}
    theirs = {"totem.crypto_hash": "sha1", "totem.interface[0].bindnetaddr": "10.0.0.1", "nodelist.node[1].nodeid": "2"}
    assert describe_edit(own, theirs, error) == wanted


@pytest.mark.parametrize("reading", load_readings(), ids=lambda reading: reading.name)
def test_each_placeholder_of_a_reading_has_a_source(reading):
    implied = {"needed": "through how", "other_content": "schema novelty", "LD_LIBRARY_PATH": "setting file"}
    implied |= {"setting": "file", "other_features": "features", "other_schema": "schema", "same_schema": "schema"}
    known = {"daemon", "unit", "node", "other", *reading.needs, *re.compile(reading.pattern).groupindex}
    known |= {name for fact in reading.needs for name in implied.get(fact, "").split()}
    known |= {"status", "code"} if reading.signals or reading.statuses else set()
    assert {*re.findall(r"<(\w+)>", reading.because + reading.note + reading.step)} <= known


@pytest.mark.parametrize(
    ("message", "code", "name"),
    [
        ("Could not execute /lib/pacemaker-controld: Resource temporarily unavailable", "FRK202", "process-limit"),
        ("Could not execute /lib/pacemaker-execd: Resource temporarily unavailable", "FRK202", "daemon-program"),
        ("Could not execute /lib/pacemaker-attrd: Permission denied", "FRK202", "forbidden-program"),
        ("parser error: corosync.conf:29: Line is not opening or closing section or key value", "CFG701", "syntax"),
        ("parser error: corosync.conf:29: Invalid transport type", "CFG701", "edit"),
    ],
)
def test_the_error_decides_which_obstacle_is_the_cause(message, code, name):
    facts = PEER | {"startup": "yes", "edit": 'has "x"'}
    assert read_troubles([log(message)], facts, code, 0.0).reading.name == name


@pytest.mark.parametrize("reading", load_readings(), ids=lambda reading: reading.name)
def test_a_short_cause_makes_no_guess_and_its_explanation_exists(reading):
    assert "suggests" not in reading.because
    assert reading.explanation in ("", *get_table()["explanations"])
