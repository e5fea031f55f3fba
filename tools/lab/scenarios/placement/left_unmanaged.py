"""A group was left unmanaged after work on it; when its node is shut down for repair, it is not started on the other."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("cache", ["kestrel", "merlin"], suite="bullseye", timezone="Europe/London")
TRUTH = Truth(
    question="We shut kestrel down for a memory swap. Why did merlin not take over the sessions?",
    cause="`crm resource unmanage sessions` was never undone, so is-managed=false kept the cluster from moving the group.",
    fix="Run `crm resource manage sessions`.",
    cause_texts=["is-managed=false", "unmanage sessions", "unmanaged"],
    fix_texts=["resource manage", "is-managed=true", "--delete-parameter is-managed"],
    deciding_lines=["resource unmanage sessions", "is-managed"],
    false_texts=["no quorum", "kestrel crashed", "fencing failed"],
)


def run(cluster: Cluster) -> None:
    kestrel, merlin = cluster.nodes
    cluster.configure(
        services.address("sessions-ip", 60),
        services.redis(cluster, "sessions-redis"),
        "group sessions sessions-ip sessions-redis",
        "location sessions-home sessions 50: kestrel",
    )
    cluster.watch("sessions-redis", 60, 6379)
    kestrel.sudo("crm resource unmanage sessions")
    sleep(5)
    kestrel.sudo("redis-cli config set maxmemory 64mb")
    kestrel.sudo("redis-cli config rewrite")
    sleep(45)
    kestrel.power_off()
    sleep(45)
    cluster.collect("tar", merlin)
