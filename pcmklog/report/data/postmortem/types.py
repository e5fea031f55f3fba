"""The shape of the key `postmortem`.  Every text in it is a finished sentence, with times in the display zone."""

from collections.abc import Iterable, Mapping
from typing import Any, Literal, NotRequired, TypedDict, get_args

from pcmklog.model import WorkOutcome
from pcmklog.report.chart.types import Chart
from pcmklog.report.data.step_table.types import StepTable
from pcmklog.report.narrative.types import ClusterNarrative, EventLine, Narrative
from pcmklog.report.sequences.types import Waterfall

Part = Literal[
    "impact", "trigger", "failure", "cause", "grounds", "suspects", "evidence", "key_lines", "nearby", "worse",
    "reactions", "related", "ruled_out", "state", "done", "remarks",
]  # fmt: skip
PARTS: tuple[Part, ...] = get_args(Part)
"""The keys of an incident that are lists of entries, in the order of reading."""
PeriodKind = Literal["gap", "change", "planned", "stop", "outage", "fault"]
MAX_WHOLE_MESSAGE = 200  # characters; of a longer one, only the quotation of the notes is shown
NOTES = "notes"  # the basis of an author's statement
LINES_HEADING = "What the warnings and errors mean"


class DecidingSetting(TypedDict):
    """An option with the value that it had at a reaction; or a constraint by its id, with its unusual options."""

    scope: str
    name: str
    value: str
    owner: str | None  # the resource, node or section of defaults that has it
    default: str | None  # of that release
    is_default: bool
    changed_at: str | None
    changed_by: str | None


class Entry(TypedDict):
    """A statement in the post-mortem, with the log lines that support it."""

    text: str
    quote: str  # the message of the first line, where `text` only introduces it
    lines: list[dict[str, Any]]
    at: str | None
    finding: str | None
    basis: str | None  # of the claim: logged, inferred, same time, not in the logs, or notes
    mark: int | None  # the number of its entry in the timeline, and of its mark in the picture
    grade: NotRequired[str | None]  # under `cause`: cause, failure or suspect
    test: NotRequired[str]  # of a suspect: the step that would decide
    for_customer: NotRequired[str]  # its words in `--format postmortem`, where they differ
    brief: NotRequired[str]  # its words on the first screen, where they differ; empty if it `is_omitted`
    is_omitted: NotRequired[bool]  # from short views, to which it adds no fact
    is_for_engineer: NotRequired[bool]  # it only refers to a command of pcmklog
    is_exposure: NotRequired[bool]  # under `trigger`: it came after the first failure, and only brought it to light
    is_main_fact: NotRequired[bool]  # under `failure`: a further failure of the cluster stack
    is_minor: NotRequired[bool]  # under `reactions`: a usual setting
    message: NotRequired[str]  # the words of its line that an author quotes
    local_time: NotRequired[str]  # of `at` on its node, where that is not the time that is shown
    unverified: NotRequired[bool]  # a citation of the notes that failed its check
    is_of_work: NotRequired[bool]  # a stop that an entry of `planned_work` tells too
    is_move: NotRequired[bool]  # a stop with which the services moved to another node
    settings: NotRequired[list[DecidingSetting]]  # under `reactions`


class ChangesSince(TypedDict):
    """The last success, the changes that followed it with the most relevant first, and remarks on that list."""

    opening: list[Entry]
    changes: list[Entry]
    closing: list[Entry]


class WorkEntry(TypedDict):
    """A procedure that was carried out on the cluster."""

    procedure: str  # its name in state/procedures/procedures.toml
    text: str
    brief: str  # without what it cost
    began: str
    ended: str
    nodes: list[str]
    outcome: WorkOutcome
    is_minor: bool  # beside incidents, the first screen omits it: it is ordinary, long ago, or told as their cause
    downtime_s: float  # of the outages that are over, and in no incident
    incidents: list[str]  # that began during it
    steps: list[Entry]
    deviations: list[str]
    actions: list[str]  # that complete it
    unobserved: NotRequired[list[list[str]]]  # the periods in which no node with logs was a member


