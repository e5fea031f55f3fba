"""A change of daylight saving time in a zone that no file names, and the hour that clocks show twice."""

import os

import numpy as np
import pytest

from pcmklog.analyze import load
from pcmklog.ingest.time.line_offsets import choose_turn
from pcmklog.ingest.time.zone_rules import list_changes
from pcmklog.store import Store
from tests.support.dating import BERLIN, at
from tests.support.logs import bundle

AUTUMN, SPRING = at(2026, 10, 25, 1), at(2026, 3, 29, 1)
(FALL,) = list_changes(BERLIN, AUTUMN, AUTUMN)


def write_log(node, *stamps, ring=0):
    return "".join(
        f"{stamp} {node} corosync[40]:   [TOTEM ] A new membership (1.{ring + n}) was formed. Members joined: 1\n"
        for n, stamp in enumerate(stamps)
    )


def read(folder, files, written):
    for path in bundle(folder, files).rglob("*"):
        os.utime(path, (written + 86400, written + 86400))
    load([folder], store := Store())
    return store


def list_times(store, since):
    return [row.logged - since for row in store.rows("select logged from event order by source, line")]


def list_zones(store):
    return {(row.zone, row.proof) for row in store.table("node_zone")}


def test_the_offsets_of_one_log_date_the_others(tmp_path):
    files = {
        "a/corosync.log": write_log("a", "Oct 25 02:00:20", ring=10),
        "a/syslog": write_log("a", "2026-10-25T02:59:50+02:00", "2026-10-25T02:00:10+01:00"),
    }
    store = read(tmp_path, files, AUTUMN)
    assert sorted(list_times(store, AUTUMN)) == [-10, 10, 20]
    assert list_zones(store) == {("Europe/Berlin", "stamps")}


@pytest.mark.parametrize(
    ("change", "stamps"),
    [(AUTUMN, ("Oct 25 02:59:50", "Oct 25 02:00:10")), (SPRING, ("Mar 29 01:59:50", "Mar 29 03:00:10"))],
)
def test_a_step_at_the_time_of_a_change_is_assumed_to_be_it(tmp_path, change, stamps):
    store = read(tmp_path, {"a/syslog": write_log("a", *stamps)}, change)
    assert list_times(store, change) == [-10, 10]
    assert list_zones(store) == {("Europe/Berlin", "step")}
    assert any("--tz" in note.text for note in store.table("note"))


@pytest.mark.parametrize(
    "logs",
    [
        {"a": ("Mar 29 01:20:00", "Mar 29 03:30:00")},
        {"a": ("Mar 22 01:59:50", "Mar 22 03:00:10")},
        {"a": ("Mar 29 01:59:50", "Mar 29 03:00:10"), "b": ("Mar 29 02:30:00",)},
        {"a": ("2026-03-29T00:59:50+00:00", "2026-03-29T02:00:10+00:00")},
    ],
    ids=["a quiet night", "another day", "a peer logs in that hour", "the offset stays"],
)
def test_an_hour_of_silence_is_no_change(tmp_path, logs):
    store = read(tmp_path, {f"{node}/syslog": write_log(node, *stamps) for node, stamps in logs.items()}, SPRING)
    assert not any(zone for zone, _ in list_zones(store))


def test_a_node_that_ends_before_the_change_is_in_the_zone_of_its_peer(tmp_path):
    files = {
        "a/syslog": write_log("a", "2026-10-25T02:59:50+02:00"),
        "b/syslog": write_log("b", "2026-10-25T02:00:10+01:00", ring=10),
    }
    store = read(tmp_path, files, AUTUMN)
    assert {(row.zone, row.utc_offset) for row in store.table("node_zone")} == {("Europe/Berlin", 3600)}


@pytest.mark.parametrize(
    ("known", "turn"), [((), 2), ((-3000, -1200), 2), ((600, 2400), 0), ((-3000, 2400), 1)], ids=str
)
def test_a_log_without_a_fall_turns_where_other_logs_have_lines(known, turn):
    shown = FALL.set_to + np.array([600.0, 2400.0])
    assert choose_turn(shown, FALL, AUTUMN + np.array(known, float)) == turn
