"""A recording gives the same cause, outages and steps as RHEL 7, 8 and 9 and as SLES 15."""

import os
from datetime import UTC, datetime

import pytest

from pcmklog.analyze import analyze
from tests.properties.systems.answers import compare_answers
from tests.properties.systems.collectors import Node, collect_with_sos, collect_with_supportconfig, convert
from tests.properties.systems.logs import SYSTEMS, convert_files, reword
from tests.properties.systems.recordings import (
    TABLES,
    draw_conversions,
    find_archive,
    list_conversions,
    list_known_aspects,
)
from tests.support.reports import sample_report

SAMPLE = draw_conversions(int(os.environ.get("PCMKLOG_SEED", "0")))
OTHERS = [conversion for conversion in list_conversions() if conversion not in SAMPLE]
STAMP = "2027-01-05T10:00:01.250000+02:00"
SYSLOG = f"{STAMP} n1 systemd[1]: Started db.service - Stock.\n{STAMP} n1 CRON[7]: (root) CMD (ls)\n"
FILES = {
    "var/log/syslog": SYSLOG.encode(),
    "var/log/auth.log": f"{STAMP} n1 sudo: ops : COMMAND=/bin/ls\n".encode(),
    "var/log/pacemaker/pacemaker.log": b"".join(b"Jan 05 10:00:01.250 n1 line %d\n" % number for number in range(600)),
    "var/log/corosync/corosync.log": b"Jan 05 10:00:01 n1 corosync notice  [MAIN  ] ready\n",
    "var/lib/pacemaker/cib/cib-1.raw": b"<cib/>\n",
    "var/lib/pacemaker/pengine/pe-input-1.bz2": b"input",
    "root/.bash_history": b"corosync-keygen\n",
}
NODE = Node("n1", FILES, {}, datetime(2027, 1, 5, 9, tzinfo=UTC))


def check_conversion(recording, system, directory):
    archive = find_archive(recording)
    converted = analyze(convert(archive, system, directory), jobs=1, page=False)
    differences = compare_answers(sample_report(archive), converted)
    # A weaker answer can have other steps, such as those that look for the cause.
    assert [found for found in differences if not found.is_weaker and found.aspect != "steps"] == []
    aspects = {found.aspect for found in differences}
    assert aspects == list_known_aspects(recording, system), differences


@pytest.mark.slow
@pytest.mark.parametrize(("recording", "system"), SAMPLE)
def test_a_drawn_conversion_gives_the_same_answer(tmp_path, recording, system):
    check_conversion(recording, system, tmp_path)


@pytest.mark.slow
@pytest.mark.parametrize(("recording", "system"), OTHERS)
def test_every_other_conversion_gives_the_same_answer(tmp_path, recording, system):
    check_conversion(recording, system, tmp_path)


def test_each_weaker_answer_is_of_a_conversion_and_says_what_is_missing():
    for entry in TABLES["weaker"]:
        assert entry["missing"]
        assert {(name, system) for name in entry["recordings"] for system in entry["systems"]} <= {*list_conversions()}


@pytest.mark.parametrize(
    ("message", "version", "messages"),
    [
        ("Finished keys.service - Keys - main.", 254, ["Finished Keys - main."]),
        ("Finished keys.service - Keys.", 239, ["Started Keys."]),
        ("Reached target shutdown.target - System Shutdown.", 239, ["Reached target Shutdown."]),
        ("db.service: Deactivated successfully.", 252, ["db.service: Deactivated successfully."]),
        ("db.service: Deactivated successfully.", 239, []),
        (
            "db.service: Failed with result 'signal'.",
            219,
            ["Unit db.service entered failed state.", "db.service failed."],
        ),
        ("db.service: Killing process 7 (db) with signal SIGKILL.", 219, []),
    ],
)
def test_a_message_gets_the_wording_of_the_version(message, version, messages):
    assert reword(message, version) == messages


def test_rhel_7_has_whole_seconds_of_local_time_and_separate_files():
    files = convert_files(FILES, SYSTEMS["rhel7"], UTC)
    lines = ["Jan  5 10:00:01 n1 systemd: Started Stock.", "Jan  5 10:00:01 n1 systemd: Starting Stock..."]
    assert files["var/log/messages"].decode().splitlines() == lines
    assert files["var/log/cron"] == b"Jan  5 10:00:01 n1 CRON[7]: (root) CMD (ls)\n"
    assert files["var/log/secure"] == b"Jan  5 10:00:01 n1 sudo: ops : COMMAND=/bin/ls\n"
    assert files["var/log/pacemaker.log"].startswith(b"Jan 05 10:00:01 n1 line 0\n")


def test_sos_takes_the_scheduler_inputs_but_no_earlier_cib_and_no_history():
    _, members = collect_with_sos(NODE, SYSTEMS["rhel9"])
    names = {header.name.rpartition("/")[2] for header, _ in members}
    assert names >= {"pe-input-1.bz2", "corosync.log"}
    assert names.isdisjoint({"cib-1.raw", ".bash_history"})


def test_supportconfig_takes_the_end_of_the_pacemaker_log_and_no_corosync_log():
    _, members = collect_with_supportconfig(NODE, SYSTEMS["sles15"])
    text = b"".join(data for _, data in members).decode()
    assert [part for part in ("line 100\n", "cib-1.raw", f"{STAMP} n1 sudo") if part not in text] == []
    assert [part for part in ("line 99\n", "[MAIN  ]", "pe-input", "corosync-keygen") if part in text] == []