class LineEntry(Entry):
    """The answer for some warnings or errors of the input."""

    verdict: str  # a `line_answers.Verdict`
    problems: list[str]  # the ids of the known problems that fit


LineMark = Literal["harmless", ""]
OutcomeKind = Literal[
    "finding", "crash", "backtrace", "respawn", "problem", "error", "shutdown", "warning", "harmless", "none"
]


class PasteOutcome(TypedDict):
    """What an excerpt shows.  The `quote` is empty if no line decides that, or if the line must be left out."""

    kind: OutcomeKind
    quote: str


class PasteLine(TypedDict):
    """A line of an excerpt, which came `count` times from `at` to `until`."""

    evidence: dict[str, Any]
    node: str | None
    at: str | None
    until: str | None
    count: int
    pause_s: int  # without any line, before it; 0 below a minute
    meaning: str  # empty if nothing is known
    mark: LineMark
    is_gravest: bool
    is_apart: bool  # of a program without a known tie to the cluster or a service


class LineAccount(TypedDict):
    """The lines of a short input.  Each line that is not empty is `quoted`, or counted in `left_out`."""

    quoted: list[PasteLine]
    left_out: int
    collect: CollectionRequest | None  # the command that collects the logs of all nodes


class Paste(LineAccount):
    """The account of an excerpt, together with what follows from it."""

    outcome: PasteOutcome
    shows: list[str]  # its last events, as clauses
    status: list[str]  # what its status output says
    implies: list[str]  # always empty, but a documented key
    ask_for: list[str]  # besides the logs
    cannot_show: list[str]
    step: str  # for the gravest line, where there is no incident of the cluster
    service: str  # whose log file it quotes, such as "redis"; else empty
    has_known_error: bool  # the gravest line says what was wrong, according to the file of its service


class KnownProblemRow(TypedDict):
    """A known problem that fits a line; it is `confirmed` if a second piece of evidence shows it."""

    id: str
    kind: str  # bug, setup or harmless
    title: str
    what: str
    remedy: str
    releases: str | None
    confirmed: bool
    sources: list[str]


class TimelineEntry(TypedDict):
    """One thing that happened in an incident; unless it is `linked`, it is only of the same time."""

    number: int
    at: str | None
    node: str | None
    kind: str  # a `story.entry.Kind`; from notes, "cited" or "noted"
    linked: bool
    text: str
    source: str | None  # file:line
    findings: list[str]
    is_estimate: NotRequired[bool]  # of its time
    is_detail: NotRequired[bool]  # the documents leave it out
    is_response: NotRequired[bool]  # somebody did it to what had failed
    for_customer: NotRequired[str]  # its words in `--format postmortem`, where they differ


class LeadRow(TypedDict):
    """An entry of the lists of what changed, differs, is new or stands; `lines` are quoted below it."""

    at: str | None
    node: str | None
    kind: str
    text: str
    remarks: str
    source: str | None  # file:line
    lines: list[dict[str, Any]]
    count: int  # of like occurrences on its node
    routine: bool
    relations: list[dict[str, str]]  # the `kind` and the `name` of what ties it to the failure
    score: float


class Bar(TypedDict):
    """A time range in which a node or service had one state."""

    since: str
    until: str
    state: str  # well, degraded, down or unknown
    text: str


class Lane(TypedDict):
    """The row of one node or service in an incident's picture."""

    name: str
    kind: str
    bars: list[Bar]


class Mark(TypedDict):
    """The number of an entry of the timeline, at its time in the picture."""

    number: int
    at: str


class Picture(TypedDict):
    """The nodes and services of an incident over its time."""

    since: str
    until: str
    lanes: list[Lane]
    marks: list[Mark]


