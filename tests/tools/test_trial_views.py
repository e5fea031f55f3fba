"""The views of a trial have the logs that they promise, and a truth that fits them."""

import bz2
import io
import tarfile
from copy import deepcopy
from datetime import datetime
from zoneinfo import ZoneInfo

import pytest

from tools.score.cases import ScoreError, parse_time
from tools.score.timestamps import DAY_S, Calendar
from tools.score.trials.views import VIEWS
from tools.score.trials.views.node_files import Line
from tools.score.trials.views.quiet import find_cuts
from tools.score.trials.views.stretched import draw_stretch
from tools.score.unpacking import list_files, unpack_once

BERLIN = ZoneInfo("Europe/Berlin")
START = int(parse_time("2027-01-12T10:00:00+01:00"))
CALENDAR = Calendar(BERLIN, START, START + 300)
SECONDS = range(0, 300, 10)
UP = {"paused": False}
INPUT = "ash/var/lib/pacemaker/pengine/pe-input-{}.bz2"


def make_syslog(node, until=300):
    times = {second: datetime.fromtimestamp(START + second, BERLIN) for second in SECONDS if second < until}
    return "".join(f"{at.isoformat()} {node} cron[1]: {second}\n" for second, at in times.items()).encode()


def make_episode(number, began):
    def note(second):
        sizes = {f"{node}/var/log/syslog": len(make_syslog(node, second)) for node in ("ash", "elm")}
        return {"at": START + second, "sizes": sizes}

    times = {"whole": START + began + 60, "ended": START + began + 100}
    return {"number": number, "began": note(began), "asked": note(began + 30), **times}


def pack(path, files):
    with tarfile.open(path, "w:xz", preset=0) as archive:
        for name, (content, second) in files.items():
            member = tarfile.TarInfo(name)
            member.size, member.mtime = len(content), START + second
            archive.addfile(member, io.BytesIO(content))


def read_seconds(view, node="ash"):
    return [int(line.split()[-1]) for line in (view.paths[0] / node / "var/log/syslog").read_text().splitlines()]


@pytest.fixture
def truth():
    return {
        "seed": 3,
        "until": START + 300,
        "episodes": [make_episode(1, 100), make_episode(2, 200)],
        "states": [{"at": START, "nodes": {"ash": UP, "elm": UP}}],
        "clients": [["web", START + 110, START + 120.5]],
    }


@pytest.fixture
def list_views(tmp_path, truth):
    files = {
        **{f"{node}/var/log/syslog": (make_syslog(node), 290) for node in ("ash", "elm")},
        **{INPUT.format(at): (bz2.compress(b'date="%d"' % (START + at)), at) for at in (110, 210, 250)},
        "ash/etc/timezone": (b"Europe/Berlin\n", -9),
        "ash/etc/web.conf": (b"repaired", 240),
        "ash/var/log/wtmp": (b"\2\0\0", 290),
        "ash/var/log/journal/1/system.journal": (b"LPKSHHRH\0", 290),
        "ash/sos_commands/date": (b"today", 299),
    }
    pack(tmp_path / "duo-logs.tar.xz", {f"duo-logs/{name}": file for name, file in files.items()})
    pack(tmp_path / "moments.tar.xz", {f"./{number}/ash/etc/web.conf": (b"broken", 100) for number in (1, 2)})
    return lambda name, *episodes: list(VIEWS[name](tmp_path, truth, tmp_path / "work", episodes))


def test_the_whole_is_what_the_collector_made_or_else_the_logs(list_views, truth, tmp_path):
    assert list_views("whole")[0].paths == [tmp_path / "duo-logs.tar.xz"]
    truth["bundle"] = ["report.tar.bz2"]
    assert list_views("whole")[0].paths == [tmp_path / "report.tar.bz2"]


