"""The host of the active node's VM fails; the node's logs just end."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("docs", ["dms1", "dms2", "dms3"], token_ms=10_000)
TRUTH = Truth(
    question=(
        "dms2 was fenced and the document server was away for 25 s. Someone had just restarted cron there. What"
        " happened?"
    ),
    cause=(
        "The bundle does not show why. dms2's logs end without a shutdown or an error; the others lost it, fenced"
        " it and started the group on dms3. In truth the host of its VM failed. The cron restart, the usage report"
        " and the pcs query are unrelated."
    ),
    fix="Look at the hypervisor, the management board, the console or a crash dump.",
    kind="hidden cause",
    cause_texts=[
        "logs end",
        "log ends",
        "stopped logging",
        "went silent",
        "fell silent",
        "do not show why",
        "does not show why",
        "crash",
        "power",
    ],
    fix_texts=["hypervisor", "console", "kdump", "crash dump", "kernel log", "BMC", "hardware", "journalctl -k"],
    deciding_lines=[
        "A processor failed, forming new configuration",
        "dms2 will be fenced: peer is no longer part of the cluster",
    ],
    false_texts=[
        "caused by systemctl restart cron",
        "because cron",
        "caused by usage-report",
        "dms2 was shut down cleanly",
        "dms2 kept running",
    ],
)


def run(cluster: Cluster) -> None:
    dms1, dms2, _ = cluster.nodes
    dms2.boot_s = 25  # not back before its fencing is confirmed
    for node in cluster.nodes:
        node.run("sed -i '1i $ActionFileDefaultTemplate RSYSLOG_TraditionalFileFormat' /etc/rsyslog.conf")
        node.run("systemctl restart rsyslog")
    cluster.configure(
        services.filesystem(cluster, "docs-fs", "/srv/docs"),
        services.address("docs-ip", 50),
        services.apache(cluster, "docs-httpd"),
        "group docs docs-fs docs-ip docs-httpd",
        "location docs-home docs 50: dms2",
    )
    cluster.watch("docs-httpd", 50, 80)
    sleep(30)
    dms2.run("systemd-run --unit=usage-report --description='Disk usage report' du -s /var/log")  # a decoy
    sleep(3)
    dms2.sudo("systemctl restart cron")  # a decoy
    dms1.sudo("pcs constraint config")  # a decoy
    sleep(3)
    dms2.cut_power()  # it boots when it has been fenced
    dms2.wait_until_joined(150)
    cluster.wait_until_idle(then_s=15)
    cluster.collect("tar")
