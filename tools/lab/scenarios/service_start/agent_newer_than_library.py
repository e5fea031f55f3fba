"""An agent of Debian 13 is copied to a node of Debian 11; its shell library lacks a function, so the node gets no promotion score."""

from time import sleep

from tools.lab import Cluster, Setup, Truth
from tools.lab.trees import get_tree

SETUP = Setup("ledger", ["n1", "n2"], suite="bullseye")
TRUTH = Truth(
    question="Why is ledger not promoted on n2?",
    cause="The agent on n2 calls ocf_promotion_score, which the installed ocf-shellfuncs lack.",
    fix="Install the agent of that release again.",
    cause_texts=["newer than the installed ocf-shellfuncs"],
    fix_texts=["release"],
    deciding_lines=["ocf_promotion_score"],
    false_texts=["Correct the configuration"],
)
AGENT = "usr/lib/ocf/resource.d/heartbeat/Stateful"


def run(cluster: Cluster) -> None:
    """Needs the tree of trixie, which any scenario of that suite builds."""
    first, second = cluster.nodes
    cluster.configure(
        "primitive ledger ocf:heartbeat:Stateful op monitor interval=10 role=Master op monitor interval=11 role=Slave",
        "clone ledger-clone ledger meta promotable=true",
        "location ledger-home ledger-clone role=Master 50: n1",
    )
    second.sudo("crm node standby n2")
    cluster.wait_until_idle(then_s=5)
    second.write(f"/{AGENT}", (get_tree("trixie") / AGENT).read_text(), executable=True)
    second.sudo("crm node online n2")
    cluster.wait_until_idle(then_s=15)
    first.sudo("crm node standby n1")
    sleep(40)
    cluster.collect("crm_report", first)
