"""Write the syslogs of a cluster that has a fault every few hours and its routine between them: 200 make a month."""

import tomllib
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from itertools import count
from pathlib import Path

SCRIPT = tomllib.loads(Path(__file__).with_suffix(".toml").read_text("utf-8"))
NODES = {"pcmk-1": 1, "pcmk-2": 2, "pcmk-3": 3}
DC = "pcmk-2"
BEGIN = datetime(2026, 1, 5, tzinfo=UTC)
FAULT_INTERVAL_S = 30 * 86400 // 200
FIRST_FAULT_S = 6007  # so that faults and routine do not share their seconds
DOWN_S = 300  # from a fault on, in which no routine is logged
PIDS = {
    "corosync": 1, "pacemakerd": 2, "pacemaker-based": 3, "pacemaker-fenced": 4, "pacemaker-execd": 5,
    "pacemaker-attrd": 6, "pacemaker-schedulerd": 7, "pacemaker-controld": 8,
}  # fmt: skip


class Cluster:
    """The logs so far, and what later lines depend on.  The service runs on the `active` node."""

    def __init__(self) -> None:
        self.logs: dict[str, list[str]] = {node: [] for node in NODES}
        self.active, self.passive = "pcmk-3", "pcmk-1"
        self._boots = dict.fromkeys(NODES, 0)
        self._numbers = count(1)
        self._ring = 1

    def play(self, scene: str, began_s: int, **names: str) -> None:
        """Log the lines of a scene of `month.toml`."""
        values = {"dc": DC, "active": self.active, "passive": self.passive, **names}
        values |= {f"{role}_id": str(NODES[node]) for role, node in values.items()}
        values |= {"n": str(next(self._numbers)), "ring": f"{self._ring:x}"}
        self._ring += 4 * ("{ring}" in scene)
        for line in scene.splitlines():
            after_s, roles, program, message = line.split(maxsplit=3)
            at = BEGIN + timedelta(seconds=began_s + float(after_s))
            for node in NODES if roles == "all" else (values[role] for role in roles.split(",")):
                pid = self._get_pid(node, program, int(values["n"]))
                text = message.format(**values, own=node, own_id=NODES[node], forked=self._get_pids(node))
                self.logs[node].append(f"{at.isoformat(timespec='microseconds')} {node} {program}[{pid}]: {text}\n")

    def boot(self, node: str, began_s: int) -> None:
        """Log the start of a node, whose daemons have new process ids."""
        self._boots[node] += 1
        self.play(SCRIPT["boot"], began_s, node=node)

    def _get_pids(self, node: str) -> dict[str, int]:
        return {program: 1000 + 10 * self._boots[node] + pid for program, pid in PIDS.items()}

    def _get_pid(self, node: str, program: str, number: int) -> int:
        return 1 if program == "systemd" else self._get_pids(node).get(program, 20_000 + number)


def make_month(faults: int) -> dict[Path, list[str]]:
    """Return the files of a cluster with so many faults, of each kind in turn."""
    cluster, kinds = Cluster(), SCRIPT["fault"]
    for node in NODES:
        cluster.boot(node, 0)
    cluster.play(SCRIPT["form"], 10)
    for number in range(faults):
        began_s, fault = number * FAULT_INTERVAL_S + FIRST_FAULT_S, kinds[number % len(kinds)]
        _play_routine(cluster, max(began_s - FAULT_INTERVAL_S, 0) + DOWN_S, began_s)
        cluster.play(fault["lines"], began_s)
        if fault.get("reboots"):
            cluster.active, cluster.passive = cluster.passive, cluster.active
            cluster.boot(cluster.passive, began_s + 90)
            cluster.play(SCRIPT["join"], began_s + 100)
    return {Path(node, "var/log/syslog"): sorted(lines, key=_get_stamp) for node, lines in cluster.logs.items()}


def _play_routine(cluster: Cluster, since_s: int, until_s: int) -> None:
    for began_s, scene in sorted(_list_routine(since_s, until_s)):
        cluster.play(scene, began_s)


def _list_routine(since_s: int, until_s: int) -> Iterator[tuple[int, str]]:
    for routine in SCRIPT["routine"]:
        every_s = routine["every_s"]
        yield from ((at, routine["lines"]) for at in range(since_s + -since_s % every_s, until_s - 10, every_s))


def _get_stamp(line: str) -> str:
    return line.partition(" ")[0]
