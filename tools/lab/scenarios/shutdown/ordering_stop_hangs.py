"""A stop hangs without a word, because the local HAProxy is gone. Redis and nginx are gone too, and are not needed."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("metrics", ["col1", "col2"])
TRUTH = Truth(
    question="We rebooted col2. Why was it fenced?",
    cause="systemd stopped haproxy.service first, and the stop of ingest waited for it until its timeout.",
    fix="Order Pacemaker after haproxy.service.",
    kind="hidden cause",  # without a good shutdown to compare with, the three services are equal candidates
    cause_texts=["haproxy.service"],
    fix_texts=["After=haproxy.service", "before Pacemaker"],
    deciding_lines=["Stopped haproxy.service"],
    false_texts=["lost its power", "network partition"],
)


def run(cluster: Cluster) -> None:
    _, col2 = cluster.nodes
    services.haproxy(cluster, "unused", 9201)
    for node in cluster.nodes:
        node.run("systemctl enable --now haproxy redis-server nginx")
    stop = "sleep 2; until curl -sf -o /dev/null http://127.0.0.1:9201/; do sleep 1; done"
    agent = services.install_agent(cluster, "ingest", stop=stop)
    cluster.configure(
        services.address("metrics-ip", 50),
        f"primitive ingest {agent} op monitor interval=10s op stop timeout=30s",
        "group metrics metrics-ip ingest",
        "location metrics-home metrics 500: col2",
    )
    col2.reboot()
    cluster.wait_until_idle(then_s=10)
    cluster.collect()