class Steps(TypedDict):
    """What to do about an incident."""

    actions: list[str]  # `now`, and then `fix`
    now: list[str]  # restores the service or the redundancy
    fix: list[str]  # finds or removes the cause, where that is another step
    plan: NotRequired[list[PlanStep]]  # `actions`, each with its part
    key_steps: NotRequired[list[KeyStep]]  # the outline of the automatic plan
    precautions: NotRequired[list[str]]  # the warnings, without which no later step may be shown
    closing_steps: NotRequired[list[str]]  # those that take the place of a runbook
    essential_steps: NotRequired[list[str]]  # those that protect data or restore the service
    repair_steps: NotRequired[list[str]]  # those that find or remove the cause, and are wrong for another one
    required_steps: NotRequired[int]  # how many of the first `actions` a short view has to show


class NotedParts(TypedDict, total=False):
    """The parts that an author has written, in Markdown.  An empty text removes its part."""

    title: str
    question: str
    cause: str
    impact: str
    state: str
    risks: str
    doubts: str
    steps: dict[str, list[str]]  # by kind: now, fix and prevention
    replaced_steps: list[str]  # the kinds of pcmklog's steps that are removed
    removed_parts: list[str]  # `evidence` and `timeline`, if pcmklog's are removed
    is_only_title: bool  # so a small incident stays one line
    # Only for the whole case, because an incident has keys of its own for these:
    evidence: list[Entry]
    events: list[EventLine]
    done: list[Entry]
    remarks: list[Entry]
    withheld: list[str]
    attribution: str


class Incident(Steps):
    """The post-mortem of one incident.  Actions are steps as in the advice of a finding."""

    id: str
    number: int
    severity: str
    cluster: str | None
    date: str
    title: Entry
    impact: list[Entry]
    trigger: list[Entry]
    grade: str  # what is known: the cause, a suspect, or only the failure
    failure: list[Entry]
    cause: list[Entry]  # all that is known on the cause, of any grade
    not_established: str  # what stands in the place of a cause
    open_question: NotRequired[str | None]  # of the rules: cause, first failure, or origin of a reported reason
    grounds: NotRequired[list[Entry]]  # how the cause leads to the failure, and the tests that it has passed
    reactions: NotRequired[list[Entry]]  # why the cluster answered a failure as it did
    suspects: list[Entry]
    evidence: list[Entry]
    key_lines: NotRequired[list[Entry]]  # the lines that the comparisons quote, in order of time
    changes_since: NotRequired[ChangesSince]  # where the cause is open, or is only the last link
    nearby: list[Entry]  # a first fault that is not shown to have led to the headline, with its own cause
    worse: list[Entry]
    related: list[Entry]
    ruled_out: list[Entry]
    no_link: NotRequired[list[Entry]]  # changes that are not refuted, but have no known link to the failure
    state: list[Entry]
    series: NotRequired[list[str]]
    same_steps_as: NotRequired[str]  # the first incident, if its required steps do all that those of this one do
    steps_of: str | None  # the finding whose advice goes on from the first action
    verification: NotRequired[str]  # always empty
    steps_remark: NotRequired[str]  # on which nodes the steps can be run
    for_engineer: NotRequired[list[str]]  # the steps that need the bundle and pcmklog
    prevention: list[str]
    picture: Picture | None
    waterfall: Waterfall | None
    step_table: NotRequired[StepTable | None]
    timeline: list[TimelineEntry]  # views show it in place of `related`, unless it is empty
    timeline_left_out: int
    leads: dict[str, list[LeadRow]]  # the best of `changed`, `differs` and `new`; a list without any is missing
    narrative: NotRequired[Narrative]  # the sentences of the summary and the post-mortem
    chart: NotRequired[Chart | None]  # null if the logs give the incident no time
    # Only with notes on the incident:
    attribution: NotRequired[str]  # which parts are the author's, and what was checked
    automatic: NotRequired[dict[str, Any]]  # the keys that notes replace, with the values of the rules
    noted: NotRequired[NotedParts]
    noted_events: NotRequired[list[EventLine]]  # the author's entries for the timeline of the narrative
    done: NotRequired[list[Entry]]
    withheld: NotRequired[list[str]]  # text of the notes that only an engineer sees
    remarks: NotRequired[list[Entry]]


