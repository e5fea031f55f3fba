"""What decides how a command is typed on a node: its stack, its tools and their releases."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import TYPE_CHECKING

from pcmklog.ingest.files.records import list_records
from pcmklog.lazy_regex import compile_lazily
from pcmklog.model import Finding
from pcmklog.rules.advice.changes import forecast_edits
from pcmklog.rules.advice.companions import has_clustered_lvm, list_companion_units
from pcmklog.rules.advice.edits import Edit, Forecast
from pcmklog.state.config.commands import list_changing_commands
from pcmklog.state.config.properties import prove_fencing_disabled
from pcmklog.state.nodes.stacks import CMAN, PLUGIN, SYSV, find_stack, has_pacemaker
from pcmklog.state.status.software import map_shown_releases
from pcmklog.store import Query, Store, once
from pcmklog.words import OPEN, Version, ranges, version_key

if TYPE_CHECKING:
    from pcmklog.state.placement.explain import Placement

Conditions = Mapping[str, str | Sequence[str]]
Bounds = tuple[Version, Version]

PRODUCTS = {
    "pacemaker": "Pacemaker", "corosync": "Corosync", "cman": "CMAN", "pcs": "pcs", "crmsh": "crmsh", "drbd": "DRBD",
}  # fmt: skip
"""The keys of conditions that are ranges of releases, with their names in a sentence."""
FACTS = {
    "stack": ("corosync", "cman", "plugin", "plugin-v0", "plugin-v1", "heartbeat", "proxmox", "rgmanager", "remote"),
    "manager": ("pacemaker", "proxmox", "rgmanager", "heartbeat"),
    "init": ("systemd", "sysv"),
    "sysv_stack": ("unknown",),  # no systemd, and nothing tells which of the old stacks
    "shell": ("pcs", "crmsh"),
    "packaging": ("rpm", "deb", "zypper"),
    "property_names": ("old", "new"),  # Pacemaker 3.0.2 renamed stonith-* to fencing-*
    "time": ("known", "unknown"),  # of the finding
    "denied_path": ("named", "shm"),  # in the evidence of the finding
    "guest": ("vm", "container"),
    "fence_agent": ("fence-agents", "glue"),
    "companions": ("some", "none", "unknown"),  # services that need Corosync and have to be started by name
}
"""The other keys of conditions, with their values."""

SHELLS = {"pcs": "pcs", "crm": "crmsh"}

ANY_RELEASE: Bounds = ((0,), OPEN)
STACK_RELEASES: Mapping[str, Mapping[str, Bounds]] = {
    **{stack: {"corosync": ((1, 0, 0), (1, 99)), "pacemaker": ((1, 0, 0), (1, 1, 24))} for stack in CMAN | PLUGIN},
    "heartbeat": {"corosync": ((0,), (0,)), "pacemaker": ((0, 6), (1, 1, 24))},
    "corosync": {"corosync": ((2, 0, 0), OPEN), "pacemaker": ((1, 1, 7), OPEN)},
    "proxmox": {"corosync": ((2, 0, 0), OPEN)},
}
"""The releases that a stack implies where no line names one."""
FIRST_WITH_SYSTEMD = (1, 1, 8)  # of Pacemaker
BEFORE_SYSTEMD = compile_lazily(r"\b(?:2\.6|3\.0)\.\d{2,3}[.-]\d|\.el[56](?!\d)|\b(?:cluster-dlm|openais)\[\d+\]")
"""The kernels of RHEL 6 and SLES 11 and older, RHEL's packages, and daemons that need Corosync 1 or OpenAIS."""
STATUS_TOOLS = Query(
    requires="snapshot_fact",
    sql="""
select distinct tool from snapshot
""",
)
PACKAGES = Query(
    requires="setting:packages",
    sql="""
select distinct path as name, value as version from setting where file = 'packages' order by all
""",
)
NEW_PROPERTIES = Query(
    requires="setting:cib.xml",
    sql="""
select 1 from setting where file = 'cib.xml' and path in ('property.fencing-enabled', 'property.fencing-timeout')
""",
)
PACKAGING = {
    "deb": re.compile(r"(?i)debian|ubuntu|\+deb\d|~bpo|-pve\d"),
    "zypper": re.compile(r"(?i)suse|sles|-1[25]0\d{3}\."),
    "rpm": re.compile(r"(?i)red ?hat|centos|rocky|alma|fedora|\.el\d|\.fc\d"),
}
"""What the versions of packages and the name of the distribution look like."""


