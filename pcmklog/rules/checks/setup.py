"""The configuration of a cluster as the checks read it, and what a check returns."""

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from operator import attrgetter
from types import MappingProxyType
from typing import Literal, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.identity.host_keys import get_host_keys
from pcmklog.model import AdviceStep, Finding, Line
from pcmklog.parsers.cib.model import Cib, Resource, Value, Values
from pcmklog.parsers.cib.values import parse_duration_ms
from pcmklog.rules.checks.faults import Fault, find_faults
from pcmklog.rules.checks.fence_devices import Device, Topology, has_watchdog_fencing, read_devices
from pcmklog.state.config.cluster_windows import compute_token_ms
from pcmklog.state.config.config_files import parse_number
from pcmklog.state.config.corosync import CorosyncConfig, read_corosync_configs
from pcmklog.state.nodes.stacks import find_stack
from pcmklog.state.placement.history import explain_cib, find_input, load_placement
from pcmklog.store import Row, Store
from pcmklog.words import listing

SBD_OUTPUT = compile_lazily(r"sbd[^/]*(?:/[^/]*)?$|(?:^|[/!])ha\.txt")
"""Files in which collectors keep what `sbd dump` prints, and the unit of sbd with its drop-ins."""
CMAN_NODE = compile_lazily(r"cluster\.clusternodes\.clusternode[^.]*\.name")
FEW_FILES = 10  # in such an input somebody chose each file, whatever its name
MAX_LINES = 50_000
SPAN = compile_lazily(r"\d+\s*[a-z]*", re.IGNORECASE)


class UndecidedError(Exception):
    """A check cannot be decided; the message completes "Not checked: ..."."""


class NoPacemakerError(UndecidedError):
    """A check is about Pacemaker, which this cluster does not use."""


class Trap(NamedTuple):
    """One violation of a check.  `ids` are of the CIB, `values` fill the placeholders of the advice."""

    text: str
    proofs: tuple[int | Line, ...] = ()
    ids: tuple[str, ...] = ()
    values: Mapping[str, str] = MappingProxyType({})
    steps: tuple[AdviceStep, ...] = ()  # of a finding, in place of the advice of the table
    is_change: bool = False  # whoever last set one of `ids` made the trap
    cause: str = ""  # chooses the advice among `advice_for` of the table
    is_remark: bool = False  # it is shown, and does not fail the check
    findings: tuple[Finding, ...] = ()  # that say the same


Traps = list[Trap] | None
"""What a check finds; None if the cluster does not use what it is about."""


class MissedOrder(NamedTuple):
    """A unit that was not there for a resource, or for Corosync, in a boot or a shutdown."""

    phase: Literal["boot", "shutdown"]
    node: str
    ts: float
    unit: str
    resource: str
    proofs: tuple[int | Line, ...]
    is_proven: bool

    @property
    def is_of_corosync(self) -> bool:
        return self.resource == "Corosync"


class Number(NamedTuple):
    """A setting as a number, with its line unless it is the default."""

    value: float
    proofs: tuple[Line, ...] = ()

    def __str__(self) -> str:
        return f"{self.value:g}"


