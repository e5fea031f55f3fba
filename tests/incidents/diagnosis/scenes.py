"""Lines and values of a cluster of n1 and n2 whose resource `shop` fails, and what the report tells of them."""

import re
from typing import NamedTuple

from pcmklog.incidents.failures.subjects import Subject
from pcmklog.model import Finding, Line
from pcmklog.parsers.cib.document import parse_cib
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.logs.lines import LogLine
from pcmklog.state.resources.tables import Run
from tests.rules.checks.cibs import cib, primitive
from tests.support.diagnosis import line
from tests.support.logs import bundle
from tests.support.reports import analyze_briefly

BEGIN = 1793613600  # second 0 of `line`
PROOF = Line(1, 1)
CONTROLLER, SCHEDULER, FENCER = (
    f"pacemaker-{name}:  notice: " for name in ("controld[117]", "schedulerd[116]", "fenced[113]")
)
SHOP = primitive("shop", "systemd:widgetd")
VOLUME = primitive("volume", "ocf:heartbeat:Filesystem", {"directory": "/srv/shop/"})
FRONT = primitive("front", "ocf:heartbeat:IPaddr2", {"ip": "192.0.2.50"})


class Told(NamedTuple):
    """The statements of all incidents as pairs of role and text, and all their steps."""

    statements: list[tuple[str, str]]
    steps: str

    def said(self, *roles):
        return [*dict.fromkeys(text for role, text in self.statements if role in roles)]


def tell(folder, *lines, resources=SHOP, constraints="", files=None, unfilled=()):
    """Analyse a whole log with its CIB; no step may have a placeholder but those that are `unfilled`."""
    filler = [line(second, f"cron[{second}]: job ran", node) for second in range(0, 3000, 60) for node in ("n1", "n2")]
    ordered = sorted((*filler, *lines), key=lambda text: text[:19])
    logs = {f"{node}/messages": "".join(one for one in ordered if one.split()[1] == node) for node in ("n1", "n2")}
    configured = {"n1/cib.xml": cib(resources, constraints, nodes="n1 n2")} if resources else {}
    report = analyze_briefly([bundle(folder, logs | configured | (files or {}))], jobs=1)
    diagnoses = [one["diagnosis"] for one in report["incidents"] if one["diagnosis"]]
    written = report["postmortem"]["incidents"]
    steps = "\n".join(
        [*(one["fix"] or "" for one in diagnoses), *(s for one in written for s in (*one["now"], *one["fix"]))]
    )
    placeholders = re.findall(r"<([a-z][a-z ]*)>(?!.*</\1>)", steps)  # an XML element has an end tag
    assert set(placeholders) == set(unfilled), steps
    return Told([(one["role"], one["text"]) for own in diagnoses for one in own["statements"]], steps)


def operate(second, task, result, *said, resource="shop", node="n2", lasts=5):
    """An operation, and what was logged two seconds after its begin."""
    return [
        line(second, f"{CONTROLLER}Requesting local execution of {task} operation for {resource} on {node}", node),
        *(line(second + 2, each, node) for each in said),
        line(second + lasts, f"{CONTROLLER}Result of {task} operation for {resource} on {node}: {result}", node),
    ]


def fail_monitor(second, result="Timed Out after 20s"):
    return line(second, f"{CONTROLLER}Result of monitor operation for shop on n2: {result}")


def ran(second, command, node="n2"):
    return line(second, f"sudo:      ops : PWD=/ ; USER=root ; COMMAND=/usr/sbin/{command}", node)


def start_corosync(second, node, address=None, members="1 2"):
    said = [
        "[MAIN  ] Corosync Cluster Engine 3.1.7 starting up",
        f"[TOTEM ] Configured link number 0: local addr: {address or f'192.0.2.{node[1]}'}, port=5415",
    ]
    return [*(line(second, f"corosync[87]:   {text}", node) for text in said), *form_ring(second + 1, node, members)]


def form_ring(second, node, members, change=""):
    said = [
        f"[TOTEM ] A new membership ({members[0]}.{second:x}) was formed. Members{change}",
        f"[QUORUM] Members[{len(members.split())}]: {members}",
    ]
    return [line(second, f"corosync[87]:   {text}", node) for text in said]


def write_corosync_conf(address="192.0.2.{}", count=2):
    nodes = "".join(
        f" node {{\n  name: n{n}\n  nodeid: {n}\n  ring0_addr: {address.format(n)}\n }}\n" for n in range(1, count + 1)
    )
    quorum = f"quorum {{\n provider: corosync_votequorum\n two_node: {int(count == 2)}\n}}\n"
    text = f"totem {{\n version: 2\n token: 3000\n}}\nnodelist {{\n{nodes}}}\n{quorum}"
    return {f"{node}/etc/corosync/corosync.conf": text for node in ("n1", "n2")}


def ask_for_fencing(second, node, target):
    return [
        line(second, f"{CONTROLLER}Node {target} state is now lost", node),
        line(second, f"{CONTROLLER}Requesting fencing (reboot) targeting node {target}", node),
        line(second, f"{FENCER}Client pacemaker-controld.117 wants to fence (reboot) {target} using any device", node),
    ]


def end_fencing(second, node, target, result="OK (complete)"):
    said = f"Operation 'reboot' targeting {target} by {node} for pacemaker-controld.117@{node}: {result}"
    return line(second, f"{FENCER}{said}", node)


def read_cib(resources, constraints=""):
    return parse_cib(cib(resources, constraints).encode())


def make_subject(names=(), **fields):
    """The failed operation of `shop` on n2, at second 100."""
    finding = Finding("n2", "", at=100.0, **{"resources": ("shop",), "operation": "monitor", **fields})
    programs = frozenset({"shop", "widgetd"} if finding.resources else ())
    return Subject(finding, 90.0, 90.0, 103.0, programs, frozenset({"shop", *names}), agent_name="widgetd")


def make_line(ts, message, program="widgetd"):
    return LogLine(ts=ts, node="n2", file="messages", program=program, pid=700, level="", message=message, proof=PROOF)


def make_activity(ts, subject, node="n2", kind="command", until=None):
    return Activity(ts, node, kind, "", subject, PROOF, until=until)


def make_run(node, since, until=None, ending=None, first_seen=None):
    return Run("front", "started", node, since, until, ending, None, None, first_seen or since)


def set_pool(second, value, *, is_new=False):
    attributes = (
        "/cib/configuration/resources/primitive[@id='shop']/instance_attributes[@id='shop-instance_attributes']"
    )
    added = f'++ {attributes}:  <nvpair id="shop-pool" name="pool" value="{value}"/>'
    said = [
        f"Diff: --- 0.{second - 1}.0 2",
        f"Diff: +++ 0.{second}.0 (null)",
        added if is_new else f"+  {attributes}/nvpair[@id='shop-pool']:  @value={value}",
        f"Completed cib_modify operation for section resources: OK (rc=0, origin=n1/cibadmin/2, version=0.{second}.0)",
    ]
    return [line(second, f"pacemaker-based[112]:  info: {text}", "n1") for text in said]


WORKED = *set_pool(50, "/srv/alpha", is_new=True), *operate(100, "start", "ok")


def systemd(second, *said):
    return [line(second, f"systemd[1]: {text}") for text in said]


def boot(second, *ready, lasts=60):
    """A boot that ends with these lines."""
    return systemd(second + lasts, *ready, f"Startup finished in {lasts}s.")


def shut_down(second, *said):
    stopping = line(second, "pacemakerd[90]:  notice: Shutting down Pacemaker")
    return [line(second, "systemd-logind[5]: System is rebooting."), stopping, *systemd(second, *said)]
