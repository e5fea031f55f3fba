"""`pcmklog watch` over logs that grow while they are watched, as a process of its own."""

import gzip
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import threading
import time
from contextlib import closing
from datetime import UTC, datetime, timedelta

import pytest

from pcmklog.analyze import load_messages, load_rules
from pcmklog.cli.watch.analysis import DetectedIncident, FindingSignature
from pcmklog.cli.watch.folders import MAX_LOGS, RESCAN_S, LogFolder, list_machine_folders
from pcmklog.cli.watch.history import IncidentHistory
from pcmklog.cli.watch.logfile import FollowedFile
from pcmklog.cli.watch.recent import RecentLines, Urgency
from pcmklog.ingest.scanner.lines import LineReader
from tests.support.paths import ROOT

SAMPLES = ROOT / "sample_logs"
JOURNAL = ROOT / "tests/samples/system.journal.gz"
STAMP = re.compile(r"\b([A-Z][a-z]{2} \d\d \d\d:\d\d:\d\d)(\.\d{3})?( 2026)?")
PATIENCE = 60


def sample(code, node, minutes):
    """The log of a shipped sample as if its last line had been written some minutes ago."""
    text = (SAMPLES / "rules" / code / "bad" / node / "pacemaker.log").read_text()
    last = datetime.strptime(f"2026 {STAMP.findall(text)[-1][0]}+0000", "%Y %b %d %H:%M:%S%z")
    shift = datetime.now(UTC).replace(microsecond=0) - timedelta(minutes=minutes) - last

    def later(found):
        at = datetime.strptime(f"2026 {found[1]}+0000", "%Y %b %d %H:%M:%S%z") + shift
        return f"{at:%b %d %H:%M:%S}{found[2] or ''}{f' {at.year}' if found[3] else ''}"

    return STAMP.sub(later, text)


def fence(minutes):
    """A node that was fenced, without the line that says that Pacemaker was started just before."""
    return sample("FEN601", "node2", minutes).partition("\n")[2]


def failure(minutes):
    return sample("RSC802", "node3", minutes).replace("node3", "node2")


class Watcher:
    """The command, whose lines are gathered as they come."""

    def __init__(self, *arguments, stdin=None):
        command = [sys.executable, "-m", "pcmklog", "watch", "--settle", "0.2", *map(str, arguments)]
        self.process = subprocess.Popen(
            command, stdin=stdin, stdout=subprocess.PIPE, stderr=subprocess.PIPE, encoding="utf-8"
        )
        self.details, self.said = [], []
        pairs = ((self.process.stdout, self.details), (self.process.stderr, self.said))
        self.threads = [threading.Thread(target=self.gather, args=pair) for pair in pairs]
        for thread in self.threads:
            thread.start()

    @staticmethod
    def gather(stream, lines):
        with stream:
            lines.extend(stream)

    def wait(self, condition):
        until = time.monotonic() + PATIENCE
        while not condition():
            assert self.process.poll() is None, self.said
            assert time.monotonic() < until, (self.details, self.said)
            time.sleep(0.02)

    def events(self, number):
        """The events as soon as there are so many."""
        self.wait(lambda: len(self.details) >= number)
        return [json.loads(line) for line in self.details]

    def end(self, number=signal.SIGTERM):
        """The exit status after a signal, when all was read that was written."""
        self.process.send_signal(number)
        status = self.process.wait(PATIENCE)
        for thread in self.threads:
            thread.join(PATIENCE)
        return status


@pytest.fixture
def watcher(monkeypatch, tmp_path):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    monkeypatch.setenv("TZ", "UTC")
    started = []

    def start(*arguments, **more):
        started.append(Watcher(*arguments, **more))
        return started[-1]

    yield start
    for one in started:
        one.end(signal.SIGKILL)


def write(path, text):
    with path.open("a") as file:
        file.write(text)


def codes(events):
    return [(event["event"], event["codes"][0]) for event in events]


