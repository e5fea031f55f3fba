"""A parameter names the socket of a local Redis that nothing orders. One boot has it in time, and the next does not."""

from tools.lab import Cluster, Setup, Truth, services

SOCKET = "/run/redis/redis-server.sock"
SETUP = Setup("jobs", ["w1", "w2"])
TRUTH = Truth(
    question="Why did the worker not come back to w2 after its second reboot?",
    cause="Pacemaker started worker before the local redis-server.service was ready.",
    fix="Order Pacemaker after redis-server.service. `check` says so of the bundle jobs-before.",
    cause_texts=["redis-server"],
    fix_texts=["After=redis-server.service"],
    deciding_lines=["Started redis-server.service", SOCKET],
    false_texts=["was fenced", "not installed"],
)


def run(cluster: Cluster) -> None:
    _, w2 = cluster.nodes
    for node in cluster.nodes:
        node.write("/etc/redis/redis.conf", f"unixsocket {SOCKET}\n", append=True)
        node.run("systemctl enable --now redis-server")
    start = 'ocf_run redis-cli -s "$OCF_RESKEY_socket" ping || exit 1'
    agent = services.install_agent(cluster, "worker", start=start, parameter="socket")
    cluster.configure(
        f"primitive worker {agent} params socket={SOCKET} {services.OPERATIONS}",
        "location worker-home worker 500: w2",
    )
    w2.reboot()
    cluster.wait_until_idle(then_s=5)
    cluster.collect_before()
    services.delay_start(w2, "redis-server", 30)
    w2.reboot()
    cluster.wait_until_idle(then_s=30)
    cluster.collect()
