"""The shared volume was never presented to the second node; the first one crashes."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("erp", ["dba", "dbb"], token_ms=10_000)
TRUTH = Truth(
    question="dba crashed and the database did not come up on dbb. Why?",
    cause=(
        "dba was fenced properly, but the volume /mnt/san/erp-fs does not exist on dbb (never presented there), so"
        " erp-fs cannot be mounted. Why dba crashed is not in the bundle."
    ),
    fix="Make the shared volume visible on dbb and clean erp-fs up.",
    cause_texts=[
        "/mnt/san/erp-fs does not exist",
        "special device",
        "device does not exist",
        "device is missing",
        "missing device",
    ],
    fix_texts=["/mnt/san", "shared storage", "shared disk", "shared volume", "device exists", "LUN"],
    deciding_lines=["special device /mnt/san/erp-fs does not exist"],
    false_texts=["dbb was fenced", "fencing failed", "could not be fenced"],
)


def run(cluster: Cluster) -> None:
    dba, dbb = cluster.nodes
    disk = services.filesystem(cluster, "erp-fs", "/srv/erp")
    database = services.postgres(cluster, "erp-db", "erp-fs", "/srv/erp")
    dbb.run("umount /mnt/san")
    cluster.configure(
        disk,
        database,
        services.address("erp-ip", 50),
        "group erp erp-fs erp-db erp-ip",
        "location erp-home erp 50: dba",
    )
    cluster.watch("erp-db", 50, 5432)
    sleep(20)
    dba.boot_s = None
    dba.cut_power()
    sleep(35)
    cluster.wait_until_idle(then_s=10)
    cluster.collect("crm_report", dbb)