@dataclass(frozen=True)
class Environment:
    """The facts and releases of a node that decide which commands advice shows.

    A missing fact or release is not known. `companions` fill the placeholder of that name. `forecast` tries
    a change on the configuration of the bundle. `has_log` tells whether the bundle has a `log` for some nodes;
    without any, the step names its place only in words.
    """

    facts: Mapping[str, str] = field(default_factory=dict)
    releases: Mapping[str, Bounds] = field(default_factory=dict)
    companions: tuple[str, ...] = ()
    nodes: frozenset[str] = field(default=frozenset(), compare=False)  # all that the bundle names
    forecast: Callable[[tuple[Edit, ...]], Forecast] | None = field(default=None, compare=False)
    has_log: Callable[[str, list[str]], bool] | None = field(default=None, compare=False)
    may_fence: bool = True  # unless fencing is known to be disabled in the end
    cluster: Store | Placement | None = field(default=None, compare=False)  # on which the risks of a step are judged

    def satisfies(self, conditions: Conditions) -> bool | None:
        """Return whether all conditions hold; None if none fails but some cannot be decided."""
        results = {self._check(key, wanted) for key, wanted in conditions.items()}
        return False if False in results else None if None in results else True

    def describe_undecided(self, conditions: Conditions) -> str:
        """Name the releases that the conditions ask for and the node may not have: `Pacemaker 1.1.18 and later`."""
        return ", ".join(
            f"{PRODUCTS[key]} {_describe_ranges(wanted)}"
            for key, wanted in conditions.items()
            if key in PRODUCTS and isinstance(wanted, str) and self._check(key, wanted) is None
        )

    def with_facts(self, **facts: str | None) -> Environment:
        """Return a copy with further facts; None adds nothing."""
        return replace(self, facts={**self.facts, **{key: value for key, value in facts.items() if value}})

    def _check(self, key: str, wanted: str | Sequence[str]) -> bool | None:
        if key in PRODUCTS:
            low, high = self.releases.get(key, ANY_RELEASE)
            spans = ranges(str(wanted))
            if any(first <= low and high <= last for first, last in spans):
                return True
            return None if any(first <= high and low <= last for first, last in spans) else False
        if key not in self.facts:
            return None
        return self.facts[key] == wanted if isinstance(wanted, str) else self.facts[key] in wanted


def stack_environment(stack: str | None, *, pacemaker: bool = True) -> Environment:
    """Return the environment that a cluster stack alone implies; Heartbeat runs with Pacemaker and without."""
    if stack is None:
        return Environment()
    managed = pacemaker and stack not in ("proxmox", "rgmanager")
    return Environment({"stack": stack}, STACK_RELEASES.get(stack, {})).with_facts(
        init="sysv" if stack in SYSV else "systemd",
        manager="pacemaker" if managed else stack,
        packaging="deb" if stack == "proxmox" else None,
    )


def detect_environment(store: Store, finding: Finding | None = None) -> Environment:
    """Return the environment of the nodes of a finding, or what all nodes have in common."""
    stack = find_stack(store, finding)
    base = stack_environment(stack, pacemaker=has_pacemaker(store, stack))
    tools = _detect_tools(store)
    named = {finding.node, *finding.nodes} if finding else set()
    releases = {**base.releases, **tools.releases, **_detect_releases(store, named, base)}
    low, high = releases.get("pacemaker", ANY_RELEASE)
    if "pcs" not in releases and (low >= (2,) or high < (2,)):  # pcs 0.10 came with Pacemaker 2
        releases["pcs"] = ((0, 10, 1), OPEN) if low >= (2,) else ((0, 9, 0), (0, 9, 999))
    if "crmsh" not in releases and low >= (2,):  # crmsh 2 is older than Pacemaker 2
        releases["crmsh"] = ((3, 0, 0), OPEN)
    is_old = releases.get("corosync", ANY_RELEASE)[1] < (2,) or high < FIRST_WITH_SYSTEMD or _shows_old_system(store)
    init = {"init": "sysv", **({} if stack else {"sysv_stack": "unknown"})} if is_old else {}
    companions = (("clvmd",) if has_clustered_lvm(store) else ()) if stack in CMAN else list_companion_units(store)
    known = {"companions": "unknown" if companions is None else "some" if companions else "none"}
    nodes = frozenset(row.name for row in store.table("node"))
    facts = {**tools.facts, **init, **known, **base.facts}
    may_fence = stack in CMAN or not _is_fencing_disabled(store)  # CMAN fences by itself
    forecast = partial(forecast_edits, store)
    return Environment(facts, releases, companions or (), nodes, forecast, may_fence=may_fence, cluster=store)