@pytest.mark.slow
def test_each_incident_is_reported_once_across_rotation_and_restart(tmp_path, watcher):
    log = tmp_path / "pacemaker.log"
    write(log, fence(500))
    first = watcher(log, "--format", "json")
    first.wait(lambda: first.said)
    assert "Before now: 1 incident: " in first.said[0]
    assert "node3 was fenced" in first.said[0]

    write(log, failure(400))
    assert codes(first.events(1)) == [("new", "RSC802")]

    # The daemon goes on writing to the file that logrotate moved away, until it is told.
    daemon = log.open("a")
    log.rename(tmp_path / "pacemaker.log.1")
    daemon.write(fence(300))
    daemon.close()
    write(log, sample("FRK203", "node2", 250))
    assert sorted(codes(first.events(3))[1:]) == [("new", "FEN601"), ("new", "FRK203")]

    # What was written just before the log was copied and emptied stands in the copy only.
    write(log, failure(200))
    (tmp_path / "pacemaker.log.1").rename(tmp_path / "pacemaker.log.2")
    shutil.copy(log, tmp_path / "pacemaker.log.1")
    log.write_text(fence(100))
    details = first.events(5)
    assert sorted(codes(details[3:])) == [("new", "FEN601"), ("new", "RSC802")]
    assert len({event["key"] for event in details}) == 5
    assert first.end() == 0

    write(log, failure(0))
    second = watcher(log, "--format", "json")
    assert codes(second.events(1)) == [("new", "RSC802")]
    assert second.end(signal.SIGINT) == 130
    assert (len(first.details), len(second.details)) == (5, 1)


@pytest.mark.slow
def test_a_failure_that_returns_is_counted(tmp_path, watcher):
    log = tmp_path / "pacemaker.log"
    write(log, "")
    watch = watcher(log, "--format", "json")
    watch.wait(lambda: watch.said)
    for minutes, number in ((34, 1), (27, 2), (20, 2), (13, 3)):
        write(log, failure(minutes))
        watch.events(number)
    write(log, fence(5))
    *failures, fenced = watch.events(4)
    assert [(event["event"], event["times"]) for event in failures] == [("new", 1), ("repeated", 2), ("repeated", 4)]
    assert {event["first"] for event in failures} == {failures[0]["began"]}
    assert (fenced["event"], fenced["times"]) == ("new", 1)


def test_what_lasts_is_reported_though_it_was_only_counted():
    def seen(minutes, *, lasts):
        at = time.time() - 60 * minutes
        details = {"severity": "critical", "title": "web failed on node2 at 10:15:01.", "began": str(at)}
        return DetectedIncident(details, (FindingSignature("RSC802", ("node2",), at, 4, ""),), lasts, 0.0)

    history = IncidentHistory()
    times = [[event.what for event in history.enter([seen(minutes, lasts=False)])] for minutes in (50, 40, 30, 20)]
    assert times == [["new"], ["repeated"], [], ["repeated"]]
    assert [event.what for event in history.enter([seen(6, lasts=True)])] == ["repeated"]
    assert history.enter([seen(4, lasts=True)]) == []
    assert 0 < history.due - time.time() <= 60


@pytest.mark.slow
def test_a_command_gets_the_incident_as_text_that_stays_text(tmp_path):
    script = tmp_path / "mail me.sh"
    script.write_text(
        f'#!/bin/sh\ncat >> "{tmp_path}/input"\necho "$PCMKLOG_SEVERITY $PCMKLOG_TITLE" >> "{tmp_path}/title"\n'
    )
    script.chmod(0o755)
    text = failure(0).replace("slow", f"$(touch${{IFS}}{tmp_path}/bad)")
    done = subprocess.run(
        [sys.executable, "-m", "pcmklog", "watch", "-", "--exec", f"'{script}' --to root"],
        input=text, capture_output=True, encoding="utf-8", timeout=PATIENCE, check=False,
    )  # fmt: skip
    assert (done.returncode, done.stderr) == (0, "pcmklog: Watching stdin.\n")
    details = json.loads((tmp_path / "input").read_text())
    assert details["title"] in done.stdout
    assert (tmp_path / "title").read_text() == f"error {details['title']}\n"
    assert "$(touch" in " ".join(details["brief"])
    assert not (tmp_path / "bad").exists()


def list_news(folders):
    scans = [folder.scan_if_changed(0) for folder in folders]
    return [path.name for scan in scans if scan for path in scan.chosen]


def test_a_log_that_was_left_out_is_followed_from_where_it_grows(tmp_path):
    for number in range(MAX_LOGS + 1):
        write(tmp_path / f"{number}.log", "old\n")
        os.utime(tmp_path / f"{number}.log", (number, number))
    os.mkfifo(tmp_path / "pipe")
    folder, oldest = LogFolder(tmp_path), tmp_path / "0.log"
    first = folder.scan_if_changed(0)
    assert (oldest in first.chosen, len(first.warnings)) == (False, 1)
    write(oldest, "new\n")
    second = folder.scan_if_changed(RESCAN_S)
    assert (len(second.chosen), second.displaced, second.warnings) == (MAX_LOGS, {tmp_path / "1.log"}, [])
    with closing(FollowedFile(oldest, "", history=False, start=second.chosen[oldest])) as log:
        assert log.read() == b"new\n"


