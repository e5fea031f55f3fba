"""Put leads into a few words.  Nothing is concluded from the result.

Foreign text is never cut here: secrets are hidden later, and a part of one would not be recognised.
"""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from pcmklog.common.times import is_after
from pcmklog.incidents.claims.base import Claim
from pcmklog.incidents.comparisons import lead as leads
from pcmklog.model import Finding
from pcmklog.report.narrative.clauses.claims import describe_claim
from pcmklog.report.narrative.clauses.decisions import describe_settings
from pcmklog.state.config.changes import Change
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.actions.job_run import JobRun
from pcmklog.state.host.changes import HostChange
from pcmklog.state.host.changes.as_activities import TOOLS
from pcmklog.state.host.commands.logged import FOLDER
from pcmklog.state.reactions.model import Decision
from pcmklog.words import clock, duration, join_first, list_first, listing, times

if TYPE_CHECKING:
    from pcmklog.state.host.logs.records import LogLine

MAX_EDITS, MAX_UNITS, MAX_NODES = 3, 12, 4
UNIT_ACTIONS = {
    "started": "systemd started {}",
    "stopped": "systemd stopped {}",
    "left stopped": "systemd stopped {}, and did not start it again with Pacemaker",
    "stopping": "systemd began to stop {}",
    "reloading": "systemd reloaded {}",
    "failed": "{} failed",
}
LIMITS = {
    "lines": "{:,} rare lines from long before the harm were not read, because the logs are large."
    " `--around TIME` reads those of a time.",
    "files": "{:,} more files differ between the nodes, and were not compared.",
}


def describe_subject(subject: object) -> str:  # noqa: PLR0911 - one case for each kind
    """Return what a lead is about; its time, node and source stand beside it."""
    match subject:
        case Activity():
            return subject.text
        case Change():
            is_known = subject.author != "somebody"
            who = f"{subject.author} changed the configuration" if is_known else "The configuration was changed"
            return f"{who}: {join_first(subject.edits, MAX_EDITS, '; ')}"
        case HostChange():
            return _describe_host_change(subject)
        case JobRun():
            return _describe_job(subject)
        case leads.UnitsChanged():
            return UNIT_ACTIONS[subject.action].format(list_first(subject.names, MAX_UNITS))
        case leads.FileWritten():
            return f"{subject.path} was written"
        case _:
            return _describe_difference(subject)


def _describe_difference(subject: object) -> str:  # noqa: PLR0911 - one case for each kind
    """Return the subject of a lead in the lists `new` and `differs`."""
    match subject:
        case leads.NewLine():
            old = f" (at the last good startup: {', '.join(subject.old_addresses)})" * bool(subject.old_addresses)
            return _quote(subject.line) + old
        case leads.StoppedLine():
            return f"came every {duration(subject.interval)} until then: {_quote(subject.line)}"
        case leads.LastLine():
            return f"last log line before the node was lost: {_quote(subject.line)}"
        case leads.LinesDiffer():
            more = f" (in {subject.more:,} more lines)" * bool(subject.more)
            return f"{subject.name} differs between the nodes{more}"
        case leads.ContentDiffers():
            return _describe_copies(subject)
        case leads.ValuesDiffer():
            return _describe_values(subject)
        case leads.BootDiffers():
            parts = (("started", subject.added), ("did not successfully start", subject.missing))
            said = " and ".join(f"{verb} {list_first(names, MAX_UNITS)}" for verb, names in parts if names)
            return f"unlike the boot before, this one {said}"
        case _:
            return _describe_state(subject)


def _describe_state(subject: object) -> str:  # noqa: PLR0911 - one case for each kind
    """Return the subject of a lead in the list `stands`."""
    match subject:
        case leads.Configured():
            return _describe_configuration(subject)
        case leads.FileQuoted():
            more = f", without {subject.more:,} of its lines" * bool(subject.more)
            return f"{subject.path} as collected{more}" if subject.is_collected else f"{subject.path} was not collected"
        case leads.Durations():
            good = ", ".join(f"{duration(seconds)} on {node}" for node, seconds in subject.good)
            return (
                f"the failed {subject.task} of {subject.resource} ran {duration(subject.failed)}; good ones took {good}"
            )
        case Decision():
            return f"an unusual setting is in effect: {describe_settings(subject)}"
        case Finding():
            return f"{subject.id} {subject.code}: {subject.title}"
        case Claim():
            return f"at the end: {describe_claim(subject)}"  # type: ignore[arg-type]
        case _:
            return f"a configuration check found that {subject.text}"  # type: ignore[attr-defined]


