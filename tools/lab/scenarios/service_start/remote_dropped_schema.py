"""A remote node has Pacemaker 3.0, whose tools no longer know the schema pacemaker-next that the cluster uses."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("yard", ["yd1", "yd2"], suite="bookworm", hosts=["gate1"], suite_of={"gate1": "trixie"})
TRUTH = Truth(
    question="Why does barrier not start on our new remote node gate1?",
    cause="The CIB has validate-with=pacemaker-next. The agent calls crm_resource on gate1, whose Pacemaker 3.0.0 no"
    " longer knows that schema.",
    fix="Install the Pacemaker version of the cluster nodes on gate1, or set the CIB to a numbered schema.",
    cause_texts=["does not know the CIB's schema"],
    fix_texts=["numbered schema"],
    deciding_lines=["Could not upgrade the current CIB XML"],
    false_texts=["too old", "was fenced"],
)


def run(cluster: Cluster) -> None:
    yd1, _ = cluster.nodes
    (gate1,) = cluster.hosts
    cluster.configure(
        services.remote_node(cluster, gate1),
        services.address("yard-ip", 50),
        "location address-on-members yard-ip -inf: gate1",
    )
    agent = services.install_agent(cluster, "barrier", start="crm_resource --resource yard-ip --locate || exit 1")
    cluster.configure(
        f"primitive barrier {agent} meta target-role=Stopped {services.OPERATIONS}",
        "location barrier-on-gate barrier rule -inf: #uname ne gate1",
    )
    yd1.run("""cibadmin --modify --xml-text '<cib validate-with="pacemaker-next"/>'""")
    cluster.wait_until_idle(then_s=10)
    yd1.sudo("crm_resource --resource barrier --meta --delete-parameter target-role")
    cluster.wait_until_idle(then_s=15)
    gate1.run("dpkg -l 'pacemaker*' > /installed-debs")
    cluster.collect("tar", yd1, also=["/installed-debs"])
