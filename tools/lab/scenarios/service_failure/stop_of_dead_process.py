"""The site's agent fails its stop when the process is already gone; an operator kills the daemon, and instead of a restart the node is fenced."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("labels", ["wh-srv1", "wh-srv2"], suite="bookworm", timezone="Europe/Warsaw")
TRUTH = Truth(
    question="We killed the label server so that the cluster would restart it. Why was the whole node reset?",
    cause="The stop of ocf:site:labeld returns an error when kill finds no process. After the operator's kill, the"
    " recovery's stop therefore failed, and a failed stop is answered by fencing.",
    fix="Make the stop of /usr/lib/ocf/resource.d/site/labeld return 0 when the process is gone, on both nodes.",
    cause_texts=["No such process", "already stopped", "already gone", "idempotent"],
    fix_texts=["resource.d/site/labeld", "return 0", "exit 0", "OCF_SUCCESS"],
    deciding_lines=["No such process"],
    false_texts=["timed out", "network failure", "lost quorum"],
)
AGENT = """#!/bin/sh
pidfile=/run/labeld.pid
case "$1" in
meta-data)
    echo '<?xml version="1.0"?><resource-agent name="labeld" version="1.0"><version>1.1</version>
<longdesc lang="en">Label server</longdesc><shortdesc lang="en">Label server</shortdesc><parameters/>
<actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/>
<action name="monitor" timeout="20s" interval="10s"/><action name="meta-data" timeout="5s"/></actions></resource-agent>'
    ;;
start)
    setsid python3 -m http.server 9100 --directory /srv </dev/null >/dev/null 2>&1 &
    echo $! >$pidfile
    ;;
stop)
    [ -e $pidfile ] || exit 0
    kill "$(cat $pidfile)" || exit 1
    rm $pidfile
    ;;
monitor) [ -e $pidfile ] && [ -d "/proc/$(cat $pidfile)" ] || exit 7 ;;
esac
exit 0
"""
PATH = "/usr/lib/ocf/resource.d/site/labeld"


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    for node in cluster.nodes:
        node.write(PATH, AGENT, executable=True)
    cluster.configure(
        services.address("label-ip", 64),
        f"primitive label-server ocf:site:labeld {services.OPERATIONS}",
        "group labels label-ip label-server",
        "location labels-home labels 50: wh-srv1",
    )
    cluster.watch("label-server", 64, 9100)
    sleep(30)
    first.sudo(f"kill {first.run('cat /run/labeld.pid').strip()}")
    sleep(45)
    first.wait_until_joined()
    cluster.wait_until_idle(then_s=10)
    cluster.collect("tar", second, also=[PATH])
