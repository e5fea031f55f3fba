"""The operations that the status of the CIB records: in its copies, and in the changes that every node logs.

    +  /cib/status/node_state[@id='2']/.../lrm_rsc_op[@id='db_last_0']:  @operation_key=db_start_0, ...
    ++ <lrm_rsc_op id="db_last_0" operation_key="db_start_0" transition-magic="0:0;15:1:0:5f72" on_node="n2" .../>

The magic is `status:exit status;transition key`.  A change lists only the attributes that differ, so a result is tied
to its pending entry by that key.  When a node joins, old entries are logged again.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from math import inf

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import SAME_RESULT_S, ZONE_STEP_S
from pcmklog.ingest.files.markers import find_offsets
from pcmklog.ingest.time.raw_lines import find_chunks, read_parts
from pcmklog.parsers.cib.values import parse_int
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.config.updates.logged import ATTRIBUTE, SET
from pcmklog.state.host.logs.system_logs import ROUTINE
from pcmklog.state.placement.history import Input, find_input, list_inputs, load_cib
from pcmklog.state.resources.operations import NO_EVENT, ResourceOperation, Result, Sighting
from pcmklog.state.sequences.coverage import Span
from pcmklog.state.status.observations import ONLINE, Observation, read_cib_status, read_status_output
from pcmklog.store import Store

MAX_CHUNKS = 8  # of about a megabyte; the latest are read
MAX_INPUTS = 4  # of the scheduler, beside the newest CIB
ENTRY = compile_lazily(r"\+ .*?(?:<lrm_rsc_op (?P<added>.*)|/lrm_rsc_op\[[^\]]*\]: +(?P<changed>.*))")
NODE_ID = compile_lazily(r"/node_state\[@id='([^']+)'\]")
MAGIC = compile_lazily(r"(-?\d{1,4}):(\d{1,4});(\S+)")
OPERATION = compile_lazily(r"(.+)_(start|stop|promote|demote|migrate_from|monitor)_(\d{1,12})")
PENDING, DONE = "-1", "0"
BY_STATUS: Mapping[str, Result] = {"1": "cancelled", "2": "timed out"}
BY_EXIT: Mapping[str, Result] = {"0": "ok", "5": "not installed", "7": "not running", "8": "promoted"}
ROLES = {"start": "started", "migrate_from": "started", "promote": "promoted"}


@dataclass
class StatusDiffs:
    """The operations in logged changes.  `names` are the nodes by id; `watchers` logged such changes, since a time."""

    names: dict[str, str]
    requests: list[ResourceOperation] = field(default_factory=list)
    results: list[ResourceOperation] = field(default_factory=list)
    sightings: list[Sighting] = field(default_factory=list)
    watchers: dict[str, float] = field(default_factory=dict)
    _keys: dict[str, str] = field(default_factory=dict)  # the operation of each transition key
    _hosts: dict[str, str] = field(default_factory=dict)  # and its `on_node`
    _pending: set[str] = field(default_factory=set)
    _seen: set[str] = field(default_factory=set)
    _lags: dict[str, float] = field(default_factory=dict)  # of the times in each node's entries
    _zone_s: float = 0.0

    def add_line(self, ts: float, observer: str, text: str) -> None:
        """Note the entry in a line; the lines come in order of time."""
        if not (entry := ENTRY.search(text)):
            return
        values = dict(ATTRIBUTE.findall(entry["added"]) if entry["added"] else SET.findall(entry["changed"] or ""))
        magic = MAGIC.fullmatch(values.get("transition-magic", ""))
        node = self._find_node(text, magic[3], values.get("on_node")) if magic else None
        if not node or not magic or magic[0] in self._seen:
            return
        status, rc, key = magic.groups()
        if not (operation := OPERATION.fullmatch(values.get("operation_key") or self._keys.get(key, ""))):
            return
        self._keys[key] = operation[0]
        self._seen.add(magic[0])
        self.watchers.setdefault(observer, ts)
        row = _make_request(ts, node, observer, operation)
        changed, ended = _read_times(values)
        if status == PENDING:
            self._pending.add(key)
            if changed:
                self._lags[node], self._zone_s = ts - changed, round((ts - changed) / ZONE_STEP_S) * ZONE_STEP_S
            self.requests.append(row)
            return
        result = BY_EXIT.get(rc, "failed") if status == DONE else BY_STATUS.get(status, "failed")
        ended += self._lags.get(node, self._zone_s)
        is_fresh = ts <= ended + SAME_RESULT_S if changed else key in self._pending
        if is_fresh:
            self.results.append(row._replace(stage="confirmation", result=result, rc=int(rc)))
        elif result == "ok" and row.task in ROLES:
            self.sightings.append(Sighting(ended if changed else ts, node, row.resource, ROLES[row.task]))
        elif result == "ok" and row.task == "monitor" and changed:
            self.sightings.append(Sighting(ended + 1, node, row.resource))

    def _find_node(self, text: str, key: str, host: str | None) -> str | None:
        """Return the node of an entry.  The `host` of a remote node is that of its connection."""
        if host := host or self._hosts.get(key):
            self._hosts[key] = host
        if (path := NODE_ID.search(text)) is None:
            return host
        named = self.names.setdefault(path[1], host) if host else self.names.get(path[1])
        return host if host and path[1].isdecimal() else named  # a node may have started with the id of another


def _make_request(ts: float, node: str, observer: str, operation: re.Match[str]) -> ResourceOperation:
    name, task, interval = operation[1], operation[2], int(operation[3]) / 1000 or None
    return ResourceOperation(
        event=NO_EVENT, ts=ts, node=node, resource=strip_instance(name), instance=None,
        task="probe" if task == "monitor" and not interval else task, interval=interval, stage="request", result=None,
        rc=None, status="", reason="", timeout_text=None, time_text=None, name=name, observer=observer, daemon="",
        kind="", is_coarse=ts.is_integer(),
    )  # fmt: skip


def _read_times(values: Mapping[str, str]) -> tuple[float, float]:
    """Return the time of an entry, which is that of its operation's begin or end, and by when that had ended."""
    changed = parse_int(values.get("last-rc-change", ""))
    return changed, changed + parse_int(values.get("exec-time", "")) / 1000


