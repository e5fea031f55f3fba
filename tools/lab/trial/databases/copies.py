"""Asks each server whether it is the primary, and which records it has."""

import threading
import time
from contextlib import closing, suppress
from typing import Any, Literal

from tools.lab import network
from tools.lab.node import Node
from tools.lab.trial.databases.engine import Engine
from tools.lab.trial.databases.ledger import Ledger
from tools.lab.trial.databases.sessions import Session

Role = Literal["primary", "in sync", "behind"]
INTERVAL_S = 0.5
LAG_S = 2  # a secondary is behind if it lacks a record that was acknowledged so long ago


class Copies:
    """A server that is silent or refuses keeps the role that it had, as long as it listens."""

    def __init__(self, engine: Engine, ledger: Ledger) -> None:
        self._engine, self._ledger = engine, ledger
        self._roles: dict[str, Role | None] = {}
        self.last_primary = engine.cluster.nodes[0]  # the last one that had the address
        for node in engine.cluster.nodes:
            threading.Thread(target=self._watch, args=[node], daemon=True).start()

    def forget_role(self, node: Node) -> None:
        self._roles[node.name] = None

    def add_role(self, node: Node, state: dict[str, Any], proc: str) -> None:
        """Give the recorder's state of a node its `role`, and let the resource run only on a primary."""
        service = self._engine.service
        if service.resource not in state["runs"]:
            self.forget_role(node)
        state["role"] = self._engine.read_role(proc) or self._roles.get(node.name)
        if state["role"] != "primary":
            state["runs"] = [name for name in state["runs"] if name != service.resource]
        elif f"{service.group}-ip" in state["runs"]:
            self.last_primary = node

    def measure_loss(self, *, is_final: bool = False) -> dict[str, Any]:
        """Return the acknowledged records that the primary lacks; `lost` is None if no primary answers."""
        service, at = self._engine.service, time.time()
        newest = self._ledger.find_newest(at - 0.1)
        for address in (network.get_address(service.number), self.last_primary.address):
            with suppress(OSError), closing(self._engine.session(address, service.port)) as session:
                if session.read_state()[0]:
                    losses = self._ledger.list_losses(session.list_records(), newest)
                    for loss in losses if is_final else ():
                        self._ledger.write_off(loss)
                    return {"at": at, "primary": self.last_primary.name, "lost": [one._asdict() for one in losses]}
        return {"at": at, "primary": None, "lost": None}

    def _watch(self, node: Node) -> None:
        while True:
            with suppress(OSError), closing(self._engine.session(node.address, self._engine.service.port)) as session:
                while True:
                    self._roles[node.name] = self._ask_role(session)
                    time.sleep(INTERVAL_S)
            time.sleep(2 * INTERVAL_S)

    def _ask_role(self, session: Session) -> Role:
        due = self._ledger.find_newest(time.time() - LAG_S)
        is_primary, newest = session.read_state()
        return "primary" if is_primary else "in sync" if newest >= due else "behind"
