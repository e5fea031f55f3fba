"""shutdown-lock was left on after a patch night; when the active node is shut down for repair, its database stays locked to it and does not fail over."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("erp", ["erpdb1", "erpdb2"], suite="bookworm", timezone="Europe/London")
TRUTH = Truth(
    question="We shut erpdb1 down cleanly for a repair. Why did the database not move to erpdb2?",
    cause="The cluster property shutdown-lock=true, without a limit, keeps the resources of a cleanly shut down node"
    " locked to it, so the group stays stopped while erpdb1 is off.",
    fix="Set shutdown-lock=false, or lift the lock with `crm_resource --refresh --resource ... --node erpdb1`.",
    cause_texts=["shutdown-lock", "shutdown lock", "locked to erpdb1"],
    fix_texts=["shutdown-lock=false", "shutdown-lock=", "--node erpdb1", "node=erpdb1"],
    deciding_lines=["shutdown-lock"],
    false_texts=["erpdb1 was fenced", "erpdb1 crashed", "no quorum"],
)


def run(cluster: Cluster) -> None:
    db1, db2 = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "erp-fs", "/srv/erp"),
        services.postgres(cluster, "erp-pg", "erp-fs", "/srv/erp"),
        services.address("erp-ip", 51),
        "group erp erp-fs erp-pg erp-ip",
        "location erp-home erp 50: erpdb1",
    )
    cluster.watch("erp-pg", 51, 5432)
    db1.sudo("pcs property set shutdown-lock=true")
    sleep(5)
    db2.reboot()
    cluster.wait_until_idle(then_s=30)
    db1.power_off()
    sleep(50)
    cluster.collect("pcs", db2)
