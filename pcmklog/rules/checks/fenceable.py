"""Can this node be fenced by a peer that is left?  All checks of fencing and the loss of each node ask here.

Source: pacemaker 2.1.7 daemons/fenced/fenced_remote.c, lib/common/watchdog.c; sbd 1.5.2 src/sbd-{cluster,pacemaker,
inquisitor}.c.
"""

from collections.abc import Collection, Iterable, Sequence
from typing import Literal, NamedTuple

from pcmklog.parsers.cib.model import Cib
from pcmklog.rules.checks.faults import Fault
from pcmklog.rules.checks.fence_devices import SWITCHING, Device, Level
from pcmklog.rules.checks.setup import Setup, UndecidedError
from pcmklog.state.placement.reasons import drop_made_up
from pcmklog.words import listing

Outcome = Literal["fenced", "unknown", "unsafe", "blocked", "no quorum", "reset"]
"""What follows the loss of a node.

unsafe      its resources are started elsewhere although it may still run
blocked     its resources stay down
no quorum   the others may not fence it, and follow no-quorum-policy
reset       sbd resets the others
"""
MAX_REASONS = 4
TWO_NODE = {"quorum.two_node": "1", "quorum.auto_tie_breaker": None}


class Answer(NamedTuple):
    """Whether a node can be fenced.  `text` says why not, `cause` chooses the advice, `ids` are of the CIB.

    `ways` are the sequences of devices of which the fencer may take any one.  `faults` are those behind `text`.
    """

    outcome: Outcome
    text: str = ""
    cause: str = ""
    ids: tuple[str, ...] = ()
    ways: tuple[tuple[Device, ...], ...] = ()
    faults: tuple[Fault, ...] = ()

    @property
    def is_bad(self) -> bool:
        return self.outcome not in ("fenced", "unknown")


def judge_fencing(setup: Setup, node: str, members: Collection[str]) -> Answer:
    """Return what happens if a node is lost while the cluster nodes in `members` are up."""
    kind, peers = setup.cib.nodes[node].kind, [name for name in members if name != node]
    if kind == "cluster" and (lost := _judge_survivors(setup, peers)) and lost.is_bad:
        return lost
    if not setup.cib.is_fencing_enabled:
        return Answer("unsafe", "fencing is disabled", "disabled", setup.cib.properties.ids("stonith-enabled"))
    if kind not in ("cluster", "remote"):  # a guest node is fenced by stopping its container
        return Answer("fenced")
    answer = _Judge(setup, node, peers).judge()
    return lost if kind == "cluster" and lost and answer.outcome == "fenced" else answer


def find_two_node_obstacle(setup: Setup, nodes: Sequence[str]) -> Answer | None:
    """Return why, with two_node, one of these nodes could not fence the other and carry on."""
    changed = setup.with_changes(corosync=TWO_NODE)
    members = nodes if set(nodes) <= setup.cib.nodes.keys() else setup.cluster_nodes
    answers = (judge_fencing(changed, node, members) for node in members if node in setup.cib.nodes)
    return next((answer for answer in answers if answer.is_bad), None)


def has_positional_keys(cib: Cib) -> bool:
    """Return whether a node's SCSI key follows from its place in the nodelist (fence_scsi(8), `key_value`)."""
    devices = (resource for resource in cib.resources.values() if resource.agent.endswith("fence_scsi"))
    return any(device.parameters.text("key_value", "id") == "id" for device in devices)


def _judge_survivors(setup: Setup, peers: Sequence[str]) -> Answer | None:
    """Return what keeps the nodes that are left from fencing at all."""
    has_quorum, others = keeps_quorum(setup, peers), listing(peers) if len(peers) == 1 else "the other nodes"
    faults = tuple(fault for fault in setup.faults if fault.kind == "quorum device")
    lacking = f"{others} would have no quorum" + (", as the quorum device gives no vote" if faults else "")
    if setup.has_diskless_sbd:
        ids = setup.cib.properties.ids("stonith-watchdog-timeout", "have-watchdog")
        if has_quorum is False:  # whatever no-quorum-policy says
            return Answer("reset", f"{lacking}, and sbd has no disk", "survivor", ids, faults=faults)
        try:
            if len(peers) == 1 and is_two_node(setup):
                text = f"with two_node and no disk, sbd resets {others} as soon as it is alone"
                return Answer("reset", text, "survivor", ids)
        except UndecidedError as error:
            return Answer("unknown", f"{error}, and without a disk sbd may reset a node that is left alone")
    if has_quorum is False and setup.cib.no_quorum_policy != "ignore":
        return Answer("no quorum", lacking, "quorum", faults=faults)
    return None