def test_a_window_begins_and_ends_in_the_quiet(list_views):
    (view,) = list_views("window", 1)
    assert view.arguments == ["--since", "2027-01-12 09:01:28 +00:00", "--until", "2027-01-12 09:03:08 +00:00"]
    assert (view.since, view.until, view.end) == (START + 100, START + 200, START + 300)


@pytest.mark.parametrize(("name", "first", "inputs"), [("asked", 0, [110, 210]), ("alone", 200, [210])])
def test_a_rebuilt_bundle_has_nothing_of_the_repair(list_views, name, first, inputs):
    (view,) = list_views(name, 2)
    (root,) = view.paths
    assert read_seconds(view) == [*range(first, 230, 10)]
    assert list_files(root) == [
        "ash/etc/web.conf",
        *map(INPUT.format, inputs),
        "ash/var/log/syslog",
        "elm/var/log/syslog",
    ]
    assert (root / "ash/etc/web.conf").read_text() == "broken"
    assert (root / "ash/var/log/syslog").stat().st_mtime == view.end == START + 230


def test_the_logs_end_when_the_last_node_goes_off(list_views, truth):
    truth["states"].append({"at": START + 215, "nodes": {"ash": None, "elm": None}})
    assert START + 210 < list_views("asked", 2)[0].end <= START + 215


def test_partial_views_are_cut_before_the_episode(list_views):
    views = {view.name.removeprefix("partial-"): view for view in list_views("partial", 2)}
    assert [*views] == ["only-ash", "only-elm", "syslog", "logs", "late-2", "early-elm-2", "hole-ash-2"]
    assert {(view.is_partial, view.end) for view in views.values()} == {(True, START + 290)}
    assert (read_seconds(views["late-2"])[0], views["late-2"].since) == (190, START + 200)
    assert read_seconds(views["early-elm-2"], "elm")[-1] == 180
    assert set(SECONDS) - set(read_seconds(views["hole-ash-2"])) == set(range(190, 250, 10))


def test_stretched_logs_files_and_truth_move_together(list_views, truth):
    before = deepcopy(truth)
    (view,) = list_views("stretched")
    (root,), back = view.paths, START + 100 - view.since
    lines = map(str.split, (root / "elm/var/log/syslog").read_text().splitlines())
    moved = {int(words[-1]): START + int(words[-1]) - parse_time(words[0]) for words in lines}
    assert back in range(DAY_S, 6 * DAY_S, DAY_S)
    assert moved[0] > moved[90] == back == moved[150] > moved[190] == 0
    assert view.truth["clients"] == [["web", START + 110 - back, START + 120.5 - back]]
    assert view.truth["episodes"][1] == truth["episodes"][1]
    assert bz2.decompress((root / INPUT.format(110)).read_bytes()) == b'date="%d"' % (START + 110 - back)
    assert (root / INPUT.format(110)).stat().st_mtime == START + 110 - back
    assert list_files(root / "ash/var/log") == ["syslog"]
    assert truth == before
    assert list_views("stretched") == [view]


