"""Takes steps as an operator with a checklist does: waits for the cluster after each, and goes on after an error."""

import time
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime
from functools import partial
from typing import Any

from tools.lab.machine import LabError
from tools.lab.node import SUDO, Node, wait_until
from tools.lab.procedures import releases
from tools.lab.procedures.desk import PDU_LOGIN, POWER_OFF, REBOOT
from tools.lab.procedures.stage import KEYS, Stage
from tools.lab.procedures.steps import Deed, Step

PATIENCE_S = 100


def format_time(at: float | None) -> str | None:
    """Return a time in UTC."""
    return None if at is None else datetime.fromtimestamp(at, UTC).isoformat(timespec="milliseconds")


class Player:
    """Keeps each action with its time and its exit status, which is None if the node was off."""

    def __init__(self, stage: Stage, *, is_logged: bool) -> None:
        self.actions: list[dict[str, Any]] = []
        self._stage, self._is_logged = stage, is_logged

    def take(self, step: Step, *, must_succeed: bool) -> None:
        nodes = [self._stage.machines[name] for name in step.on]
        for command in step.commands:
            with ThreadPoolExecutor() as pool:
                actions = list(pool.map(partial(self._act, step, command), nodes))
            self.actions += actions
            if must_succeed and (failed := [one for one in actions if one["status"] != 0]):
                raise LabError("{node}: `{command}` ended with {status}: {output}".format_map(failed[0]))
        time.sleep(step.then_s)
        self._stage.settle(90 if must_succeed else 50)

    def _act(self, step: Step, command: str | Deed, node: Node) -> dict[str, Any]:
        began, journal = time.time(), self._stage.cluster.journal
        text = f"({command.value})" if isinstance(command, Deed) else command
        journal.add(node.name, text)
        status: int | None = 0
        output = ""
        if isinstance(command, Deed):
            self._do(command, node)
        elif node.pid is None:
            status, output = None, "the node is off"
        else:
            status, output = self._type(command, step.keys, node)
        if status != 0:
            journal.add(node.name, f"status {status}: {output}")
        times = {"at": format_time(began), "until": format_time(time.time())}
        return {**times, "step": step.text, "node": node.name, "command": text, "status": status, "output": output}

    def _type(self, command: str, keys: str, node: Node) -> tuple[int, str]:
        ends = len(node.ends)
        if keys:
            node.write(KEYS, keys)
        folder, sudo = ("~ops", SUDO) if self._is_logged else ("~", "")
        # Through a file, since a child of a command that is given up would hold a pipe open.
        typed = f"cd {folder}; {{ timeout -k 5 {PATIENCE_S} {sudo} {command}; }} &> /run/said"
        done = node.try_run(f"{typed}; status=$?; cat /run/said; exit $status")
        if command in {REBOOT, POWER_OFF}:
            has_ended = wait_until(lambda: len(node.ends) > ends, PATIENCE_S)
            if has_ended and command == REBOOT:
                time.sleep(10)
                self._do(Deed.POWER_ON, node)
            return (0, "") if has_ended else (124, "the shutdown hangs")
        node.hostname = (node.upper / "etc/hostname").read_text().strip()
        return done.returncode, done.stdout.strip()[-600:]

    def _do(self, deed: Deed, node: Node) -> None:
        match deed:
            case Deed.POWER_ON:
                node.power_on()
                node.try_run("timeout 60 systemctl is-system-running --wait")
            case Deed.SWAP_SYSTEM:
                releases.swap_system(node)
                time.sleep(8)
            case Deed.SWAP_PACKAGES:
                releases.swap_packages(node)
            case Deed.SWAP_LIBRARIES:
                releases.swap_libraries(node)
            case Deed.NEW_PDU_LOGIN:
                self._stage.cluster.power_switch.set_password(PDU_LOGIN)
