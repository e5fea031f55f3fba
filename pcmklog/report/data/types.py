"""The type of the report: the dictionary that `analyze` returns and the JSON report holds (docs/reference/json.md).

Times are ISO 8601 strings in UTC.  `make docs` writes report.schema.json from these types and their docstrings.
"""

from typing import Literal, NotRequired, TypedDict

from pcmklog.model import Section
from pcmklog.report.chart.types import Chart
from pcmklog.report.data.postmortem.types import Postmortem
from pcmklog.report.notes.note_types import CaseNotes


class EvidenceRow(TypedDict):
    """A line of evidence: the path inside the bundle, the 1-based line number and the raw line."""

    node: str | None
    file: str
    line: int
    text: str


class CauseLink(TypedDict):
    """How a finding is tied to its cause: `basis` is logged or inferred, `by` the id or name that both share."""

    basis: str
    by: str


class EntryNameRow(TypedDict):
    """The entry of the timeline that shows the event of a finding."""

    kind: str
    node: str | None
    at: str


class FindingRow(TypedDict):
    """A fault that a rule found.  `id` is its number in this report; `key` is stable for the same bundle."""

    id: str
    key: str
    code: str
    name: str
    severity: str
    node: str | None
    nodes: list[str]
    at: str | None
    until: str | None
    local: str | None  # `at` on the node's own clock
    title: str
    explanation: str
    advice: str
    advice_left: NotRequired[str]  # without the searches of logs that the bundle has, if it has any
    confidence: float
    caused_by: list[str]  # ids of findings
    link: CauseLink | None
    evidence: list[EvidenceRow]
    against: list[str]
    resources: list[str]
    operation: str | None
    daemon: str | None
    pid: int | None
    other_pids: list[int]
    variant: str | None
    quote: str | None  # the part of the title that a log or an agent said
    omits_node: bool  # the title names none of its nodes
    timeline_entry: NotRequired[EntryNameRow | None]  # older reports lack the key


class OutagePart(TypedDict):
    """The time that an outage spent in one kind of wait, such as detection, fencing or restart."""

    name: str
    seconds: float


class WaitRow(OutagePart):
    """One wait of an outage.  Its `subject` is the resource of an `operation`, or the node that was waited for."""

    since: str
    until: str
    subject: str | None
    operation: str | None
    node: str | None  # where it happened
    evidence: list[EvidenceRow]


_Move = TypedDict("_Move", {"from": str | None, "to": str | None})  # `from` is a keyword


class OutageRow(_Move):
    """A resource that was unavailable from `down` to `up`.  It ran on the node `from` before, and on `to` after."""

    resource: str
    role: str
    cause: str
    reason: NotRequired[str]  # why its service was down: failure, fencing, move, failback or stop
    down: str
    down_earliest: str | None
    down_latest: str | None
    down_basis: str  # seen or assumed
    down_sign: str
    up: str | None
    seconds: float | None
    min_s: NotRequired[float | None]  # the bounds of `seconds`
    max_s: NotRequired[float | None]
    unseen_on: NotRequired[list[str]]  # the nodes that may have run it meanwhile, and whose logs are missing
    start_requested: NotRequired[str | None]  # when the cluster first asked to start or promote it again
    starting_on: NotRequired[str | None]  # the node on which a start has no result when the logs end
    parts: list[OutagePart]
    length: str  # in words
    members: NotRequired[list[str]]  # of a group, in an incident


class ImpactRow(OutageRow):
    """The outage of a service in an incident; a group has one row for all its `resources`."""

    incident: str
    service: str
    resources: list[str]
    text: str
    parts_text: str
    waits: NotRequired[list[WaitRow]]


class RunRow(TypedDict):
    """A time range in which a resource had a role on a node."""

    node: str
    role: str
    since: str | None
    until: str | None
    ending: str | None


class ServiceRow(TypedDict):
    """A resource with its runs and outages.  `nodes` is where it runs at the end of the logs, or null if unknown."""

    resource: str
    form: str
    parent: str | None
    may_run: bool
    nodes: list[str] | None
    promoted: list[str] | None
    since: str | None
    downtime_s: float
    outages: list[OutageRow]
    runs: list[RunRow]
    evidence: list[EvidenceRow]


class ServiceStateRow(TypedDict):
    """The state of an affected service at the end of the logs."""

    service: str
    resources: list[str]
    state: str
    nodes: list[str]
    promoted: list[str]
    well: bool
    incidents: list[str]
    text: str


