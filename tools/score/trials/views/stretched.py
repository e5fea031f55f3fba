"""The view in which days pass between the episodes.

The end stays, and all before a cut moves back, so that no time is in the future.  No line fills the days.  Durations,
the kernel's seconds since boot and dates without a time of day stay as they are; binary logs are left out.
"""

import os
import re
import shutil
from bisect import bisect_right
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from itertools import pairwise
from pathlib import Path
from random import Random
from typing import Any

from tools.score.timestamps import DAY_S, REACH_S, Calendar
from tools.score.trials.views.archives import list_plain_files, unpack_logs
from tools.score.trials.views.node_files import find_calendar, is_log, list_lines, read_text, write_text
from tools.score.trials.views.quiet import find_cuts
from tools.score.trials.views.view import Truth, View, view_all_episodes

MOST_DAYS = 5
CLOCK_CHANGE_S = 3600
PADS_DAYS = re.compile(r"/(?:pacemaker|corosync|journal)\.log[^/]*$")


@dataclass(frozen=True)
class Stretch:
    """The cuts, and by how many days the time before each moves back; `days` ends with a 0 for the rest."""

    cuts: Sequence[int]
    days: Sequence[int]

    def move(self, at: float) -> float:
        return at - self.days[bisect_right(self.cuts, at)] * DAY_S


def list_stretched(folder: Path, truth: Truth, work: Path, _episodes: Collection[int]) -> Iterator[View]:
    """Yield the logs of the end with days between the episodes, and the truth with the same times."""
    source, target = unpack_logs(folder, work), work / "stretched"
    calendar = find_calendar(source, truth)
    stretch = draw_stretch(find_cuts(truth, list_lines(source, calendar)), calendar, truth["seed"])
    shutil.rmtree(target, ignore_errors=True)
    for name in list_plain_files(source):
        _move_file(source, target, name, calendar, stretch)
    yield view_all_episodes("stretched", [target], _move_value(truth, calendar, stretch) | {"seed": truth["seed"]})


def draw_stretch(cuts: Sequence[int], calendar: Calendar, seed: int) -> Stretch:
    """Choose the days at each cut.  No episode lands where the zone's clocks change, and a local time is ambiguous."""
    dice, days = Random(seed), [0]  # noqa: S311 - the same seed must give the same days
    for first, last in reversed(list(pairwise([calendar.since, *cuts]))):
        back = days[-1] + dice.randint(1, MOST_DAYS)
        while _has_clock_change(calendar, first - back * DAY_S, last - back * DAY_S):
            back += 1
        days.append(back)
    return Stretch(cuts, days[::-1])


def _has_clock_change(calendar: Calendar, first: float, last: float) -> bool:
    before, after = (
        datetime.fromtimestamp(at, calendar.zone) for at in (first - CLOCK_CHANGE_S, last + CLOCK_CHANGE_S)
    )
    return before.utcoffset() != after.utcoffset()


def _move_file(source: Path, target: Path, name: str, calendar: Calendar, stretch: Stretch) -> None:
    old, new = source / name, target / name
    new.parent.mkdir(parents=True, exist_ok=True)
    if (text := read_text(old)) is not None:
        write_text(new, calendar.move_text(text, stretch.move, pads_days=bool(PADS_DAYS.search(name))))
        shutil.copymode(old, new)
    elif old.is_symlink() or not (is_log(name) or "/blackbox/" in name):
        shutil.copy(old, new, follow_symlinks=False)
    else:
        return
    written = max(stretch.move(old.lstat().st_mtime), 0)
    os.utime(new, (written, written), follow_symlinks=False)


def _move_value(value: Any, calendar: Calendar, stretch: Stretch) -> Any:
    """Return a copy of a part of the truth with its times moved, also those in commands, which the logs repeat."""
    match value:
        case dict():
            return {key: _move_value(one, calendar, stretch) for key, one in value.items()}
        case list():
            return [_move_value(one, calendar, stretch) for one in value]
        case str():
            return calendar.move_text(value, stretch.move)
        case int() | float() if value >= calendar.since - REACH_S:
            return stretch.move(value)
    return value
