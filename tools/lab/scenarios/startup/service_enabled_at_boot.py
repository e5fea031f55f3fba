"""Ansible enables Redis at boot; when the passive node reboots, the cluster restarts Redis on the active one."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("queue", ["fila-a", "fila-b"], timezone="America/Sao_Paulo", site_seed=906)
TRUTH = Truth(
    question="We only rebooted the passive node fila-b. Why did the clients lose Redis on fila-a?",
    cause="Ansible enabled redis-server in systemd on both nodes. At its boot fila-b started Redis outside the cluster, the"
    " probe found queue-redis active on two nodes, and Pacemaker stopped it on both and started it again.",
    fix="Run `systemctl disable redis-server` on both nodes, and correct the playbook.",
    cause_texts=["enabled=True", "enabled at boot", "started at boot", "enabled in systemd", "starts at boot"],
    fix_texts=["disable redis-server", "disable --now redis-server"],
    deciding_lines=["enabled=True name=redis-server", "active on 2 nodes"],
    false_texts=["was fenced", "no quorum", "split brain"],
)
ENABLE = {
    "name": "Services survive a reboot",
    "systemd": {"name": "{{ item }}", "enabled": True},
    "loop": ["cron", "redis-server", "rsyslog"],
}


def run(cluster: Cluster) -> None:
    active, passive = cluster.nodes
    for node in cluster.nodes:  # the tree's alias redis.service makes the unit look enabled to Ansible
        node.run("rm /etc/systemd/system/redis.service; systemctl daemon-reload")
    cluster.configure(
        services.address("queue-ip", 46),
        services.redis(cluster, "queue-redis"),
        "group queue queue-ip queue-redis",
        "location queue-home queue 50: fila-a",
    )
    cluster.watch("queue-redis", 46, 6379)
    sleep(15)
    cluster.run_playbook(ENABLE, user="root")
    sleep(50)
    passive.reboot()
    cluster.wait_until_idle(then_s=25)
    cluster.collect("crm_report", active)
