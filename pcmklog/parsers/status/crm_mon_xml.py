"""The state of a Pacemaker cluster as XML: `crm_mon --as-xml`, `crm_mon --output-as=xml`, `pcs status xml`.

    <crm_mon version="1.1.24">
    <pacemaker-result api-version="2.38" request="crm_mon --output-as=xml">

Sources: tools/crm_mon.c (1.0 to 2.0.2), xml/api/crm_mon-*.rng (2.0.3 and later).
"""

from collections.abc import Mapping, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.cib.values import parse_int
from pcmklog.parsers.config import _xml
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.parsers.software.facts import is_known_attribute
from pcmklog.parsers.status._operations import TASK, name_task
from pcmklog.parsers.status._snapshot import (
    Snapshot,
    TextLine,
    classify_fail_count,
    date_result,
    drop_spare_replicas,
    drop_unless_hana,
    find_time,
)

TOOL = "crm_mon"
HOLDS = ()
BEGINS = compile_lazily(r"[ \t]*<(?:crm_mon|pacemaker-result)\b")
# An element that was copied without those around it.
ALONE = compile_lazily(
    r'[ \t]*<(?:node name="[^"]*" id="[^"]*" online=|resource id="[^"]*" resource_agent='
    r"|failure (?:op_key|id)=|fence_event )"
)
PART = "part"  # around such elements
END = compile_lazily(r"</(?:crm_mon|pacemaker-result)>")
CUT = compile_lazily(r"(<\w[\w-]*(?: [\w-]+=\"[^\"]*\")+) [\w-]*(?:=\"?[^\"<>]*)?$")  # within its last element
KEY = compile_lazily(rf"(?P<rsc>.+)_(?P<task>{TASK})_(?P<every>\d+)$")


def read(lines: Sequence[TextLine]) -> Snapshot | None:
    """Parse `crm_mon` XML into the same facts as its text output; truncated XML is read up to the cut."""
    last = next((n for n, line in enumerate(lines, 1) if END.search(line.text)), len(lines))
    reader = _Reader(Snapshot(TOOL, lines[0].number))
    text = CUT.sub(r"\1/>", "\n".join(line.text for line in lines[:last]))
    text = text if BEGINS.match(text) else f"<{PART}>{text}"
    _xml.read(text.encode("utf-8", "replace"), reader.opened, reader.closed)
    found = reader.snapshot
    found.facts = drop_unless_hana(drop_spare_replicas(found.facts, reader.bundles))
    return found if found.facts or found.dc else None


