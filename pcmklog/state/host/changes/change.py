"""The record of a change on a host."""

from dataclasses import dataclass
from math import inf

from pcmklog.model import Line

LOGS_REQUESTS = ("ansible",)
"""The tools that log a task before they act, also in a dry run and if nothing differs."""


@dataclass(frozen=True, kw_only=True)
class HostChange:
    """Something that may have changed a host.  Its texts are those of the bundle, and not masked.

    `tool` is ansible, puppet, salt, chef, cloud-init, audit, history, login or su.  `action` is a module, a type of
    resource, a function, a program, or `login`.  `targets` are the paths, units, packages and accounts that it names.
    """

    ts: float | None  # on the cluster's clock; None in a shell history without times
    latest: float = inf  # by when it had been made, if it has no time
    until: float | None = None  # the end of a session, if it is known
    node: str | None
    tool: str
    action: str
    targets: tuple[str, ...] = ()
    command: str | None = None  # as a shell would take it
    equivalent: str = ""  # without a command, one that does the same
    folder: str = ""  # in which its command ran
    detail: str = ""  # what the other fields do not say
    user: str | None = None
    origin: str | None = None  # the address of a login, a class of Puppet, a recipe of Chef
    proof: Line

    @property
    def is_session(self) -> bool:
        """Whether it is a login or a shell, in which anything may have been done."""
        return self.tool in ("login", "su")

    @property
    def arguments(self) -> str:
        """The arguments of its module as they were logged, or else its targets."""
        return self.detail or " ".join(self.targets)

    def describe_action(self) -> str:
        """Return what was done, as a clause without its subject."""
        if self.command:
            return f"{choose_run_verb(self.tool)}: {self.command}"
        act = f'called the module "{self.action}"' if self.tool in LOGS_REQUESTS else f"applied {self.action}"
        return f"{act}: {self.arguments}"


def choose_run_verb(tool: str) -> str:
    """Return the words before a command that a tool has logged."""
    return "began a task with the command" if tool in LOGS_REQUESTS else "ran"
