"""An episode as plain data. The generator draws episodes, and a person can write one as a TOML file."""

import json
import re
import tomllib
from collections.abc import Mapping
from dataclasses import dataclass, field, fields
from pathlib import Path
from typing import Any, get_origin

from tools.lab.machine import LabError

HOLE = re.compile(r"@(\w+)@")
UNITS = "/etc/systemd/system"
SLOW_FLAG = "/var/lib/misc/slow"  # exists on the affected node once the fault is in place, and is in no bundle
REBOOT = "systemctl reboot"
CHOICES = {
    "phase": ("boot", "shutdown", "running"),
    "history": ("kept", "erased", "none"),
    "collector": ("tar", "sos", "crm_report", "crmsh"),
    "disk": ("", "ext4", "sbd"),
}


@dataclass(frozen=True)
class Resource:
    """A primitive. Fence devices run on their own, and all other primitives form one group behind an address."""

    id: str
    agent: str  # for example ocf:heartbeat:Filesystem, systemd:nginx or stonith:fence_pdu
    parameters: dict[str, str] = field(default_factory=dict)
    start_s: int = 40  # the timeouts
    stop_s: int = 40
    monitor_s: int = 20  # the interval


@dataclass(frozen=True)
class Fix:
    """A change that is made on every node."""

    name: str
    drop_ins: dict[str, str] = field(default_factory=dict)  # the text for each unit
    commands: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Episode:
    """Everything that the lab needs to record one case. The section "Ordering faults" of lab.md explains the keys."""

    name: str
    # The truth, which is copied into the case.
    unit: str
    cause: str
    provider: str = ""
    thing: str = ""
    victim: str = ""
    mechanism: str = ""
    phase: str = "boot"
    healthy: bool = False
    decoys: list[str] = field(default_factory=list)
    question: str = "What went wrong, and how do we prevent it?"
    details: dict[str, Any] = field(default_factory=dict)
    # The cluster. The last node is the affected one.
    cluster: str = "site"
    nodes: list[str] = field(default_factory=lambda: ["node1", "node2"])
    suite: str = "trixie"
    guests: bool = False
    disk: str = ""
    quorum_device: bool = False
    backend: str = ""
    site_seed: int = 1
    site_changes: bool = False
    files: dict[str, str] = field(default_factory=dict)
    appended: dict[str, str] = field(default_factory=dict)
    corosync: dict[str, str] = field(default_factory=dict)
    enabled: list[str] = field(default_factory=list)
    before_online: str = ""
    ready: str = "true"
    group: str = "service"
    resources: list[Resource] = field(default_factory=list)
    port: int = 0
    check: str = ""
    # The course of events.
    history: str = "kept"
    earlier: list[str] = field(default_factory=list)
    fault_files: dict[str, str] = field(default_factory=dict)
    fault_removes: list[str] = field(default_factory=list)
    trigger: list[str] = field(default_factory=lambda: [REBOOT])
    trigger_logged: bool = True
    settle_s: int = 30
    recovery: list[str] = field(default_factory=list)
    recovers: bool = True
    collector: str = "tar"
    also: list[str] = field(default_factory=list)
    fixes: list[Fix] = field(default_factory=list)


def fill_holes(content: Any, values: Mapping[str, str]) -> Any:
    """Replace each known @NAME@ in a text, list or table. The values may contain further placeholders."""
    if isinstance(content, str):
        return HOLE.sub(lambda hole: fill_holes(values[hole[1]], values) if hole[1] in values else hole[0], content)
    if isinstance(content, list):
        return [fill_holes(item, values) for item in content]
    if isinstance(content, dict):
        return {fill_holes(key, values): fill_holes(item, values) for key, item in content.items()}
    return content


def build_record[Record: ("Episode", "Fix", "Resource")](kind: type[Record], table: Any) -> Record:
    """Return a record of a table, or raise ValueError if a key is unknown, missing or of the wrong type."""
    if not isinstance(table, dict):
        raise ValueError(f"each {kind.__name__.lower()} must be a table")  # noqa: TRY004 (it is the user's input)
    types: dict[str, Any] = {key.name: get_origin(key.type) or key.type for key in fields(kind)}
    for key, value in table.items():
        if key not in types:
            raise ValueError(f"the key `{key}` is unknown")
        if not isinstance(value, types[key]):
            raise ValueError(f"`{key}` must be of type {types[key].__name__}")  # noqa: TRY004 (as above)
    try:
        return kind(**table)
    except TypeError as error:
        raise ValueError(f"a required key is missing: {str(error).rpartition(': ')[2]}") from None


def build_episode(table: Mapping[str, Any]) -> Episode:
    """Return the episode of a table, or raise ValueError if the lab cannot run it."""
    resources = [build_record(Resource, entry) for entry in table.get("resources", [])]
    fixes = [build_record(Fix, entry) for entry in table.get("fixes", [])]
    episode = build_record(Episode, {**table, "resources": resources, "fixes": fixes})
    for key, allowed in CHOICES.items():
        if getattr(episode, key) not in allowed:
            raise ValueError(f"`{key}` must be one of {', '.join(map(repr, allowed))}")
    for name in (episode.name, episode.cluster, *episode.nodes):
        if not re.fullmatch(r"\w[\w.-]*", name):
            raise ValueError(f"the name {name!r} may contain only letters, digits, dots and dashes")
    for path in (*episode.files, *episode.appended, *episode.fault_files, *episode.fault_removes, *episode.also):
        if not path.startswith("/") or ".." in Path(path).parts:
            raise ValueError(f"the path {path!r} must be absolute and must not contain `..`")
    if len(episode.nodes) < 2:
        raise ValueError("`nodes` must have at least two names")
    if episode.disk and not episode.guests:
        raise ValueError("`disk` requires `guests = true`")
    return episode


def load_episode(path: Path) -> Episode:
    """Read a TOML file that a person wrote, or a JSON file in which the lab saved a draw."""
    try:
        text = path.read_text()
        table = json.loads(text) if path.suffix == ".json" else tomllib.loads(text)
        return build_episode({"name": path.stem, **table})
    except (OSError, TypeError, ValueError) as error:
        raise LabError(f"{path} is not a valid episode: {error}.") from None


def load_fixes(path: Path) -> list[Fix]:
    """Read the tables [[fixes]] of a TOML file."""
    try:
        fixes = [build_record(Fix, entry) for entry in tomllib.loads(path.read_text()).get("fixes", [])]
    except (OSError, TypeError, ValueError) as error:
        raise LabError(f"{path} is not a valid list of fixes: {error}.") from None
    if not fixes:
        raise LabError(f"{path} contains no table [[fixes]].")
    return fixes
