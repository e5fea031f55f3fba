"""Healthy: Ansible raises HAProxy's limit of connections and reloads it, and root changes a timeout of the cluster and rotates logs."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("gateway", ["gw-1", "gw-2"], timezone="Asia/Singapore", site_seed=3)
TRUTH = Truth(
    kind="healthy",
    question="Several people worked on the nodes today, and syslog is full of errors. Is the cluster all right?",
    cause="Nothing of the cluster failed. Ansible changed haproxy.cfg and reloaded HAProxy, and root set a failure-timeout and"
    " rotated Apache's logs; the service ran throughout. The errors are those of a site job and of unrelated programs.",
    false_texts=["was fenced", "was down", "could not be started"],
)
RAISE_LIMIT = {"lineinfile": {"path": "/etc/haproxy/haproxy.cfg", "insertafter": "^global", "line": "\tmaxconn 400"}}
CHECK = {"command": "haproxy -c -f /etc/haproxy/haproxy.cfg"}
RELOAD = {"systemd": {"name": "haproxy", "state": "reloaded"}}


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    for node in cluster.nodes:
        node.write("/root/.bashrc", "HISTTIMEFORMAT='%F %T '\n", append=True)
    cluster.configure(
        services.address("gw-ip", 90),
        services.haproxy(cluster, "gw-haproxy"),
        "group front gw-ip gw-haproxy",
        "location front-home front 50: gw-1",
    )
    cluster.watch("gw-haproxy", 90, 80)
    sleep(25)
    cluster.run_playbook(RAISE_LIMIT, CHECK)
    cluster.run_playbook(RELOAD, on=[first])
    sleep(30)
    cluster.type_as_root(
        second,
        "crm_mon -1",
        "pcs resource meta gw-haproxy failure-timeout=15min",
        "logrotate --force /etc/logrotate.d/apache2",
    )
    cluster.wait_until_idle(then_s=60)
    cluster.collect("tar", also=["/etc/haproxy", "/etc/cron.d", "/root/.bash_history"])