class Statement(TypedDict):
    """A conclusion that is about no incident that is told in full."""

    title: str
    attribution: str
    entries: list[Entry]
    steps: list[str]
    withheld: NotRequired[list[str]]  # what only an engineer sees
    is_for_engineer: NotRequired[bool]  # it is about an incident that the report lacks
    is_whole_case: NotRequired[bool]  # the reports print its parts from `postmortem.noted`


class Downtime(TypedDict):
    """The sum of some outages, with its bounds."""

    outages: NotRequired[int]
    downtime_s: float | None  # of those that are over
    downtime_min_s: NotRequired[float | None]
    downtime_max_s: NotRequired[float | None]  # null also where the logs give no bound
    is_estimate: bool
    is_down: bool  # a service is down when the logs end


class ServiceDowntime(TypedDict):
    """How long a service was down in incidents, for planned work, and in other stops."""

    service: str
    unplanned: Downtime
    planned: Downtime
    other: Downtime


class Period(TypedDict):
    """A time or a moment in a lane."""

    kind: PeriodKind
    since: str
    until: str
    incident: str | None


class SpanLane(TypedDict):
    """What happened to a service, a node, or the cluster as a whole."""

    name: str
    kind: str
    periods: list[Period]


class Span(TypedDict):
    """The whole time of a report."""

    since: str
    until: str
    lanes: list[SpanLane]
    downtime: list[ServiceDowntime]


class OverviewRow(Downtime):
    """An incident in the table of all, or several with the same cause in order of time."""

    ids: list[str]
    numbers: list[int]
    severity: str
    cluster: str | None
    at: str | None
    last_at: str | None
    what: str
    harm: NotRequired[str]  # `what` in the fewest words
    brief: NotRequired[str]  # `harm` with its length, as the headline has it
    cause: str
    brief_cause: NotRequired[str]
    state: str  # open, recovered or unknown


class Note(TypedDict):
    """A finding or a minor incident in one sentence, which also counts those like it."""

    severity: str
    text: str
    finding: str | None
    incident: int | None


class CollectionRequest(TypedDict):
    """Commands that collect missing files, with a sentence on where to run them."""

    text: str
    commands: list[str]


class ShortPath(TypedDict):
    """A short name of a cited file, which `pcmklog show` takes."""

    path: str
    short: str


class Postmortem(TypedDict):
    """The post-mortem that opens a report: summary, incidents, actions, and what was and was not covered."""

    title: str
    result: str  # the verdict in a few words
    mood: str
    assumed: str  # what all times rest on and the logs do not show
    incomplete: str  # whose collector cut a log or timed out; `not_covered` has the details
    unread: NotRequired[str]  # which logs could not be read; empty if all could
    summary: list[Entry]  # what is down in the end, beside the first incident; and why there is no incident
    actions: list[str]  # likewise
    overview: list[OverviewRow]  # of a report with several incidents
    incidents: list[Incident]
    further_incidents: list[Note]
    other_incidents: NotRequired[list[Incident]]  # those after `incidents`; up to the 50th with all details
    span: NotRequired[Span | None]
    planned_work: NotRequired[list[WorkEntry]]
    planned: list[Entry]  # interruptions that somebody asked for, and that are over
    other_events: NotRequired[list[EventLine]]  # the timeline outside the incidents
    other_stops: list[Entry]  # in no incident, and not planned: not back, without a request, or followed by a fault
    expected: NotRequired[list[Entry]]  # without an incident: alarming messages that a shutdown or startup explains
    reactions: NotRequired[list[Entry]]  # in no incident, and decided by a setting that may surprise
    lines: list[LineEntry]
    paste: NotRequired[Paste]
    line_account: NotRequired[LineAccount]  # of a short input that has no `paste`; it does not affect the result
    known_problems: list[KnownProblemRow]
    notes: list[Note]
    configuration: str  # the traps in a few words
    traps: list[str]
    traps_left_out: NotRequired[int]  # if there are any, the last of `traps` only counts them
    checked: list[str]
    not_covered: list[Entry]
    needed: list[str]
    requests: list[CollectionRequest]
    short_paths: NotRequired[list[ShortPath]]
    narrative: NotRequired[ClusterNarrative]
    statements: NotRequired[list[Statement]]  # only with notes
    noted: NotRequired[NotedParts]  # what notes say about the whole case
    automatic: NotRequired[dict[str, Any]]  # the keys that those notes replace, with the values of the rules