class Setup:
    """The newest configuration in a bundle.  Asking for a part whose file is missing raises UndecidedError.

    Without `findings` only the configuration is judged, and not what the logs show of it.  `missed_orders` are
    the ordering faults that the diagnosis has found.  With `at`, the CIB is that of this time if the bundle has it.
    """

    def __init__(
        self,
        store: Store,
        findings: Sequence[Finding] | None = None,
        missed_orders: Sequence[MissedOrder] = (),
        *,
        at: float | None = None,
    ) -> None:
        self.store, self.missed_orders, self.at = store, missed_orders, at
        self.findings = None if findings is None else [one for one in findings if not one.is_only_quoted]
        self.input = find_input(store, at) or find_input(store)
        self.placement = load_placement(store, self.input.source) if self.input else None
        if self.input and self.placement and self.placement.cib.has_status and not self.input.has_status:
            # An empty status is what cib.xml has on disk; to the scheduler it would mean that no node is there.
            self.placement = explain_cib(replace(self.placement.cib, has_status=False, has_quorum=True))
        if self.placement and has_watchdog_fencing(self.cib) and "have-watchdog" not in self.cib.properties:
            # The DC writes this property, so the CIB has not been in use yet; sbd is taken to run then.
            properties = Values(self.cib.properties | {"have-watchdog": Value("true")})
            self.placement = explain_cib(replace(self.cib, properties=properties))

    def with_changes(self, cib: Cib | None = None, corosync: Mapping[str, str | None] = MappingProxyType({})) -> Setup:
        """Return the setup with another CIB, and with other settings by their paths in corosync.conf.

        None removes a setting or a section.  Without a corosync.conf in the bundle, its checks stay undecided.
        """
        changed = Setup(self.store, self.findings, self.missed_orders, at=self.at)
        changed.placement = self.placement if cib is None else explain_cib(cib)
        changed.corosync_configs = [config.with_settings(corosync) for config in self.corosync_configs]
        return changed

    # ------------------------------------------------------------------ CIB

    @property
    def cib(self) -> Cib:
        if self.has_rgmanager:
            raise NoPacemakerError("rgmanager has no CIB")
        if self.placement is None:
            raise UndecidedError("the CIB (cib.xml) " + ("cannot be read" if self.input else "is not in the bundle"))
        return self.placement.cib

    def locate(self, *ids: str) -> tuple[Line, ...]:
        """Return the lines of elements of the CIB."""
        lines = filter(None, map(self.cib.line_of, ids))
        return tuple(Line(self.input.source, line) for line in lines) if self.input else ()

    def read_seconds(self, value: Value | None, default: float) -> Number:
        """Return a duration of the CIB; Pacemaker takes the default for one that it cannot parse."""
        if value is None or (ms := parse_duration_ms(value.value, -1)) < 0:
            return Number(default)
        return Number(ms / 1000, self.locate(value.id))

    @cached_property
    def primitives(self) -> list[Resource]:
        return [one for one in self.cib.resources.values() if one.kind == "primitive"]

    @cached_property
    def devices(self) -> dict[str, Device]:
        return read_devices(self.cib)

    @cached_property
    def topology(self) -> Topology:
        return Topology(self.cib)

    @cached_property
    def cluster_nodes(self) -> list[str]:
        """The nodes that run Corosync."""
        if self.placement and (names := [n.name for n in self.cib.nodes.values() if n.kind == "cluster"]):
            return names
        return [(*entry.addresses, entry.name)[0] for entry in self.corosync.nodes if entry.addresses or entry.name]

    @cached_property
    def node_names(self) -> list[str]:
        """The cluster nodes under the names that their logs and files have, where the bundle has those."""
        shorten = get_host_keys(self.store).shorten
        known = {shorten(row.name): row.name for row in self.store.table("node")}
        known |= {row.name.lower(): row.name for row in self.store.table("node")}
        of_cman = [row for row in self.store.settings("cluster.conf") if CMAN_NODE.fullmatch(row.path)]
        names = [*dict.fromkeys(row.value for row in of_cman)] if of_cman and not self.placement else self.cluster_nodes
        found = [known.get(name.lower()) or known.get(shorten(name)) for name in names]
        if (
            not self.placement and not (found and all(found)) and known
        ):  # corosync.conf has addresses, or lists no nodes
            return list(dict.fromkeys(known.values()))
        return [own or name for own, name in zip(found, names, strict=True)]

    def require_of_all_nodes(self, what: str, known: Collection[str | None]) -> None:
        """Raise UndecidedError unless each cluster node is among those of which the bundle has something."""
        missing = [node for node in self.node_names if node not in known]
        if missing or not known:
            whose = f" of {listing(missing)}" if known else ""
            raise UndecidedError(f"{what}{whose} is not in the bundle")

    @property
    def watchdog_fencing(self) -> Number:
        """After how many seconds a lost node counts as reset by its watchdog; 0 is never, less is automatic."""
        default = -1 if has_watchdog_fencing(self.cib) else 0
        return self.read_seconds(self.cib.properties.get("stonith-watchdog-timeout"), default)

    # ------------------------------------------------------------------ logs

    @property
    def reads_logs(self) -> bool:
        return self.findings is not None

    @cached_property
    def _all_faults(self) -> list[Fault]:
        if self.findings is None:
            return []
        return find_faults(self.store, self.findings, self.placement, self.input)

    @cached_property
    def faults(self) -> list[Fault]:
        """The standing faults that keep a device, sbd or the quorum device from working."""
        return [one for one in self._all_faults if not one.is_minor]

    @property
    def minor_faults(self) -> list[Fault]:
        return [one for one in self._all_faults if one.is_minor]

    # ------------------------------------------------------------------ corosync.conf

    @cached_property
    def corosync_configs(self) -> list[CorosyncConfig]:
        return read_corosync_configs(self.store)

    @property
    def corosync(self) -> CorosyncConfig:
        """One node's corosync.conf; another check is about differences between the nodes."""
        if not self.corosync_configs:
            raise UndecidedError("corosync.conf is not in the bundle")
        return self.corosync_configs[0]

    def read_corosync(self, path: str, default: float) -> Number:
        """Return a number of corosync.conf."""
        row = self.corosync.file.values.get(path)
        value = parse_number(row)
        return Number(default) if value is None else Number(value, locate_row(row))

    @property
    def has_qdevice(self) -> bool:
        return self.corosync.has_device

    @cached_property
    def token_ms(self) -> Number:
        """The token timeout that follows from corosync.conf."""
        token_ms = compute_token_ms(self.store, self.corosync.file.values)
        return self.read_corosync("totem.token", 0)._replace(value=token_ms)

    # ------------------------------------------------------------------ cluster.conf

    @cached_property
    def cluster_conf(self) -> list[Row]:
        """The settings of the cluster.conf with the highest version, in the order of its lines."""
        rows = self.store.settings("cluster.conf")
        versions = {row.source: parse_number(row) or 0 for row in rows if row.path == "cluster.config_version"}
        newest = max(sorted({row.source for row in rows}), key=lambda source: versions.get(source, 0), default=None)
        return sorted((row for row in rows if row.source == newest), key=attrgetter("line", "path"))

    @cached_property
    def has_rgmanager(self) -> bool:
        """Whether cluster.conf has services of rgmanager, and nothing shows Pacemaker."""
        if self.input or any(row.value == "fence_pcmk" for row in self.cluster_conf):
            return False
        has_services = any(row.path.startswith("cluster.rm.") for row in self.cluster_conf)
        return has_services and find_stack(self.store) == "rgmanager"

    # ------------------------------------------------------------------ sbd

    def list_sbd_settings(self, name: str) -> list[Row]:
        """Return a variable of sysconfig/sbd, once for each value that a node gives it."""
        rows = self.store.settings("pacemaker.env", "SBD%")
        if not rows:
            raise UndecidedError("sysconfig/sbd is not in the bundle")
        last = {row.source: row for row in rows if row.path == name}
        return list({row.value: row for row in last.values() if row.value}.values())

    @cached_property
    def sbd_devices(self) -> list[Device]:
        return [one for one in self.devices.values() if one.kind == "sbd" and not one.unused_because]

    @cached_property
    def has_sbd_disk(self) -> bool:
        """Whether the sbd daemon has a disk.  A fence device shows that unless a whole sysconfig/sbd names none."""
        values = [(row.path, row.value) for row in self.store.settings("pacemaker.env", "SBD%") if row.value]
        if any(name == "SBD_DEVICE" or (name == "SBD_OPTS" and "-d" in value) for name, value in values):
            return True
        is_whole = {"SBD_PACEMAKER", "SBD_WATCHDOG_DEV"} <= {name for name, _ in values}
        return bool(not self.placement and self._search_header("msgwait")) or bool(not is_whole and self.sbd_devices)

    @cached_property
    def has_diskless_sbd(self) -> bool:
        """Whether sbd runs without a disk; `have-watchdog` alone shows that only together with sysconfig/sbd."""
        is_shown = has_watchdog_fencing(self.cib) or bool(self.store.settings("pacemaker.env", "SBD%"))
        return is_shown and self.cib.properties.flag("have-watchdog") and not self.has_sbd_disk

    def read_sbd_header(self, timeout: str) -> list[Number]:
        """Return a timeout from the header of each disk."""
        if not (found := self._search_header(timeout)):
            raise UndecidedError("the output of `sbd dump` is not in the bundle")
        return found

    def _search_header(self, timeout: str) -> list[Number]:
        found = self.search_sbd_output(rf"\s*Timeout \({timeout}\)\s*:\s*(\d{{1,9}})")
        return [Number(int(value), (line,)) for value, line in found]

    def search_sbd_output(self, pattern: str) -> list[tuple[str, Line]]:
        """Return the first group of a pattern in each line about sbd that begins with it."""
        wanted = re.compile(pattern)
        return [(found[1], line) for line, text in self._sbd_lines if (found := wanted.match(text))]

    @cached_property
    def _sbd_lines(self) -> list[tuple[Line, str]]:
        sources = sorted(self.store.sources, key=attrgetter("id"))
        texts = (
            row for row in sources if row.role == "text" and (len(sources) <= FEW_FILES or SBD_OUTPUT.search(row.path))
        )
        return [
            (Line(row.id, number), text)
            for row in texts
            for number, text in enumerate(self.store.raw_lines(row.id, 1, MAX_LINES), 1)
            if "Timeout" in text
        ]


def locate_row(row: Row) -> tuple[Line, ...]:
    """Return the line of a setting."""
    return (Line(row.source, row.line),)


def join_proofs(numbers: Iterable[Number]) -> tuple[Line, ...]:
    """Return the configuration lines of several settings, as evidence."""
    return tuple(line for number in numbers for line in number.proofs)


def parse_span(text: str) -> float:
    """Return the seconds in a time of sbd or systemd, which can have several parts; 0 if it is none.

    >>> [parse_span(text) for text in ("90", "2m", "1min 30s", "yes")]
    [90.0, 120.0, 90.0, 0.0]
    """
    return sum(map(parse_duration_ms, SPAN.findall(text))) / 1000