@once
def _is_fencing_disabled(store: Store) -> bool:
    return bool(prove_fencing_disabled(store, None))


@once
def _shows_old_system(store: Store) -> bool:
    """Return whether an excerpt names a kernel, a package or a daemon from before systemd, and not systemd."""
    text = "\n".join(record.text for record in list_records(store))
    return "systemd" not in text and BEFORE_SYSTEMD.search(text) is not None


def _detect_releases(store: Store, nodes: set[str | None], base: Environment) -> dict[str, Bounds]:
    """Return the bounds that cover the releases of these nodes, or of all where they name none."""
    rows = [row for row in store.table("release") if row.exact or row.low or row.high]
    found: dict[str, Bounds] = {}
    if shown := [*map(version_key, map_shown_releases(store).values())]:
        found["pacemaker"] = min(shown), max(shown)
    for product in {row.product for row in rows}:
        every = [row for row in rows if row.product == product]
        chosen = [row for row in every if row.node in nodes] or every
        floor, ceiling = base.releases.get(product, ANY_RELEASE)
        found[product] = (
            min(version_key(row.exact) or max(version_key(row.low), floor) for row in chosen),
            max(version_key(row.exact) or min(version_key(row.high) or OPEN, ceiling) for row in chosen),
        )
    return {product: (low[:3], high[:3]) for product, (low, high) in found.items() if low <= high}


@once
def _detect_tools(store: Store) -> Environment:
    """Return what status output, package lists and the CIB say about the tools of the whole cluster."""
    packages = store.rows(PACKAGES)
    releases = {}
    for product in ("pcs", "crmsh", "drbd"):
        if versions := [key for row in packages if row.name == product and (key := version_key(row.version)[:3])]:
            releases[product] = (min(versions), max(versions))
    tools = {row.tool for row in store.rows(STATUS_TOOLS)}
    used = {"pcs" for tool in tools if tool.startswith("pcs")} | {"crmsh" for _ in tools & {"crmsh", "crm status"}}
    used |= {row.value for row in store.settings("cib.xml", "listing.shell")}
    shells = _find_typed_shell(store) or used or releases.keys() & {"pcs", "crmsh"}
    packaging = [name for name, sign in PACKAGING.items() if any(sign.search(row.version) for row in packages)]
    return Environment({}, releases).with_facts(
        shell=min(shells, key=FACTS["shell"].index, default=None),
        packaging=packaging[0] if len(packaging) == 1 else None,
        property_names="new" if store.rows(NEW_PROPERTIES) else "old",
    )


def _find_typed_shell(store: Store) -> set[str]:
    """Return the shell with which people changed the cluster last, if a log has such a command."""
    programs = (
        command.text.partition(" ")[0].rpartition("/")[2] for command in reversed(list_changing_commands(store))
    )
    return next(({SHELLS[program]} for program in programs if program in SHELLS), set())


def _describe_ranges(versions: str) -> str:
    """Put ranges of releases in words.

    >>> _describe_ranges("1.1.23-1.1.24, 2.0.4-"), _describe_ranges("1.0.0-2.99.99")
    ('1.1.23 to 1.1.24, 2.0.4 and later', '1.0.0 to 2.x')
    """
    parts = (part.partition("-") for part in versions.split(", "))
    return ", ".join(
        f"{low} to {high.replace('.99.99', '.x')}" if high else f"{low} and later" if dash else low
        for low, dash, high in parts
    )
