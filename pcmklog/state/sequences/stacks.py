"""Which stack a node runs: by what its logs prove, and where they are silent by its configuration.

A node may change its stack, so each life of the messaging layer has its own; the node has that of its last life.
"""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from functools import lru_cache
from typing import NamedTuple

from pcmklog.model import Event
from pcmklog.parsers import daemons
from pcmklog.state.sequences.model import version_key
from pcmklog.store import Store

PLUGIN_NAME = re.compile(r"(?:openais|classic openais|plugin)", re.IGNORECASE)
ENGINE_VERSION = re.compile(r"Pacemaker Cluster Manager (\d[\w.]*)")


OF_PARENT = (
    "child.exited",
    "child.forked",
    "child.respawn_inhibited",
    "child.respawned",
    "child.signalled",
    "child.stopping",
    "child.waiting",
)
"""What only the process logs that forked the daemons."""

TELLING = frozenset(
    [
        "plugin.mcp_mode", "plugin.started", "cman.started", "fencing.cman_told", "corosync.started",
        "pacemakerd.started", "plugin.option", "corosync.engine_loaded", "quorum.provider", "stack.detected",
        "stack.connecting", "stack.reading", *OF_PARENT,
    ]
)  # fmt: skip
"""Kinds that say something by what is in them; of all other events only who logged them is a sign."""


ENGINES = {"pcmk": "plugin", "VOTEQ": "votequorum", "CMAN": "cman"}
"""Subsystems of the messaging layer that only one stack has."""


@lru_cache(1024)
def suite(daemon: str, subsystem: str) -> str:
    """Which part of a stack logs under these names: those of one part all say the same; empty for what no stack needs.

    DLM runs with CMAN and without it, the log daemon of Heartbeat with Corosync too.
    """
    role, family = daemons.role(daemon), daemons.family(daemon)
    if subsystem in ENGINES:
        return ENGINES[subsystem]
    if role in ("remote", "dlm", "clvmd", "logd"):
        return "remote" if role == "remote" else ""
    if family == "pacemaker":
        return "pacemaker 2" if daemon.startswith("pacemaker-") else "pacemaker"
    return family if family in ("corosync", "cman", "heartbeat", "proxmox") else ""


def speaker(event: Event) -> str:
    """Who logged an event, as far as it is a sign: events of one speaker, not of a kind that tells, say the same."""
    return suite(event.daemon, event.subsystem)


class Configured(NamedTuple):
    """What the configuration of a node asks for."""

    stack: str | None
    plugin_ver: int | None


@dataclass
class Signs:
    """What the log of one life of the messaging layer says about the stack."""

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

    def note(self, event: Event) -> None:
        """Takes one event into account."""
        kind, fields = event.kind, event.fields
        who = speaker(event)
        self.speakers.add(who)
        self.mcp_mode |= kind == "plugin.mcp_mode"
        self.plugin |= who == "plugin" or kind in ("plugin.mcp_mode", "plugin.started")
        self.cman |= who == "cman" or kind in ("cman.started", "fencing.cman_told")
        self.votequorum |= who in ("votequorum", "pacemaker 2")
        self.pacemakerd |= event.daemon == "pacemakerd" and kind in ("pacemakerd.started", *OF_PARENT)
        self.openais |= event.daemon in ("aisexec", "openais")
        if kind == "corosync.started":
            self.corosync = fields.get("version") or self.corosync
        elif kind == "pacemakerd.started":
            self.pacemaker = fields.get("version") or self.pacemaker
        elif kind == "plugin.option" and fields.get("option") == "ver":
            self.ver = 1 if fields.get("value") == "1" else 0
        elif kind == "corosync.engine_loaded":
            self._engine(fields.get("name", ""))
        elif kind == "quorum.provider":
            self.cman |= "cman" in fields.get("provider", "")
            self.votequorum |= "votequorum" in fields.get("provider", "")
        elif kind in ("stack.detected", "stack.connecting", "stack.reading"):
            self.detected = fields.get("stack") or self.detected
        elif kind in OF_PARENT and event.daemon in ("corosync", "aisexec", "openais"):
            self.plugin = self.forked_by_corosync = True

    def _engine(self, name: str) -> None:
        """The names of service engines tell the plugin with its release, and cman."""
        self.cman |= "CMAN" in name
        if found := ENGINE_VERSION.match(name):
            self.plugin = True
            self.pacemaker = self.pacemaker or found[1]

    def stack(self, configured: Configured) -> str | None:
        """The stack, the strongest sign first."""
        modern = version_key(self.corosync) >= (2,)
        if self.cman:
            return "cman"
        if (self.plugin or self.ver is not None) and not modern:
            return self._plugin(configured)
        if other := self._without_corosync_and_pacemaker():
            return other
        return "corosync" if self.votequorum or modern else self._by_detected(configured)

    def _without_corosync_and_pacemaker(self) -> str | None:
        """A stack that lacks one of them, by who logged anything at all."""
        pacemaker, corosync = self.speakers & {"pacemaker", "pacemaker 2"}, "corosync" in self.speakers
        if "proxmox" in self.speakers and not pacemaker:
            return "proxmox"
        if "heartbeat" in self.speakers and not corosync:
            return "heartbeat"
        return "remote" if "remote" in self.speakers and not pacemaker and not corosync else None

    def _plugin(self, configured: Configured) -> str | None:
        """The mode of the plugin, if anything shows it; OpenAIS and Pacemaker before 1.1.3 have only one."""
        if self.mcp_mode or self.ver == 1:
            return "plugin-v1"
        if self.forked_by_corosync or self.ver == 0:
            return "plugin-v0"
        if configured.plugin_ver is not None:
            return f"plugin-v{configured.plugin_ver}"
        if self.openais or () < version_key(self.pacemaker) < (1, 1, 3):
            return "plugin-v0"
        return "plugin-v1" if self.pacemakerd else None

    def _by_detected(self, configured: Configured) -> str | None:
        detected = (self.detected or "").lower()
        if PLUGIN_NAME.search(detected):
            return self._plugin(configured)
        return {"cman": "cman", "corosync": "corosync", "heartbeat": "heartbeat"}.get(detected, configured.stack)


def configured(store: Store, node: str | None) -> Configured:
    """What the node's own configuration files ask for."""
    quorum = store.setting("corosync.conf", "quorum.provider", node)
    rows = [row for row in store.settings("corosync.conf") if row.node in (node, None)]
    services = (row for row in rows if row.path.startswith("service[") and row.path.endswith("].name"))
    names = {row.path.removesuffix(".name"): row for row in services}
    cman = any(row.node in (node, None) for row in store.settings("cluster.conf"))
    values = [row.value for row in names.values()]
    if "corosync_cman" in values or (quorum and "cman" in quorum.value):
        return Configured("cman", None)
    if quorum and "votequorum" in quorum.value:
        return Configured("corosync", None)
    for section, row in names.items():
        if row.value == "pacemaker":
            ver = store.one("select value from setting where source = ? and path = ?", row.source, f"{section}.ver")
            mode = 1 if ver and ver.value.strip() == "1" else 0
            return Configured(f"plugin-v{mode}", mode)
    if cman:
        return Configured("cman", None)
    return Configured("corosync" if store.settings("corosync.conf", "nodelist.%", node) else None, None)
