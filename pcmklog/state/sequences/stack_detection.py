"""Detect which stack a node runs: by its logs, and where they are silent by its configuration.

A node may change its stack, so each run of the messaging layer has its own; the node has that of its last run.
"""

import re
from dataclasses import dataclass, field
from functools import lru_cache
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Event
from pcmklog.parsers import daemons
from pcmklog.state.sequences.model import version_key
from pcmklog.store import Store

PLUGIN_NAME = compile_lazily(r"(?:openais|classic openais|plugin)", re.IGNORECASE)
ENGINE_VERSION = compile_lazily(r"Pacemaker Cluster Manager (\d[\w.]*)")


PARENT_KINDS = (
    "child.exited",
    "child.forked",
    "child.respawn_inhibited",
    "child.respawned",
    "child.signalled",
    "child.stopping",
    "child.waiting",
)
"""What only the process logs that forked the daemons."""

STACK_KINDS = frozenset(
    [
        "plugin.mcp_mode", "plugin.started", "cman.started", "fencing.cman_told", "corosync.started",
        "pacemakerd.started", "plugin.option", "corosync.engine_loaded", "quorum.provider", "stack.detected",
        "stack.connecting", "stack.reading", *PARENT_KINDS,
    ]
)  # fmt: skip
"""Kinds that say something by what is in them; of all other events only who logged them is a sign."""


ENGINES = {"pcmk": "plugin", "VOTEQ": "votequorum", "CMAN": "cman"}
"""Subsystems of the messaging layer that only one stack has."""


@lru_cache(1024)
def _name_component(daemon: str, subsystem: str) -> str:
    """Return the component of a stack that logs under these names; "" for what no stack needs.

    DLM runs with CMAN and without it, the log daemon of Heartbeat with Corosync too.
    """
    role, family = daemons.get_role(daemon), daemons.get_family(daemon)
    if subsystem in ENGINES:
        return ENGINES[subsystem]
    if role in ("remote", "logd") or daemon in daemons.ON_ANY_STACK:
        return "remote" if role == "remote" else ""
    if family == "pacemaker":
        return "pacemaker 2" if daemon.startswith("pacemaker-") else "pacemaker"
    return family if family in ("corosync", "cman", "heartbeat", "proxmox") else ""


def identify_component(event: Event) -> str:
    """Return the component of a stack that logged an event; "" for what no stack needs."""
    return _name_component(event.daemon, event.subsystem)


class ConfiguredStack(NamedTuple):
    """The stack that the configuration of a node asks for."""

    stack: str | None
    plugin_ver: int | None


