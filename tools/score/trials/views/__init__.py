"""The views of one trial: the bundles that a customer could have sent of it.

whole      the bundle of the end, as its collector made it
window     the logs of the end with --since and --until, for each episode
asked      the bundle as it was before each repair, with all earlier episodes in it
alone      the same without the earlier episodes, as after a rotation of the logs
partial    one node, one kind of log, and logs that begin late, end early or have a hole at an episode
stretched  the logs of the end, with days between the episodes
"""

from collections.abc import Callable, Collection, Iterator
from pathlib import Path

from tools.score.trials.views.collected import list_whole, list_windows
from tools.score.trials.views.partial import list_partial
from tools.score.trials.views.rebuilt import list_alone, list_asked
from tools.score.trials.views.stretched import list_stretched
from tools.score.trials.views.view import Truth, View

__all__ = ["VIEWS", "View"]

# Each takes the trial's folder, its truth, a folder to write in, and the numbers of the episodes (none: all).
VIEWS: dict[str, Callable[[Path, Truth, Path, Collection[int]], Iterator[View]]] = {
    "whole": list_whole,
    "window": list_windows,
    "asked": list_asked,
    "alone": list_alone,
    "partial": list_partial,
    "stretched": list_stretched,
}
