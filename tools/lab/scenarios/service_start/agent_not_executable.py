"""A new version of the site's own agent was installed without its execute bit on the passive node; at the next planned move start and stop fail there, and the node is fenced."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("catalog", ["lx4711", "lx4712"], timezone="Europe/Berlin")
TRUTH = Truth(
    question="We moved the catalog to lx4712, and that node was fenced. Why?",
    cause="`install -m 644` left the agent /usr/lib/ocf/resource.d/acme/catalog on lx4712 without its execute bit, so it"
    " cannot be run there. At the move its start and stop fail, and lx4712 is fenced.",
    fix="chmod 755 /usr/lib/ocf/resource.d/acme/catalog on lx4712, bring the node back, and clean up the resource.",
    cause_texts=["not executable", "execute bit", "install -m 644", "execute permission", "cannot be executed"],
    fix_texts=["chmod 755", "chmod +x", "chmod a+x", "chmod 0755", "make it executable"],
    deciding_lines=["install -m 644", "Permission denied"],
    false_texts=["timed out", "no quorum", "the agent is missing"],
)
PATH = "/usr/lib/ocf/resource.d/acme/catalog"
AGENT = """#!/bin/sh
PIDFILE=/run/catalog/catalog.pid
is_running() { [ -s $PIDFILE ] && kill -0 "$(cat $PIDFILE)" 2>/dev/null; }
case "$1" in
start)
    is_running && exit 0
    install -d -o memcache /run/catalog
    memcached -d -u memcache -m 16 -p 11211 -P $PIDFILE && sleep 1 && is_running ;;
stop)
    is_running && kill "$(cat $PIDFILE)"
    while is_running; do sleep 1; done
    rm -f $PIDFILE ;;
monitor) is_running || exit 7 ;;
meta-data) cat <<XML
<?xml version="1.0"?>
<resource-agent name="catalog" version="1.0"><version>1.0</version>
<longdesc lang="en">The catalog cache</longdesc><shortdesc lang="en">Catalog</shortdesc><parameters/>
<actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/>
<action name="monitor" timeout="20s" interval="10s"/><action name="meta-data" timeout="5s"/></actions>
</resource-agent>
XML
    ;;
*) exit 3 ;;
esac
"""


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    for node in cluster.nodes:
        node.write(PATH, AGENT, executable=True)
        node.write("/var/tmp/catalog-1.1", AGENT.replace('version="1.0">', 'version="1.1">'))
    cluster.configure(
        services.address("catalog-ip", 56),
        f"primitive catalog-app ocf:acme:catalog {services.OPERATIONS}",
        "group catalog catalog-ip catalog-app",
        "location catalog-home catalog 50: lx4711",
    )
    cluster.watch("catalog-app", 56, 11211)
    first.sudo(f"cp /var/tmp/catalog-1.1 {PATH}")
    second.sudo(f"install -m 644 /var/tmp/catalog-1.1 {PATH}")
    sleep(45)
    second.boot_s = None  # it does not come back when it is fenced
    first.sudo("crm resource move catalog lx4712")
    sleep(50)
    cluster.collect("tar", first, also=["/usr/lib/ocf/resource.d/acme"])
