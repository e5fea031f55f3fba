"""What a status output says, as values: a snapshot with its facts, and the times in it."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.cib.values import INFINITY, parse_score
from pcmklog.parsers.timestamps import stamps

LONG_DATE = compile_lazily(
    r"(?:[A-Z][a-z]{2},? )?(?P<month>[A-Z][a-z]{2}) +(?P<day>\d{1,2}) (?P<clock>\d\d:\d\d:\d\d)"
    r"(?: (?P<zone>[A-Z]{3,5}))? (?P<year>\d{4})"
)
ISO = compile_lazily(r"\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?: ?(?:Z|[A-Z]{3,5}|[+-]\d\d:?\d\d)\b)?")
LONGEST_OPERATION_MS = 7 * 86_400_000  # a longer time comes from a step of the clock
LONGEST = 500  # letters of a name or a reason


class TextLine(NamedTuple):
    """A line of the source: its 1-based number, and its text."""

    number: int
    text: str


class PrintedTime(NamedTuple):
    """A time as a tool printed it: seconds since 1970 on the writer's clock, and the zone if it is named."""

    local: float
    zone: int | None


class Fact(NamedTuple):
    """One statement of status output, such as the state of a node or a resource.

    `subject` is one of node, resource, operation, failures (the fail count of a resource), promotion, fencing, device
    (for fencing), quorum, quorum device, link, unit, pcsd, peer (whom a command talked to), replica (a copy of a DRBD
    resource), agent, ticket, configuration, warning, attribute (of SAP HANA, with its value as `said`), votes (of a
    member, the quorum device or the quorum) and unread action (a failed one in an unknown wording).  `name` is
    what it is about (a node, a resource, the target of fencing, a unit), `state` what is said of it in one of few
    words, `said` in the words of the output.  `node` is where it was so, `action` what was tried (of a replica its
    device, `drbd0`), `reason` why it failed.  Beside SAP HANA there are also clone (one that is not managed) and ban
    (a negative location constraint, with its id as `action`).  A member is an unmanaged member of a group, with
    the managed member that can stop only after it as `action`.
    """

    line: int
    subject: str
    name: str
    state: str
    said: str = ""
    node: str = ""
    action: str = ""
    reason: str = ""
    at: PrintedTime | None = None


@dataclass
class Snapshot:
    """What one run of a command printed: the command, who ran it, when, and what it says."""

    tool: str
    line: int
    host: str = ""
    at: PrintedTime | None = None
    cluster: str = ""
    version: str = ""
    dc: str = ""
    facts: list[Fact] = field(default_factory=list)
    stack: str = ""  # as Pacemaker calls it

    def add(self, line: int, subject: str, name: str, state: str, **more: str | PrintedTime | None) -> None:
        """Keeps a fact, with its texts no longer than a reader wants them."""
        texts = {key: value.strip()[:LONGEST] if isinstance(value, str) else value for key, value in more.items()}
        self.facts.append(Fact(line, subject, name.strip()[:LONGEST], state, **texts))  # type: ignore[arg-type]


def classify_fail_count(count: str, threshold: str) -> str:
    """Return `too many` if a fail count bars a node, else `some`; a threshold of 0 never bars one.

    >>> [classify_fail_count(*pair) for pair in (("3", "3"), ("2", "3"), ("INFINITY", "1000000"), ("9", "0"))]
    ['too many', 'some', 'too many', 'some']
    """
    return "too many" if parse_score(count) >= parse_score(threshold, INFINITY) > 0 else "some"


def date_result(changed: PrintedTime | None, took_ms: int, *, is_recurring: bool) -> PrintedTime | None:
    """Return when an operation had its result; `last-rc-change` of one that does not recur is when it began.

    Source: create_operation_update, later pcmk__create_history_xml.
    """
    if changed is None or is_recurring or not 0 < took_ms < LONGEST_OPERATION_MS:
        return changed
    return changed._replace(local=changed.local + took_ms // 1000)


def drop_spare_replicas(facts: Iterable[Fact], bundles: Iterable[str]) -> list[Fact]:
    """Return the facts without the stopped replicas of running bundles, which may outnumber the nodes."""
    found = list(facts)
    for bundle in bundles:
        parts = [fact for fact in found if fact.subject == "resource" and fact.name.startswith(f"{bundle}-")]
        if any(fact.state != "stopped" for fact in parts):
            found = [fact for fact in found if fact not in parts or fact.state != "stopped"]
    return found


def drop_unless_hana(facts: Sequence[Fact]) -> list[Fact]:
    """Return the facts without bans, clones and mere scores, unless SAP HANA is there, which needs them."""
    if any(fact.subject == "attribute" and fact.name.startswith("hana_") for fact in facts):
        return [*facts]
    has_database = any("SAPHana" in fact.name or "SAPHana" in fact.action for fact in facts)
    unread = () if has_database else ("ban", "clone")
    kept = (fact for fact in facts if not (fact.subject == "attribute" and fact.name.startswith(("master-", "lpa_"))))
    return [fact for fact in kept if fact.subject not in unread]


def find_time(text: str) -> PrintedTime | None:
    """Return the first time in a text, as `date` prints it or in ISO 8601; None if there is none.

    >>> find_time("Wed Jan  7 09:17:50 2026"), find_time("at 2026-01-07 09:17:50 +01:00")
    (PrintedTime(local=1767777470.0, zone=None), PrintedTime(local=1767777470.0, zone=3600))
    """
    found = LONG_DATE.search(text)
    if found:
        year, month, day = found["year"], stamps.MONTHS.get(found["month"].encode()), int(found["day"])
        text = f"{year}-{month or 0:02d}-{day:02d} {found['clock']} {found['zone'] or ''}".strip()
    match = ISO.search(text)
    try:
        stamp = stamps.parse_iso(match[0].encode()) if match else None
        return None if stamp is None else PrintedTime(_seconds(stamp), stamp.offset)
    except ValueError:
        return None


def _seconds(stamp: stamps.Stamp) -> float:
    return datetime(stamp.year, stamp.month, stamp.day, tzinfo=UTC).timestamp() + stamp.seconds


def read_pairs(lines: Iterable[TextLine]) -> dict[str, TextLine]:
    """Return the lines `Name: value` by their names in lower case; of equal names the first."""
    found: dict[str, TextLine] = {}
    for line in lines:
        name, mark, value = line.text.partition(":")
        if mark and name.strip():
            found.setdefault(name.strip().lower(), TextLine(line.number, value.strip()))
    return found


def join_continued_lines(lines: Sequence[TextLine], more: re.Pattern[str]) -> list[TextLine]:
    """Return the lines, each joined with the following ones that match `more`."""
    found: list[TextLine] = []
    for line in lines:
        if found and more.match(line.text):
            while len(found) > 1 and not found[-1].text.strip():  # a page or an editor doubled the ends of lines
                found.pop()
            found[-1] = TextLine(found[-1].number, f"{found[-1].text.rstrip()} {line.text.strip()}")
        else:
            found.append(line)
    return found
