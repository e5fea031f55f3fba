"""The state of a Pacemaker cluster as text: `crm_mon -1`, `pcs status`, `crm status`, of all releases since 1.0.

    Current DC: db2 (version 2.1.9-1.el9) - partition with quorum
    Node db1: UNCLEAN (offline)
    vip     (ocf::heartbeat:IPaddr2):       Started db2
    * vip_start_0 on db1 'unknown error' (1): call=12, status=complete, exitreason='no address',

Sources: tools/crm_mon.c (1.0 to 2.0), lib/pengine/pe_output.c and lib/pengine/native.c (2.0.3 and later),
lib/fencing/st_output.c.
"""

import re
from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.software.facts import is_known_attribute
from pcmklog.parsers.status import _operations
from pcmklog.parsers.status._groups import GroupReader
from pcmklog.parsers.status._operations import FailedList
from pcmklog.parsers.status._snapshot import (
    Fact,
    Snapshot,
    TextLine,
    classify_fail_count,
    drop_spare_replicas,
    drop_unless_hana,
    find_time,
    join_continued_lines,
)

TOOL = "crm_mon"
HOLDS = ("stonith_admin --history",)
BEGINS = compile_lazily(
    r"[ \t]*(?:\S{1,3} )?(?:Cluster name: |Cluster Summary:|Status of pacemakerd: |Stack: \w|Last updated: "
    r"|Current DC: |Node (?:List|Attributes):|Pacemaker Nodes:|(?:Remote|Guest)?(?:Online|OFFLINE): \[ "
    r"|(?:Remote|Guest)?Node:? [^\s:]+(?: \([\w-]+\))?: (?:UNCLEAN|OFFLINE|standby|pending|maintenance)"
    r"|\S+_(?:start|stop|monitor|promote|demote)_\d+ (?:on \S+ '|\(node=)"
    r"|Full [Ll]ist of [Rr]esources:|(?:Failed|Pending) (?:Resource |Fencing )?[Aa]ctions:"
    r"|Migration [Ss]ummary:|(?:PCSD|Daemon) Status:)"
)
# `pcs resource` lists them without any heading; a warning stands above what somebody copied.
ALONE = compile_lazily(
    r"[ \t]*(?:\S{1,3} )?(?:\S+(?:[ \t]+\([\w.:]+\))?[ \t]+"
    r"\((?:ocf|lsb|systemd|service|stonith|heartbeat|upstart|nagios):[^\s()]+\):[ \t]+"
    r"(?:ORPHANED[ \t]+)?(?:Started|Stopped|FAILED|Master|Slave|Promoted|Unpromoted|Starting|Stopping|Migrating)\b"
    r"|(?:Clone Set|Master/Slave Set|Promotable Clone|(?:Container bundle|(?:Docker|rkt|Podman) container)(?: set)?"
    r"|Resource Group): [\w.-]+(?: [\[(]|:?$)"
    r"|(?:Remote|Guest)?Node:? [^\s:]+(?: \(\d+\))?: online\b|\S+: migration-threshold=\w+ fail-count="
    r"|.{0,200}?\b[\w.:-]{1,99}_(?:start|stop|monitor|promote|demote)_\d+ on \S+ '[^']+' \(\d+\)"
    r"|(?:\* )?[\w.:-]+_(?:start|stop|promote|demote|monitor)_\d+ on(?: [\w.-]+(?: '[^']*)?)?[ \t]*$"  # cut off
    rf"|[\w.:-]+ (?:\w+-interval )?(?:{_operations.TASK}) on \S+ (?:returned '|could not be executed \()"
    r"|(?:\* )?\S+[ \t]*: \S+[ \t]*: Connectivity is |\*\*\* Resource management is DISABLED"
    r"|(?:WARNING: )?[Nn]o (?:stonith|fencing) devices and \w+-enabled is not"
    r"|(?<=\* )Node:? [^\s:]+(?: \(\d+\))?:$"  # above its attributes
    r"|(?:corosync|pacemaker): (?:active|inactive|failed|activating)/(?:enabled|disabled))"
)
BULLET = compile_lazily(r"^(?:[*\u2022\u00b7\u25cf]+ ?|- )")  # a web page or a mail makes another one of it
# An entry may have been copied onto the line of its heading.
FAILED = compile_lazily(r"Failed (?:Resource |(?P<fencing>Fencing ))?[Aa]ctions:(?: +(?P<entry>\S.*))?$")
QUOTED = compile_lazily(  # in a sentence, or in the title of a mail
    rf"[^\w.:-](?P<entry>\w[\w.:-]*_(?:{_operations.TASK})_\d+ on \S+ '[^']+' \(\d+\))"
)
HEADING = compile_lazily(r"\s*(?:\S )?(?P<name>[A-Z][\w ]*(?:\[.*\])?):\s*$")
# Under these headings lines that look like the state of a node or a resource are something else.
OTHERWISE = ("attributes", "summary", "operations", "history", "constraints", "tickets", "utilization")
# 1.1.10 and 1.1.11 end the line behind a time, and so before `, queued=` and `): unknown error`.
CONTINUED = compile_lazily(
    r"\s*(?:,? ?(?:last-rc-change|last-run|last-failed|last-successful|completed|queued|exec)=|\): |quorum\s*$)"
)
CUT = compile_lazily(r"exit-?reason='[^']*$")  # at the width of a terminal, within its words
TERMINAL = 80
MAIL = range(30, 79)  # the width at which mails are wrapped, between words
ENTRY = compile_lazily(rf"\s*(?:\S{{1,3}} )?\S+_(?:{_operations.TASK})_\d+ (?:on |\(node=)")
REST = compile_lazily(r"\s*\(\d+\): |.*\b(?:call|status|exit-?reason|rc-change|queued|exec)=")
SUMMARY = compile_lazily(
    r"(?P<what>Cluster name|Last updated|Current DC|Version):\s*(?P<value>.*)$|(?P<partition>partition WITHOUT quorum)"
)
DC = compile_lazily(
    r"(?P<dc>\S+)(?: \(\d+\))?(?: \((?:version )?(?P<version>[^)]*)\))?"
    r"(?: - (?P<mixed>MIXED-VERSION )?partition (?P<quorum>with|WITHOUT) quorum)?"
)
NODE = compile_lazily(
    r"(?P<type>Guest|Remote|Container)?Node:? (?P<name>[^\s:]+)(?: \([^)]*\))?: "
    r"(?P<state>(?:UNCLEAN|OFFLINE|online|offline|standby|maintenance|pending)\b.*)$"
)
NODES = compile_lazily(
    r"(?P<state>(?:Remote|Guest)?(?:Online|OFFLINE)|Standby|Maintenance|Offline): \[(?P<names>[^\]]*)\]"
)
OWN = compile_lazily(r"Node:? (?P<name>[^\s:]+)(?: \(\d+\))?:$")  # below it stands what is so on this node
# An attribute of the agent `ping`: how many of the hosts that it asks answer, times a multiplier.
PINGED = compile_lazily(r"\S+\s*: \S+\s*: Connectivity is (?P<state>lost|degraded)")
ATTRIBUTE = compile_lazily(r"(?:\+ )?(?P<name>\S+?)\s*: (?P<value>\S+)")
FAIL_COUNT = compile_lazily(
    r"(?P<name>\S+): migration-threshold=(?P<most>\d+|INFINITY) fail-count=(?P<count>\d+|INFINITY)"
    r"(?: last-failure='(?P<at>[^']*)')?"
)
PCSD = compile_lazily(r"(?P<name>[\w.-]+)(?: \([^)]*\))?: (?P<state>Offline|Unable to authenticate)$")
NUMBER = compile_lazily(r" \(\d+\)")  # of a node, behind its name: `Online: [ db1 (1) db2 (2) ]`
LISTED = compile_lazily(r"(?P<state>Online|Standby|Maintenance|Offline):(?P<names>[^\[]*)$")  # pcs status nodes
RESOURCE = compile_lazily(
    r"(?P<name>[^\s:(]\S*)(?:\s+\([\w.:]+\))?\s+\((?P<agent>(?:ocf|lsb|systemd|service|upstart|stonith|heartbeat|nagios):[^)]+)\):"
    r"\s*(?P<state>.*)$"
)
SET = compile_lazily(
    r"(?:Clone Set|(?P<ms>Master/Slave Set|Promotable Clone)): (?P<name>\S+)(?: \[(?P<inner>[^\]]+)\])?"
    r"(?P<also> \(promotable)?"
)
HELD = compile_lazily(r"(?:\(|, )(unmanaged|maintenance)[,)]")
# Any negative score is listed so.  Those of `crm_resource --ban` are known to be -INFINITY.
BAN = compile_lazily(r"(?P<id>\S+)\s+prevents (?P<name>\S+) from running (?:as \w+ |in \w+ role )?on (?P<node>\S+)")
BUNDLE = compile_lazily(r"(?:Container bundle|(?:Docker|rkt|Podman) container)(?: set)?: (?P<name>[\w.-]+)")
MEMBERS = compile_lazily(
    r"(?P<state>Started|Masters|Slaves|Promoted|Unpromoted|Stopped|FAILED)(?P<more>(?: \([^)]*\))?): "
    r"\[(?P<names>[^\]]*)\]"
)
PLACE = compile_lazily(
    r"\b(?:Started|Master|Slave|Promoted|Unpromoted|Starting|Stopping|Monitoring|FAILED|Active)\b"
    r"(?:\s*\([^)]*\))*[^\w\[(]*"
    r"(?:\[ ?(?P<many>[^\]]*)\]|(?P<one>(?!(?:FAILED|Master|Slave|Promoted|Unpromoted)\b)[\w.-]+))"
)
PAIR = 2
RUNNING = ("Started", "Master", "Slave", "Promoted", "Unpromoted")
PROMOTED = ("Master", "Promoted")
STATES = ("blocked", "failed", "disabled", "stopped", "unmanaged")  # of several the first one counts
UNCLEAN = compile_lazily(r"\( ?UNCLEAN ?\)")
NO_DEVICES = compile_lazily(r"[Nn]o (?:stonith|fencing) devices and (?:stonith|fencing)-enabled is not false")
UNMANAGED = compile_lazily(r"Resource management is DISABLED")
UNIT = compile_lazily(
    r"(?P<name>corosync|pacemaker|pacemaker_remote|pcsd|sbd|cman): "
    r"(?P<state>active|inactive|failed|(?:de)?activating)\b"
)
STACK = compile_lazily(r"Stack: (?P<name>\w+(?: openais(?: \(with plugin\))?)?)")
STOPPING = compile_lazily(r"(?:Stack: |Status of pacemakerd: ).*Pacemaker daemons are shutting down")


