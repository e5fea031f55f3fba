"""A mount that only an agent's code names goes before the stop of the resource. Another one is not needed."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("mail", ["mq1", "mq2"])
TRUTH = Truth(
    question="We rebooted mq2. Why was it fenced?",
    cause="systemd unmounted /srv/spool first, so the stop of relay could not write its checkpoint.",
    fix="Order Pacemaker after srv-spool.mount.",
    cause_texts=["srv-spool.mount", "/srv/spool"],
    fix_texts=["After=srv-spool.mount"],
    deciding_lines=["Unmounting srv-spool.mount", "/srv/spool/queue/checkpoint"],
    false_texts=["After=srv-scratch.mount"],
)


def run(cluster: Cluster) -> None:
    _, mq2 = cluster.nodes
    services.mount_at_boot(cluster, "/srv/spool")
    services.mount_at_boot(cluster, "/srv/scratch")
    for node in cluster.nodes:
        node.run("mkdir /srv/spool/queue; systemctl enable --now redis-server")
    stop = 'sleep 2; ocf_run cp "$state" /srv/spool/queue/checkpoint || exit 1'
    cluster.configure(
        services.address("mail-ip", 50),
        f"primitive relay {services.install_agent(cluster, 'relay', stop=stop)} {services.OPERATIONS}",
        "group mail mail-ip relay",
        "location mail-home mail 500: mq2",
    )
    mq2.reboot()
    cluster.wait_until_idle(then_s=10)
    cluster.collect()
