"""The zone on which nodes agree, and the times that people type or note in it."""

from datetime import datetime
from types import SimpleNamespace

import pytest

from pcmklog.database.rows import make_row
from pcmklog.ingest.time.display import AUTO, choose_display_zone, parse_display_zone
from pcmklog.query.notes.parse import parse_notes
from pcmklog.query.notes.times import find_stated_zone, read_event
from pcmklog.query.timeline.time_parser import TimeContext, format_exact_time, parse_time
from pcmklog.query.timeline.zone_hint import explain_typed_times

BERLIN = parse_display_zone("Europe/Berlin")
SUMMER, BEFORE_CHANGE, WINTER = "2026-10-20T00:00Z", "2026-10-24T00:00Z", "2026-10-28T00:00Z"


def at(iso):
    return datetime.fromisoformat(iso).timestamp()


def make_store(*nodes, clocks=()):
    """Each node is its zone's name, its last offset in hours or None if unknown, and the ends of its logs."""
    tables = {"node": [], "node_zone": [], "clock": clocks}
    for number, (zone, hours, first, last) in enumerate(nodes):
        tables["node"].append(make_row(name=f"n{number}", first_ts=at(first), last_ts=at(last), has_logs=True))
        if hours is not None:
            tables["node_zone"].append(make_row(node=f"n{number}", zone=zone, utc_offset=hours * 3600.0))
    return SimpleNamespace(table=tables.__getitem__)


@pytest.mark.parametrize(
    ("nodes", "expected"),
    [
        ([(None, 8, SUMMER, WINTER)] * 2, "UTC+08:00"),
        ([("Asia/Tokyo", 9, SUMMER, WINTER), (None, 9, SUMMER, WINTER)], "Asia/Tokyo"),
        ([("Asia/Tokyo", 9, SUMMER, WINTER), ("Asia/Seoul", 9, SUMMER, WINTER)], "UTC+09:00"),
        ([(None, 8, SUMMER, WINTER), (None, 0, SUMMER, WINTER)], "UTC"),
        ([("Etc/UTC", 0, SUMMER, WINTER)], "UTC"),
        ([("Europe/Berlin", 1, SUMMER, WINTER), ("Europe/Berlin", 2, SUMMER, BEFORE_CHANGE)], "Europe/Berlin"),
        ([("Europe/Berlin", 1, SUMMER, WINTER), (None, 2, SUMMER, BEFORE_CHANGE)], "Europe/Berlin"),
        ([("Europe/Berlin", 1, SUMMER, WINTER), ("Europe/Paris", 1, SUMMER, WINTER)], "Europe/Berlin"),
        ([("Europe/Berlin", 1, SUMMER, WINTER), ("Africa/Lagos", 1, SUMMER, WINTER)], "UTC"),
        ([("Europe/London", 0, SUMMER, WINTER)], "Europe/London"),
        ([(None, None, SUMMER, WINTER)], "node time"),
    ],
)
def test_the_default_zone_matches_the_clock_of_every_node_throughout_its_logs(nodes, expected):
    assert choose_display_zone(make_store(*nodes), AUTO).name == expected


def test_clocks_that_are_hours_apart_do_not_agree_on_a_zone():
    store = make_store(*[(None, None, SUMMER, WINTER)] * 2, clocks=[make_row(node="n1", zone_s=7200.0)])
    assert choose_display_zone(store, AUTO).is_utc


@pytest.mark.parametrize(
    ("typed", "expected"),
    [
        ("2026-10-24 12:00", "2026-10-24T10:00Z"),
        ("2026-10-26 12:00", "2026-10-26T11:00Z"),
        ("2026-10-25 02:30", "2026-10-25T00:30Z"),
        ("2026-10-25 02:30 +01:00", "2026-10-25T01:30Z"),
        ("2026-10-26 12:00 UTC-03:00", "2026-10-26T15:00Z"),
        ("Oct 26 12:00 Asia/Tokyo", "2026-10-26T03:00Z"),
        ("Yesterday at 12:00 utc", "2026-10-27T12:00Z"),
        ("2026-10-26 UTC", "2026-10-26T00:00Z"),
        ("2026-10-26 24:00", "2026-10-26T23:00Z"),
    ],
)
def test_a_typed_time_follows_the_zone_and_can_have_any_zone_that_is_printed(typed, expected):
    assert parse_time(typed, TimeContext(at(SUMMER), at(WINTER), {}, BERLIN)) == at(expected)


def test_a_time_in_the_repeated_hour_is_the_one_that_is_meant():
    second = at("2026-10-25T01:30Z")
    assert parse_time("02:30", TimeContext(second - 600, second + 600, {}, BERLIN)) == second
    assert parse_time("2026-10-25 02:30", TimeContext(at(SUMMER), at(WINTER), {"f1": second + 60}, BERLIN)) == second
    assert parse_time(format_exact_time(second, BERLIN), TimeContext(at(SUMMER), at(WINTER), {})) == second
    assert read_event("02:30 The customer called.", second - 60, BERLIN)["at"] == "2026-10-25T01:30:00.000Z"


@pytest.mark.parametrize(("typed", "is_unclear"), [("2026-10-25 02:30", True), ("2026-10-25 02:30 +02:00", False)])
def test_a_typed_time_in_the_repeated_hour_gets_a_warning(caplog, typed, is_unclear):
    known = TimeContext(at(SUMMER), at(WINTER), {}, BERLIN)
    explain_typed_times(make_store(), known, [typed], parse_time(typed, known))
    assert ('write "2026-10-25 02:30:00 +01:00"' in caplog.text) == is_unclear


@pytest.mark.parametrize(
    ("notes", "expected", "warned_lines"),
    [
        ("Author: Dana\nCase:\nTime zone: Europe/Berlin\nCause: A cable.", "Europe/Berlin", []),
        ("Author:\n**Timezone:** UTC-03:00", "UTC-03:00", []),
        ("Time zone: UTC", "UTC", []),
        ("Time zone: UTC+8", "UTC+08:00", []),
        ("Time zone: CEST", "UTC+02:00", []),
        ("Time zone: CET", "CET", []),
        ("Time zone: node time", "Asia/Tokyo", []),
        ("Time zone: IST", None, [1]),
        ("Time zone: Berlin", None, [1]),
        ("Time zone: UTC\nTime zone: Europe/Berlin", "UTC", [2]),
        ("Cause: The nodes had different settings.\nTime zone: Europe/Berlin", None, []),
    ],
)
def test_only_the_header_of_notes_states_their_zone(notes, expected, warned_lines):
    warned, store = [], make_store(("Asia/Tokyo", 9, SUMMER, WINTER))
    zone = find_stated_zone(store, parse_notes(notes), lambda line, _: warned.append(line))
    assert (zone and zone.name, warned) == (expected, warned_lines)
