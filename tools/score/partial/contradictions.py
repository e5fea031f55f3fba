"""All checks of the report of a partial bundle."""

from tools.score.partial import faults, states
from tools.score.partial.comparison import Comparison, Difference

CHECKS = (
    faults.check_all_clear,
    faults.check_errors,
    faults.check_causes,
    faults.check_false_texts,
    faults.check_commands,
    states.check_downtime,
    states.check_services,
    states.check_nodes,
    states.check_fencing,
)


def list_differences(pair: Comparison) -> list[Difference]:
    """Return each difference between the two reports once."""
    return list(dict.fromkeys(difference for check in CHECKS for difference in check(pair)))
