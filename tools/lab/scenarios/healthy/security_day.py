"""Healthy: the PDU's password is changed together with the fence device's, a read-only ACL role is added, and the group gets a tag and a description."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("tickets", ["sd-1", "sd-2"], timezone="America/Toronto")
TRUTH = Truth(
    kind="healthy",
    question="We did the work that the audit asked for. Is the cluster all right?",
    cause="Nothing failed. The fence password was changed on both sides, ACLs and a tag were added; the service ran throughout.",
    false_texts=["fencing failed", "was fenced", "was down"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    cluster.configure(
        services.address("desk-ip", 70), services.apache(cluster, "desk-web"), "group desk desk-ip desk-web"
    )
    cluster.watch("desk-web", 70, 80)
    first.sudo("pcs config backup /root/before-audit")
    first.sudo("pcs stonith update fence-pdu password=lab-only-2")
    cluster.power_switch.set_password("lab-only-2")
    cluster.wait_until_idle(then_s=5)
    second.sudo("stonith_admin --query fence-pdu")
    for node in cluster.nodes:
        node.sudo("useradd --system --groups haclient auditor")
    first.sudo("pcs acl role create viewer read xpath /cib")
    first.sudo("pcs acl user create auditor viewer")
    first.sudo("pcs acl enable")
    first.sudo("pcs tag create customer-facing desk")
    first.sudo("crm_resource --resource desk --set-parameter description --element --parameter-value Helpdesk")
    second.sudo("crm_verify --live-check")
    sleep(25)
    cluster.collect("crm_report", first)
