"""A remote node has Pacemaker 3.0 before the cluster nodes do. Its crm_node sends a request that they do not know."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("plant", ["ctl1", "ctl2"], suite="bookworm", hosts=["line1"], suite_of={"line1": "trixie"})
TRUTH = Truth(
    question="crm_node --remove hangs on our remote node line1, and a cluster node logs errors each time. Why?",
    cause="line1 has Pacemaker 3.0.0, whose crm_node sends the request cib_commit_transact. The CIB manager of 2.1.5 on"
    " the cluster nodes does not know that request and does not answer.",
    fix="Upgrade the cluster nodes, or run the command on a cluster node.",
    cause_texts=["3.0.0 on line1"],
    fix_texts=["Upgrade Pacemaker on"],
    deciding_lines=["Operation cib_commit_transact is not valid"],
    false_texts=["expected during a rolling upgrade", "was fenced"],
)


def run(cluster: Cluster) -> None:
    (line1,) = cluster.hosts
    cluster.configure(services.remote_node(cluster, line1), services.address("plant-ip", 50))
    cluster.wait_until_idle(then_s=10)
    for _ in range(2):
        line1.sudo("timeout 15 crm_node --force --remove line0")
    line1.run("dpkg -l 'pacemaker*' > /installed-debs")
    cluster.collect("tar", also=["/installed-debs"])
