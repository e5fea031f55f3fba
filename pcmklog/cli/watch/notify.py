"""Report an incident as text, as a line of JSON, or to the user's command."""

import json
import os
import shlex
import shutil
import subprocess
import tempfile
from collections.abc import Callable, Iterator, Mapping, Sequence
from time import monotonic
from typing import Any

from pcmklog.cli.watch.analysis import Details, DetectedIncident
from pcmklog.cli.watch.history import REPEATED, RESOLVED, UPDATE, IncidentEvent
from pcmklog.model import PcmklogError
from pcmklog.report import facts, wording
from pcmklog.report.wording import escape_json_controls, flatten_text, parse_display_time, parse_utc_time
from pcmklog.words import NOBODY, listing

Say = Callable[[str], None]
INDENT = "   "
MAX_VARIABLE_LENGTH = 4000  # letters of a variable
COMMAND_TIMEOUT_S = 60.0  # seconds that a command may take
MAX_RUNNING = 8  # commands at a time
MAX_NAMED_LOGS = 3  # logs that are named at the beginning
COLOURS = {"critical": "1;31", "error": "31", "warning": "33", RESOLVED: "32"}

LABELS = {"candidate": "Not proven", "before": "Earlier", "clue": "Clue", "worse": "Contributing factors"}
BASES = {"same time": " (around the same time)"}
"""What is added to a statement whose link to the incident is not logged and does not follow from names."""


def format_text(event: IncidentEvent, *, colour: bool = False) -> str:
    """Format an event as a paragraph: what happened, what was down, its cause, a log line, and what to do."""
    details = event.details
    word = RESOLVED if event.what == RESOLVED else details["severity"]
    again = f"{event.what}, " if event.what in (REPEATED, UPDATE) else ""
    styled = f"\x1b[{COLOURS.get(word, '1')}m{word}\x1b[0m" if colour else word
    lines = [f"{_format_day(details)}{again}{styled}: {flatten_text(details['title'])}"]
    if event.times > 1:
        first = parse_display_time(event.first)
        since = f" since {first:%Y-%m-%d %H:%M:%S}" if first else ""
        lines += [f"{INDENT}It has happened {event.times:,} times{since}."]
    lines += [INDENT + flatten_text(sentence) for sentence in details["brief"]]
    lines += [f"{INDENT}Not back yet: {flatten_text(listing(details['away']))}."] if details["away"] else []
    if event.what != RESOLVED:
        lines += [INDENT + flatten_text(row) for row in _list_diagnosis(details)]
        lines += [f"{INDENT}{flatten_text(line['file'])}: {flatten_text(line['text'])}" for line in details["log"][:1]]
        lines += [f"{INDENT}Next: {flatten_text(details['next'])}"] if details["next"] else []
    return "".join(f"{line}\n" for line in lines)


def format_json(event: IncidentEvent) -> str:
    """Format an event as one line of JSON."""
    fields = {"event": event.what, "key": event.key, "times": event.times, "first": event.first, **event.details}
    text = json.dumps(fields, ensure_ascii=False)
    return escape_json_controls(text.encode("utf-8", "replace").decode()) + "\n"


def _format_day(details: Details) -> str:
    at = parse_display_time(details["began"])
    return f"{at:%Y-%m-%d} " if at else ""


