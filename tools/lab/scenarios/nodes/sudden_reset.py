"""The active node resets without a word in its logs, some time after harmless work on it; the cluster recovers."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("cache", ["tky-kv01", "tky-kv02", "tky-kv03"], timezone="Asia/Tokyo", links=2, site_seed=1008)
TRUTH = Truth(
    kind="hidden cause",
    question="tky-kv01 rebooted unexpectedly. Did the cluster do that, or our work on it? We need the root cause.",
    cause="tky-kv01 was reset by its hardware. Its logs end without a warning, before the others missed it; the fencing came"
    " afterwards, and Redis moved. The bundle cannot show why it died. Root's change of vm.swappiness in a file was harmless.",
    fix="Look at the event log of the BMC or the hypervisor, and for a crash dump.",
    cause_texts=["abruptly", "without a shutdown", "without warning", "crash", "power"],
    fix_texts=["BMC", "hypervisor", "kdump", "crash dump"],
    false_texts=["fencing failed", "was not scheduled", "rebooted by the operator", "out of memory"],
)


def run(cluster: Cluster) -> None:
    first, second, _ = cluster.nodes
    cluster.configure(
        services.address("kv-addr", 68),
        services.redis(cluster, "kv-redis"),
        "group kv kv-addr kv-redis",
        "location kv-home kv 50: tky-kv01",
    )
    cluster.watch("kv-redis", 68, 6379)
    sleep(20)
    cluster.type_as_root(first, "free -m", "echo 'vm.swappiness = 10' > /etc/sysctl.d/60-swap.conf")
    first.sudo("redis-cli info memory")
    sleep(25)
    first.boot_s = 30
    first.reset("is reset by its hardware")
    sleep(55)
    first.wait_until_joined()
    cluster.wait_until_idle(then_s=15)
    cluster.collect("crmsh", second)
