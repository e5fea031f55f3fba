"""The checks, by topic.  Each takes a comparison and yields results."""

from tools.score.trials.checks import (
    causes,
    downtime,
    formats,
    incidents,
    nodes,
    outages,
    present,
    recoveries,
    takeovers,
)
from tools.score.trials.comparison import Comparison
from tools.score.trials.verdicts import Result, Verdict

CHECKS = (
    incidents.check_incidents,
    incidents.check_all_clear,
    causes.check_causes,
    causes.check_blame,
    causes.check_first_suspects,
    outages.check_stated_outages,
    outages.check_real_outages,
    outages.check_places,
    downtime.check_downtimes,
    takeovers.check_takeovers,
    nodes.check_fencings,
    nodes.check_ends,
    recoveries.check_recoveries,
    recoveries.check_returns,
    present.check_present,
    formats.check_formats,
)


def run_checks(case: Comparison) -> list[Result]:
    """Return the results of all checks in order of time; of a partial bundle, only the false statements."""
    results = sorted((one for check in CHECKS for one in check(case)), key=lambda one: one.at)
    return [one for one in results if one.verdict is Verdict.FALSE or not case.view.is_partial]