def read(lines: Sequence[TextLine]) -> Snapshot | None:
    """Parse `crm_mon` text into facts on the cluster, its nodes, resources, failed operations and fencing."""
    reader = _Reader(Snapshot(TOOL, lines[0].number))
    for line in join_continued_lines(_whole(lines), CONTINUED):
        reader.line(line)
    reader.close()
    found = reader.snapshot
    found.facts = [*_single(drop_spare_replicas(found.facts, reader.bundles)), *_unclean(found.facts)]
    found.facts = drop_unless_hana(found.facts)
    return found if found.facts or found.dc or found.at else None


def _whole(lines: Sequence[TextLine]) -> list[TextLine]:
    """The lines, with an entry that was cut or wrapped in one piece."""
    found: list[TextLine] = []
    width = 0
    for line in lines:
        text = line.text
        begins = not text.strip() or BEGINS.match(text) or HEADING.match(text) or ENTRY.match(text)
        last = found[-1].text if found else ""
        if not begins and (CUT.search(last) or (ENTRY.match(last) and (width == TERMINAL or REST.match(text)))):
            between = " " if width in MAIL and not last.endswith("-") else ""
            found[-1] = TextLine(found[-1].number, f"{last}{between}{text.strip() if between else text}")
        else:
            found.append(line)
        width = len(text)
    return found


