"""What decides how a command is typed on a node: its stack, its tools and their releases."""

import re
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import TYPE_CHECKING

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.excerpts import list_records
from pcmklog.model import Finding, PcmklogError
from pcmklog.rules.advice.changes import forecast_edits
from pcmklog.rules.advice.edits import Edit, Forecast
from pcmklog.state.config.commands import list_changing_commands
from pcmklog.state.config.properties import prove_fencing_disabled
from pcmklog.state.host.boots.unit_names import CONTROLLED, NAMED_EVENTS, list_name_columns
from pcmklog.state.nodes.stacks import CMAN, PLUGIN, SYSV, find_stack, has_pacemaker
from pcmklog.state.status.status_facts import map_shown_releases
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

DISTRIBUTION_VERSIONS = {
    "deb": compile_lazily(r"(?i)debian|ubuntu|\+deb\d|~bpo|-pve\d"),
    "zypper": compile_lazily(r"(?i)suse|sles|-1[25]0\d{3}\."),
    "rpm": compile_lazily(r"(?i)red ?hat|centos|rocky|alma|fedora|\.el\d|\.fc\d"),
}
"""What the versions of packages and the name of the distribution look like."""
DISTRIBUTION_PATHS = {
    "deb": compile_lazily(
        r"\betc/default/(?:pacemaker|corosync|sbd)\b|\bvar/log/(?:apt/|dpkg\.log|auth\.log)|\blib/\w+-linux-gnu/"
    ),
    "zypper": compile_lazily(r"\bvar/log/zypp/"),
    "rpm": compile_lazily(r"\bvar/log/(?:secure|yum\.log|dnf(?:\.rpm)?\.log)\b"),
}
"""The paths that only one family of distributions has."""
NOT_ON_DEBIAN = compile_lazily(r"\betc/sysconfig/")

QDEVICE = "corosync-qdevice"
COMPANION_UNITS = (QDEVICE, "corosync-notifyd", "dlm")
"""The units with `Requires=corosync.service`.  They do not count if they run as cluster resources."""
CONFIGURED_QDEVICE = Query(
    requires="setting:corosync.conf | setting:cmap",
    sql="""
select bool_or(path = 'quorum.device.model') as has_device from setting
where file in ('corosync.conf', 'cmap') and starts_with(path, 'quorum.') having count(*) > 0
""",
)
STARTED_UNITS = Query(
    requires="unit.starting",
    sql=f"select distinct unit from {NAMED_EVENTS} where kind = 'unit.starting' and not regexp_matches(text, ?)",  # noqa: S608
)
LOGGED_COMPANIONS = """
select bool_or(starts_with(kind, 'qdevice.')) as qdevice, bool_or(daemon = 'clvmd' or contains(text, 'clvmd')) as clvmd
from event
"""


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
    absent_stacks: frozenset[str] = frozenset()  # that the input rules out, although it does not show a single stack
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
            values = [wanted] if isinstance(wanted, str) else wanted
            return False if key == "stack" and self.absent_stacks.issuperset(values) else None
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
    releases = infer_shell_releases(low, high) | releases
    is_old = releases.get("corosync", ANY_RELEASE)[1] < (2,) or high < FIRST_WITH_SYSTEMD or _shows_old_system(store)
    init = {"init": "sysv", **({} if stack else {"sysv_stack": "unknown"})} if is_old else {}
    companions = (("clvmd",) if _has_clustered_lvm(store) else ()) if stack in CMAN else _list_companion_units(store)
    known = {"companions": "unknown" if companions is None else "some" if companions else "none"}
    nodes = frozenset(row.name for row in store.table("node"))
    facts = {**tools.facts, **init, **known, **base.facts}
    may_fence = stack in CMAN or not _is_fencing_disabled(store)  # CMAN fences by itself
    forecast = partial(forecast_edits, store)
    found = Environment(facts, releases, companions or (), nodes, forecast, may_fence=may_fence, cluster=store)
    return replace(found, absent_stacks=frozenset() if stack else _list_absent_stacks(store, releases))


