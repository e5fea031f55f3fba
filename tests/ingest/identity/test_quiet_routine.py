"""The routine of quiet hours becomes no events, and what is read from events stays the same."""

from datetime import datetime, timedelta
from math import inf

import pytest

from pcmklog.database.near import load_event_times
from pcmklog.ingest.identity import routine
from pcmklog.state.host.actions.job_effects import list_last_runs
from pcmklog.state.host.actions.jobs import read_job_runs
from pcmklog.state.host.boots.units import read_unit_changes
from tests.support.logs import loaded

HOUR, DAY = 3600, 86400
BEGIN = datetime.fromisoformat("2026-11-02T00:00:00+00:00")
LOST = "corosync[40]:   [TOTEM ] A processor failed, forming new configuration."
IDLE = "pacemaker-controld[65]: notice: State transition S_IDLE -> S_POLICY_ENGINE"
CHECK = (
    "systemd[1]: Starting check.service - Health check...",
    "systemd[1]: check.service: Deactivated successfully.",
    "systemd[1]: Finished check.service - Health check.",
)
LOGIN = (
    "systemd[1]: Starting User Manager for UID 1001...",
    "systemd[{n}]: Reached target Basic System.",
    "systemd[{n}]: Startup finished in {n}ms.",
    "systemd[1]: Started Session {n} of user hdbadm.",
    "systemd[1]: session-{n}.scope: Succeeded.",
    "systemd[1]: Stopping User Manager for UID 1001...",
    "systemd[{n}]: Stopped target Timers.",
    "systemd[{n}]: Reached target Shutdown.",
    "systemd[1]: user@1001.service: Succeeded.",
    "systemd[1]: Stopped User Manager for UID 1001.",
    "systemd[1]: Stopping User runtime directory /run/user/1001...",
    "systemd[1]: run-user-1001.mount: Succeeded.",
    "systemd[1]: Stopped user-runtime-dir@1001.service - User Runtime Directory /run/user/1001.",
)


def repeat(lines, until, every=300, since=0):
    return [
        (at + place, line.format(n=at + 2)) for at in range(since, until, every) for place, line in enumerate(lines)
    ]


def write(lines, node="n1"):
    return "".join(f"{(BEGIN + timedelta(seconds=at)).isoformat()} {node} {line}\n" for at, line in lines)


def at(seconds):
    return BEGIN.timestamp() + seconds


def count_events(store):
    return store.one("select count(*) as n from event").n


@pytest.fixture
def load_both(tmp_path, monkeypatch):
    """Load logs as usual, and with all routine as events."""

    def load(files):
        thinned = loaded(tmp_path, files)
        monkeypatch.setattr(routine, "MANY_LINES", 1 << 40)
        return thinned, loaded(tmp_path, files)

    return load


@pytest.mark.slow
@pytest.mark.parametrize("lines", [CHECK, LOGIN, ("chronyd[8]: Selected source 10.0.0.{n}",) * 3])
def test_quiet_days_add_two_events_an_hour_however_much_routine_they_have(tmp_path, lines):
    def count(days):
        log = write(sorted([(HOUR, LOST), *repeat(lines, days * DAY)]))
        return count_events(loaded(tmp_path / str(days), {"messages": log}))

    assert count(5) - count(3) <= 2 * 48


def test_idle_transitions_stay_and_keep_no_routine(tmp_path):
    idle = repeat([IDLE], 5 * DAY, every=900, since=7)
    store = loaded(tmp_path, {"messages": write(sorted([*idle, *repeat(CHECK, 5 * DAY)]))})
    assert len([*store.events_where("role = 'controller'")]) == len(idle)
    assert len(read_unit_changes(store, "n1", -inf, inf)) < 400
    assert routine.SKIPPED not in store.relations


def test_an_event_in_the_log_of_a_peer_keeps_the_routine_around_it(load_both):
    failed = DAY + 1234
    files = {"n1/messages": write(repeat(CHECK, 3 * DAY)), "n2/messages": write([(failed, LOST)], "n2")}
    thinned, whole = load_both(files)
    assert count_events(thinned) < count_events(whole) / 5
    span = at(failed - HOUR), at(failed + HOUR)
    assert read_unit_changes(thinned, "n1", *span) == read_unit_changes(whole, "n1", *span)
    assert read_job_runs(thinned, *span) == read_job_runs(whole, *span) != []