@pytest.mark.parametrize(
    ("text", "moved"),
    [
        ("2027-01-12T10:01:02.123456+01:00 ash", "2026-10-04T11:01:02.123456+02:00 ash"),
        ("2027-01-12T10:01:02+0100", "2026-10-04T11:01:02+0200"),
        ("2027-01-12 10:01:02 +01:00", "2026-10-04 11:01:02 +02:00"),
        ("2027-01-12 09:01:02Z", "2026-10-04 09:01:02Z"),
        ("2027-01-12 09:01:02.123 GMT [7] LOG", "2026-10-04 09:01:02.123 GMT [7] LOG"),
        ("since Tue 2027-01-12 10:01:02 CET;", "since Sun 2026-10-04 11:01:02 CEST;"),
        ("2027-01-12 10:01:02,123 INFO x", "2026-10-04 11:01:02,123 INFO x"),
        ("2027/01/12 10:01:02 [emerg]", "2026/10/04 11:01:02 [emerg]"),
        ("Start-Date: 2027-01-12  10:01:02", "Start-Date: 2026-10-04  11:01:02"),
        ("Jan 12 10:01:02 ash", "Oct  4 11:01:02 ash"),
        ("Dec 31 10:01:02 ash", "Sep 22 11:01:02 ash"),
        ('written="Tue Jan 12 10:01:02 2027"', 'written="Sun Oct  4 11:01:02 2026"'),
        ("Tue Jan 12 10:01:02 CET 2027", "Sun Oct  4 11:01:02 CEST 2026"),
        ("[Tue Jan 12 10:01:02.123456 2027]", "[Sun Oct 04 11:01:02.123456 2026]"),
        ("[12/Jan/2027:10:01:02 +0100]", "[04/Oct/2026:11:01:02 +0200]"),
        ("7:M 12 Jan 2027 10:01:02.123 *", "7:M 04 Oct 2026 11:01:02.123 *"),
        ("1s ago at 10:01:02", "1s ago at 11:01:02"),
        (f"#{START}\n", f"#{START - 100 * DAY_S}\n"),
        (f"(@{START}123)", f"(@{START - 100 * DAY_S}123)"),
    ],
)
def test_a_timestamp_keeps_its_form_in_the_summer_time_of_the_year_before(text, moved):
    assert CALENDAR.move_text(text, lambda at: at - 100 * DAY_S) == moved


def test_the_header_of_a_detail_log_pads_its_day_with_a_zero():
    text = "Jan 12 10:01:02.123 failed at Jan 12 10:01:00 2027"
    moved = CALENDAR.move_text(text, lambda at: at - 7 * DAY_S, pads_days=True)
    assert moved == "Jan 05 10:01:02.123 failed at Jan  5 10:01:00 2027"


def test_what_is_no_time_of_the_trial_stays():
    text = f"built 2019-03-04 05:06:07, 1073741824 bytes, digest ab{START}cd, Feb 31 10:00:00, daily at 04:00"
    assert CALENDAR.move_text(text, lambda at: at - 100 * DAY_S) == text


def test_no_episode_lands_in_the_hour_that_the_clocks_repeat():
    at = int(parse_time("2026-10-27T00:30:00Z"))
    assert {draw_stretch([at], Calendar(BERLIN, at - 60, at + 60), seed).days[0] for seed in range(40)} == {1, 3, 4, 5}


@pytest.mark.parametrize(("last_line", "cuts"), [(165, [START + 160]), (150, [])])
def test_the_last_line_of_a_lost_node_stays_with_its_episode(truth, last_line, cuts):
    truth["states"].append({"at": START + 201, "nodes": {"ash": UP, "elm": None}})
    assert find_cuts(truth, [Line(START + last_line, "elm/var/log/syslog", "cron")])[1:] == cuts


def test_no_cut_precedes_the_last_work_of_the_episode_before(truth):
    lines = [Line(START + 185, "ash/var/log/syslog", "pacemaker-controld[7]: notice: State transition")]
    assert START + 185 < find_cuts(truth, lines)[1] < START + 200


def test_no_days_pass_while_the_cluster_is_not_whole(truth):
    truth["episodes"][0]["whole"] = None
    assert max(find_cuts(truth, [])) < START + 100


@pytest.mark.parametrize("name", VIEWS)
def test_a_trial_without_logs_is_refused(name, truth, tmp_path):
    with pytest.raises(ScoreError, match="ended before its logs were collected"):
        next(VIEWS[name](tmp_path, truth, tmp_path, ()))


def test_an_archive_that_leaves_its_folder_is_refused(tmp_path):
    pack(tmp_path / "bad.tar.xz", {"../outside": (b"", 0)})
    with pytest.raises(ScoreError, match="cannot unpack"):
        unpack_once([tmp_path / "bad.tar.xz"], tmp_path / "end")
    assert list_files(tmp_path) == ["bad.tar.xz"]