def describe_remarks(lead: leads.Lead) -> str:
    """Return how often a lead occurred and where else, and what ties it to the failure."""
    return "; ".join(_list_remarks(lead))


def describe_limit(limit: leads.Limit) -> str:
    """Return a sentence on what a limit left out."""
    return LIMITS[limit.kind].format(limit.unread)


def _list_remarks(lead: leads.Lead) -> Iterator[str]:
    if isinstance(lead.subject, Change) and lead.subject.command:
        yield f"by: {FOLDER.sub('', lead.subject.command)}"
    if lead.times > 1:
        since = f" since {clock(lead.first)}" * (lead.first is not None and is_after(lead.at, lead.first + 1))
        yield f"{'routine, ' * lead.is_routine}{times(lead.times)}{since}"
    if lead.other_nodes:
        yield f"also on {list_first(lead.other_nodes, MAX_NODES)}"
    if lead.relations and lead.relations[0].kind == "error" and not isinstance(lead.subject, leads.FileQuoted):
        yield f"an error names {lead.relations[0].name}"


def _quote(line: LogLine) -> str:
    return f"{line.program}{': ' * bool(line.program)}{line.message}"


def _describe_host_change(change: HostChange) -> str:
    user = change.user or "somebody"
    if change.is_session:
        origin = f" from {change.origin}" if change.origin else ""
        what = f"had a shell of {listing(change.targets)}" if change.tool == "su" else f"was logged in{origin}"
        return f"{user} {what}" + (f" until {clock(change.until)}" if change.until else "")
    if change.tool == "history":
        return f"in the history of {user}: {change.command}"
    who = TOOLS.get(change.tool, user if change.tool == "audit" else change.tool)
    return f"{who} {change.describe_action()}" + (f" ({change.origin})" if change.origin else "")


def _describe_job(run: JobRun) -> str:
    starter = "systemd" if run.kind in ("timer", "oneshot") else run.kind
    if run.ended is None or not run.is_end_certain:
        return f"{starter} started: {run.name}"
    seconds = run.ended - run.began
    return f"{starter} ran a job of {duration(seconds) if seconds >= 1 else 'under 1 s'}: {run.name}"


def _describe_copies(differs: leads.ContentDiffers) -> str:
    if differs.lacking:
        having = list_first([node for group in differs.groups for node in group], MAX_NODES)
        return f"{differs.path} was collected from {having}, not from {list_first(differs.lacking, MAX_NODES)}"
    return f"{differs.path} differs: {' | '.join(list_first(group, MAX_NODES) for group in differs.groups[:MAX_NODES])}"


def _describe_values(differs: leads.ValuesDiffer) -> str:
    nodes: dict[str | None, list[str]] = {}
    for node, value in differs.values.items():
        nodes.setdefault(value, []).append(node)
    values = ", ".join(f"{value or 'none'} on {listing(own[:MAX_NODES])}" for value, own in nodes.items())
    what = f"the id of {differs.kind}" if differs.kind in ("user", "group") else differs.kind
    return f"{what} {differs.name} is {values}"


def _describe_configuration(part: leads.Configured) -> str:
    def write(name: str, value: str) -> str:
        if not part.is_xml:
            return f"{name}: {value}"
        return f'{name}="{value}"' if " " in value or not value else f"{name}={value}"

    separator = " " if part.is_xml else ", "
    texts = ((name, separator.join(write(*pair) for pair in pairs)) for name, pairs in part.sections)
    return " ".join((part.title, *(f"[{name} {text}]".replace(" ]", "]") if name else text for name, text in texts)))