class NodeStateRow(TypedDict):
    """The state of an affected node at the end of the logs."""

    node: str
    state: str
    booted: str | None
    rejoined: str | None
    well: bool
    incidents: list[str]
    text: str


class PresentState(TypedDict):
    """The affected services and nodes at the end of the logs; `sentences` is the short form."""

    at: str | None
    services: list[ServiceStateRow]
    nodes: list[NodeStateRow]
    left_down: NotRequired[list[str]]  # the services that went down and are not seen running again
    sentences: list[str]


class StatementRow(TypedDict):
    """A statement of a diagnosis, with the line that supports it."""

    role: str | None
    grade: str | None
    basis: str
    at: str | None
    node: str | None
    text: str
    evidence: list[EvidenceRow]


class DiagnosisRow(TypedDict):
    """Why an incident happened.  `reason` is the class of the cause, `searched` a node searched without result."""

    statements: list[StatementRow]
    reason: str | None
    searched: str | None
    ruled_out: list[str]
    not_covered: list[str]
    fix: str | None


class ReturnRow(TypedDict):
    """A node that came back after an incident."""

    node: str
    at: str | None


class PeriodRow(TypedDict):
    """A time range; `until` is null if it lasts."""

    since: str | None
    until: str | None


class TakeoverRow(TypedDict):
    """The loss of a primary; `to_node` is null if no other node was promoted."""

    resource: str
    at: str | None
    from_node: str
    to_node: str | None
    data_lost: str  # whether it may have been: yes, no or unknown
    in_sync_until: str | None  # the last time at which the secondary may have had all writes


class OperationSpanRow(TypedDict):
    """An operation of a resource or a systemd unit.  A time that is not logged is null."""

    kind: str  # resource or unit
    name: str
    action: str
    node: str
    began: str | None
    ended: str | None
    outcome: str | None  # ok, failed or cancelled


class BootRow(TypedDict):
    """A boot of a node.  `ended` is when systemd had started all units, or null if that is not logged."""

    node: str
    began: str | None
    ended: str | None


class IncidentRow(TypedDict):
    """Findings that belong together, and their effects; `headline`, `root` and `findings` are ids of findings."""

    id: str
    severity: str
    began: str | None
    ended: str | None
    recovered: str | None
    open: bool
    nodes: list[str]
    title: str
    sentence: str  # the title without its date
    event: NotRequired[str]  # the finding that matters most, without harm or cause
    sentences: list[str]
    brief: list[str]
    headline: str
    root: str
    findings: list[str]
    follows: NotRequired[list[str]]  # the roots of the earlier incidents that left one of its causes behind
    services: list[OutageRow]
    returned: list[ReturnRow]
    takeovers: NotRequired[list[TakeoverRow]]
    operations: NotRequired[list[OperationSpanRow]]
    diagnosis: DiagnosisRow | None


class ReleaseRow(TypedDict):
    """The release of a product on a node: `exact`, or from `low` to `high` according to the wording of its messages."""

    exact: str | None
    how: str | None  # of `exact`: logged or package
    low: str | None
    high: str | None
    range: str
    wordings: int
    against: int
    evidence: EvidenceRow | None


class ClockRow(TypedDict):
    """The clock of a node.  `offset_s` is how far it is ahead of the clock of the node `reference`."""

    reference: str | None
    offset_s: float | None
    drift_ppm: float | None
    timezone: str | None
    anchors: int
    residual_ms: float | None
    error_s: float | None
    timezone_proof: str | None
    year_proof: str | None
    year_assumed: bool | None  # None if all timestamps have a year


class NodeRow(TypedDict):
    """A node of the cluster.  `span` has the times of its first and last log line."""

    name: str
    nodeid: str | None
    addresses: list[str]
    stack: str | None
    plugin_ver: int | None
    versions: dict[str, str | None]
    releases: dict[str, ReleaseRow]
    clock: ClockRow
    span: list[str | None]
    files: list[str]
    added: NotRequired[str]  # to the running cluster
    removed: NotRequired[str]  # when it left for good
    former_names: NotRequired[list[str]]
    is_alias: NotRequired[bool]  # it is only another name of a node whose logs are in the bundle


class GeneratorRow(TypedDict):
    """The program and release that wrote the report."""

    name: str
    version: str


class OutsideCounts(TypedDict):
    """How many incidents and findings lie outside the requested time range."""

    incidents: int
    findings: int


