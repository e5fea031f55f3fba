"""Write "this node" in the sentences of a report where the logs do not name the node.

The tables and the JSON keys for nodes keep the name `localhost`, because queries rely on it. Rules, including those
of users, insert that name into sentences like any other, so it is replaced once the report is complete.
"""

from collections.abc import Iterator, Sequence
from typing import Any

from pcmklog.model import Section
from pcmklog.words import NOBODY, name_this_node

PROSE_SECTIONS = (
    "collect_steps", "dropped", "findings", "incidents", "lacks", "postmortem", "present", "questions", "verdict",
)  # fmt: skip
CONFIGURATION_SECTIONS = ("settings", "changes", "services")
LITERAL_KEYS = frozenset({"quote", "commands", "collect", "extra"})


def reword_unnamed_node(report: Section) -> Section:
    """Return the report with "this node" in its sentences; quotations, commands and node names are unchanged."""
    if all(node["name"] != NOBODY for node in report["nodes"]):
        return report
    prose = {key: report[key] for key in PROSE_SECTIONS if key in report}
    quotations = [*_list_quotations(prose)]
    is_in_input = bool(quotations) or any(NOBODY in str(report.get(key)) for key in CONFIGURATION_SECTIONS)
    reworded: Section = _reword(prose, quotations, is_in_input=is_in_input)
    return report | reworded


def _is_log_line(value: dict[str, Any]) -> bool:
    return "file" in value and "line" in value and "text" in value


def _is_literal_span(value: dict[str, Any]) -> bool:
    return value.keys() <= {"kind", "text", "line"} and value.get("kind") in ("name", "command", "quote")


def _list_quotations(value: object) -> Iterator[str]:
    """Yield the quoted lines that contain the word `localhost` themselves."""
    if isinstance(value, dict):
        if not _is_log_line(value):
            yield from _list_quotations([*value.values()])
        elif NOBODY in (value["text"] or ""):
            yield value["text"]
    elif isinstance(value, list):
        for item in value:
            yield from _list_quotations(item)


def _reword(value: Any, quotations: Sequence[str], *, is_in_input: bool) -> Any:
    if isinstance(value, str) and NOBODY in value and value != NOBODY:
        return name_this_node(value, quotations, only_as_place=is_in_input)
    if isinstance(value, list):
        return [_reword(item, quotations, is_in_input=is_in_input) for item in value]
    if isinstance(value, dict) and not _is_log_line(value) and not _is_literal_span(value):
        return {
            key: item if key in LITERAL_KEYS else _reword(item, quotations, is_in_input=is_in_input)
            for key, item in value.items()
        }
    return value
