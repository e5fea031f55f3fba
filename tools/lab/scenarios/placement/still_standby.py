"""A node was never taken out of standby after its patching; when the active node crashes, nothing takes over. Decoys: a changed monitor interval and a failed reload."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("intranet", ["castor", "pollux"], suite="bullseye", timezone="Europe/London")
TRUTH = Truth(
    question="castor crashed. Why did pollux not take over the intranet?",
    cause="pollux was put in standby for patching and never brought back, so it may run nothing. The change of the"
    " monitor interval and the failed reload of Postfix are decoys.",
    fix="Run `pcs node unstandby pollux`, and switch castor on.",
    cause_texts=["pollux is in standby", "pollux was in standby", "node standby pollux", "still in standby"],
    fix_texts=["unstandby pollux", "node online pollux", "crm_standby"],
    deciding_lines=["node standby pollux"],
    false_texts=["fencing failed", "no quorum", "Apache failed"],
)


def run(cluster: Cluster) -> None:
    castor, pollux = cluster.nodes
    cluster.configure(
        services.address("intra-ip", 80),
        services.apache(cluster, "intra-httpd"),
        "group intra intra-ip intra-httpd",
        "location intra-home intra 50: castor",
    )
    cluster.watch("intra-httpd", 80, 80)
    pollux.sudo("pcs node standby pollux")
    cluster.wait_until_idle()
    pollux.reboot()
    sleep(25)
    castor.sudo("pcs resource update intra-ip op monitor interval=15s timeout=60s")
    pollux.sudo("systemctl reload postfix")
    sleep(15)
    castor.boot_s = None
    castor.cut_power()
    sleep(50)
    cluster.collect("sos", pollux)
