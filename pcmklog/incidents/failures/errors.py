"""What a failed operation said, and the things that it named."""

from collections.abc import Iterable
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.failures.reasons import Thing, classify_reason, list_named_things
from pcmklog.incidents.failures.subjects import Subject
from pcmklog.parsers.resource_names import strip_instance

CONNECTING = compile_lazily(r"(?i)(?<!dis)connect|\bsock(?:et)?\b|unreachable|\bdial\b")
SERVING = compile_lazily(r"(?i)\b(?:bind|listen|creat)")  # a server that sets its socket up waits for nobody


class Error(NamedTuple):
    """The messages of a failed operation, the things that they name, and the class and time of the first."""

    subject: Subject
    messages: tuple[str, ...]
    things: tuple[Thing, ...]
    reason: str | None
    at: float

    @property
    def resource(self) -> str:
        """The resource that failed."""
        return strip_instance(self.subject.finding.resources[0])

    @property
    def is_unanswered(self) -> bool:
        """Whether it found nobody at the other end of a connection."""
        return any(map(is_unanswered, self.messages))

    def list_values(self, *kinds: str) -> list[str]:
        """Return the things of some kinds."""
        return [one.value for one in self.things if one.kind in kinds]


def describe_error(subject: Subject, messages: Iterable[str], at: float | None = None) -> Error:
    """Return the error of a failed operation from its messages; the most telling comes first, and was logged `at`."""
    texts = tuple(filter(None, messages))
    things = dict.fromkeys(thing for text in texts for thing in list_named_things(text))
    reason = next((one.name for text in texts if (one := classify_reason(text))), None)
    return Error(subject, texts, tuple(things), reason, subject.finding.at if at is None else at)


def is_unanswered(message: str) -> bool:
    """Return whether an error is that of a connection that nobody answered; one that was refused a login is not."""
    reason = classify_reason(message)
    name = reason.name if reason else None
    if name == "missing file" and SERVING.search(message) and "connect" not in message.lower():
        return False
    return name == "timeout" or (name in ("missing file", None) and CONNECTING.search(message) is not None)


def is_killed(message: str) -> bool:
    """Return whether systemd says that a signal ended a service."""
    return "Failed with result 'signal'" in message or "code=killed, status=9/KILL" in message
