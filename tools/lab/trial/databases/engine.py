"""What a trial needs to know of a database."""

from abc import ABC, abstractmethod
from typing import NamedTuple

from tools.lab.cluster import Cluster
from tools.lab.node import Node
from tools.lab.trial.databases.sessions import Session
from tools.lab.trial.plan import Plan

VOLUME = "/srv/db"  # each node has its own
REPLICATION_PASSWORD, MONITOR_PASSWORD = "Copy-7731", "Watch-2208"


class Change(NamedTuple):
    """A command that does harm, the one that undoes it, and regular expressions for what it has changed."""

    command: str
    undo: str
    names: tuple[str, ...]


class Engine(ABC):
    """The set-up of a database, and the shell commands that faults and repairs are made of."""

    session: type[Session]

    def __init__(self, cluster: Cluster, plan: Plan) -> None:
        assert plan.database
        self.cluster, self.plan, self.database = cluster, plan, plan.database
        (self.service,) = plan.list_services()
        self.clone = f"{self.service.promotable}-clone"

    @abstractmethod
    def list_rebuild_commands(self, primary: Node) -> list[str]:
        """Return the commands that make a stopped server a copy of the primary."""

    def list_unlock_commands(self, _node: Node) -> list[str]:
        """Return the commands without which the last primary is not started or not promoted again."""
        return []

    def read_role(self, _proc: str) -> str | None:
        """Return a node's role if the recorder's text of /proc shows it; else the server is asked."""
        return None


class Server(Engine):
    """A database that replicates by itself, on containers."""

    client_parameter: str  # the agent's parameter for the client program
    client: str  # the path of that program

    @abstractmethod
    def install(self) -> str:
        """Give the nodes equal copies of a new database, and return the beginning of its primitive for crmsh."""

    @abstractmethod
    def build_query(self, request: str) -> str:
        """Return the command with which the administrator asks something of the local server."""

    @abstractmethod
    def build_load(self) -> str:
        """Return the command of a batch job that writes some megabytes."""

    @abstractmethod
    def build_promotion(self) -> str:
        """Return the command that makes a secondary a primary."""

    @abstractmethod
    def build_address_setting(self, address: str) -> str:
        """Return the line of the settings that makes the server listen on one address."""

    @abstractmethod
    def expire_replication_password(self) -> Change:
        """Return the change on the primary after which a secondary cannot log in."""

    @abstractmethod
    def slow_down_stop(self) -> Change:
        """Return the change after which the server needs minutes to stop."""
