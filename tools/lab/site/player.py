"""Plays the plan of a site beside a scenario."""

import shlex
import threading
from collections.abc import Sequence

from tools.lab.journal import Journal
from tools.lab.machine import LabError
from tools.lab.node import Node
from tools.lab.site.install import MONITORING_USER
from tools.lab.site.plan import STREAMS, Event, Stream, build_dice, plan_events
from tools.lab.workstation import MONITORING_NUMBER, SCANNER_NUMBER, Workstation

MARK = "site: "  # begins the entries of the journal that are not the scenario's


class SiteLife:
    """The routine and the unrelated changes, each in a thread, since a change takes many seconds."""

    def __init__(self, seed: int, nodes: Sequence[Node], workstation: Workstation, journal: Journal) -> None:
        self._seed = seed
        self._nodes = {node.name: node for node in nodes}
        self._workstation = workstation
        self._journal = journal
        self._stopping = threading.Event()
        self._threads: list[threading.Thread] = []

    def start(self, streams: Sequence[Stream] = STREAMS) -> None:
        self._journal.add(None, f"{MARK}its life begins, with the seed {self._seed}")
        self._threads = [threading.Thread(target=self._play, args=[stream], daemon=True) for stream in streams]
        for thread in self._threads:
            thread.start()

    def stop(self) -> None:
        """Begin nothing more, and wait for what has begun."""
        self._stopping.set()
        for thread in self._threads:
            thread.join()

    def _play(self, stream: Stream) -> None:
        for event in plan_events(self._seed, stream, list(self._nodes)):
            if self._stopping.wait(event.pause_s):
                return
            node = self._nodes[event.node]
            try:
                if node.pid:
                    self._act(node, event)
            except (LabError, BrokenPipeError) as error:  # a node may be cut off or fenced at any moment
                self._journal.add(node.name, f"{MARK}a {event.kind} has failed: {' '.join(str(error).split())}")

    def _act(self, node: Node, event: Event) -> None:
        entry, workstation = event.entry, self._workstation
        if event.kind == "chatter":
            pid = build_dice(self._seed, f"{node.name} {node.boots} {entry['program']}").randrange(30_000, 60_000)
            tag, priority = f"{entry['program']}[{pid}]", entry["priority"]
            node.run(shlex.join(["logger", "--tag", tag, "--priority", priority, "--", entry["text"]]))
        elif event.kind == "check":
            workstation.run_ssh(node, MONITORING_USER, entry, MONITORING_NUMBER)
        elif event.kind == "scan":
            workstation.run_ssh(node, entry, "true", SCANNER_NUMBER)
        elif event.kind == "look":
            workstation.run_ssh(node, "ops", f"sudo {entry}")
        elif event.kind == "shell":
            workstation.type_as_root(node, entry["commands"], MARK)
        else:
            running = [member for member in self._nodes.values() if member.pid]
            workstation.run_playbook(running, entry["tasks"], entry["user"], MARK)
