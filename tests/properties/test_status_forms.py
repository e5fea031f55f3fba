"""One state of a cluster gives the same findings as the text of crm_mon, as its XML and as a CIB.

The states are drawn by a seed, and the installed crm_mon prints them from a file.  PCMKLOG_SEED draws others.
"""

import os
import random
from dataclasses import dataclass, field

import pytest

from tests.rules.checks.cibs import cib, online, pairs, primitive
from tests.support.reports import analyze_briefly
from tests.support.scheduler import adapt_cib, print_status
from tests.support.selection import WANTS_ALL

pytestmark = [pytest.mark.slow, pytest.mark.needs("crm_mon"), pytest.mark.needs("cibadmin")]

SEED = int(os.environ.get("PCMKLOG_SEED", "1"))
AT = 1_772_000_000
NODES = ("ash", "birch", "cedar", "elm", "fir", "oak")
SERVICES = ("books", "mail", "portal", "queue", "wiki")
DONE, TIMED_OUT = 0, 2


@dataclass
class State:
    """A healthy cluster with a service, a second one, a promotable clone and a fence device; faults change it."""

    nodes: list
    service: str
    other: str
    draw: random.Random
    has_quorum: bool = True
    properties: dict = field(default_factory=dict)
    meta: dict = field(default_factory=dict)
    attributes: dict = field(default_factory=dict)
    configured: dict = field(default_factory=dict)
    histories: dict = field(default_factory=dict)
    lost: dict = field(default_factory=dict)

    def record(self, node, resource, operation, status=None, interval=0, took_ms=40):
        """Add the result of an operation to the history of a node; one with a `status` has failed."""
        entries = self.histories.setdefault(node, {}).setdefault(resource, [])
        call, rc, status = len(entries) + 10, int(status is not None), status or DONE
        name = "last_failure_0" if rc else f"{operation}_{interval}"
        key = f"{call}:1:0:00000000-0000-0000-0000-000000000000"
        entries.append(
            f'\n<lrm_rsc_op id="{resource}_{name}" rc-code="{rc}" '
            f'operation_key="{resource}_{operation}_{interval}" operation="{operation}" call-id="{call}" '
            f'op-status="{status}" interval="{interval}" transition-key="{key}" transition-magic="{status}:{rc};{key}" '
            f'on_node="{node}" last-rc-change="{AT + call}" exec-time="{took_ms}" queue-time="0"/>'
        )

    def count_failures(self, node, resource, count, operation="monitor_10000"):
        """Set a fail count."""
        own = self.attributes.setdefault(node, {})
        own |= {f"fail-count-{resource}#{operation}": count, f"last-failure-{resource}#{operation}": AT + 600}

    def write_cib(self):
        """Return the CIB with its status."""
        plain = (primitive(name, meta=self.meta.get(name)) for name in (self.service, self.other))
        options = pairs("meta_attributes", "db-clone", {"promotable": "true", **self.meta.get("db", {})})
        clone = f'<clone id="db-clone">{options}{primitive("db", "ocf:pacemaker:Stateful")}</clone>'
        properties = {"dc-version": "2.1.5-a3f44794f94", "cluster-infrastructure": "corosync", **self.properties}
        text = cib(
            f"{primitive('pdu', 'stonith:fence_apc')}{''.join(plain)}{clone}",
            properties=properties,
            nodes=" ".join(self.nodes),
            status="".join(map(self._write_node, self.nodes)),
            top=f'dc-uuid="{self.nodes[0]}" validate-with="pacemaker-3.9"',
        )
        for node, values in self.configured.items():
            own = pairs("instance_attributes", f"nodes-{node}", values)
            text = text.replace(f'uname="{node}"/>', f'uname="{node}">{own}</node>')
        return text.replace('have-quorum="1"', f'have-quorum="{self.has_quorum:d}"')

    def _write_node(self, node):
        agents = {"pdu": 'class="stonith" type="fence_apc"', "db": 'class="ocf" provider="pacemaker" type="Stateful"'}
        plain = 'class="ocf" provider="heartbeat" type="Dummy"'
        if self.lost.get(node) == "down":  # whichever other fault was drawn, Pacemaker has erased these
            self.histories.pop(node, None)
            self.attributes.pop(node, None)
        histories = "".join(
            f'<lrm_resource id="{name}" {agents.get(name, plain)}>{"".join(entries)}</lrm_resource>'
            for name, entries in self.histories.get(node, {}).items()
        )
        text = online(node, histories, **self.attributes.get(node, {}))
        for name in (name for name in self.attributes.get(node, {}) if "#" in name):  # an id cannot have that sign
            text = text.replace(f'id="status-{node}-{name}"', f'id="status-{node}-{name.replace("#", ".")}"')
        if node not in self.lost:
            return text
        gone = f'in_ccm="false" crmd="offline" join="down" expected="{self.lost[node]}"'
        return text.replace('in_ccm="true" crmd="online" join="member" expected="member"', gone)


def draw_state(draw):
    state = State(draw.sample(NODES, draw.randint(3, 4)), *draw.sample(SERVICES, 2), draw)
    first, second = state.nodes[:2]
    for node, resource in ((first, "pdu"), (first, state.service), (second, state.other)):
        state.record(node, resource, "start")
    for node in state.nodes:
        state.record(node, "db", "promote" if node == first else "start")
        state.attributes[node] = {"master-db": 10 if node == first else 5}
    return state


