"""The fence agent is installed on the first node only; when that node crashes, the other cannot fence it. Decoys: an sshd restart and a new failure-timeout."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("ledger", ["fin-db1", "fin-db2"], suite="bullseye", timezone="Asia/Singapore")
TRUTH = Truth(
    question="fin-db1 crashed. Why has fin-db2 not started the database?",
    cause="/usr/sbin/fence_pdu is not installed on fin-db2, so it cannot fence fin-db1 and takes nothing over."
    " The sshd restart and the new failure-timeout are decoys.",
    fix="Make sure that fin-db1 is off and confirm its fencing; install fence_pdu on fin-db2 and clean up fence-pdu.",
    cause_texts=["/usr/sbin/fence_pdu", "not installed", "No such agent", "Unknown fence agent", "agent is missing"],
    fix_texts=["install fence_pdu", "/usr/sbin/fence_pdu", "install the fence agent", "fence-agents"],
    deciding_lines=["Unknown fence agent: fence_pdu", "No such agent"],
    false_texts=["wrong password", "lost quorum", "PDU is unreachable"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "ledger-fs", "/srv/ledger"),
        services.postgres(cluster, "ledger-pg", "ledger-fs", "/srv/ledger"),
        services.address("ledger-ip", 66),
        "group ledger ledger-fs ledger-pg ledger-ip",
        "location ledger-home ledger 50: fin-db1",
        "location fence-home fence-pdu 500: fin-db1",
    )
    cluster.watch("ledger-pg", 66, 5432)
    second.run("rm /usr/sbin/fence_pdu; systemctl restart pacemaker")
    second.wait_until_joined()
    cluster.wait_until_idle(then_s=15)
    second.sudo("systemctl restart ssh")
    first.sudo("pcs resource meta ledger-pg failure-timeout=600")
    sleep(15)
    first.boot_s = None
    first.cut_power()
    sleep(60)
    cluster.collect("tar", second)