def _list_absent_stacks(store: Store, releases: Mapping[str, Bounds]) -> frozenset[str]:
    """Return the stacks of Corosync 1.x that its version rules out, or that no node runs if all stacks are known."""
    if releases.get("corosync", ANY_RELEASE)[0] >= (2,):
        return CMAN | PLUGIN
    running = {row.stack for row in store.table("node")}
    if not running or None in running:
        return frozenset()
    return frozenset(stack for family in (CMAN, PLUGIN) if family.isdisjoint(running) for stack in family)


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
    return Environment({}, releases).with_facts(
        shell=_choose_shell(shells, store.cluster_shell),
        packaging=_detect_packaging(store, [row.version for row in packages]),
        property_names="new" if store.rows(NEW_PROPERTIES) else "old",
    )


def infer_shell_releases(low: Version, high: Version) -> dict[str, Bounds]:
    """Return the versions of pcs and crmsh that go with a range of Pacemaker versions."""
    if low >= (2,):  # pcs 0.10 came with Pacemaker 2, and crmsh 2 is older than that
        return {"pcs": ((0, 10, 1), OPEN), "crmsh": ((3, 0, 0), OPEN)}
    return {"pcs": ((0, 9, 0), (0, 9, 999))} if high < (2,) else {}


def check_cluster_shell(name: str | None) -> None:
    """Raise PcmklogError if the user has chosen a shell for which there are no commands."""
    if name and name not in FACTS["shell"]:
        raise PcmklogError(f"The cluster shell must be pcs or crmsh, not {name}.")


def _choose_shell(shown: Collection[str], preferred: str | None) -> str | None:
    """Return the shell that the bundle shows.  The user's choice decides if it shows neither or both."""
    if preferred and len(shown) != 1:
        return preferred
    return min(shown, key=FACTS["shell"].index, default=None)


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


def _detect_packaging(store: Store, package_versions: Iterable[str]) -> str | None:
    """Return deb, rpm or zypper, or None if the bundle shows none of them or several.

    Versions decide first.  Without them, the paths of the bundle's files and those in a log excerpt decide.
    """
    dc_versions = (row.value for row in store.settings("cib.xml", "property.dc-version"))
    families = _match_families(DISTRIBUTION_VERSIONS, "\n".join((*package_versions, *dc_versions)))
    if not families:
        paths = "\n".join((*(row.path for row in store.sources), *(record.text for record in list_records(store))))
        families = _match_families(DISTRIBUTION_PATHS, paths)
        if "deb" in families and NOT_ON_DEBIAN.search(paths):
            return None
    return families[0] if len(families) == 1 else None


def _match_families(signs: Mapping[str, re.Pattern[str]], text: str) -> list[str]:
    return [family for family, sign in signs.items() if sign.search(text)]


@once
def _list_companion_units(store: Store) -> tuple[str, ...] | None:
    """Return the systemd units that a node runs beside Corosync and Pacemaker, and that these do not start.

    Return None if the bundle shows none, and lacks the configuration that would tell.
    """
    started = {row.unit for row in store.rows(STARTED_UNITS, *list_name_columns(store), CONTROLLED.pattern)}
    seen = {unit for unit in COMPANION_UNITS if f"{unit}.service" in started}
    if configured := store.one(CONFIGURED_QDEVICE):
        seen = seen | {QDEVICE} if configured.has_device else seen - {QDEVICE}
    elif store.rows(LOGGED_COMPANIONS)[0].qdevice:
        seen.add(QDEVICE)
    releases = (version_key(node.corosync) for node in store.table("node"))
    is_older = () < max(releases, default=()) < (2, 4)  # corosync-qdevice came with 2.4.0
    return tuple(unit for unit in COMPANION_UNITS if unit in seen) if seen or configured or is_older else None


@once
def _has_clustered_lvm(store: Store) -> bool:
    """Return whether clvmd is seen; with CMAN its own init script starts it."""
    return bool(store.rows(LOGGED_COMPANIONS)[0].clvmd)