def test_the_logs_of_a_machine_are_found_once_without_the_rotated_ones(tmp_path):
    for name in ("pacemaker/pacemaker.log", "pacemaker/pacemaker.log.1", "syslog", "syslog-20261101.gz", "app.log"):
        (tmp_path / "var/log" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "var/log" / name).write_text("")
    os.utime(tmp_path / "var/log", (1, 1))  # or else all could be written within one tick of the clock
    places = list_machine_folders(tmp_path, journal=False)
    assert any(place.logs() for place in places)
    assert list_news(places) == ["pacemaker.log", "syslog"]
    assert list_news(places) == []
    (tmp_path / "var/log/corosync.log").write_text("")
    assert list_news(places) == ["corosync.log", "syslog"]
    assert [path.name for place in list_machine_folders(tmp_path, journal=True) for path in place.logs()] == [
        "pacemaker.log",
        "corosync.log",
    ]


def test_only_telling_lines_ask_for_an_analysis():
    recent = RecentLines(LineReader(load_messages()), frozenset(kind for rule in load_rules() for kind in rule.reads))
    ordinary = b"""\
Nov 22 10:00:00 node1 systemd[1]: Started session-0.scope - Session 0 of User root.
Nov 22 10:00:05 node1 pacemaker-controld[127]:  notice: State transition S_IDLE -> S_POLICY_ENGINE
Nov 22 10:00:05 node1 app[912]: ERROR request 7 failed
"""
    assert recent.add(ordinary) == Urgency.ROUTINE
    assert recent.add(b"Nov 22 10:00:06 node1 app[912]: request 8 served\n") == Urgency.NOTHING
    assert recent.add(failure(0).encode()) == Urgency.MATTERS
    assert recent.add(fence(0).encode()) == Urgency.NODE_LOSS
    assert b"request 7" in recent.text  # what came just before may be the cause
    assert b"was terminated (reboot) by node1" in recent.text

    recent.add(failure(0).encode() * 30)
    assert recent.cut()
    assert b"was terminated (reboot) by node1" in recent.text  # a flood does not push out a fencing that waits
    recent.mark_analysed()
    assert not recent.cut()
    assert b"was terminated (reboot) by node1" not in recent.text


@pytest.mark.slow
def test_a_log_that_comes_later_is_followed(tmp_path, watcher):
    log = tmp_path / "pacemaker.log"
    one = watcher(log, "--format", "json")
    one.wait(lambda: len(one.said) == 2)
    assert "pacemaker.log does not exist yet" in one.said[0]
    write(log, failure(0))
    assert codes(one.events(1)) == [("new", "RSC802")]


@pytest.mark.slow
def test_too_many_logs_are_a_warning_and_hide_no_syslog(tmp_path, watcher):
    (folder := tmp_path / "logs").mkdir()
    write(folder / "syslog", fence(5))
    for number in range(MAX_LOGS):
        write(folder / f"a{number}.log", "")
    one = watcher(folder, "--format", "json", "--since", "-1h")
    one.wait(lambda: one.said)
    assert f"has {MAX_LOGS + 1} logs" in one.said[0]
    assert codes(one.events(1)) == [("new", "FEN601")]


@pytest.mark.slow
@pytest.mark.needs("journalctl")
def test_the_journal_is_followed(tmp_path, watcher):
    (tmp_path / "journal").mkdir()
    (tmp_path / "journal/system.journal").write_bytes(gzip.decompress(JOURNAL.read_bytes()))
    one = watcher(tmp_path / "journal", "--since", "2000-01-01")
    one.wait(lambda: one.said and one.details)
    assert "Watching journal" in one.said[0]
    assert one.end() == 0


@pytest.mark.slow
@pytest.mark.parametrize(
    ("arguments", "said"),
    [
        (["missing/pacemaker.log"], "missing/pacemaker.log does not exist"),
        (["-", "--exec", "no-such-command"], "no-such-command is no command"),
        (["-", "--since", "soon"], "'soon' is not a time"),
        (["-", "--baseline", "missing.toml"], "baseline missing.toml cannot be read"),
    ],
)
def test_what_cannot_be_watched_is_one_sentence(run, arguments, said):
    done = run("watch", *arguments, input="")
    assert (done.returncode, done.stdout, done.stderr.count("\n")) == (2, "", 1)
    assert said in done.stderr
