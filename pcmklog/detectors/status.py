"""Build candidates from the facts of status output.

`pcs status` keeps failed operations and fencing long after the logs were rotated away.  A rule finds them with
`[[status]]` entries of its table or, where one fact is not enough, with a function `detect_status` in its module.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import DAY_S
from pcmklog.model import Finding
from pcmklog.rules.engine.candidates import Candidate, MergeRule, Origin
from pcmklog.rules.engine.tables import StatusEntry
from pcmklog.state.status.merged import list_merged_facts
from pcmklog.state.status.status_facts import Stated, has_dated_logs
from pcmklog.store import Store, once
from pcmklog.words import NOBODY, clock

CONFIDENCE = 0.85
STATUS_TO_LOG_S = 600.0  # between the time of a fault in the log and that in status output
GUEST = compile_lazily(r"(?:vm|ct):(?P<id>\d+)")
LEFT_TO_LOGS = "the bundle has logs, which show whether this lasted; it is normal while a cluster starts"
FIRST, NORMAL, LAST, AFTER_FACTS = range(4)
"""Stages in which status candidates are merged; within a stage they follow the order of the output.
AFTER_FACTS is for what is concluded from several facts."""


@once
def status_facts(store: Store) -> list[Stated]:
    """Return the facts of status output that the rest of it does not refute.

    A guest of Proxmox VE that a task names by number only gets the name that others use.
    """
    facts = list_merged_facts(store)
    names = {f"guest {guest['id']}": fact.name for fact in facts if (guest := GUEST.fullmatch(fact.name))}
    return [fact._replace(name=names.get(fact.name, fact.name)) for fact in facts] if names else facts


def facts_about(store: Store, subject: str, *states: str) -> list[Stated]:
    """Return the facts of status output on a subject such as `node`, only those in these states if any are given."""
    return [fact for fact in status_facts(store) if fact.subject == subject and (not states or fact.state in states)]


def detect_entry(store: Store, entry: StatusEntry) -> Iterator[Candidate]:
    """Yield a candidate for each fact that a `[[status]]` entry describes."""
    for fact in facts_about(store, entry.subject, entry.state):
        on, from_ = (f" {word} {fact.host}" if fact.host else "" for word in ("on", "from"))
        at = f" on {fact.node}" if fact.node else ""
        node = fact.name if entry.name_is == "node" else fact.node or fact.host
        name, named_node = fact.name or entry.unnamed, fact.node or node or NOBODY
        what = entry.title.format(name=name, node=named_node, on=on, from_=from_, at=at)
        finding = replace(
            status_finding(fact, node, what, variant=entry.variant, severity=entry.severity, reason=fact.reason),
            explanation=entry.why,
            advice=entry.advice,
            daemon=fact.name if entry.name_is == "daemon" else "",
        )
        is_resource = entry.name_is == "resource"
        if is_resource and fact.name:
            finding = replace(finding, resources=(fact.name,), extra={"resource": fact.name})
        candidate = status_candidate(store, fact, finding, entry.superseded_by, same_resources=is_resource)
        yield candidate._replace(suppressed=LEFT_TO_LOGS) if entry.without_logs and has_dated_logs(store) else candidate


def status_finding(
    fact: Stated, node: str | None, what: str, *, variant: str = "", severity: str | None = None, reason: str = ""
) -> Finding:
    """Build a finding whose evidence is one line of status output."""
    when = f" at {clock(fact.at)}" if fact.at is not None else ""
    end = "" if reason.endswith(("?", "!", ".")) else "."
    return Finding(
        node or None,
        f"{capitalize(what)}{when}, according to {fact.tool}{f': {reason}' if reason else ''}{end}",
        at=fact.at,
        evidence=(fact.proof,),
        nodes=(node,) if node else (),
        severity=severity,
        confidence=CONFIDENCE,
        variant=variant,
        is_of_line=True,
    )


def status_candidate(
    store: Store,
    fact: Stated,
    finding: Finding,
    superseded_by: Sequence[str] = (),
    *,
    same_resources: bool = False,
    stage: int = NORMAL,
) -> Candidate:
    """Wrap a finding from status output as a candidate, to be merged with the findings from logs.

    `superseded_by` are the other codes under which logs may report the same.
    """
    # A lost node stays lost until somebody brings it back, so the status may be taken hours later.
    after_s = STATUS_TO_LOG_S if same_resources else DAY_S
    merge = MergeRule(tuple(superseded_by), before_s=STATUS_TO_LOG_S, after_s=after_s, same_resources=same_resources)
    suppressed = LEFT_TO_LOGS if is_left_to_logs(store, fact) else ""
    return Candidate(finding, Origin.STATUS, merge, suppressed, (stage, fact.number))


def is_left_to_logs(store: Store, fact: Stated) -> bool:
    """Return whether a fact is only what the scheduler thinks of a node or resource, and logs tell more."""
    is_opinion = fact.tool == "crm_verify" and fact.subject in ("node", "operation", "failures", "resource")
    return is_opinion and has_dated_logs(store)


def capitalize(text: str) -> str:
    """Capitalize a sentence unless it begins with a name."""
    return text[0].upper() + text[1:] if text.startswith(("the ", "a ", "guest ")) else text
