"""The commands that were typed in a short input, each with its output."""

from typing import NamedTuple

from pcmklog.common import packaged
from pcmklog.ingest.files.excerpts import is_short_copy
from pcmklog.model import Line
from pcmklog.parsers.user_patterns import compile_pattern
from pcmklog.store import Store, once


class OutputLine(NamedTuple):
    """A line that a command printed."""

    proof: Line
    text: str


class PastedCommand(NamedTuple):
    """A command after a shell prompt. The `host` is None if no prompt up to this one has a host name."""

    host: str | None
    text: str
    output: list[OutputLine]

    @property
    def program(self) -> str:
        """The name of the program, without its directory, `sudo` and environment variables."""
        words = (word for word in self.text.split() if word != "sudo" and "=" not in word and word[0] != "-")
        return next(words, "").rpartition("/")[2]


class FailedCommand(NamedTuple):
    """A command with the first line in which it reported a failure."""

    command: PastedCommand
    error: OutputLine


@once
def list_pasted_commands(store: Store) -> list[PastedCommand]:
    """Return the commands of a short input in their order; none for a collected bundle."""
    if not is_short_copy(store):
        return []
    texts = (row for row in store.sources if row.role in ("log", "text") and row.same_as is None)
    return [command for row in texts for command in _split_commands(store, row.id)]


def _split_commands(store: Store, source: int) -> list[PastedCommand]:
    from pcmklog.parsers.status import PROMPT  # noqa: PLC0415 - a collected bundle does not need it

    commands: list[PastedCommand] = []
    host = None
    for line in store.whole_lines(source):
        if prompt := PROMPT.match(line.text):
            host = prompt["host"] or prompt["suse"] or host
            commands.append(PastedCommand(host, prompt["command"], []))
        elif commands:
            commands[-1].output.append(OutputLine(Line(source, line.first), line.text.strip()))
    return commands


def find_failed_command(store: Store) -> FailedCommand | None:
    """Return the first command that reported a failure, unless a later run of it on the same host reported none."""
    latest = {(command.host, command.text): command for command in list_pasted_commands(store)}
    for command in latest.values():
        if error := find_error(command):
            return FailedCommand(command, error)
    return None


def find_error(command: PastedCommand) -> OutputLine | None:
    """Return the first line in which a command reports that it failed. The contents of a log or file do not count."""
    table = packaged.table(__package__, "commands.toml")
    is_reader = compile_pattern("|".join(table["readers"])).search(command.text) is not None
    is_comment = command.host is None and command.program[:1].isupper()
    if is_reader or is_comment:
        return None
    failure = compile_pattern("|".join(table["failures"]))
    logged = compile_pattern(table["logged"])
    return next((line for line in command.output if failure.search(line.text) and not logged.search(line.text)), None)