@dataclass
class StackMarkers:
    """What the log of one run of the messaging layer shows about the stack."""

    plugin: bool = False
    mcp_mode: bool = False
    ver: int | None = None
    cman: bool = False
    votequorum: bool = False
    corosync: str | None = None
    speakers: set[str] = field(default_factory=set)
    detected: str | None = None
    forked_by_corosync: bool = False
    pacemaker: str | None = None
    pacemakerd: bool = False
    openais: bool = False

    def add_event(self, event: Event) -> None:
        """Take one event into account."""
        kind, fields = event.kind, event.fields
        component = identify_component(event)
        self.speakers.add(component)
        self.mcp_mode |= kind == "plugin.mcp_mode"
        self.plugin |= component == "plugin" or kind in ("plugin.mcp_mode", "plugin.started")
        self.cman |= component == "cman" or kind in ("cman.started", "fencing.cman_told")
        self.votequorum |= component in ("votequorum", "pacemaker 2")
        self.pacemakerd |= event.daemon == "pacemakerd" and kind in ("pacemakerd.started", *PARENT_KINDS)
        self.openais |= event.daemon in ("aisexec", "openais")
        if kind == "corosync.started":
            self.corosync = fields.get("version") or self.corosync
        elif kind == "pacemakerd.started":
            self.pacemaker = fields.get("version") or self.pacemaker
        elif kind == "plugin.option" and fields.get("option") == "ver":
            self.ver = 1 if fields.get("value") == "1" else 0
        elif kind == "corosync.engine_loaded":
            self._add_engine(fields.get("name", ""))
        elif kind == "quorum.provider":
            self.cman |= "cman" in fields.get("provider", "")
            self.votequorum |= "votequorum" in fields.get("provider", "")
        elif kind in ("stack.detected", "stack.connecting", "stack.reading"):
            self.detected = fields.get("stack") or self.detected
        elif kind in PARENT_KINDS and event.daemon in ("corosync", "aisexec", "openais"):
            self.plugin = self.forked_by_corosync = True

    def _add_engine(self, name: str) -> None:
        """Take the name of a service engine into account: it shows CMAN, or the plugin with its release."""
        self.cman |= "CMAN" in name
        if found := ENGINE_VERSION.match(name):
            self.plugin = True
            self.pacemaker = self.pacemaker or found[1]

    def detect_stack(self, configured: ConfiguredStack) -> str | None:
        """Return the stack by the strongest marker."""
        modern = version_key(self.corosync) >= (2,)
        if self.cman and not modern and "pacemaker 2" not in self.speakers:  # neither runs with CMAN
            return "cman"
        if (self.plugin or self.ver is not None) and not modern:
            return self._detect_plugin_mode(configured)
        if other := self._detect_other_stack():
            return other
        return "corosync" if self.votequorum or modern else self._read_logged_stack(configured)

    def _detect_other_stack(self) -> str | None:
        """Return a stack that lacks Corosync or Pacemaker, by who logged at all."""
        pacemaker, corosync = self.speakers & {"pacemaker", "pacemaker 2"}, "corosync" in self.speakers
        if "proxmox" in self.speakers and not pacemaker:
            return "proxmox"
        if "heartbeat" in self.speakers and not corosync:
            return "heartbeat"
        return "remote" if "remote" in self.speakers and not pacemaker and not corosync else None

    def _detect_plugin_mode(self, configured: ConfiguredStack) -> str | None:
        """Return the mode of the plugin, if it shows; OpenAIS and Pacemaker before 1.1.3 have only one."""
        if self.mcp_mode or self.ver == 1:
            return "plugin-v1"
        if self.forked_by_corosync or self.ver == 0:
            return "plugin-v0"
        if configured.plugin_ver is not None:
            return f"plugin-v{configured.plugin_ver}"
        if self.openais or () < version_key(self.pacemaker) < (1, 1, 3):
            return "plugin-v0"
        return "plugin-v1" if self.pacemakerd else None

    def _read_logged_stack(self, configured: ConfiguredStack) -> str | None:
        detected = (self.detected or "").lower()
        if PLUGIN_NAME.search(detected):
            return self._detect_plugin_mode(configured)
        return {"cman": "cman", "corosync": "corosync", "heartbeat": "heartbeat"}.get(detected, configured.stack)


def read_configured_stack(store: Store, node: str | None) -> ConfiguredStack:
    """Return the stack that the node's own configuration files ask for."""
    quorum = store.setting("corosync.conf", "quorum.provider", node)
    rows = [row for row in store.settings("corosync.conf") if row.node in (node, None)]
    services = (row for row in rows if row.path.startswith("service[") and row.path.endswith("].name"))
    names = {row.path.removesuffix(".name"): row for row in services}
    cman = any(row.node in (node, None) for row in store.settings("cluster.conf"))
    values = [row.value for row in names.values()]
    if "corosync_cman" in values or (quorum and "cman" in quorum.value):
        return ConfiguredStack("cman", None)
    if quorum and "votequorum" in quorum.value:
        return ConfiguredStack("corosync", None)
    for section, row in names.items():
        if row.value == "pacemaker":
            ver = store.one("select value from setting where source = ? and path = ?", row.source, f"{section}.ver")
            mode = 1 if ver and ver.value.strip() == "1" else 0
            return ConfiguredStack(f"plugin-v{mode}", mode)
    if cman:
        return ConfiguredStack("cman", None)
    return ConfiguredStack("corosync" if store.settings("corosync.conf", "nodelist.%", node) else None, None)
