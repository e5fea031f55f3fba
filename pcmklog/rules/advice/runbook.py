"""The runbooks: the only advice that starts, stops, reloads or cleans up.  Each was tested in the lab.

A file of `runbooks/` is named after its goal, and has these keys:

    form.NAME    the `step` that reaches the goal.  A reference chooses one with `form=NAME`.
                 The default form also has the goal in words (`aim`), as the heading in `pcmklog explain`.
                 With `repaired=yes`, the sentence `repaired` of the form opens its step.
                 The sentence `conditional` does so after a condition, if the usual sentence has one of its own,
                 and the sentence `running` does so if the resource is running at the end of the logs
    rank         the lower comes first in a plan
    stops        true if it can stop something; then the input has to rule out each hazard within its reach
    conditions   checks of conditions.py that must hold
    instead      checks under which another goal takes its place
    reach        the hazards that it can `never` set off, or only if they are tied to its `resource`.  All others count
    admits       the hazards under which it was tested, each with the check that makes a case like that test
    ends         those of them that are over afterwards
    follows      the runbooks after which it was tested
    announces    what else it may bring about, see conditions.py
    power        the step before any other on a node that may be off
    check        a step that only reads, and comes before all repairs
    replaces     the runbooks in whose place it is tried when they are withheld, see conditions.py
    settings     patterns for the settings of corosync.conf whose change it was tested with
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache
from importlib.resources import files
from typing import Any

from pcmklog.common import packaged
from pcmklog.common.table_keys import read_record

PACKAGE = "pcmklog.rules.advice.runbooks"
NODE_RUNS, NODE_RESTARTED, PACEMAKER_RESTARTED = "node-runs", "node-restarted", "pacemaker-restarted"
SPECIAL_STARTS = ("node-rejoined", "node-runs-with-dlm", "former-primary-rejoined")
STARTS = (NODE_RUNS, NODE_RESTARTED, PACEMAKER_RESTARTED, *SPECIAL_STARTS)
REPLACES = "replaces"  # among the values of a goal, the name of the goal whose place it has taken
FAILURE_CLEARED, FENCING_RETRIED, UNIT_STOPPED = "failure-cleared", "fencing-retried", "unit-stopped"
STANDBY_ENDED, MAINTENANCE_ENDED, CIB_SAVED = "standby-ended", "maintenance-ended", "cib-saved"
MISSING_DAEMONS, WITHOUT_CIB = "missing-daemons", "without-cib"  # forms of pacemaker-restarted


@dataclass(frozen=True)
class Runbook:
    """The way to one goal."""

    form: Mapping[str, Mapping[str, str]]
    rank: int
    stops: bool = False
    conditions: Sequence[str] = ()
    instead: Mapping[str, str] = field(default_factory=dict)
    reach: Mapping[str, str] = field(default_factory=dict)
    admits: Mapping[str, str] = field(default_factory=dict)
    ends: Sequence[str] = ()
    follows: Sequence[str] = ()
    announces: Sequence[str] = ()
    power: str = ""
    check: str = ""
    replaces: Sequence[str] = ()
    settings: Sequence[str] = ()


def load_guides() -> Mapping[str, Mapping[str, Any]]:
    """Return the guides by name."""
    return packaged.table("pcmklog.rules.advice", "guides.toml")


@cache
def load_runbooks() -> Mapping[str, Runbook]:
    """Return the runbooks by their goals."""
    names = sorted(file.name for file in files(PACKAGE).iterdir() if file.name.endswith(".toml"))
    return {name.removesuffix(".toml"): read_record(Runbook, packaged.table(PACKAGE, name), name) for name in names}
