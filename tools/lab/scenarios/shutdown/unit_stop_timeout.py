"""A drop-in for faster reboots gives pacemaker.service 15 s to stop, but the application needs 45 s; a plain reboot of the active node ends in fencing."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("erp", ["erp01", "erp02"], timezone="America/Chicago")
TRUTH = Truth(
    question="We rebooted erp01 in an orderly way. Why was it fenced?",
    cause="A drop-in sets TimeoutStopSec=15 for pacemaker.service. The stop of ledger takes 45 s, so systemd gave up on"
    " Pacemaker and stopped Corosync while the resource was still stopping, and erp02 fenced erp01.",
    fix="Remove /etc/systemd/system/pacemaker.service.d/override.conf on both nodes, or raise TimeoutStopSec, and reload systemd.",
    cause_texts=[
        "TimeoutStopSec",
        "override.conf",
        "pacemaker.service: State 'stop-sigterm' timed out",
        "systemd gave up",
        "systemd's stop timeout for Pacemaker",
    ],
    fix_texts=["TimeoutStopSec", "override.conf", "systemctl revert pacemaker"],
    deciding_lines=["TimeoutStopSec=15", "State 'stop-sigterm' timed out"],
    false_texts=["erp01 crashed", "network failed", "lost power"],
)


def run(cluster: Cluster) -> None:
    one, two = cluster.nodes
    for node in cluster.nodes:
        node.write("/etc/systemd/system/pacemaker.service.d/override.conf", "[Service]\nTimeoutStopSec=15\n")
        node.run("systemctl daemon-reload")
    agent = services.install_agent(cluster, "ledger", stop='ocf_log info "Closing the open batches"; sleep 45')
    cluster.configure(
        services.address("erp-ip", 50),
        f"primitive ledger {agent} {services.OPERATIONS}",
        services.haproxy(cluster, "erp-front"),
        "group erp erp-ip ledger erp-front",
        "location erp-home erp 50: erp01",
    )
    cluster.watch("erp-front", 50, 80)
    sleep(15)
    one.boot_s = 30
    one.reboot()
    cluster.wait_until_idle(then_s=10)
    cluster.collect("tar", two, also=["/etc/systemd/system"])
