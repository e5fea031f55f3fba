"""Collect the lines, commands and effects of a step while render.py writes it."""

from dataclasses import dataclass, field

from pcmklog.model import AdviceStep
from pcmklog.rules.advice.edits import Edit
from pcmklog.rules.advice.guard import choose_gravest

SAME_CAUTION = "Caution: the previous warning also applies here."


@dataclass
class StepDraft:
    """The lines of a step while it is rendered."""

    lines: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    cautions: list[str] = field(default_factory=list)  # for its risks; they are among its lines
    additions: list[str] = field(default_factory=list)  # what else this cluster needs; they end the step
    instructions: list[str] = field(default_factory=list)
    instructions_to_change: int = 0
    place: str | None = None  # of the command in the last line; None below a sentence
    references: int = 0  # the number of commands below the current sentence
    warning: str = ""  # of the last command
    commands: list[str] = field(default_factory=list)
    command_lines: list[str] = field(default_factory=list)
    effects: list[str] = field(default_factory=list)
    changes: list[tuple[str, str, str]] = field(default_factory=list)
    is_safe: bool = True
    edits: list[Edit] = field(default_factory=list)
    retries: bool = False
    is_inquiry: bool = False
    refusal: str = ""  # why the last command is not advised
    harmless: list[bool] = field(default_factory=list)  # of each mark and command that does more than read

    def finish(self) -> AdviceStep:
        """Return the completed step."""
        return AdviceStep(
            "\n".join((*self.lines, *dict.fromkeys(self.additions))),
            tuple(self.commands),
            self.is_safe,
            command_lines=tuple(self.command_lines),
            effect=choose_gravest(self.effects),
            changes=tuple(self.changes),
            is_harmless=bool(self.harmless) and all(self.harmless),
            additions=tuple(line.strip() for line in self.additions),
            retries=self.retries,
            is_inquiry=self.is_inquiry,
            instructions=tuple(self.instructions),
            instructions_to_change=self.instructions_to_change if self.changes else 0,
        )

    def add_instruction(self, line: str) -> None:
        """Note a line of the template, before its own effects are noted."""
        self.instructions.append(line)
        if not self.changes:
            self.instructions_to_change = len(self.instructions)

    def add_effect(self, effect: str, *, is_harmless: bool) -> None:
        """Note the effect of a sentence or a command."""
        self.effects.append(effect)
        if effect != "reads":
            self.harmless.append(is_harmless)

    def shorten_warning(self, warning: str, place: str, *, is_drastic: bool) -> str:
        """Return what is shown of a warning that the previous command may have too."""
        if place == self.place and warning == self.warning:
            return ""
        return SAME_CAUTION if warning and warning == self.warning and not is_drastic else warning
