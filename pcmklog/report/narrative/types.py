"""The shape of the narratives in the JSON report."""

from typing import Any, Literal, NotRequired, TypedDict

WORDING = "the wording of an incident"  # the part of pcmklog that an internal error is attributed to
NOT_FOUND = "The cause was not found."
NOT_ESTABLISHED = "Not established."  # in the place of a cause
STATE_HEADING = "State at the end of the logs"

Outcome = Literal["down", "open", "partial", "ended", "recovered", "unknown"]
SpanKind = Literal["name", "command", "quote", "citation", "unmarked", "date"]
ALL_CLEAR = "The cluster recorded no failure"  # logs cannot prove that nothing failed


class Span(TypedDict):
    """A part of a sentence that is not our own plain text.

    An `unmarked` text comes from a rule or a table that does not type its values; `names` are known to be names in it.
    A `date` repeats the day or the time zone, and can be omitted below a heading that has both.
    A `citation` has a `line`, and so has a `quote` without a text, which stands for the message of that line.
    """

    kind: SpanKind
    text: str
    line: NotRequired[dict[str, Any]]
    names: NotRequired[list[str]]


Prose = list[str | Span]
Place = dict[str, Any]
"""The `node`, `file` and `line` of a cited line, without its text."""


class OutageLine(TypedDict):
    """A row of the table of outages.  Several `times` are interruptions with the same reason."""

    service: Prose
    times: list[str]
    duration: str
    reason: Prose
    sentence: NotRequired[
        Prose
    ]  # of an outage outside the incidents: the same as a sentence, for a view without a table


class InterruptionRow(TypedDict):
    """A row of the table of incidents for outages that belong to no incident."""

    at: str
    is_planned: bool
    downtime: Prose
    reason: Prose


class EventLine(TypedDict):
    """A row of a timeline.  An outage, a fencing operation and a recovery are `is_milestone`.

    Only a row for an entry of the bundle's timeline has a `kind` and the keys after it.  The time of its estimate lies
    between `earliest`, if the logs give such a bound, and `latest`.  It stands for `count` entries, of which the last
    one happened at `last`, and `further_lines` show its details.  The last `support_count` of these lines are not about
    the event itself, and only show a name or a value in its text.
    """

    at: str
    node: str | None
    text: Prose
    line: Place | None
    is_milestone: bool
    is_cause: bool
    is_estimate: bool
    is_inferred: NotRequired[bool]  # the event is concluded from its line, which does not state it
    is_fault: NotRequired[bool]  # something failed
    role: NotRequired[str]  # its part in the incident, if the diagnosis cites it
    findings: NotRequired[list[str]]  # the IDs of those that are about this event
    left_out_before: NotRequired[int]  # how many events between the previous row and this one are not listed
    is_omitted: NotRequired[bool]  # documents leave it out, because it concerns something else or notes do not keep it
    same_change: NotRequired[int]  # equal in the rows of one change on several nodes, which documents merge
    further_nodes: NotRequired[list[str]]  # of such a merged row
    noun: NotRequired[str]  # that documents put before the name with which `text` begins
    is_noted: NotRequired[bool]  # an author has added it
    is_hidden: NotRequired[bool]  # an author has taken it out of the timeline
    noted_text: NotRequired[str]  # an author's words, which replace `text`; backticks mark code
    kind: NotRequired[str]
    subject: NotRequired[str]
    is_routine: NotRequired[bool]
    is_coarse: NotRequired[bool]
    earliest: NotRequired[str | None]
    latest: NotRequired[str | None]
    count: NotRequired[int]
    last: NotRequired[str | None]
    details: NotRequired[dict[str, Any]]
    further_lines: NotRequired[list[Place]]
    support_count: NotRequired[int]


class Violation(TypedDict):
    """A sentence failed the check of a law.  It `is_left_out` unless a weaker sentence took its place."""

    law: str
    is_left_out: bool


