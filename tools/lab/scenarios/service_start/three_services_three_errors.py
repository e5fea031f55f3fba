"""Three services fail to start on the same node at the same time, each for its own reason."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("edge", ["edge1", "edge2"])
TRUTH = Truth(
    question="We put edge1 in standby mode, and none of the services started on edge2. What is wrong with edge2?",
    cause="There is no common cause. nginx.conf on edge2 has an unknown directive, HAProxy lacks its error page there,"
    " and the agent of edge-stats fails without giving a reason.",
    fix="Correct nginx.conf and restore /etc/haproxy/errors/503.http on edge2, and clean up the resources.",
    cause_texts=["worker_procs", "503.http"],
    fix_texts=["nginx.conf", "503.http"],
    deciding_lines=['unknown directive "worker_procs"', "503.http"],
    false_texts=["was fenced", "recorded no failure"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    agent = services.install_agent(cluster, "stats", start='[ "$(hostname)" = edge1 ] || { sleep 6; exit 1; }')
    cluster.configure(
        services.nginx("edge-web"),
        services.haproxy(cluster, "edge-proxy", 8080),
        f"primitive edge-stats {agent} {services.OPERATIONS}",
        "location edge-home { edge-web edge-proxy edge-stats } 50: edge1",
    )
    second.run("sed -i s/worker_processes/worker_procs/ /etc/nginx/nginx.conf; rm /etc/haproxy/errors/503.http")
    cluster.wait_until_idle(then_s=15)
    first.sudo("pcs node standby edge1")
    cluster.wait_until_idle(then_s=15)
    cluster.collect("tar", first)
