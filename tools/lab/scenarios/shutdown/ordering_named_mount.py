"""A parameter lies on a mount that nothing orders. A reboot of the idle node goes well; one of the active node does not."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("spool", ["mq1", "mq2"])
TRUTH = Truth(
    question="We rebooted mq1. Why was it fenced?",
    cause="systemd unmounted /srv/spool while Pacemaker was stopping relay, which writes its checkpoint there.",
    fix="Order Pacemaker after srv-spool.mount. `check` says so of the bundle spool-before.",
    cause_texts=["srv-spool.mount", "/srv/spool"],
    fix_texts=["After=srv-spool.mount"],
    deciding_lines=["Unmounting srv-spool.mount", "/srv/spool/queue/checkpoint"],
    false_texts=["disk is full", "lost its power"],
)


def run(cluster: Cluster) -> None:
    mq1, mq2 = cluster.nodes
    services.mount_at_boot(cluster, "/srv/spool")
    stop = 'sleep 2; ocf_run cp "$state" "$OCF_RESKEY_queue/checkpoint" || exit 1'
    agent = services.install_agent(cluster, "relay", stop=stop, parameter="queue")
    for node in cluster.nodes:
        node.run("mkdir /srv/spool/queue")
    cluster.configure(
        services.address("mail-ip", 50),
        f"primitive relay {agent} params queue=/srv/spool/queue {services.OPERATIONS}",
        "group mail mail-ip relay",
        "location mail-home mail 500: mq1",
    )
    mq2.reboot()
    cluster.wait_until_idle(then_s=5)
    cluster.collect_before()
    mq1.reboot()
    cluster.wait_until_idle(then_s=5)
    cluster.collect()
