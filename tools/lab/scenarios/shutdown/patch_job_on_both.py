"""A patch job from cron restarts Corosync on both nodes in the same minute; the whole cluster stops and starts."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("gateway", ["gw01", "gw02"], timezone="Asia/Singapore")
TRUTH = Truth(
    question="The gateway was away for a while although nobody was logged in. Why did the other node not take over?",
    cause="/etc/cron.d/site-maintenance runs /usr/local/sbin/site-maintenance on both nodes in the same minute. It restarts"
    " corosync.service, and Pacemaker with it, so both nodes stopped their cluster stack at once.",
    fix="Take corosync out of the job's restarts, or run the job on the nodes at different times.",
    cause_texts=["site-maintenance", "cron job restarted", "restarted by cron"],
    fix_texts=["site-maintenance", "different times", "stagger"],
    deciding_lines=["CMD (/usr/local/sbin/site-maintenance)", "restarting corosync.service"],
    false_texts=["was fenced", "crashed", "an operator stopped"],
)
JOB = """#!/bin/sh
# Restart the services that use updated libraries.
for unit in ssh corosync; do
    logger -t site-maintenance "restarting $unit.service"
    systemctl restart $unit.service
done
"""


def run(cluster: Cluster) -> None:
    first, _ = cluster.nodes
    cluster.configure(services.address("gw-ip", 50), services.haproxy(cluster, "gw-proxy"), "group gw gw-ip gw-proxy")
    cluster.watch("gw-proxy", 50, 80)
    when = first.run("date -d '+75 seconds' '+%-M %-H'").strip()
    for node in cluster.nodes:
        node.write("/usr/local/sbin/site-maintenance", JOB, executable=True)
        node.write("/etc/cron.d/site-maintenance", f"{when} * * * root /usr/local/sbin/site-maintenance\n")
    cluster.wait_until_down("gw-proxy", 90)
    sleep(15)
    cluster.wait_until_up("gw-proxy", 90)
    cluster.wait_until_idle(then_s=15)
    cluster.collect("tar", first, also=["/etc/cron.d", "/usr/local/sbin"])
