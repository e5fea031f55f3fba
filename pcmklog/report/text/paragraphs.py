"""Lay out sentences, steps and log lines for a terminal of one width."""

from __future__ import annotations

import re
from collections.abc import Iterable

from pcmklog.report import facts, wording
from pcmklog.report.code_blocks import split_code
from pcmklog.report.facts import Report, Row
from pcmklog.report.quotations import describe_command_zone, format_message
from pcmklog.report.text.blocks import CODE, Line, StyledText
from pcmklog.report.text.cells import measure_width, wrap_words
from pcmklog.report.text.commands import wrap_shell_command
from pcmklog.words import COMMAND

INDENT = "   "
BLANK = re.compile(r" (?![A-Z]+\d+\]|s\b)")  # where a line may break: not within [f1 ORD101] or 14 s


class ParagraphWriter:
    """Turns the texts of one report into lines."""

    def __init__(self, report: Report, width: int) -> None:
        self.report, self.width = report, width
        self.by_id = {finding.get("id"): finding for finding in facts.get_rows(report, "findings")}
        rows = facts.get_rows(facts.get_section(report, "postmortem"), "short_paths")
        self._short_paths = {row["path"]: row["short"] for row in rows}

    def cite(self, line: Row, room: int = 0) -> str:
        """Return the place of a line: with its whole path if there is room for that, else with a short one."""
        place = facts.format_location(line)
        if measure_width(place) <= room or line.get("file") not in self._short_paths:
            return place
        return facts.format_location({**line, "file": self._short_paths[line["file"]]})

    def wrap(self, text: str, *start: StyledText, indent: str = INDENT, style: str = "") -> list[Line]:
        """Return text in lines; the first begins with `start`, the others with `indent`."""
        lead = "".join(piece.text for piece in start)
        first, *rest = wrap_words(
            BLANK.split(wording.flatten_text(text)), self.width - measure_width(lead), self.width - len(indent)
        )
        return [(*start, StyledText(first, style)), *((StyledText(indent + line, style),) for line in rest)]

    def refer(self, text: str, finding: str | None) -> str:
        """Return a sentence with the id and code of its finding, by which other commands are asked about it."""
        return f"{text} [{finding} {self.by_id[finding].get('code')}]" if finding in self.by_id else text

    def write_remark(self, text: str, indent: str = INDENT) -> list[Line]:
        """Return a text of little weight; nothing if it is empty."""
        return self.wrap(text, StyledText(indent), indent=indent, style="quiet") if text else []

    def write_log_line(self, line: Row, indent: str) -> list[Line]:
        """Return the place of a line, and its message."""
        message = self.wrap(format_message(line["text"]), StyledText(indent), indent=indent)
        return [*self.write_remark(self.cite(line, self.width - len(indent)), indent), *message]

    def write_step(self, label: StyledText, step: str, indent: str) -> list[Line]:
        """Return a step.  Code of several lines is not indented, because that would change a here-document."""
        (first, _), *pieces = split_code(wording.escape_controls(step))
        text, *rest = first.split("\n")
        lines = [*self.wrap(text, label, indent=indent), *self._write_prose(rest, indent)]
        for piece, is_code in pieces:
            own = piece.split("\n")
            margin = f"{indent}    " * (len(own) == 1)
            lines += [(StyledText(margin + line, CODE),) for line in own] if is_code else self._write_prose(own, indent)
        return [*lines, *self.write_remark(describe_command_zone(self.report, COMMAND.findall(step)), indent)]

    def _write_prose(self, texts: Iterable[str], indent: str) -> list[Line]:
        """Return lines of a step; a command stands on a line of its own."""
        lines: list[Line] = []
        for line in texts:
            if COMMAND.fullmatch(line.strip()):
                lines += self.write_command(line.strip().strip("`"), indent)
            else:
                lines += self.wrap(line, StyledText(indent), indent=indent)
        return lines

    def write_command(self, command: str, indent: str = "") -> list[Line]:
        """Return a command as a shell takes it."""
        if command.startswith("pcmklog "):  # only the reader of the terminal has the bundle by this name
            command = command.replace("<bundle>", facts.quote_inputs(self.report), 1)
        return [(StyledText(part),) for part in wrap_shell_command(command, self.width, f"{indent}    ")]
