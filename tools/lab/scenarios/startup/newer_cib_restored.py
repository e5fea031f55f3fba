"""A CIB that was saved under Pacemaker 3.0 is restored on a node with 2.1, whose Pacemaker then cannot use it."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services
from tools.lab.setup import build_cib
from tools.lab.trees import get_tree

SETUP = Setup("archive", ["arc1", "arc2"], suite="bookworm")
TRUTH = Truth(
    question="Pacemaker does not stay up on arc2 since we restored its configuration. Why?",
    cause="The restored cib.xml comes from Pacemaker 3.0.0 and has schema pacemaker-4.0, which 2.1.5 does not know.",
    fix="Move the CIB files on arc2 away and start Pacemaker, so that arc2 gets the CIB of arc1.",
    cause_texts=["schema pacemaker-4.0"],
    fix_texts=["/var/lib/pacemaker/cib"],
    deciding_lines=["does not validate with pacemaker-4.0", "cp /var/backups/cib.xml"],
    false_texts=["Find the error in the configuration", "was fenced", "was downgraded"],
)
CIB = "/var/lib/pacemaker/cib/cib.xml"


def run(cluster: Cluster) -> None:
    """Needs the tree of trixie, which any scenario of that suite builds."""
    arc1, arc2 = cluster.nodes
    cluster.configure(services.address("archive-ip", 50), "location archive-home archive-ip 500: arc1")
    arc2.write("/var/backups/cib.xml", build_cib(get_tree("trixie"), SETUP.nodes))
    arc2.sudo("systemctl stop pacemaker")
    cluster.wait_until_idle(then_s=5)
    arc2.sudo(f"cp /var/backups/cib.xml {CIB}")
    arc2.sudo(f"rm {CIB}.sig")
    arc2.sudo("systemctl start pacemaker")
    sleep(40)
    cluster.collect("tar", arc1)