class NotifyCommand:
    """A command that is run for each event, with the event as JSON on its standard input and in variables.

    No shell sees the text of a log: the words of the command are those that the user wrote.
    """

    def __init__(self, command: str, warn: Say) -> None:
        try:
            self._words = shlex.split(command)
        except ValueError as error:
            raise PcmklogError(f"--exec is not understood: {error}.") from error
        if not self._words or not shutil.which(self._words[0]):
            raise PcmklogError(f"--exec: {self._words[0] if self._words else 'it'} is no command that can be run.")
        self._warn = warn
        self._waiting: list[IncidentEvent] = []
        self._running: list[tuple[subprocess.Popen[bytes], float]] = []

    def __call__(self, event: IncidentEvent) -> None:
        """Runs the command, or keeps the event until one that runs has ended."""
        self._waiting.append(event)
        self.poll()

    def poll(self) -> None:
        """Reap commands that have ended, kill those that take too long, and start those that are waiting."""
        still = []
        for process, until in self._running:
            status = process.poll()
            if status is None and monotonic() > until:
                process.kill()
                process.wait()
                self._warn(f"--exec: {self._words[0]} took longer than {COMMAND_TIMEOUT_S:.0f} s and was ended.")
            elif status is None:
                still.append((process, until))
            elif status:
                self._warn(f"--exec: {self._words[0]} ended with status {status}.")
        self._running = still
        while self._waiting and len(self._running) < MAX_RUNNING:
            self._run(self._waiting.pop(0))

    def finish(self, timeout: float = COMMAND_TIMEOUT_S) -> None:
        """Waits for what still runs."""
        until = monotonic() + timeout
        while (self._running or self._waiting) and monotonic() < until:
            for process, _ in self._running[:1]:
                try:
                    process.wait(min(1.0, timeout))
                except subprocess.TimeoutExpired:
                    continue
            self.poll()

    def _run(self, event: IncidentEvent) -> None:
        with tempfile.TemporaryFile() as file:
            file.write(format_json(event).encode())
            file.seek(0)  # this also flushes it
            try:
                process = subprocess.Popen(self._words, stdin=file, env=os.environ | _build_environment(event))  # noqa: S603 - as the user wrote it
            except OSError as error:
                self._warn(f"--exec: {self._words[0]} cannot be run: {error.strerror}.")
                return
        self._running.append((process, monotonic() + COMMAND_TIMEOUT_S))


def _build_environment(event: IncidentEvent) -> dict[str, str]:
    details = event.details
    began = parse_utc_time(details["began"])
    values: dict[str, Any] = {
        "event": event.what,
        "key": event.key,
        "severity": details["severity"],
        "title": flatten_text(details["title"]),
        "nodes": " ".join(details["nodes"]),
        "codes": " ".join(details["codes"]),
        "began": began.isoformat() if began else "",
        "text": format_text(event),
    }
    return {f"PCMKLOG_{name.upper()}": _sanitize(str(value)) for name, value in values.items()}


def _sanitize(text: str) -> str:
    """Make a text fit for an environment variable."""
    return text.replace("\0", "").encode("utf-8", "replace").decode()[:MAX_VARIABLE_LENGTH]


def describe_start(names: Sequence[str], before: Sequence[DetectedIncident]) -> str:
    """Return a message on which logs are watched, and which incidents happened before the watch began."""
    more = [f"{len(names) - MAX_NAMED_LOGS} more"] if len(names) > MAX_NAMED_LOGS + 1 else []
    watched = f"Watching {listing([*names[:MAX_NAMED_LOGS], *more] if more else names) or 'for logs'}"
    if not before:
        return f"{watched}."
    latest = max((seen.details for seen in before), key=lambda details: details["began"] or "")
    count = "1 incident" if len(before) == 1 else f"{len(before)} incidents, the latest"
    return f"{watched}. Before now: {count}: {_format_day(latest)}{latest['title']}"


def _list_diagnosis(incident: Details) -> Iterator[str]:
    """Yield the statements of an incident, then what was searched and ruled out; its sentences have the chain."""
    diagnosis = incident.get("diagnosis") or {}
    for statement in diagnosis.get("statements") or ():
        if statement["role"] not in ("trigger", "cause"):
            yield _describe(statement, incident.get("began"))
    if node := diagnosis.get("searched"):
        yield f"Searched: no reason was found in the logs of {node}"
    if ruled_out := diagnosis.get("ruled_out"):
        yield f"Checked: {'; '.join(ruled_out)}"


def _describe(statement: Mapping[str, Any], began: str | None) -> str:
    when = wording.format_timestamp(statement["at"], began).split(".")[0] if statement["at"] else ""
    where = " ".join(filter(None, (when, statement["node"] != NOBODY and statement["node"])))
    text = f"{where}{': ' * bool(where)}{statement['text']}{BASES.get(statement['basis'], '')}"
    label = LABELS.get(statement["role"]) or facts.capitalize_sentence(statement["role"])
    return f"{label}: {text}"
