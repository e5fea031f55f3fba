"""Lines of planned work for the cluster of `shop.py`: changes of the CIB, shutdowns and startups."""

from tests.support.shop import controller, corosync

GROUP = "/cib/configuration/resources/group[@id='shop']"


def update(at, epoch, *edits, operation="cib_apply_diff"):
    texts = (
        f"Diff: --- 0.{epoch - 1}.3 2",
        f"Diff: +++ 0.{epoch}.0 (null)",
        *edits,
        f"Completed {operation} operation for section 'all': OK (rc=0, origin=n2/cibadmin/2, version=0.{epoch}.0)",
    )
    return [(at, "n2", f"pacemaker-based[60]:  info: {text}") for text in texts]


def add(name, agent="IPaddr2"):
    return f'++ {GROUP}:  <primitive id="{name}" class="ocf" provider="heartbeat" type="{agent}"/>'


def delete(name):
    return f"-- {GROUP}/primitive[@id='{name}']"


def shutdown(at, node):
    return [
        (at, node, "pacemakerd[50]:  notice: Shutting down Pacemaker"),
        (at + 8, node, "pacemakerd[50]:  notice: Shutdown complete"),
        corosync(at + 9, node, "[MAIN  ] Corosync Cluster Engine exiting normally"),
    ]


def start(at, node, release="2.1.5"):
    return [
        corosync(at, node, "[MAIN  ] Corosync Cluster Engine 3.1.7 starting up"),
        (at + 0.5, node, f"pacemakerd[50]:  notice: Starting Pacemaker {release}"),
        controller(at + 2, node, f"Node {node} state is now member"),
    ]


def calculate(at, number):
    text = f"Calculated transition {number}, saving inputs in /var/lib/pacemaker/pengine/pe-input-1.bz2"
    return at, "n2", f"pacemaker-schedulerd[64]:  notice: {text}"


def write_nodelist(*names):
    nodes = "".join(
        f" node {{\n  name: {name}\n  nodeid: {name[-1]}\n  ring0_addr: 10.0.0.{name[-1]}\n }}\n" for name in names
    )
    return f"totem {{\n version: 2\n}}\nnodelist {{\n{nodes}}}\n"
