"""For work on the power the resources were disabled one by one; after the cold start the file system is not enabled again, and the database stays down."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("erp", ["erp-a", "erp-b"], timezone="Europe/Vienna")
TRUTH = Truth(
    question="We started the cluster again after the work on the power and enabled the database. Why does it not start?",
    cause="erp-data was disabled before the shutdown and never enabled again (target-role=Stopped). erp-db is ordered after it.",
    fix="Run `pcs resource enable erp-data`.",
    cause_texts=["disable erp-data", "erp-data is disabled", "erp-data was disabled", "erp-data has target-role"],
    fix_texts=["resource enable erp-data", "resource start erp-data", "erp-data --meta"],
    deciding_lines=["resource disable erp-data", "target-role"],
    false_texts=["was fenced", "erp-db failed", "erp-db is disabled"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "erp-data", "/srv/erp"),
        services.address("erp-ip", 50),
        services.postgres(cluster, "erp-db", "erp-data", "/srv/erp"),
        "colocation db-with-data inf: erp-db erp-data",
        "colocation ip-with-data inf: erp-ip erp-data",
        "order data-then-db Mandatory: erp-data erp-db",
        "order ip-then-db Mandatory: erp-ip erp-db",
    )
    cluster.watch("erp-db", 50, 5432)
    for resource in ("erp-db", "erp-ip", "erp-data"):
        first.sudo(f"pcs resource disable {resource} --wait=60")
    second.power_off()
    first.power_off()
    sleep(10)
    for node in cluster.nodes:
        node.power_on()
    for node in cluster.nodes:
        node.wait_until_joined()
    cluster.wait_until_idle(then_s=5)
    second.sudo("pcs resource enable erp-ip")
    second.sudo("pcs resource enable erp-db")
    sleep(25)
    cluster.collect("crmsh", second)