def read_status_diffs(store: Store, spans: Sequence[Span]) -> StatusDiffs:
    """Return what the detail logs record in these time ranges."""
    chunks = [
        chunk
        for chunk in find_chunks(store, -inf, inf)
        if chunk.format in ROUTINE and chunk.node and any(chunk.since <= b and a <= chunk.until for a, b in spans)
    ]
    latest = sorted(chunks, key=lambda chunk: chunk.until)[-MAX_CHUNKS:]
    parts = read_parts(store, latest, lambda text: ((at, at) for at in find_offsets(text, b"transition-magic=")))
    lines = [(float(one.ts[0]), one.chunk.node, one.text[one.starts[0] : one.ends[0]]) for one in parts if len(one.ts)]
    diffs = StatusDiffs({key: node.name for node in store.table("node") for key in (node.nodeid, node.name) if key})
    for ts, observer, text in sorted((line for line in lines if -inf < line[0] < inf), key=lambda line: line[0]):
        diffs.add_line(ts, observer, text.decode(errors="replace").rstrip())
    return diffs


def read_statuses(store: Store, spans: Sequence[Span]) -> tuple[list[Observation], list[Sighting]]:
    """Return the status output, the newest CIB and the first inputs in these time ranges, and what ran in them."""
    within = [one for one in list_inputs(store) if one.ts and one.is_exact and any(a < one.ts < b for a, b in spans)]
    observations = [*read_status_output(store)]
    sightings = [sighting for one in observations for sighting in _list_running(one)]
    for used in dict.fromkeys(filter(None, (*within[:MAX_INPUTS], find_input(store)))):
        if seen := read_cib_status(store, used):
            observations.append(seen)
            starts = dict(date_starts(store, used))
            sightings += (
                one._replace(ts=starts.get((one.node, one.resource, one.role), one.ts)) for one in _list_running(seen)
            )
    return observations, sorted(sightings)


def _list_running(seen: Observation) -> Iterator[Sighting]:
    for name, instances in seen.resources.items():
        for one in instances:
            if one.node and one.state == "started" and seen.nodes.get(one.node, "online") in ONLINE:
                yield Sighting(seen.ts, one.node, name)
                if one.is_promoted:
                    yield Sighting(seen.ts, one.node, name, "promoted")


def date_starts(store: Store, used: Input) -> Iterator[tuple[tuple[str, str, str], float]]:
    """Yield by when each resource had got its role on each node: its start had ended, or its monitor begun."""
    cib, offsets = load_cib(store, used.source), {row.node: row.offset_s or 0.0 for row in store.table("clock")}
    for name, node in cib.nodes.items() if cib else ():
        for history in (one for one in (node.status.walk() if node.status else ()) if one.tag == "lrm_resource"):
            entries = [
                (one.get("operation"), *_read_times({key: one.get(key) for key in ("last-rc-change", "exec-time")}))
                for one in history.children
                if (one.get("op-status"), one.get("rc-code")) == (DONE, "0")
            ]
            for task, changed, ended in entries:
                if task in ROLES and changed:
                    monitors = (by + 1 for other, at, by in entries if other == "monitor" and at >= changed)
                    offset = offsets.get(name, offsets.get(used.node, 0.0))
                    yield (name, strip_instance(history.id), ROLES[task]), min([ended, *monitors]) - offset