class Brief(TypedDict):
    """The short answers with which the HTML report opens.  A heading has no full stop, and is empty if not known."""

    outcome: Outcome
    impact_heading: Prose
    further_impact: NotRequired[Prose]  # what prolonged the outage, lost redundancy, and what has not recovered
    cause_heading: Prose
    cause: Prose  # only the main cause, or else the first failure
    line: Place | None  # that shows it
    first_failure: NotRequired[Prose]  # unless `cause` is about it


class ComparedLine(TypedDict):
    """One of the last lines of what failed, with its time `at`.  It `is_new` if the good run logged nothing similar."""

    line: dict[str, Any]
    is_new: bool


class ComparedValue(TypedDict):
    """A version, or the quotations of two lines with the same message, in the failed run and in the good run."""

    name: Prose
    failed: Prose
    good: Prose


class Comparisons(TypedDict):
    """What the failing program logged, and what differs from the last time that it worked."""

    introduction: Prose  # of the last lines
    last_lines: list[ComparedLine]
    columns: list[Prose]  # the names of the failed run and the good run, if there are `values`
    values: list[ComparedValue]
    differences: list[Prose]  # units that were still starting, and differences between the nodes
    changes: list[Prose]  # the most relevant first
    new_lines: list[dict[str, Any]]  # unusual lines of any program, each with its time `at`
    remark: Prose  # that some lines are withheld


class Narrative(TypedDict):
    """The account of one incident.  A part that is not known is empty."""

    title: Prose  # one sentence without its full stop
    event: Prose  # the same without the cause
    impact: Prose
    consequences: list[Prose]  # for the data and the redundancy
    has_range: NotRequired[bool]  # the duration is a range, because the start of the outage was not logged
    outages: list[OutageLine]
    downtime: Prose  # for a table of incidents
    longest_outage_s: float | None  # null if an outage has no known end
    fenced: list[str]
    is_established: bool
    cause_sentences: list[Prose]  # the first paragraph of "Cause"; the next four keys repeat some of its sentences
    cause: Prose  # or else the first failure
    error: Prose  # of that failure
    deciding_error: Prose  # of an established cause
    leading_change: Prose  # the most relevant change, if its link to the failure is strong
    factors: list[Prose]  # the second paragraph
    settings: NotRequired[list[Prose]]  # that decided how the cluster reacted
    explanation: Prose  # the general rule; like the next key, it is only for `why`
    usual_causes: list[Prose]
    evidence: list[Prose]  # each is the quotation of a whole line, which also has its time `at`
    possible_causes: list[Prose]
    doubts: list[Prose]  # the other sentences of the part "Not established"
    risks: list[Prose]  # whether the fault can return
    violations: list[Violation]
    began_with_failback: bool  # so the settings behind other failbacks contributed to it too
    timeline: list[EventLine]
    final_state: Prose
    brief: NotRequired[Brief]
    comparisons: NotRequired[Comparisons]  # where the cause is open, or is only the last link


class Fencing(TypedDict):
    """Whether fencing is enabled at the end of the logs, if that is known, and the configured devices."""

    is_enabled: bool | None
    devices: list[str]


class ClusterNarrative(TypedDict):
    """What is said once about the cluster, after all incidents of a report."""

    fencing: Fencing | None
    title: Prose  # without an incident: that nothing failed, if the timeline shows that
    requests: list[Prose]  # without an incident: the part "What happened"
    other_impact: list[Prose]  # without an incident: the fencing operations, and the links that were down
    risks: list[Prose]  # that the final state shows
    totals: Prose  # of the outages of the services that were down most often
    all_totals: NotRequired[Prose]  # of every service, if `totals` only names some of them
    interruptions: list[OutageLine]  # that belong to no incident
    interruptions_summary: Prose
    interruption_rows: NotRequired[list[InterruptionRow]]  # the same outages in order of time, unless they are many
    interruption_totals: NotRequired[Prose]  # of each service, for planned work and for other stops
    final_state: Prose
    is_restored: bool  # all services and nodes that an incident hit are known to be back
