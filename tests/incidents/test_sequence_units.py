"""The units that a step table shows next to a failure, on hosts that have many of them."""

from datetime import UTC, datetime

import pytest

from pcmklog.analyze import examine
from pcmklog.incidents.causes.suspects.ordering.boot_races import find_late_units
from pcmklog.incidents.explain import explain_incidents
from pcmklog.incidents.sequences.unit_ranking import find_victim
from pcmklog.incidents.sequences.units import SequenceFailure, select_units
from pcmklog.state.host.boots.sequence_steps import find_sequence
from pcmklog.state.host.collected.symlinks import follow_symlinks, map_symlinks
from tests.support.logs import COROSYNC_START, bundle

TEN = datetime(2026, 11, 2, 10, tzinfo=UTC).timestamp()
SITE = [f"site-{first}{second}" for first in "abcdef" for second in "uvwxy"]
SLOW = {name: 30 + 3 * place for place, name in enumerate(SITE[:8])}
LISTING = """/opt:
lrwxrwxrwx. 1 root root 7 Mar  3  2024 tool -> tool-11
lrwxrwxrwx  1 root root 4 Nov  1 09:30 loop -> loop
"""


def start_unit(name, began, done):
    return [
        (began, f"systemd[1]: Starting {name}.service - Job..."),
        (done, f"systemd[1]: Started {name}.service - Job."),
    ]


def stop_unit(unit, began, done):
    return [(began, f"systemd[1]: Stopping {unit} - Job..."), (done, f"systemd[1]: Stopped {unit} - Job.")]


def operate(node, task, began, error="", seconds=3):
    controller, operation = "pacemaker-controld[117]:  notice:", f"{task} operation for on_{node} on {node}"
    return [
        (began, f"{controller} Requesting local execution of {operation}"),
        *([(began + 1, f"widget(on_{node})[300]: ERROR: {error}")] if error else []),
        (began + seconds, f"{controller} Result of {operation}: {'error' if error else 'ok'}"),
    ]


def boot(at, **durations):
    """A boot with thirty units, of which eight are slow, and with further units of the given durations."""
    durations = dict.fromkeys(SITE, 1) | SLOW | durations
    return [
        (at, "kernel: Linux version 6.12.0 (builder@example.com) (gcc 14) #1 SMP"),
        *(line for name, seconds in durations.items() for line in start_unit(name, at + 1, at + 1 + seconds)),
        *((at + 3 + delay, f"corosync[40]:   {text}") for delay, text in COROSYNC_START if "membership" not in text),
        (at + 4, "pacemakerd[50]:  notice: Starting Pacemaker 2.1.5"),
        (at + 10, "pacemaker-controld[117]:  notice: State transition S_PENDING -> S_NOT_DC"),
        (at + 90, "systemd[1]: Startup finished in 90.000s."),
    ]


def shut_down(at):
    return [
        (at, "systemd[1]: Stopped target multi-user.target - Multi-User System."),
        *(line for name in (*SITE, "cron") for line in stop_unit(f"{name}.service", at + 0.1, at + 0.3)),
        (at + 0.2, "pacemakerd[50]:  notice: Shutting down Pacemaker"),
        (at + 20, "pacemakerd[50]:  notice: Shutdown complete"),
    ]


FAILURE_S = 1015
FAILED = "exited with status 1"
LOGS = {
    "link": [
        (500, "sudo[9]:     anna : TTY=pts/0 ; PWD=/root ; USER=root ; COMMAND=/usr/bin/ln -sfn /mnt/v7 /opt/knob"),
        *boot(1000, zeta=60),
        (1060.5, "zeta[77]: attached /mnt/v7"),
    ],
    "order": [*boot(0, zeta=2), *operate("order", "start", 15), *shut_down(900), *boot(1000, zeta=60)],
    "retry": [*boot(1000, zeta=21), *operate("retry", "start", 1025)],
    "words": boot(1000, tariffd=60),
    "unready": [*boot(1000, zeta=1), (1002.5, "zeta[77]: loading the keys"), (1040, "zeta[77]: ready for requests")],
    "queued": [
        *boot(1000, zeta=15.5),
        *start_unit("follower", 1031, 1032),
        *start_unit("timed", 1070, 1071),
        (1005, "systemd[1]: Started Old style."),
        (1005, "systemd[1]: Starting Old style..."),
    ],
    "outlived": [
        *shut_down(100),
        *operate("outlived", "stop", 102),
        *stop_unit("zeta.service", 100.1, 110),
        *boot(200),
        *shut_down(1013),
        *stop_unit("zeta.service", 1013.1, 1013.3),
    ],
    "complaint": [*boot(200), *shut_down(1005), *stop_unit("zeta.service", 1005.1, 1015.8)],
    "session": [
        *boot(200),
        *operate("session", "start", 300),
        (301, "systemd[1]: Started session-c1.scope - Session c1 of User shop."),
        *shut_down(1013),
        *stop_unit("session-c1.scope", 1013.1, 1013.3),
        *stop_unit("session-9.scope", 1013.1, 1013.3),
    ],
}
ERRORS = {"words": "no tariff is loaded", "link": "cannot open /opt/knob/a.db: No such file or directory"}
ORIGINS = {node: TEN + 3600 * place for place, node in enumerate(LOGS)}
STOPS = ("outlived", "complaint", "session")