def do_nothing(_state):
    pass


def lose_quorum(state):
    state.has_quorum = False


def bar_node(state):
    threshold = state.draw.randint(1, 5)
    state.meta[state.service] = {"migration-threshold": threshold}
    state.count_failures(state.nodes[-1], state.service, state.draw.choice([threshold, "INFINITY"]))
    state.record(state.nodes[-1], state.service, "stop")


def bar_secondary(state):
    state.count_failures(state.nodes[1], "db", "INFINITY")


def fail_below_threshold(state):
    state.meta[state.other] = {"migration-threshold": state.draw.randint(3, 9)}
    state.count_failures(state.nodes[1], state.other, 2)


def fail_without_threshold(state):
    state.meta[state.other] = {"migration-threshold": 0}
    state.count_failures(state.nodes[1], state.other, 4)


def maintain_cluster(state):
    state.properties["maintenance-mode"] = "true"


def maintain_node(state):
    state.configured[state.nodes[1]] = {"maintenance": "true"}


def unmanage_service(state):
    state.meta[state.service] = state.draw.choice([{"is-managed": "false"}, {"maintenance": "true"}])


def unmanage_clone(state):
    state.meta["db"] = {"is-managed": "false"}


def put_in_standby(state):
    state.configured[state.nodes[-1]] = {"standby": "on"}
    state.record(state.nodes[-1], "db", "stop")


def shut_down_node(state):
    state.lost[state.nodes[-1]] = "down"


def lose_node(state):
    state.lost[state.nodes[-1]] = "member"


def stop_service(state):
    state.record(state.nodes[0], state.service, "stop")


def disable_service(state):
    state.meta[state.service] = {"target-role": "Stopped"}
    stop_service(state)


def demote_primary(state):
    state.record(state.nodes[0], "db", "demote")


def time_out_start(state):
    node = state.nodes[-1]
    state.record(node, state.service, "start", TIMED_OUT, took_ms=state.draw.randint(20, 400) * 1000 + 3)
    state.record(node, state.service, "stop")
    state.count_failures(node, state.service, "INFINITY", "start_0")


def fail_monitor(state):
    state.record(state.nodes[1], state.other, "monitor", DONE, interval=10000)
    state.count_failures(state.nodes[1], state.other, 1)


# Each fault with the code that it must give.
FAULTS = {
    lose_quorum: "QRM501", bar_node: "RSC805", bar_secondary: "RSC805", fail_below_threshold: "RSC803",
    fail_without_threshold: "RSC803", maintain_cluster: "MEM414", maintain_node: "MEM414", unmanage_service: "MEM414",
    unmanage_clone: "MEM414", put_in_standby: "MEM414", shut_down_node: "MEM414", lose_node: "MEM407",
    stop_service: "RSC810", demote_primary: "RSC810", time_out_start: "RSC804", fail_monitor: "RSC803",
}  # fmt: skip
NEVER_HEALTHY = (
    lose_quorum,
    bar_node,
    bar_secondary,
    maintain_cluster,
    maintain_node,
    unmanage_service,
    unmanage_clone,
)
HARMLESS = (do_nothing, disable_service)


def analyze_forms(folder, *changes):
    """Return the reports on the three forms of a state."""
    state = draw_state(random.Random(f"{SEED} {[change.__name__ for change in changes]}"))
    for change in changes:
        change(state)
    text = adapt_cib(state.write_cib())
    forms = {"status.txt": print_status(text), "status.xml": print_status(text, "--output-as=xml"), "cib.xml": text}
    for name, content in forms.items():
        (folder / name).write_text(content)
    return {name: analyze_briefly([folder / name], jobs=1) for name in forms}


def list_findings(report):
    """Return what was found, with the times of operations only: a CIB does not say when it was read."""
    return sorted(
        (one["code"], one["severity"], one["node"] or "", sorted(one["resources"]), one["operation"] and one["at"])
        for one in report["findings"]
        if not one["code"].startswith("LOG")
    )


def compare_forms(reports):
    found = {name: list_findings(report) for name, report in reports.items()}
    assert found["status.xml"] == found["status.txt"]
    assert found["cib.xml"] == found["status.txt"]
    assert {report["cluster"]["stack"] for report in reports.values()} == {"corosync"}
    return {code for code, *_ in found["status.txt"]}


@pytest.mark.parametrize("change", [*HARMLESS, *FAULTS], ids=lambda change: change.__name__)
def test_the_forms_of_a_state_give_the_same_findings(tmp_path, change):
    reports = analyze_forms(tmp_path, change)
    codes = compare_forms(reports)
    assert FAULTS[change] in codes if change in FAULTS else not codes
    if change in NEVER_HEALTHY:
        assert all(report["postmortem"]["mood"] != "healthy" for report in reports.values())


@pytest.mark.parametrize("number", range(30 if WANTS_ALL else 3))
def test_the_forms_agree_on_two_faults(tmp_path, number):
    compare_forms(analyze_forms(tmp_path, *random.Random(f"{SEED} {number}").sample([*FAULTS], 2)))
