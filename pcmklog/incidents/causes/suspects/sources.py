"""Say which sources are asked about a failure, a node that stayed alone, or a whole incident."""

from collections.abc import Callable, Iterable
from typing import Any

from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.rulings import Suspect
from pcmklog.incidents.causes.questions import (
    Case,
    Link,
    Question,
    WhoRanUnit,
    WhyFailed,
    WhyNoTakeover,
    WhyNotJoined,
    WhyRedundancyFailed,
)
from pcmklog.incidents.causes.suspects import (
    agent_lines,
    agents,
    changes,
    deciding_settings,
    declarations,
    differences,
    holders,
    installation,
    killers,
    links,
    owners,
    progress,
    reboots,
    recovery,
    second_copies,
    wrong_node,
)
from pcmklog.incidents.causes.suspects.ordering import (
    boots,
    constraints,
    dependencies,
    faults,
    host,
)

Source = Callable[[Any], Iterable[Suspect | Link]]

OF_FAILURES: tuple[Callable[[Failure], Iterable[Suspect | Link]], ...] = (
    agent_lines.list_stated_causes,
    installation.list_missing_software,
    reboots.list_undone_by_boot,
    differences.list_differing_files,
    declarations.list_departures,
    progress.list_slow_operations,
    holders.list_port_servers,
    faults.list_missing_units,
    dependencies.list_slow_units,
    holders.list_holders,
    owners.list_owners,
    killers.list_killers,
    changes.blame_changes,
    dependencies.list_replaced_unit,
    agents.list_wrong_results,
    host.list_host_obstacles,
    constraints.list_early_stops,
    second_copies.list_starters,
    boots.list_boot_copies,
    boots.list_late_remote_nodes,
    agent_lines.advise_on_symptom,
)
"""A later source goes deeper, so its remedy replaces that of an earlier one; a mere check replaces none."""
OF_RECOVERY = (
    recovery.list_start_states,
    recovery.list_gaps,
    recovery.list_holds,
    recovery.list_unfenced_stops,
    deciding_settings.list_harmful_settings,
)
OF_REDUNDANCY = (
    links.list_dead_link,
    links.list_lowered_token,
    wrong_node.list_wrong_victims,
    second_copies.list_disabled_fencing,
)


def list_sources(case: Case, question: Question) -> list[tuple[Source, object]]:
    """Return the sources for a question, each with what it is asked about."""
    if isinstance(question, WhyFailed):
        failure = Failure(case, question)
        return [(source, failure) for source in OF_FAILURES]
    if isinstance(question, WhyNotJoined):
        return [(reboots.list_isolating_changes, (case, question))]
    if isinstance(question, WhoRanUnit):
        return [(dependencies.list_enforced_dependencies, (case, question))]
    traps = {WhyNoTakeover: OF_RECOVERY, WhyRedundancyFailed: OF_REDUNDANCY}.get(type(question), ())
    return [(source, case) for source in traps]
