"""The bundle lacks one rotation of the logs of a node. In that period, the service was killed and Pacemaker was restarted."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("minutes", ["min1", "min2"])
TRUTH = Truth(
    question="The web server was briefly down on min2. Why?",
    cause="nginx was killed on min2, but the rotated logs of min2 from that period are not in the bundle.",
    fix="Collect the missing rotated logs of min2.",
    kind="hidden cause",
    cause_texts=["logs of `min2`"],
    fix_texts=["min2"],
    deciding_lines=["Unexpected result (Not running)"],
    false_texts=["was fenced", "recorded no failure", "crashed"],
)
LOGS = "/var/log/syslog /var/log/auth.log /var/log/pacemaker/pacemaker.log /var/log/corosync/corosync.log"


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    if "min2" in first.run("crmadmin --dc_lookup"):  # the complete logs must be those of the DC
        second.run("systemctl restart pacemaker")
        second.wait_until_joined()
    cluster.configure(
        services.address("min-ip", 50),
        services.nginx("min-web"),
        "group min min-ip min-web",
        "location min-home min 200: min2",
    )
    cluster.watch("min-web", 50, 80)
    second.run(f"for log in {LOGS}; do cp $log $log.2; : > $log; done")
    sleep(90)
    second.sudo("pkill -9 nginx")
    sleep(60)
    second.sudo("systemctl restart pacemaker")
    second.wait_until_joined()
    cluster.wait_until_idle(then_s=90)
    second.run(f"for log in {LOGS} /var/log/nginx/error.log; do : > $log; done")
    second.sudo("pcs node attribute min2 rack=b4")
    cluster.wait_until_idle(then_s=20)
    cluster.collect("tar", first)
