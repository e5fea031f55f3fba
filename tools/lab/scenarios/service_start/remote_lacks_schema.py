"""The CIB schema is upgraded while a remote node has Pacemaker 2.1, whose tools can then no longer read the CIB."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("depot", ["hub1", "hub2"], hosts=["edge1"], suite_of={"edge1": "bookworm"})
TRUTH = Truth(
    question="We restarted scanner on the remote node edge1, and it does not start any more. Nothing changed on edge1. Why?",
    cause="The CIB was upgraded to schema pacemaker-4.0 of Pacemaker 3.0.0. The agent calls crm_resource on edge1, whose"
    " Pacemaker 2.1.5 does not know that schema.",
    fix="Upgrade Pacemaker on edge1, and clean up scanner.",
    cause_texts=["schema pacemaker-4.0"],
    fix_texts=["Upgrade Pacemaker on edge1"],
    deciding_lines=["claiming schema pacemaker-4.0", "cibadmin --upgrade"],
    false_texts=["Find the error in the configuration", "was fenced"],
)


def run(cluster: Cluster) -> None:
    hub1, _ = cluster.nodes
    (edge1,) = cluster.hosts
    connection = services.remote_node(cluster, edge1)
    agent = services.install_agent(cluster, "scanner", start="crm_resource --resource depot-ip --locate || exit 1")
    cluster.configure(
        connection,
        services.address("depot-ip", 50),
        f"primitive scanner {agent} {services.OPERATIONS}",
        "location scanner-on-edge scanner rule -inf: #uname ne edge1",
        "location address-on-hubs depot-ip -inf: edge1",
    )
    cluster.wait_until_idle(then_s=10)
    hub1.sudo("cibadmin --upgrade --force")
    cluster.wait_until_idle(then_s=20)
    hub1.sudo("crm_resource --resource scanner --restart --timeout 30s")
    cluster.wait_until_idle(then_s=15)
    edge1.run("dpkg -l 'pacemaker*' > /installed-debs")
    cluster.collect("tar", hub1, also=["/installed-debs"])
