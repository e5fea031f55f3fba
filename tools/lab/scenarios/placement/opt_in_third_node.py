"""In an opt-in cluster no constraint allows the group on the third node; when the other two are in standby, it has nowhere to run. Decoys: a node attribute and a new failure-timeout."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("outbound", ["px1", "px2", "px3"], timezone="Europe/London")
TRUTH = Truth(
    question="We emptied px1 and px2 for work on their rack. Why did the proxy not go to px3?",
    cause="The cluster has symmetric-cluster=false, and location constraints allow the group egress on px1 and px2"
    " only. The node attribute and the failure-timeout are decoys.",
    fix="Add a location constraint for egress on px3, or set symmetric-cluster=true.",
    cause_texts=["symmetric-cluster", "opt-in", "no location constraint"],
    fix_texts=["prefers px3", "symmetric-cluster=true", "location constraint for px3"],
    deciding_lines=["symmetric-cluster"],
    false_texts=["no quorum", "failed to start", "cli-ban"],
)


def run(cluster: Cluster) -> None:
    px1, px2, px3 = cluster.nodes
    cluster.configure(
        "property symmetric-cluster=false",
        services.address("egress-ip", 50),
        services.haproxy(cluster, "egress-proxy", 3128),
        "group egress egress-ip egress-proxy",
        "location egress-px1 egress 60: px1",
        "location egress-px2 egress 30: px2",
        *(f"location pdu-{node.name} fence-pdu 0: {node.name}" for node in cluster.nodes),
    )
    cluster.watch("egress-proxy", 50, 3128)
    px3.sudo("pcs node attribute px3 rack=B7")
    px3.sudo("pcs resource meta egress-proxy failure-timeout=10min")
    sleep(15)
    px2.sudo("pcs node standby px2")
    cluster.wait_until_idle(then_s=10)
    px1.sudo("pcs node standby px1")
    cluster.wait_until_idle(then_s=30)
    cluster.collect("pcs", px3)
