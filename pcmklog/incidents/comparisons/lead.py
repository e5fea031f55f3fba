"""An entry of the four lists, and the things that it can be about, as values."""

from collections import Counter
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Literal, NamedTuple

from pcmklog.common.times import unknown_first

if TYPE_CHECKING:
    from pcmklog.incidents.claims.observed import EndState
    from pcmklog.incidents.comparisons.changes.value import RankedChange
    from pcmklog.model import Finding, Line
    from pcmklog.rules.checks.setup import Trap
    from pcmklog.state.config.changes import Change
    from pcmklog.state.host.actions.activity import Activity
    from pcmklog.state.host.actions.job_run import JobRun
    from pcmklog.state.host.changes import HostChange
    from pcmklog.state.host.logs.records import LogLine
    from pcmklog.state.host.peers.peer_files import FileLine
    from pcmklog.state.reactions.model import Decision

RelationKind = Literal["failed", "error", "needed", "topic", "word"]
PER_REPETITION, MAX_REPETITIONS = 0.6, 5


class Relation(NamedTuple):
    """A name that a lead shares with what `failed`, with an `error`, or with what the failed thing `needed`.

    A `word` of an error is a weaker tie than a path or an address in it, and a `topic` is only the same field.
    """

    kind: RelationKind
    name: str


class UnitsChanged(NamedTuple):
    """Units of systemd with which the same happened within seconds; `stopping` if the end of the stop is not logged."""

    names: tuple[str, ...]
    action: str  # started, stopped, left stopped, stopping, failed or reloading
    commands: tuple[FileLine, ...] = ()  # the Exec lines of units that failed


class FileWritten(NamedTuple):
    """A file whose last modification lies within the time of the logs."""

    path: str


class NewLine(NamedTuple):
    """A line that is not usual; `old_addresses` are those that it had in the node's last startup, if they differ."""

    line: LogLine
    is_trouble: bool = False
    old_addresses: tuple[str, ...] = ()


class StoppedLine(NamedTuple):
    """One of the last lines of a shape that came every `interval` seconds, while its node went on logging."""

    line: LogLine
    interval: float


class LastLine(NamedTuple):
    """What a node logged last before it was lost."""

    line: LogLine


class LinesDiffer(NamedTuple):
    """A file or a listing whose lines are not the same on all nodes; the lead's `lines` are those that differ."""

    name: str
    is_file: bool = True
    more: int = 0  # lines that differ too


class ContentDiffers(NamedTuple):
    """A file that is not quoted, with the groups of nodes that have equal copies, and those that have none."""

    path: str
    groups: tuple[tuple[str, ...], ...]
    lacking: tuple[str, ...] = ()


class ValuesDiffer(NamedTuple):
    """The version of a package, the id of an account or a setting, by node; None where a node has none."""

    kind: str  # package, user, group, or the name of a configuration file
    name: str
    values: Mapping[str, str | None]


class BootDiffers(NamedTuple):
    """The units that a boot started and the one before did not, and the other way round."""

    added: tuple[str, ...]
    missing: tuple[str, ...]


class Configured(NamedTuple):
    """A part of the cluster's configuration: its title, and its settings by section; most are in section ""."""

    title: str
    sections: tuple[tuple[str, tuple[tuple[str, str], ...]], ...] = ()
    is_xml: bool = True


class FileQuoted(NamedTuple):
    """A file that an error, a change or a parameter names; the lead's `lines` are of it, if it was collected."""

    path: str
    is_collected: bool = True
    more: int = 0  # lines that are not quoted


class Durations(NamedTuple):
    """How long a failed operation ran, and how long it took when it succeeded, by node."""

    resource: str
    task: str
    failed: float
    good: tuple[tuple[str, float], ...]


class Lead(NamedTuple):
    """One entry of a list.

    `proof` is its own line, and `lines` are further ones to be quoted below it.  Each lead lowers the `score` of the
    later ones of its `sort`.  It stands for so many `times` of its kind since `first`, also on the `other_nodes`.
    """

    subject: (
        Activity | Change | HostChange | JobRun | UnitsChanged | FileWritten
        | LinesDiffer | ContentDiffers | ValuesDiffer | BootDiffers
        | NewLine | StoppedLine | LastLine
        | Configured | FileQuoted | Durations | Trap | Decision | Finding | EndState
    )  # fmt: skip
    score: float
    at: float | None = None
    node: str | None = None
    proof: int | Line | None = None
    lines: tuple[Line, ...] = ()
    relations: tuple[Relation, ...] = ()
    sort: str = ""
    times: int = 1
    first: float | None = None
    other_nodes: tuple[str, ...] = ()
    is_routine: bool = False
    change: RankedChange | None = None  # in the list of changes, its link to the failure


class Limit(NamedTuple):
    """A limit that was reached: so many `lines` or `files` were not looked at."""

    kind: Literal["lines", "files"]
    unread: int


def rank_leads(leads: Iterable[Lead], least: float) -> list[Lead]:
    """Return the leads that score enough, the best first; twenty of one sort tell less than some of each."""
    seen: Counter[str] = Counter()
    ranked = []
    for lead in sorted(leads, key=_order):
        score = lead.score - PER_REPETITION * min(seen[lead.sort], MAX_REPETITIONS) * bool(lead.sort)
        seen[lead.sort] += 1
        if score >= least:
            ranked.append(lead._replace(score=score))
    return sorted(ranked, key=_order)


def _order(lead: Lead) -> tuple[float, float, str]:
    return -round(lead.score, 6), unknown_first(lead.at), lead.node or ""
