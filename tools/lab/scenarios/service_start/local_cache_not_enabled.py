"""An application needs a local Redis outside the cluster, which was started manually and is gone after a reboot."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("quotes", ["quote1", "quote2"])
TRUTH = Truth(
    question="After quote2 was rebooted, the application no longer starts there. Why?",
    cause="The application needs redis-server.service on its node. That unit is not enabled, so the boot did not start it.",
    fix="Enable and start redis-server.service on both nodes, and clean up quote-app.",
    cause_texts=["redis-server"],
    fix_texts=["enable --now redis-server", "enable redis-server"],
    deciding_lines=["Could not connect to Redis at 127.0.0.1:6379"],
    false_texts=["was fenced", "recorded no failure"],
)
START = 'said=$(redis-cli ping 2>&1) || { ocf_exit_reason "$said"; exit 1; }'


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    for node in cluster.nodes:
        node.run("systemctl start redis-server")
    agent = services.install_agent(cluster, "quotes", start=START)
    cluster.configure(f"primitive quote-app {agent} {services.OPERATIONS}", "location quote-home quote-app 50: quote1")
    second.boot_s = 5
    second.reboot()
    cluster.wait_until_idle(then_s=20)
    first.sudo("pcs node standby quote1")
    cluster.wait_until_idle(then_s=15)
    cluster.collect("tar", first)
