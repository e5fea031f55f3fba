"""List the detectors of a rule for its manual page."""

import inspect
from collections.abc import Iterator

from pcmklog.rules.engine.tables import LineEntry, RuleTable

SCOPES = {"any": "any log", "paste": "pasted text", "excerpt": "an excerpt", "undated": "pasted text without times"}


def describe_detectors(find: object, detect_status: object, table: RuleTable) -> Iterator[str]:
    """Yield one line of Markdown for each detector: the rule's function, the timeline, status output and lines."""
    if table.declaration is None:
        yield f"- In logs and configuration: {_first_paragraph(find) or 'see above.'}"
    for event in table.events:
        kinds = ", ".join(f"`{kind}`" for kind in event.selector.kinds)
        yield f"- In the timeline ({kinds}): {event.title}"
    if detect_status is not None:
        yield f"- In status output: {_first_paragraph(detect_status) or 'see above.'}"
    for status in table.statuses:
        yield f"- In status output (`{status.subject}: {status.state}`): {status.title}"
    for line in sorted(table.lines, key=lambda entry: entry.priority):
        yield f"- One line in {SCOPES[line.scope]} ({_describe_pattern(line)}): {line.title}"


def _describe_pattern(entry: LineEntry) -> str:
    pattern = entry.pattern
    kinds = ", ".join(f"`{kind}`" for kind in sorted(pattern.kinds))
    return f"{kinds}{', some wordings' if pattern.text or pattern.emitter or pattern.level else ''}"


def _first_paragraph(function: object) -> str:
    return " ".join((inspect.getdoc(function) or "").split("\n\n")[0].split())