class NearIncident(TypedDict):
    """The incident before or after a time range that has none."""

    id: str
    at: str | None
    title: str


class WindowRow(TypedDict, total=False):
    """The requested time range.  `causes` are the ids of earlier findings that are reported as causes."""

    since: str | None
    until: str | None
    around: str | None
    incident: str | None
    service: str | None
    nearest: list[NearIncident]
    causes: list[str]
    outside: OutsideCounts


class BundleRow(TypedDict):
    """The input and its size.  `span` has the times of its first and last log line."""

    name: str
    kind: str
    inputs: int
    files: int
    bytes: int
    lines: int
    parsed: int
    classified: int
    is_excerpt: NotRequired[bool]
    span: list[str | None]


class ClusterRow(TypedDict):
    """The name, stack and members of the cluster."""

    name: str | None
    stack: str | None
    option: int | None  # the number of the stack
    members: list[str]


VerdictStatus = Literal["no-fault", "fault", "incomplete"]
"""Whether an analysis found a fault, found none, or found none but could not examine everything."""


class VerdictRow(TypedDict):
    """The result in a few sentences.  `root_causes` are ids of findings, the most likely first."""

    status: NotRequired[VerdictStatus]
    summary: str
    root_causes: list[str]
    sentences: list[str]
    next: str | None
    unknown: list[str]


class ClusterVerdictRow(TypedDict):
    """One of several clusters in a bundle, with the ids of its findings and its own verdict."""

    name: str
    nodes: list[str]
    severity: str | None
    findings: list[str]
    verdict: VerdictRow


class AcceptedRow(TypedDict):
    """A finding that `--baseline` left out."""

    id: str
    code: str
    node: str | None
    title: str
    reason: str


class Report(TypedDict, total=False):  # a whole report has all keys that are not marked NotRequired
    """The report of pcmklog on a bundle.  Times are ISO 8601 in UTC.  Later releases may add keys."""

    schema: Literal["pcmklog.report/1"]
    generator: GeneratorRow
    display_timezone: str
    window: WindowRow | None
    bundle: BundleRow
    cluster: ClusterRow
    clusters: list[ClusterVerdictRow]
    nodes: list[NodeRow]
    # What went wrong
    case_notes: NotRequired[CaseNotes]  # only with notes
    postmortem: Postmortem
    verdict: VerdictRow
    incidents: list[IncidentRow]
    findings: list[FindingRow]
    accepted: list[AcceptedRow]
    dropped: list[Section]
    open_lines: list[Section]
    open_lines_left_out: int
    context: dict[str, list[Section]]
    rules: dict[str, dict[str, str]]
    # What the cluster did
    sequences: list[Section]
    missing_sequences: list[Section]
    processes: list[Section]
    memberships: list[Section]
    state: list[Section]
    state_left_out: int
    invariants: list[Section]
    fencing: list[Section]
    operations: list[Section]
    questions: list[Section]
    questions_left_out: int
    services: list[ServiceRow]
    impact: list[ImpactRow]
    present: PresentState
    settings: list[Section]
    checks: Section
    changes: list[Section]
    snapshots: list[Section]
    hana_secondaries: list[Section]
    boots: NotRequired[list[BootRow]]
    not_observed: NotRequired[list[PeriodRow]]  # the times in maintenance mode
    # For the HTML page: missing with `page=False`, and in the JSON report
    origins: NotRequired[dict[str, list[str]]]
    events: NotRequired[Section]
    applications: NotRequired[Section]
    raw_lines: NotRequired[Section | None]
    transitions: NotRequired[list[Section]]
    documents: NotRequired[list[Section]]
    durations: NotRequired[list[Section]]
    leads: NotRequired[list[Section]]
    sequence_charts: NotRequired[list[Section]]
    step_tables: NotRequired[list[Section]]
    bundle_chart: NotRequired[Chart | None]
    cluster_chart: NotRequired[Section | None]
    tabs: NotRequired[Section | None]
    other_sources: NotRequired[list[Section]]
    written_notes: NotRequired[list[str]]
    # The drawn timeline
    timeline: list[Section]
    marks: list[Section]
    logs: list[Section]
    density: list[Section]
    # What was read, and what is missing
    sources: list[Section]
    sources_left_out: NotRequired[int]
    unread: list[Section]
    unexplained: list[Section]
    not_checked: list[Section]
    lacks: list[Section]
    collect: str | None
    collect_steps: list[Section]