def test_the_last_run_and_the_last_sign_of_life_stay_however_long_ago(load_both):
    failed = 4 * DAY
    thinned, whole = load_both({"messages": write([*repeat(CHECK, 3 * DAY - 1000), (failed, LOST)])})
    assert count_events(thinned) < count_events(whole) / 5
    assert list_last_runs(thinned, "n1", at(0), at(failed)) == list_last_runs(whole, "n1", at(0), at(failed)) != []
    assert load_event_times(thinned)["n1"].last(before=at(failed)) == load_event_times(whole)["n1"].last(
        before=at(failed)
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    "line",
    [
        "systemd[1]: check.service: Failed with result 'exit-code'.",
        "systemd[1]: Stopped shop.service - Shop.",
        "systemd[1]: Started Cluster Controlled shop.",
        "systemd[1]: Starting Corosync Qdevice daemon...",
    ],
)
def test_failures_stops_and_the_units_of_the_cluster_all_stay(tmp_path, line):
    lines = repeat((*CHECK, line), 5 * DAY)
    store = loaded(tmp_path, {"messages": write(lines)})
    assert len([*store.events_where("line % 4 = 0")]) == len(lines) / 4


def test_a_unit_that_was_started_once_weeks_ago_stays(tmp_path):
    once = (DAY + 50, "systemd[1]: Started old.service - Old shop.")
    store = loaded(tmp_path, {"messages": write(sorted([once, *repeat(CHECK, 22 * DAY, 900), (22 * DAY, LOST)]))})
    assert [one.ts for one in read_unit_changes(store, "n1", -inf, inf) if one.unit == "old.service"] == [at(once[0])]


def test_a_second_copy_of_the_log_changes_no_event(tmp_path):
    lines = [*repeat(CHECK, 3 * DAY), (3 * DAY, LOST)]
    files = {"n1/messages": write(lines)}
    copied = files | {"n1/syslog": write([*lines, (3 * DAY, "cron[5]: done")])}
    stores = loaded(tmp_path / "one", files), loaded(tmp_path / "two", copied)
    one, two = (store.rows("select ts, text from event order by id") for store in stores)
    assert one == two


def test_all_lines_before_a_step_back_in_time_stay(tmp_path):
    before = repeat(CHECK, DAY)
    store = loaded(tmp_path, {"messages": write([*before, *repeat(CHECK, 3 * DAY, since=DAY - 500), (3 * DAY, LOST)])})
    assert len([*store.events_where("line <= ?", len(before) + 1)]) == len(before) + 1
    assert count_events(store) < 1.5 * len(before)


def test_a_clock_that_was_set_forward_in_a_quiet_hour_is_found_at_its_silence(load_both):
    def form(seconds, ring):
        return seconds, f"corosync[40]:   [TOTEM ] A new membership (1.{ring}) was formed. Members joined: 2"

    rings = [form(hour * HOUR + 100, 10 + hour) for hour in (0, 1, 10, 24, 46, 47)]
    stepped = 17 * HOUR + 1000
    lines = [
        (seconds + 400 * (seconds > stepped), line) for seconds, line in sorted(rings + repeat(CHECK, 2 * DAY, 120))
    ]
    thinned, whole = load_both({"n1/messages": write(rings), "n2/messages": write(lines, "n2")})
    assert count_events(thinned) < count_events(whole) / 2
    steps = "select node, logged, before_s, after_s from clock_step"
    assert thinned.rows(steps) == whole.rows(steps) != []


@pytest.mark.slow
def test_the_lines_that_became_no_events_can_still_be_read(run, tmp_path):
    (tmp_path / "messages").write_text(write(sorted([(HOUR, LOST), *repeat(CHECK, 3 * DAY)])))
    assert run("lines", tmp_path).stdout.count("Finished check") == 864
    assert "864" in run("sql", tmp_path, "select count(*) from log where text like '%Finished check%'").stdout
    assert "864" in run("sql", tmp_path, "select sum(lines) from log_shapes where text like '%Finished%'").stdout
