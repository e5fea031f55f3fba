"""Words the disagreements and the counts."""

import json
from collections import Counter
from collections.abc import Iterator

from pcmklog import __version__
from tools.score.trials.tally import Counts, Judgement
from tools.score.trials.times import format_clock
from tools.score.trials.verdicts import Topic, Verdict

MAX_DETAIL = 500  # characters
SHOWN = ({Verdict.FALSE, Verdict.MISSING}, {*Verdict} - {Verdict.RIGHT}, {*Verdict})  # by verbosity


def format_judgement(judgement: Judgement, verbosity: int) -> Iterator[str]:
    """Yield the heading of an episode and a line for each result, if there is any to show."""
    view, episode, results = judgement
    shown = [one for one in results if one.verdict in SHOWN[min(verbosity, len(SHOWN) - 1)]]
    if shown:
        kinds = " + ".join(one.kind for one in episode.plays)
        yield f"{view}, episode {episode.number} ({kinds}) at {format_clock(episode.began)} UTC"
    for one in shown:
        detail = "".join(char if char.isprintable() else " " for char in one.detail[:MAX_DETAIL])
        yield f"  {one.verdict:7} [{one.topic}] {detail}"


def format_result(trial: str, judgement: Judgement) -> str:
    """Return a line of JSON with how often each topic of an episode got each verdict."""
    view, episode, results = judgement
    verdicts = Counter(sorted(f"{one.topic}: {one.verdict}" for one in results))
    kinds = [one.kind for one in episode.plays]
    row = {"release": __version__, "trial": trial, "view": view, "episode": episode.number, "kinds": kinds}
    return json.dumps(row | {"verdicts": verdicts}) + "\n"


def format_counts(name: str, counts: Counts) -> Iterator[str]:
    """Yield a line for each topic, and the totals."""
    for topic in Topic:
        if parts := [f"{count} {verdict}" for verdict in Verdict if (count := counts.verdicts[topic, verdict])]:
            yield f"{topic:11}{', '.join(parts)}"
    causes = f", {counts.right_causes} of {counts.traced_causes} causes right" if counts.traced_causes else ""
    has_data = any(topic in (Topic.LOSS, Topic.NO_LOSS) for topic, _ in counts.verdicts)
    denied = f", {counts.denied_losses} losses of data denied" if has_data else ""
    yield (
        f"{name}: {counts.false} false in {counts.false_episodes} of {counts.episodes} episodes, "
        f"{counts.missing} missing{causes}, "
        f"{counts.episodes_lacking_outage} of {counts.episodes} episodes lack an outage{denied}"
    )