class _Reader:
    def __init__(self, snapshot: Snapshot) -> None:
        self.snapshot = snapshot
        self.stack: list[str] = []
        self.bundles: list[str] = []
        self.owner = ""  # the node of the attributes or histories that follow
        self.promotable: tuple[int, int] | None = None  # the line of the open clone, and the number of facts before it
        self.resource: tuple[int, Mapping[str, str]] | None = None

    def opened(self, tag: str, own: dict[str, str], line: int) -> None:
        """Takes what an element says in its attributes."""
        number = self.snapshot.line + line - 1
        parent = self.stack[-1] if self.stack else ""
        self.stack.append(tag)
        if tag in ("stack", "current_dc", "last_update", "cluster_options"):
            self._read_summary(tag, own, number)
        elif tag == "bundle":
            self.bundles.append(own.get("id", ""))
        elif tag == "clone":
            is_promotable = own.get("multi_state") == "true" and own.get("managed") != "false"
            self.promotable = (number, len(self.snapshot.facts)) if is_promotable else None
        elif tag == "node" and parent in ("nodes", PART):
            self._node(own, number)
        elif tag == "resource" and {"resources", PART} & {*self.stack}:
            self.resource = number, own
        elif tag == "node" and parent == "resource" and self.resource:
            self._resource(own.get("name", ""))
        elif "node_attributes" in self.stack:
            self._attribute(tag, own, number)
        elif "node_history" in self.stack:
            self._read_history(tag, own, number)
        else:
            self._read_entry(tag, own, number)

    def _read_summary(self, tag: str, own: Mapping[str, str], number: int) -> None:
        if tag == "stack":
            self.snapshot.stack = own.get("type", "")
        elif tag == "current_dc":
            self._dc(own, number)
        elif tag == "last_update":
            self.snapshot.at = find_time(own.get("time", ""))
            self.snapshot.host = own.get("origin", self.snapshot.host)
        elif own.get("maintenance-mode") == "true":
            self.snapshot.add(number, "warning", "maintenance mode", "on", said="maintenance-mode=true")

    def _read_history(self, tag: str, own: Mapping[str, str], number: int) -> None:
        if tag == "node":
            self.owner = own.get("name", "")
        elif tag == "resource_history" and (count := own.get("fail-count", "0")) != "0":
            state = classify_fail_count(count, own.get("migration-threshold", ""))
            self.snapshot.add(
                number, "failures", own.get("id", ""), state,
                said=f"fail-count={count}", node=self.owner, at=find_time(own.get("last-failure", "")),
            )  # fmt: skip

    def _read_entry(self, tag: str, own: dict[str, str], number: int) -> None:
        """Read an element of the lists below the resources."""
        if tag == "failure":
            self._failure(own, number)
        elif tag == "ban":
            state = "mandatory" if own.get("weight") in ("-1000000", "-INFINITY") else "negative"
            self.snapshot.add(
                number, "ban", own.get("resource", ""), state, node=own.get("node", ""), action=own.get("id", "")
            )
        elif tag in ("fence_event", "event") and "target" in own:
            self._fencing(own, number)

    def closed(self, tag: str) -> None:
        """Ends a resource: one that no node was named for runs nowhere."""
        self.stack.pop()
        if tag == "resource" and self.resource:
            self._resource("")
            self.resource = None
        elif tag == "clone" and self.promotable:
            self._judge_promotion(*self.promotable)

    def _judge_promotion(self, number: int, first: int) -> None:
        """Note a promotable clone that runs without a primary."""
        instances = [fact for fact in self.snapshot.facts[first:] if fact.subject == "resource"]
        running = [fact for fact in instances if fact.state == "started"]
        if running and not any(fact.said in ("Promoted", "Master", "Promoting") for fact in instances):
            self.snapshot.add(number, "promotion", strip_instance(running[0].name), "missing", said=running[0].said)

    def _attribute(self, tag: str, own: Mapping[str, str], number: int) -> None:
        name = own.get("name", "")
        if tag == "node":
            self.owner = name
        elif is_known_attribute(name):
            self.snapshot.add(number, "attribute", name, "set", said=own.get("value", ""), node=self.owner)

    def _dc(self, own: Mapping[str, str], number: int) -> None:
        self.snapshot.dc, self.snapshot.version = own.get("name", ""), own.get("version", "")
        if own.get("mixed_version") == "true":
            self.snapshot.add(number, "release", "", "differs", said="mixed_version=true")
        if own.get("present") == "false":
            self.snapshot.add(number, "quorum", "", "no DC", said="no DC")
        elif "with_quorum" in own:
            state = "yes" if own["with_quorum"] == "true" else "no"
            self.snapshot.add(number, "quorum", "", state, said=f"with_quorum={own['with_quorum']}")

    def _node(self, own: Mapping[str, str], number: int) -> None:
        on = {name for name, value in own.items() if value == "true"}
        state = next((name for name in ("unclean", "pending") if name in on), "")
        state = state or ("offline" if "online" not in on else "")
        state = state or next((name for name in ("standby", "maintenance") if name in on), "online")
        said = f"UNCLEAN ({'online' if 'online' in on else 'offline'})" if state == "unclean" else state
        kind = "remote" if own.get("type") == "remote" else ""
        if own.get("id_as_resource"):
            kind = "guest"
        self.snapshot.add(number, "node", own.get("name", ""), state, said=said, action=kind)

    def _resource(self, node: str) -> None:
        if self.resource is None:
            return
        number, own = self.resource
        if not node and own.get("nodes_running_on", "0") != "0":
            return
        on = {name for name, value in own.items() if value == "true"}
        role = own.get("role", "")
        stopped = role == "Stopped" or not node
        state = next((name for name in ("blocked", "failed") if name in on), "stopped" if stopped else "started")
        if state == "stopped" and own.get("target_role", "").lower() == "stopped":
            state = "disabled"
        if state == "started" and own.get("managed") == "false":
            state = "unmanaged"
        self.snapshot.add(
            number, "resource", own.get("id", ""), state, said=role, node=node, action=own.get("resource_agent", "")
        )

    def _failure(self, own: Mapping[str, str], number: int) -> None:
        key = KEY.match(own.get("op_key") or own.get("id") or "")
        said, reason = own.get("exitstatus", ""), own.get("exitreason", "")
        if key is None:
            entry = f"{own.get('op_key') or own.get('id') or 'operation'} on {own.get('node') or 'a node'}"
            self.snapshot.add(number, "unread action", "", "resource", said=": ".join(filter(None, (entry, said))))
            return
        task = name_task(key["task"], key["every"])
        changed, took_ms = find_time(own.get("last-rc-change", "")), parse_int(own.get("exec", "").removesuffix("ms"))
        timed_out = "timed out" in f"{own.get('status')} {said}".lower()
        self.snapshot.add(
            number, "operation", key["rsc"], "timed out" if timed_out else "failed",
            said=said, node=own.get("node", ""), action=task, reason="" if reason == "none" else reason,
            at=date_result(changed, took_ms, is_recurring=key["every"] != "0"),
        )  # fmt: skip

    def _fencing(self, own: Mapping[str, str], number: int) -> None:
        state = {"success": "successful", "failed": "failed"}.get(
            own.get("status") or own.get("state") or "", "pending"
        )
        self.snapshot.add(
            number, "fencing", own["target"], state,
            said=f"{own.get('action', 'fencing')} of {own['target']} {state}", node=own.get("delegate", ""),
            action=own.get("action", ""), reason=own.get("exit-reason", ""), at=find_time(own.get("completed", "")),
        )  # fmt: skip
