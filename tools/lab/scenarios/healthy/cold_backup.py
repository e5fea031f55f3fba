"""Healthy: the database is disabled for a cold backup and enabled again, its timeouts are raised, and a read-only role is added."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("hr", ["hrdb1", "hrdb2"], suite="bookworm", timezone="America/Sao_Paulo")
TRUTH = Truth(
    kind="healthy",
    question="Did anything go wrong in last night's maintenance window?",
    cause="No. The database was stopped through the cluster for a cold backup and started again; the rest were"
    " changes of configuration without effect on the service.",
    false_texts=["crashed", "was fenced", "failed to start"],
)


def run(cluster: Cluster) -> None:
    hrdb1, hrdb2 = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "hr-fs", "/srv/hr"),
        services.mariadb(cluster, "hr-db", "hr-fs", "/srv/hr"),
        services.address("hr-ip", 50),
        "group hr hr-fs hr-db hr-ip",
        "location hr-home hr 50: hrdb1",
    )
    cluster.watch("hr-db", 50, 3306)
    sleep(15)
    hrdb1.sudo("pcs resource disable hr-db --wait=90")
    hrdb1.sudo("tar -cf /var/backups/hr.tar -C /srv/hr data/mysql")
    sleep(15)
    hrdb1.sudo("pcs resource enable hr-db --wait=90")
    hrdb2.sudo("pcs resource update hr-db op stop timeout=180s")
    hrdb2.sudo("pcs resource update hr-fs op monitor interval=30s timeout=60s")
    hrdb2.sudo("pcs acl role create auditor read xpath /cib")
    hrdb2.sudo("pcs acl user create ops auditor")
    hrdb1.sudo("crm_verify --live-check")
    hrdb1.sudo("pcs status --full")
    cluster.wait_until_idle(then_s=25)
    cluster.collect("pcs", hrdb1)
