"""The situations in which the runbooks are played; scenes.toml describes the keys."""

import tomllib
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from pcmklog.model import Goal
from pcmklog.rules.advice.render import parse_goal
from tools.lab.machine import LabError
from tools.lab.setup import Setup

NODES = ("alpha", "beta", "gamma")
SUITE = "trixie"
ARBITER = "arbiter"
TOKEN_MS = 8000  # outlasts the pauses of a loaded machine
GUEST_TOKEN_MS = 15000
GUEST_STORAGE = ("gfs2", "drbd")


@dataclass(frozen=True)
class Scene:
    """Some faults, and what pcmklog is asked for after them."""

    runbook: str
    title: str
    faults: Sequence[str]
    goal: str = ""
    after: str = ""
    repair: str = ""
    suite: str = SUITE
    hazards: Sequence[str] = ()
    shell: str = "plain"
    nodes: int = 2
    has_device: bool = False
    has_fencing: bool = True
    is_withheld: bool = False
    asked: str = ""
    storage: str = ""
    mode: str = ""
    reached: str = ""

    @property
    def name(self) -> str:
        return f"{self.runbook}.{self.title}"

    def list_goals(self) -> list[Goal]:
        """Return the goal of the predecessor, if there is one, and that of the runbook."""
        return [_read_goal(line) for line in (self.after, f"{self.runbook} {self.goal}") if line]

    def list_asked_goals(self) -> list[Goal]:
        """Return the goals that pcmklog is asked for; it has to recognise a special case by itself."""
        *earlier, goal = self.list_goals()
        return [*earlier, goal._replace(name=self.asked, form="default") if self.asked else goal]

    def build_setup(self) -> Setup:
        if self.storage in GUEST_STORAGE:
            return Setup("shop", NODES[: self.nodes], self.suite, kind="guest", token_ms=GUEST_TOKEN_MS)
        hosts = [ARBITER] if self.has_device else []
        return Setup("shop", NODES[: self.nodes], self.suite, hosts=hosts, token_ms=TOKEN_MS)


def _read_goal(line: str) -> Goal:
    name, arguments = parse_goal(line)
    values = dict(arguments)
    nodes, form = values.pop("node", "").replace(",", " ").split(), values.pop("form", "default")
    return Goal(name, tuple(nodes), form, tuple(values.items()))


def load_scenes(names: Sequence[str] = ()) -> list[Scene]:
    """Return all scenes, or those that are named as GOAL or GOAL.SCENE."""
    table = tomllib.loads(Path(__file__).with_suffix(".toml").read_text())
    scenes = [Scene(runbook, title, **keys) for runbook, titles in table.items() for title, keys in titles.items()]
    if unknown := set(names) - set(table) - {scene.name for scene in scenes}:
        raise LabError(f"There is no scene for {', '.join(sorted(unknown))}; the goals are {', '.join(table)}.")
    return [scene for scene in scenes if not names or scene.runbook in names or scene.name in names]
