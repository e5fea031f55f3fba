"""Fencing was switched off for a test and left so; in a short network break both nodes run the service, and it is restarted afterwards."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("orders", ["mq-east", "mq-west"], suite="bookworm", timezone="America/New_York")
TRUTH = Truth(
    question="During a switch restart both nodes held the queue's address, and then the queue was restarted. Why?",
    cause="stonith-enabled=false was left set. When the nodes lost each other, neither fenced the other and both ran"
    " the group; at the merge the cluster stopped both and started one. Decoys: a log rotation and a changed"
    " recheck interval.",
    fix="Set stonith-enabled=true again.",
    cause_texts=["stonith-enabled=false", "fencing is disabled", "fencing is off", "fencing was switched off"],
    fix_texts=["stonith-enabled=true", "stonith-enabled -v true", "enable fencing"],
    deciding_lines=["stonith-enabled=false", "active on 2 nodes"],
    false_texts=["was fenced", "enabled at boot", "started by hand", "fencing failed"],
)


def run(cluster: Cluster) -> None:
    east, west = cluster.nodes
    cluster.configure(
        services.address("queue-ip", 50),
        services.redis(cluster, "queue-redis"),
        "group queue queue-ip queue-redis",
        "location queue-home queue 50: mq-east",
    )
    cluster.watch("queue-redis", 50, 6379)
    east.sudo("crm configure property stonith-enabled=false")
    sleep(35)
    west.sudo("crm configure property cluster-recheck-interval=5min")
    east.sudo("logrotate -f /etc/logrotate.d/apt")
    sleep(15)
    west.unplug()
    sleep(35)
    west.plug()
    sleep(20)
    cluster.wait_until_idle(then_s=15)
    cluster.collect("crmsh", east)
