"""stonith-watchdog-timeout is set on a cluster that has no SBD; Pacemaker shuts itself down on the nodes."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("sessions", ["cache-n1", "cache-n2"], suite="bullseye", timezone="America/Sao_Paulo")
TRUTH = Truth(
    question="Pacemaker has gone down by itself and does not stay up. Why?",
    cause="The operator set stonith-watchdog-timeout=10s, but SBD does not run; Pacemaker then exits for good.",
    fix="Remove stonith-watchdog-timeout (in the CIB file, as Pacemaker does not stay up), and start Pacemaker.",
    cause_texts=["stonith-watchdog-timeout", "SBD not active", "without SBD"],
    fix_texts=["stonith-watchdog-timeout=0", "stonith-watchdog-timeout --delete", "remove stonith-watchdog-timeout"],
    deciding_lines=["but SBD not active"],
    false_texts=["lost quorum", "network", "out of memory"],
)


def run(cluster: Cluster) -> None:
    n1, n2 = cluster.nodes
    cluster.configure(
        services.address("store-ip", 50),
        services.redis(cluster, "store-redis"),
        "group store store-ip store-redis",
        "location store-home store 50: cache-n1",
    )
    cluster.watch("store-redis", 50, 6379)
    sleep(20)
    n1.sudo("crm configure property stonith-watchdog-timeout=10s")
    sleep(50)
    n2.sudo("systemctl start pacemaker")
    sleep(45)
    cluster.collect("tar")
