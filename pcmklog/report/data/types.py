"""The type of the report: the dictionary that `analyze` returns and the JSON report holds (docs/reference/json.md).

Times are ISO 8601 strings in UTC.
"""

from __future__ import annotations

from typing import NotRequired, TypedDict

from pcmklog.model import Section
from pcmklog.report.postmortem.types import CaseNotes, Postmortem

"""A part or row of the report that has no type of its own."""


class FindingRow(TypedDict):
    """A finding as the JSON report has it, in the key `findings`."""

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
    confidence: float
    caused_by: list[str]  # ids of findings
    link: dict[str, str] | None  # how it is tied to its cause: `basis` and `by`
    evidence: list[Section]
    against: list[str]
    resources: list[str]
    operation: str | None
    daemon: str | None
    pid: int | None
    other_pids: list[int]
    variant: str | None
    quote: str | None  # the part of the title that a log or an agent said
    omits_node: bool  # the title names none of its nodes


class IncidentRow(TypedDict):
    """An incident as the JSON report has it; `headline`, `root` and `findings` are ids of findings."""

    id: str
    severity: str
    began: str | None
    ended: str | None
    recovered: str | None
    open: bool
    nodes: list[str]
    title: str
    sentence: str  # the title without its date
    sentences: list[str]
    brief: list[str]
    headline: str
    root: str
    findings: list[str]
    services: list[Section]
    returned: list[Section]
    diagnosis: Section | None


class NodeRow(TypedDict):
    """A node as the JSON report has it, in the key `nodes`."""

    name: str
    nodeid: str | None
    addresses: list[str]
    stack: str | None
    plugin_ver: int | None
    versions: dict[str, str | None]
    releases: Section
    clock: Section
    span: list[str | None]
    files: list[str]


class Report(TypedDict, total=False):
    """The report as a dictionary. Keys for the HTML page are missing with `page=False`."""

    schema: str
    generator: dict[str, str]
    display_timezone: str
    window: Section | None
    bundle: Section
    cluster: Section
    clusters: list[Section]
    nodes: list[NodeRow]
    # What went wrong
    case_notes: NotRequired[CaseNotes]  # only with notes
    postmortem: Postmortem
    verdict: Section
    incidents: list[IncidentRow]
    findings: list[FindingRow]
    accepted: list[Section]
    dropped: list[Section]
    open_lines: list[Section]
    open_lines_left_out: int
    context: dict[str, list[Section]]
    origins: dict[str, list[str]]
    rules: dict[str, dict[str, str]]
    # What the cluster did
    sequences: list[Section]
    processes: list[Section]
    memberships: list[Section]
    state: list[Section]
    state_left_out: int
    invariants: list[Section]
    fencing: list[Section]
    operations: list[Section]
    questions: list[Section]
    questions_left_out: int
    services: list[Section]
    impact: list[Section]
    present: Section
    settings: list[Section]
    checks: Section
    changes: list[Section]
    snapshots: list[Section]
    hana_secondaries: list[Section]
    events: Section
    applications: Section
    raw_lines: Section | None
    transitions: list[Section]
    # The drawn timeline
    timeline: list[Section]
    marks: list[Section]
    logs: list[Section]
    density: list[Section]
    # What was read, and what is missing
    sources: list[Section]
    unread: list[Section]
    unexplained: list[Section]
    not_checked: list[Section]
    lacks: list[Section]
    collect: str | None
    collect_steps: list[Section]