def _single(facts: Sequence[Fact]) -> Iterator[Fact]:
    """The facts, with the left-over entry of a node that is online under another id as such."""
    online = {fact.name: fact.line for fact in facts if fact.subject == "node" and fact.state == "online"}
    for fact in facts:
        twice = fact.subject == "node" and fact.state == "unclean" and fact.line < online.get(fact.name, 0)
        yield fact._replace(subject="stale node", state="two ids") if twice else fact


def _unclean(facts: Sequence[Fact]) -> Iterator[Fact]:
    """Nodes that have to be fenced, according to the resources on them: who copies these may leave out the nodes."""
    known = {fact.name for fact in facts if fact.subject == "node"}
    for fact in facts:
        if fact.subject == "resource" and fact.node and fact.node not in known and UNCLEAN.search(fact.said):
            known.add(fact.node)
            yield Fact(fact.line, "node", fact.node, "unclean", "UNCLEAN")


class _Set(NamedTuple):
    """A clone, whose instances are listed together."""

    line: int
    name: str
    states: list[tuple[int, str, str]]
    promotable: bool


class _Reader:
    def __init__(self, snapshot: Snapshot) -> None:
        self.snapshot = snapshot
        self.section = self.node = self.owner = ""
        self.set: _Set | None = None
        self.bundles: list[str] = []
        self.cloned: dict[str, str] = {}  # the resource in each clone
        self.failed: FailedList | None = None
        self.groups = GroupReader()

    def line(self, line: TextLine) -> None:
        """Reads one line by the section that it stands in."""
        text = BULLET.sub("", line.text.strip())
        if failed := FAILED.match(text):
            self.close()
            self.failed = FailedList(self.snapshot, "fencing" if failed["fencing"] else "resource")
            if failed["entry"]:  # what follows may be any part of the output
                self.failed.read(line, BULLET.sub("", failed["entry"]))
                self.close()
            else:
                self.section = "failed"
            return
        self.node = own["name"] if (own := OWN.match(text)) else self.node if text else ""
        self.owner = self.node or self.owner  # also where a mail has doubled the ends of lines
        listed = self.section == "pacemaker nodes" and LISTED.match(text)
        if not listed and (heading := HEADING.match(line.text)):
            name = heading["name"].lower()
            if not name.startswith(("clone set", "resource group", "resources", "container bundle", "node ")):
                self.close()
                self.section = name
            self.groups.read(self.snapshot, line, ())
            return
        if self.failed:
            self.failed.read(line, text)
        elif self.section.startswith(("failed", "fencing", "pending")):
            _operations.read_failure(self.snapshot, line.number, text)
        else:
            known = len(self.snapshot.facts)
            any(reads(line.number, text) for reads in self._readers())
            self.groups.read(self.snapshot, line, self.snapshot.facts[known:])

    def _readers(self) -> Iterator[Callable[[int, str], bool]]:
        yield from (self._summary, self._warning, self._stopping, self._attribute, self._ban, self._failure)
        if not any(word in self.section for word in OTHERWISE) or self.section == "cluster summary":
            yield from (self._node, self._nodes, self._members, self._resource)

    def _summary(self, number: int, text: str) -> bool:
        if stack := STACK.match(text):
            self.snapshot.stack = stack["name"]
        match = SUMMARY.match(text)
        if match is None:
            return False
        what, value, found = match["what"], (match["value"] or "").strip(), self.snapshot
        if what == "Cluster name":
            found.cluster, found.tool = value, "pcs status"
        elif what == "Last updated":
            found.at = find_time(value.split("Last change")[0])
            on = re.search(r"\d{4}(?: [+-]\d\d:\d\d)? on ([\w.-]+)", value.split("Last change")[0])
            found.host = on[1] if on else found.host
        elif what == "Version":
            found.version = found.version or value
        elif value == "NONE":
            found.add(number, "quorum", "", "no DC", said=text)
        elif dc := DC.match(value):
            found.dc, found.version = dc["dc"], dc["version"] or found.version
            if dc["mixed"]:
                found.add(number, "release", "", "differs", said=text)
            if dc["quorum"]:
                found.add(number, "quorum", "", "yes" if dc["quorum"] == "with" else "no", said=text)
        return True

    def _failure(self, number: int, text: str) -> bool:
        """An entry that was copied without its heading, or quoted."""
        if self.section:
            return False
        quoted = QUOTED.search(text)
        return _operations.read_failure(self.snapshot, number, quoted["entry"] if quoted else text)

    def _warning(self, number: int, text: str) -> bool:
        for pattern, name in ((NO_DEVICES, "no fencing device"), (UNMANAGED, "maintenance mode")):
            if pattern.search(text):
                self.snapshot.add(number, "warning", name, "on", said=text)
                return True
        if pinged := PINGED.match(text):
            self.snapshot.add(number, "connectivity", self.node, pinged["state"], said=text, node=self.node)
            return True
        if failed := FAIL_COUNT.match(text):
            self.snapshot.add(
                number, "failures", failed["name"], classify_fail_count(failed["count"], failed["most"]),
                said=text, node=self.node, at=find_time(failed["at"] or ""),
            )  # fmt: skip
            return True
        if self.section == "pcsd status" and (silent := PCSD.match(text)):
            state = "offline" if silent["state"] == "Offline" else "no login"
            self.snapshot.add(number, "pcsd", silent["name"], state, said=text)
            return True
        if unit := UNIT.match(text):
            self.snapshot.add(number, "unit", unit["name"], unit["state"], said=text)
            return True
        return False

    def _attribute(self, number: int, text: str) -> bool:
        found = ATTRIBUTE.match(text) if self.owner and "migration-threshold=" not in text else None
        if found is None or not is_known_attribute(found["name"]):
            return False
        self.snapshot.add(number, "attribute", found["name"], "set", said=found["value"], node=self.owner)
        return True

    def _ban(self, number: int, text: str) -> bool:
        if ban := BAN.match(text):
            name = self.cloned.get(ban["name"], ban["name"])
            state = "mandatory" if ban["id"].startswith("cli-ban-") else "negative"
            self.snapshot.add(number, "ban", name, state, said=text, node=ban["node"], action=ban["id"])
        return ban is not None

    def _stopping(self, number: int, text: str) -> bool:
        if is_stopping := STOPPING.match(text) is not None:
            self.snapshot.add(number, "unit", "pacemaker", "deactivating", said=text)
        return is_stopping

    def _node(self, number: int, text: str) -> bool:
        match = NODE.match(text)
        if match is None:
            return False
        said = match["state"].removesuffix(":").split(", feature set")[0]
        self.node = name = match["name"].split("@")[0]
        self.snapshot.add(
            number, "node", name, classify_node_state(said), said=said, action=(match["type"] or "").lower()
        )
        return True

    def _nodes(self, number: int, text: str) -> bool:
        match = NODES.match(text) or (LISTED.match(text) if self.section == "pacemaker nodes" else None)
        for name in NUMBER.sub("", match["names"]).split() if match else ():
            state = match["state"] if match else ""
            kind = next((kind for kind in ("remote", "guest") if state.lower().startswith(kind)), "")
            said = state.removeprefix("Remote").removeprefix("Guest")
            self.snapshot.add(number, "node", name.split("@")[0], classify_node_state(said), said=said, action=kind)
        return match is not None

    def _members(self, number: int, text: str) -> bool:
        if clone := SET.match(text):
            self.close()
            self.set = _Set(number, clone["inner"] or clone["name"], [], bool(clone["ms"] or clone["also"]))
            self.cloned[clone["name"]] = self.set.name
            if held := HELD.search(text):
                self.snapshot.add(number, "clone", self.set.name, "unmanaged", said=held[1])
            return True
        if bundle := BUNDLE.match(text):
            self.close()
            self.bundles.append(bundle["name"])
            return True
        match = MEMBERS.match(text)
        if match and self.set:
            for node in match["names"].split():
                self.set.states.append((number, match["state"].removesuffix("s") + match["more"], node))
        return match is not None

    def _resource(self, number: int, text: str) -> bool:
        match = RESOURCE.match(text)
        if match is None or match["name"].isdigit():
            return match is not None
        said = " ".join(match["state"].split())
        place = PLACE.search(said)
        here = self.node if not said.startswith("Stopped") else ""  # listed below its node
        nodes = ((place["many"] or place["one"] or "") if place else "").split() or [here]
        for node in nodes:
            self.snapshot.add(
                number,
                "resource",
                match["name"],
                classify_resource_state(said),
                said=said,
                node=node,
                action=match["agent"],
            )
        return True

    def close(self) -> None:
        """Ends a list of failures, or a clone: it is stopped where no instance runs, not where a node has none."""
        if self.failed:
            self.failed.end_entry()
            self.failed = None
        clone, self.set = self.set, None
        if clone is None or not clone.states:
            return
        runs = [state for state in clone.states if state[1].startswith(RUNNING)]
        if clone.promotable and runs and not self._promoted(clone, runs):
            self.snapshot.add(clone.line, "promotion", clone.name, "missing", said=runs[0][1])
        if clone.promotable and len(runs) == 1 and len(clone.states) == PAIR:
            self._half(clone)
        for number, said, node in runs or clone.states[:1]:
            self.snapshot.add(
                number, "resource", clone.name, classify_resource_state(said), said=said, node=node if runs else ""
            )

    def _half(self, clone: _Set) -> None:
        """Tells the copy that is missing on a node of two that are both online; more nodes may have fewer copies."""
        online = {fact.name for fact in self.snapshot.facts if fact.subject == "node" and fact.state == "online"}
        for number, said, node in clone.states:
            if said == "Stopped" and len(online) == PAIR and node in online:
                self.snapshot.add(number, "instance", clone.name, "missing", said=said, node=node)

    def _promoted(self, clone: _Set, runs: Sequence[tuple[int, str, str]]) -> bool:
        """Whether an instance is promoted, or may be: the output may be that of one node only."""
        own = [fact.said for fact in self.snapshot.facts if fact.name.partition(":")[0] == clone.name]
        lost = any(fact.subject == "node" and fact.state in ("offline", "unclean") for fact in self.snapshot.facts)
        return any(said.startswith(PROMOTED) for said in (*own, *(said for _, said, _ in runs))) or not (
            lost or len(clone.states) > 1
        )


def classify_node_state(said: str) -> str:
    """Return a node's state as one word: unclean, offline, standby, maintenance, pending or online.

    >>> classify_node_state("UNCLEAN (offline)")
    'unclean'
    >>> classify_node_state("OFFLINE (standby)")
    'offline'
    >>> classify_node_state("standby (on-fail)")
    'standby'
    """
    lower = said.lower()
    return next(
        (state for state in ("unclean", "offline", "standby", "maintenance", "pending") if state in lower), "online"
    )


def classify_resource_state(said: str) -> str:
    """Return a resource's state as one word: blocked, failed, disabled, stopped, unmanaged or started.

    >>> classify_resource_state("Stopped (disabled)")
    'disabled'
    >>> classify_resource_state("FAILED db1 (blocked)")
    'blocked'
    >>> classify_resource_state("Started db1")
    'started'
    """
    lower = said.lower()
    return next((state for state in STATES if state in lower), "unmanaged" if HELD.search(lower) else "started")
