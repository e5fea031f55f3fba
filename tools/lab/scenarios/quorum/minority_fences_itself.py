"""With no-quorum-policy=fence, the last of three nodes loses quorum and is restarted."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("polls", ["poll1", "poll2", "poll3"])
TRUTH = Truth(
    question="poll1 and poll2 lost their power. Why did poll3 restart too?",
    cause="poll3 lost quorum, and no-quorum-policy=fence made it fence the nodes of its own partition.",
    fix="Start the other nodes. Use no-quorum-policy=stop if a node without quorum should keep running.",
    cause_texts=["was fenced because", "fenced itself", "lost quorum, so"],
    fix_texts=["poll1", "no-quorum-policy"],
    deciding_lines=["cluster does not have quorum"],
    false_texts=["recorded no failure"],
)


def run(cluster: Cluster) -> None:
    first, second, third = cluster.nodes
    cluster.configure(
        "property no-quorum-policy=fence",
        services.address("poll-ip", 50),
        services.nginx("poll-web"),
        "group poll poll-ip poll-web",
        "location poll-home poll 50: poll3",
    )
    cluster.watch("poll-web", 50, 80)
    for node in (first, second):
        node.boot_s = None
        node.cut_power()
    cluster.wait_until_down("poll-web")
    third.wait_until_joined()
    cluster.wait_until_idle(then_s=40, longest_s=20)
    cluster.collect("tar", third)
