"""The shape of the key `case_notes`."""

from typing import Any, Final, Literal, NotRequired, TypedDict

TEXT_PARTS: Final = "question", "impact", "state", "risks", "doubts"  # the optional texts of a conclusion
STEP_PARTS: Final = "now", "fix", "prevention"


class CheckedCitation(TypedDict):
    """A citation in notes.  If it is `verified` it has its `line`, and else a sentence on the `problem`."""

    source: str
    quote: str
    remark: str
    verified: bool
    problem: str
    line: dict[str, Any] | None
    at: str | None


class NotedEvent(TypedDict):
    """An author's entry for the timeline."""

    at: str | None
    text: str
    line: NotRequired[dict[str, Any]]  # the `node`, `file` and `line` that the entry cites


class RewordedEntry(TypedDict):
    """An author's text for the entry of the timeline that has this key."""

    entry: str
    text: str


class Conclusion(TypedDict):
    """What notes say about one incident, or about none.  The text `none` removes its part."""

    heading: str
    incident: str | None
    summary: str
    cause: str
    is_established: bool
    rejected: str  # why the cause that the rules found is wrong
    evidence: list[CheckedCitation]
    timeline: list[NotedEvent]
    now: list[str]
    fix: list[str]
    prevention: list[str]
    actions: list[str]
    remarks: list[str]
    question: NotRequired[str]
    impact: NotRequired[str]
    state: NotRequired[str]
    risks: NotRequired[str]
    doubts: NotRequired[str]
    removed_parts: NotRequired[list[str]]  # `evidence` and `timeline`, if the notes remove pcmklog's
    is_whole_case: NotRequired[bool]  # it also replaces the parts that a report has only once
    withheld: NotRequired[list[str]]  # text that got a warning, and that the customer does not see
    hidden_entries: NotRequired[list[str]]  # the keys of entries of the timeline
    kept_entries: NotRequired[list[str]]  # if present, the timeline has only these entries and the author's own
    reworded_entries: NotRequired[list[RewordedEntry]]
    precautions: NotRequired[list[str]]  # pcmklog's steps before those of a language model
    closing_steps: NotRequired[list[str]]  # and after them


EditAction = Literal["remove", "replace", "before", "after"]


class PartEdit(TypedDict):
    """A change to the part of the finished post-mortem that has this key, or an addition before or after that part."""

    action: EditAction
    key: str
    texts: list[str]  # a row has one text for each cell
    line: NotRequired[int]  # in the notes
    is_confirmed: NotRequired[bool]  # the author has confirmed that the texts have no password


class NoteWarning(TypedDict):
    """What is wrong in a line of the notes."""

    line: int
    text: str


class CaseNotes(TypedDict):
    """The report's key `case_notes`."""

    author: str
    case: NotRequired[str]  # the number of the support case
    omits_byline: NotRequired[bool]  # the customer's copy does not name the author
    by_model: NotRequired[bool]  # a language model wrote them
    conclusions: list[Conclusion]
    edits: NotRequired[list[PartEdit]]
    warnings: list[NoteWarning]
