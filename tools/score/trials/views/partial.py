"""The views with a part of the logs of the end, cut as `tools.score.partial` cuts a case."""

from collections.abc import Collection, Iterator
from math import inf
from pathlib import Path
from random import Random

from tools.score.partial.cutting import Bundle, Part, cut_at_fault, select_files, write_part
from tools.score.timestamps import Calendar
from tools.score.trials.views.archives import list_plain_files, unpack_logs
from tools.score.trials.views.node_files import find_calendar, list_lines
from tools.score.trials.views.view import Truth, View, select_episodes, view_all_episodes


def list_partial(folder: Path, truth: Truth, work: Path, episodes: Collection[int]) -> Iterator[View]:
    """Yield the selections of files, and the logs cut at each given episode; else at one that the seed picks."""
    root = unpack_logs(folder, work)
    calendar = find_calendar(root, truth)
    bundle = _describe_bundle(root, calendar)

    def view_part(name: str, part: Part) -> View:
        view = view_all_episodes(name, [write_part(bundle, part, work / name)], truth)
        ends = (ended for log, ended in bundle.logs.items() if log in part.files)
        end = min(view.end, max(ends, default=view.end))
        has_zone = any(file.endswith(("/etc/timezone", "/etc/localtime")) for file in part.files)
        arguments = [] if has_zone else ["--tz", str(calendar.zone)]  # the truth is compared in UTC
        return view._replace(arguments=arguments, until=end, end=end, is_partial=True)

    for part in select_files(bundle):
        yield view_part(f"partial-{part.name}", part)
    chosen = select_episodes(truth, episodes)
    if chosen and not episodes:
        chosen = [Random(truth["seed"]).choice(chosen)]  # noqa: S311 - the same seed must give the same episode
    for episode in chosen:
        began, number = episode["began"]["at"], episode["number"]
        for part in cut_at_fault(bundle, began, truth["seed"] + number):
            view = view_part(f"partial-{part.name}-{number}", part)
            yield view._replace(since=began) if part.gap[0] == -inf else view


def _describe_bundle(root: Path, calendar: Calendar) -> Bundle:
    files = frozenset(list_plain_files(root))
    names = sorted(path.name for path in root.iterdir() if path.is_dir())
    nodes = {node: frozenset(file for file in files if file.startswith(f"{node}/")) for node in names}
    return Bundle(root, files, {line.file: line.at for line in list_lines(root, calendar)}, nodes)