class _Judge:
    """Goes through the devices for one node as the fencer would."""

    def __init__(self, setup: Setup, node: str, peers: Sequence[str]) -> None:
        self.setup, self.node, self.peers = setup, node, peers

    def judge(self) -> Answer:
        answer = self._try_devices()
        failed = [one for one in self.setup.faults if one.kind == "fencing" and one.node == self.node]
        return Answer("blocked", failed[0].text, faults=(failed[0],)) if failed and not answer.is_bad else answer

    def _try_devices(self) -> Answer:
        tables = self.setup.topology.find(self.node)
        if tables is None:
            return Answer("unknown", "the target-pattern of a fencing level cannot be evaluated")
        answers = [self._try_levels(table) for table in tables] or [self._try_any_device()]
        if len({answer.is_bad for answer in answers}) > 1:
            return Answer("unknown", f"the fencing levels of several patterns or attributes fit {self.node}")
        return answers[0]._replace(ways=tuple(way for answer in answers for way in answer.ways))

    def _try_any_device(self) -> Answer:
        """Without levels one device is enough; the watchdog is waited for only if there is no other."""
        devices = list(self.setup.devices.values())
        tried = [(one, self._try_device(one)) for one in devices if one.may_fence(self.node)]
        good = [(one, answer) for one, answer in tried if not answer.is_bad]
        if good:
            known = [answer for _, answer in good if answer.outcome == "fenced"]
            asking = listing(one.id for one, _ in good)
            best = known[0] if known else _ask_agent(asking)
            return best._replace(ways=tuple((one,) for one, _ in good if one.kind != "watchdog"))
        if tried:
            return _join(sorted((answer for _, answer in tried), key=lambda answer: answer.outcome != "unsafe"))
        ids = tuple(one.id for one in devices)
        text = f"the name {self.node} is not in the host list or map of {' or '.join(ids)}"
        return Answer("blocked", text if ids else "there is no fence device", "unlisted", ids)

    def _try_levels(self, levels: Sequence[Level]) -> Answer:
        """The first level whose devices all report success ends the fencing; other devices are never used."""
        failed = []
        for level in levels:
            answer = self._try_level(level)
            if answer.is_bad:
                answer = answer._replace(text=f"in level {level.number}, {answer.text}", ids=(*level.ids, *answer.ids))
            if answer.outcome != "blocked":
                return answer
            failed.append(answer)
        return _join(failed)

    def _try_level(self, level: Level) -> Answer:
        known = self.setup.devices
        if missing := [name for name in level.devices if name not in known] or ([] if level.devices else ["a name"]):
            return Answer("blocked", f"there is no fence device {missing[0]}", "level")
        devices = tuple(known[name] for name in level.devices)
        tried = [(one, self._try_device(one)) for one in devices]
        if blocked := [answer for _, answer in tried if answer.outcome == "blocked"]:
            return blocked[0]
        real = [answer for one, answer in tried if one.kind in SWITCHING] or [answer for _, answer in tried]
        worst = max(real, key=lambda answer: ("fenced", "unknown", "unsafe").index(answer.outcome))
        return worst._replace(ways=(devices,))

    def _try_device(self, device: Device) -> Answer:
        """Return whether one device would fence the node."""

        def refuse(because: str, cause: str, *ids: str) -> Answer:
            return Answer("blocked", f"{device.id} {because}", cause, (*ids, device.id))

        if device.unused_because:
            return refuse(device.unused_because, "unused")
        if not device.may_fence(self.node):
            return refuse(f"does not have {self.node} in its host list or map", "level")
        users = [peer for peer in self.peers if peer not in device.barred]
        if not users:
            ids = tuple(dict.fromkeys(name for peer in self.peers for name in device.barred[peer]))
            is_opt_in = ids == self.setup.cib.properties.ids("symmetric-cluster")
            named = ", ".join(drop_made_up(ids)) or "a location constraint"
            why = "symmetric-cluster is false, and no constraint allows it" if is_opt_in else named
            return refuse(f"may not be used by {listing(self.peers)} ({why})", "barred", *ids)
        if device.kind not in SWITCHING:
            outcome: Outcome = "blocked" if device.kind == "useless" else "unsafe"
            return refuse(device.does, "no power")._replace(outcome=outcome)
        trouble = self._find_fault(device, users) or self._doubt_sbd(device)
        return trouble or (Answer("fenced") if device.targets is not None else _ask_agent(device.id))

    def _find_fault(self, device: Device, users: Sequence[str]) -> Answer | None:
        """Return a standing fault of the device, or of sbd on the nodes that could use it, or on the target."""
        faults = self.setup.faults
        if broken := [one for one in faults if one.kind == "device" and one.subject == device.id]:
            return Answer("blocked", broken[0].text, ids=(device.id,), faults=(broken[0],))
        without_disk = {one.node: one for one in faults if one.kind == "disk"} if device.kind == "sbd" else {}
        senders = [fault for user in users if (fault := without_disk.get(user) or without_disk.get(None))]
        if len(senders) == len(users):
            return Answer("blocked", senders[0].text, faults=tuple(senders))
        kinds = {"sbd": ("disk", "watchdog"), "watchdog": ("watchdog",)}.get(device.kind, ())
        if own := [one for one in faults if one.kind in kinds and one.node in (self.node, None)]:
            return Answer("unsafe", own[0].text, faults=(own[0],))
        return None

    def _doubt_sbd(self, device: Device) -> Answer | None:
        """Return why a device that relies on the sbd daemon of the target would not fence it."""
        if device.kind != "sbd":
            return self._doubt_watchdog() if device.kind == "watchdog" else None
        properties, ids = self.setup.cib.properties, (device.id,)
        if not self.setup.has_sbd_disk and not any(map(device.parameters.text, ("devices", "sbd_device"))):
            return Answer("blocked", f"{device.id} has no disk, and sysconfig/sbd names none", "no disk", ids)
        if not properties.flag("have-watchdog", default=True):
            text = f"sbd does not run (have-watchdog=false), so nothing reads the message of {device.id}"
            return Answer("unsafe", text, "no sbd", (*properties.ids("have-watchdog"), *ids))
        if not self.setup.has_sbd_disk:
            text = f"sysconfig/sbd names no disk, so sbd does not read the message of {device.id}"
            return Answer("unsafe", text, "no disk", ids)
        return None

    def _doubt_watchdog(self) -> Answer | None:
        """Return why a node that is cut off would not reset itself."""
        properties = self.setup.cib.properties
        if not properties.flag("have-watchdog", default=True):
            text = "watchdog fencing is set, but sbd does not run (have-watchdog=false)"
            return Answer("blocked", text, "no sbd", properties.ids("have-watchdog"))
        if self.setup.has_sbd_disk:
            text = "only watchdog fencing is left, and sbd does not reset a node that still reads its disk"
            return Answer("unsafe", text, "disk", properties.ids("stonith-watchdog-timeout"))
        return None