def write_log(node):
    failure = operate(node, "stop" if node in STOPS else "start", FAILURE_S, ERRORS.get(node, FAILED))
    lines = sorted([*LOGS[node], *failure], key=lambda line: line[0])
    stamps = (datetime.fromtimestamp(ORIGINS[node] + at, UTC).isoformat(timespec="microseconds") for at, _ in lines)
    return "".join(f"{stamp} {node} {text}\n" for stamp, (_, text) in zip(stamps, lines, strict=True))


@pytest.fixture(scope="module")
def done(tmp_path_factory):
    files = {f"{node}/var/log/syslog": write_log(node) for node in LOGS}
    files |= {"link/ls_-lR_.opt": LISTING, "link/srv/conf/app.conf": "size = 1\n", "link/etc/hostname": "link\n"}
    folder = bundle(tmp_path_factory.mktemp("bundle"), files)
    (folder / "link/etc/app.conf").symlink_to("../srv/conf/app.conf")
    done = examine([folder], jobs=1)
    return done._replace(reports=explain_incidents(done.store, done.incidents, done.findings))


def find_incident(done, resource):
    failures = ((report, found) for report in done.reports for found in report.findings if found.operation)
    return next(report for report, found in failures if resource in found.resources)


def select(done, node, *, has_incident=True):
    began, resource = ORIGINS[node] + FAILURE_S, f"on_{node}"
    failing, failure = find_sequence(done.store, node, began), SequenceFailure(began + 3, began, resource)
    return select_units(done.store, failing, [], failure, find_incident(done, resource) if has_incident else None)


@pytest.mark.parametrize(
    ("node", "name", "overlap"),
    [
        ("order", "zeta.service", "starting"),
        ("retry", "zeta.service", "starting"),
        ("words", "tariffd.service", "starting"),
        ("link", "zeta.service", "starting"),
        ("outlived", "zeta.service", "stopped"),
        ("complaint", "zeta.service", "stopped"),
        ("session", "session-c1.scope", "stopped"),
    ],
)
def test_the_responsible_unit_is_first(done, node, name, overlap):
    first, *others = select(done, node)
    assert (first.name, first.overlap) == (name, overlap)
    assert {unit.name.removesuffix(".service") for unit in others} == {*(SITE if node in STOPS else SLOW)}


def test_a_unit_that_reported_readiness_too_early_has_both_times(done):
    (unit,) = (unit for unit in select(done, "unready") if unit.overlap == "unready")
    (times,) = unit.times.values()
    assert (times.done - ORIGINS["unready"], times.ready - ORIGINS["unready"]) == (1002, 1040)


def test_only_a_unit_that_was_still_starting_is_called_so(done):
    units = select(done, "queued", has_incident=False)
    overlaps = {unit.name: unit.overlap for unit in units if not unit.name.startswith("site-")}
    assert overlaps == {"zeta.service": "late", "follower.service": "queued"}


def test_the_path_of_an_error_is_followed_through_a_logged_link(done):
    first = select(done, "link")[0]
    assert (first.provides, first.link) == ("/mnt/v7/a.db", "/opt/knob")


def test_the_diagnosis_follows_the_link_too(done):
    victim = find_victim(done.store, find_incident(done, "on_link"), "link", "on_link", TEN + FAILURE_S)
    assert [unit.tie.unit.key for unit in find_late_units(victim)] == ["zeta.service"]


def test_links_come_from_the_bundle_from_listings_and_from_earlier_commands(done):
    links = map_symlinks(done.store, "link", TEN)
    assert links == {"/etc/app.conf": "/srv/conf/app.conf", "/opt/tool": "/opt/tool-11", "/opt/loop": "/opt/loop"}
    assert {*follow_symlinks(links, "/opt/loop/a")} == {("/opt/loop", "/opt/loop/a")}
    assert map_symlinks(done.store, "order", ORIGINS["link"] + FAILURE_S) == {}
