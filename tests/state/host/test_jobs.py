"""The runs of cron, anacron and systemd's one-shot units, with their ends."""

import pytest

from pcmklog.model import Line
from pcmklog.state.host.actions.jobs import list_unit_runs, parse_cron_runs, read_job_runs
from pcmklog.state.host.boots.units import UnitChange
from pcmklog.state.host.logs.search import Hit
from tests.support.logs import loaded
from tests.support.surroundings import NODES, NOON

OPEN = "CRON[{}]: pam_unix(cron:session): session opened for user root(uid=0) by (uid=0)"
CLOSE = "CRON[{}]: pam_unix(cron:session): session closed for user root"
RUN = "CRON[{}]: (root) CMD ({})"


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        ([(1, OPEN.format(5)), (1, RUN.format(7, "a (b)")), (40, CLOSE.format(5))], [("a (b)", 1, 40, True)]),
        ([(1, RUN.format(7, "a")), (40, CLOSE.format(5))], [("a", 1, None, True)]),
        (
            [(1, "CROND[6]: (root) CMD (a)"), (61, "CROND[91]: (root) CMD (a)"), (62, "CROND[90]: (root) CMDEND (a)"),
             (99, "CROND[5]: (root) CMDEND (a)")],
            [("a", 1, 99, True), ("a", 61, 62, True)],
        ),
        (
            [(1, OPEN.format(5)), (1, RUN.format(6, "a")), (1, OPEN.format(7)), (1, RUN.format(8, "b")),
             (2, CLOSE.format(7)), (40, CLOSE.format(5))],
            [("a", 1, 40, True), ("b", 1, 2, True)],
        ),
        (
            [(1, OPEN.format(5)), (1, OPEN.format(6)), (1, RUN.format(7, "a")), (1, RUN.format(8, "b")),
             (2, CLOSE.format(6)), (40, CLOSE.format(5))],
            [("a", 1, 40, False), ("b", 1, 2, False)],
        ),
        (
            [(1, "anacron[3]: Job `cron.daily' started"), (2, "run-parts(/etc/cron.daily)[4]: starting a"),
             (5, "run-parts(/etc/cron.daily)[9]: finished a"), (6, "run-parts[4]: (/etc/cron.daily) starting b"),
             (9, "anacron[3]: Job `cron.daily' terminated (exit status: 1)")],
            [("cron.daily", 1, 9, True), ("/etc/cron.daily/a", 2, 5, True), ("/etc/cron.daily/b", 6, None, True)],
        ),
    ],
    ids=["session", "another session", "cronie", "one after the other", "at once", "anacron"],
)  # fmt: skip
def test_a_job_of_cron_ends_with_its_own_line_or_its_session(lines, expected):
    hits = [Hit(ts, "n1", text, Line(1, number)) for number, (ts, text) in enumerate(lines)]
    assert [(run.name, run.began, run.ended, run.is_end_certain) for run in parse_cron_runs("n1", hits)] == expected


@pytest.mark.parametrize(
    ("unit", "actions", "has_booted", "expected"),
    [
        ("timed.service", "starting deactivated finished", False, [("timer", 0, 1)]),
        ("timed.service", "started deactivated", False, [("timer", 0, 1)]),
        ("fstrim.service", "starting failed starting", False, [("timer", 0, 1), ("timer", 2, None)]),
        ("dump.service", "starting finished", True, [("oneshot", 0, 1)]),
        ("", "starting started starting started", False, [("oneshot", 0, 1), ("oneshot", 2, 3)]),
        ("", "starting started starting started", True, []),
        ("queue.service", "starting started stopped starting started", False, []),
        ("exports.service", "starting finished stopped", False, []),
        ("systemd-sysusers.service", "starting finished", False, []),
    ],
)
def test_a_unit_is_a_job_if_it_ends_by_itself(unit, actions, has_booted, expected):
    changes = [UnitChange(ts, "n1", unit, "Text", action, Line(1, ts)) for ts, action in enumerate(actions.split())]
    runs = list_unit_runs(changes, {"timed.service"}, has_booted=has_booted)
    assert [(run.kind, run.began, run.ended) for run in runs] == expected


def test_runs_that_overlap_a_range_are_put_together_from_all_files(tmp_path):
    def log(*lines):
        return "".join(f"2026-12-25T13:{at}+01:00 n1 {text}\n" for at, text in lines)

    opened, ran, closed = ("01:00", OPEN.format(5)), ("01:00", RUN.format(6, "a")), ("30:00", CLOSE.format(5))
    units = log(
        ("02:00", "systemd[1]: Started dump.timer - Nightly dump."),
        ("19:00", "systemd[1]: Starting dump.service - Dump..."),
        ("25:00", "systemd[1]: Finished dump.service - Dump."),
    )
    files = {
        "n1/var/log/syslog": NODES["n1/var/log/syslog"] + log(ran) + units,
        "n1/var/log/auth.log": log(opened, closed),
        "n1/journal.log": log(opened, ran, closed),
    }
    store = loaded(tmp_path, NODES | files)
    runs = read_job_runs(store, NOON + 1200, NOON + 1210)
    assert [(run.kind, run.name, run.ended - NOON) for run in runs] == [
        ("cron", "a", 1800),
        ("timer", "dump.service", 1500),
    ]
    assert read_job_runs(store, NOON + 1900, NOON + 2000) == []