def find_line_account(postmortem: Postmortem) -> LineAccount | None:
    """Return the account of the lines of a short input; None for a longer one."""
    return postmortem.get("paste") or postmortem.get("line_account")


def list_stop_sections(postmortem: Postmortem) -> list[tuple[str, list[Entry]]]:
    """Return the headings and entries of the stops that no planned work tells."""
    sections = [("Planned interruptions", postmortem["planned"])]
    if "paste" not in postmortem:  # there the command for a stop, and the next start, may just not have been copied
        sections.append(("Other stops", postmortem.get("other_stops", [])))
    left = ((heading, [entry for entry in own if not entry.get("is_of_work")]) for heading, own in sections)
    return [(heading, entries) for heading, entries in left if entries]


def list_entries(incident: Incident) -> list[Entry]:
    """Return the statements of all parts, also those that no view shows."""
    return [entry for part in PARTS for entry in incident.get(part, ())]


def is_concluded(incident: Incident) -> bool:
    """Return whether the cause of an incident is that of an author."""
    return any(entry.get("basis") == NOTES for entry in incident["cause"])


def make_entry(
    text: str,
    lines: Iterable[Mapping[str, Any]] = (),
    *,
    quote: str = "",
    at: str | None = None,
    finding: str | None = None,
    basis: str | None = None,
) -> Entry:
    """Build a post-mortem statement that has no number yet."""
    kept = [{key: line.get(key) for key in ("node", "file", "line", "text")} for line in lines]
    return {"text": text, "quote": quote, "lines": kept, "at": at, "finding": finding, "basis": basis, "mark": None}


def has_own_steps(incident: Incident) -> bool:
    """Return whether an author has said what to do, and so also what to send."""
    return not incident.get("noted", {}).get("steps", {}).keys().isdisjoint(("now", "fix"))


def replaces_steps(incident: Incident, kind: str) -> bool:
    """Return whether notes have removed our steps of a kind."""
    return kind in incident.get("noted", {}).get("replaced_steps", ())


def has_disputing_part(parts: NotedParts) -> bool:
    """Return whether an author has written a part that could contradict the result of a report without an incident."""
    return not parts.keys().isdisjoint(("title", "cause", "impact", "state"))


class PlanStep(TypedDict):
    """A step, and the part of the plan that it belongs to."""

    text: str
    part: Literal["restore", "prevent"]


class KeyStep(TypedDict):
    """A step in the outline of a plan.  A `repair` removes the cause or looks for it."""

    step: str  # as in `actions`
    summary: str  # without commands
    role: Literal["warning", "repair", "task"]


def list_plan_steps(restoring: Iterable[str], preventing: Iterable[str]) -> list[PlanStep]:
    """Return the steps of both parts in the order in which they are taken."""
    return [
        *(PlanStep(text=text, part="restore") for text in restoring),
        *(PlanStep(text=text, part="prevent") for text in preventing),
    ]