def _ask_agent(devices: str) -> Answer:
    return Answer("unknown", f"only the agent of {devices} knows which nodes it can fence")


def _join(answers: Iterable[Answer]) -> Answer:
    """Return the first answer, with the reasons of all."""
    first, *others = answers
    texts = list(dict.fromkeys(answer.text for answer in (first, *others)))
    texts[MAX_REASONS:] = [f"and {len(texts) - MAX_REASONS} more"] if len(texts) > MAX_REASONS else []
    return first._replace(
        text="; ".join(texts),
        ids=tuple(dict.fromkeys(name for answer in (first, *others) for name in answer.ids)),
        faults=tuple(fault for answer in (first, *others) for fault in answer.faults),
    )


def keeps_quorum(setup: Setup, left: Collection[str]) -> bool | None:
    """Return whether the nodes that are left have quorum; None without the votequorum settings that say so."""
    try:
        config = setup.corosync
    except UndecidedError:
        return None
    if not config.file.get("quorum.provider"):
        return None
    members = [name if config.find_node(name) else setup.cib.nodes[name].id for name in left]
    is_voting = not (config.has_device and any(fault.kind == "quorum device" for fault in setup.faults))
    return config.has_quorum(members, size=len(setup.cluster_nodes), has_device_vote=is_voting).is_quorate


def is_two_node(setup: Setup) -> bool:
    """Return whether corosync.conf sets two_node."""
    return setup.corosync.is_on("two_node")
