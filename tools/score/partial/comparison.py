"""The report of a partial bundle beside that of the whole."""

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from math import inf
from pathlib import Path
from typing import NamedTuple

from tools.score.cases import Json, parse_time
from tools.score.partial.cutting import ZONE_STEP_S

SLACK_S = 5
GRAVE = ("error", "critical")
COMPARED_CHARACTERS = 50  # of the end of a line, which its copies in other logs share


class Difference(NamedTuple):
    """What the report of a part says otherwise.  If it is no contradiction, a person has to read it."""

    kind: str
    text: str
    is_contradiction: bool = True


@dataclass(frozen=True)
class Comparison:
    """Two reports, the labels of their case, and the folder of the part, which has the part's name."""

    whole: Json
    part: Json
    labels: Json
    folder: Path

    @cached_property
    def end(self) -> float:
        """When the part ends, on the clock of the whole."""
        return _read_end(self.part) + self._offset

    @cached_property
    def services(self) -> dict[str, Json]:
        """The services of the whole, by their resource."""
        return {one["resource"]: one for one in self.whole["services"]}

    def convert_time(self, text: str | None, default: float) -> float:
        """Return a time of the part on the clock of the whole."""
        return parse_time(text) + self._offset if text else default

    def has_lines(self, lines: Sequence[str]) -> bool:
        """Return whether there are lines, and the part has them all."""
        return bool(lines) and all(line.strip()[-COMPARED_CHARACTERS:].encode() in self._content for line in lines)

    def is_online(self, node: str) -> bool:
        """Return whether a node was in the cluster when the part ends; a bare id stands for its node."""
        node = next((one["name"] for one in self.whole["nodes"] if node == f"node {one['nodeid']}"), node)
        for true in list_present(self.whole, "nodes"):
            if true["node"] == node:
                return true["state"] == "member" and read_time(true["rejoined"], -inf) < self.end - SLACK_S
        is_current = _read_end(self.whole) - self.end < 2 * SLACK_S
        return is_current and any("* Online:" in line and node in line.split() for line in self.labels["status"])

    @cached_property
    def _offset(self) -> float:
        """A part may not show its time zone."""
        return round((_read_end(self.whole) - _read_end(self.part)) / ZONE_STEP_S) * ZONE_STEP_S

    @cached_property
    def _content(self) -> bytes:
        return b"".join(one.read_bytes() for one in self.folder.rglob("*") if not one.is_symlink() and one.is_file())


def read_time(text: str | None, default: float) -> float:
    """Return a time of a report, or the default if it has none."""
    return parse_time(text) if text else default


def list_errors(report: Json) -> list[Json]:
    """Return the findings that are errors or critical."""
    return [one for one in report["findings"] if one["severity"] in GRAVE]


def list_present(report: Json, key: str) -> list[Json]:
    """Return what a report says of the "nodes" or "services" at the end."""
    return list((report["present"] or {}).get(key, ()))


def _read_end(report: Json) -> float:
    return parse_time(report["bundle"]["span"][1])
