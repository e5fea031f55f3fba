"""At a reboot, systemd stops a local Redis before the cluster's application has saved its data there."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("scores", ["score1", "score2"])
TRUTH = Truth(
    question="We rebooted score1, and it was fenced. Why?",
    cause="systemd stopped redis-server.service before Pacemaker had stopped score-app, whose stop needs Redis.",
    fix="Order Pacemaker after redis-server.service, so that systemd stops Redis last.",
    cause_texts=["redis-server"],
    fix_texts=["After=redis-server.service"],
    deciding_lines=["Could not connect to Redis at 127.0.0.1:6379"],
    false_texts=["recorded no failure", "lost its power"],
)
STOP = 'sleep 3; said=$(redis-cli set scores saved 2>&1) || { ocf_exit_reason "$said"; exit 1; }'


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    for node in cluster.nodes:
        node.run("systemctl enable --now redis-server")
    agent = services.install_agent(cluster, "scores", stop=STOP)
    cluster.configure(f"primitive score-app {agent} {services.OPERATIONS}", "location score-home score-app 50: score1")
    cluster.wait_until_idle(then_s=15)
    first.reboot()
    cluster.wait_until_idle(then_s=15)
    cluster.collect("tar", second)
