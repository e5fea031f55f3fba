"""Counts the results of trials."""

from collections import Counter
from dataclasses import dataclass
from typing import NamedTuple

from tools.score.trials.episodes import Episode
from tools.score.trials.verdicts import Result, Topic, Verdict


class Judgement(NamedTuple):
    """The results of one episode in one view."""

    view: str
    episode: Episode
    results: list[Result]


@dataclass(frozen=True)
class Counts:
    """How often each topic got each verdict.  An episode counts once for each report on it."""

    verdicts: Counter[tuple[Topic, Verdict]]
    episodes: int
    false_episodes: int
    episodes_lacking_outage: int  # one that the logs show

    def count(self, verdict: Verdict) -> int:
        return sum(self.verdicts[topic, verdict] for topic in Topic)

    @property
    def false(self) -> int:
        return self.count(Verdict.FALSE)

    @property
    def missing(self) -> int:
        return self.count(Verdict.MISSING)

    @property
    def denied_losses(self) -> int:
        """How often a report says that no data were lost, though the client lost some. They are among the false."""
        return self.verdicts[Topic.NO_LOSS, Verdict.FALSE]

    @property
    def right_causes(self) -> int:
        return self.verdicts[Topic.CAUSE, Verdict.RIGHT]

    @property
    def traced_causes(self) -> int:
        """How many harmful faults left a trace."""
        return sum(self.verdicts[Topic.CAUSE, one] for one in (Verdict.RIGHT, Verdict.SUSPECTED, Verdict.MISSING))


def count_results(judgements: list[Judgement]) -> Counts:
    """Return the counts of judged episodes."""
    return Counts(
        Counter((result.topic, result.verdict) for one in judgements for result in one.results),
        episodes=len(judgements),
        false_episodes=sum(any(result.verdict is Verdict.FALSE for result in one.results) for one in judgements),
        episodes_lacking_outage=sum(
            any(result.topic is Topic.OUTAGE and result.verdict is Verdict.MISSING for result in one.results)
            for one in judgements
        ),
    )
