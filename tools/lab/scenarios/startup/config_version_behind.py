"""corosync.conf was changed while one node was off; it boots with the older config_version and its Corosync exits."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("broker", ["mq01", "mq02"], timezone="America/Chicago")
TRUTH = Truth(
    question="mq02 was off for a memory upgrade. It is on again, but does not come back into the cluster. Why?",
    cause="While mq02 was off, corosync.conf was changed on mq01 (token, and config_version from 4 to 5). mq02 still has"
    " config_version 4, so its Corosync exits as soon as it meets mq01.",
    fix="Copy corosync.conf from mq01 to mq02, and start the cluster on mq02.",
    cause_texts=["config_version", "config version", "older corosync.conf"],
    fix_texts=[
        "pcs cluster sync",
        "copy corosync.conf",
        "copy /etc/corosync/corosync.conf",
        "scp /etc/corosync/corosync.conf",
        "crm cluster copy",
    ],
    deciding_lines=["is different than my config version", "config_version: 4"],
    false_texts=["authkey differs", "firewall blocks", "not enabled at boot"],
)
CONF = "/etc/corosync/corosync.conf"


def run(cluster: Cluster) -> None:
    mq01, mq02 = cluster.nodes
    for node in cluster.nodes:
        node.run(f"sed -i 's/^    version: 2/&\\n    config_version: 4/' {CONF}")
        node.write("/etc/mosquitto/conf.d/plant.conf", "listener 1883\nallow_anonymous true\n")
    mq01.run("corosync-cfgtool -R")
    cluster.configure(services.address("mqtt-ip", 60), services.unit("mqtt", "mosquitto"), "group g-mqtt mqtt-ip mqtt")
    cluster.watch("mqtt", 60, 1883)
    sleep(10)
    mq02.power_off()
    cluster.wait_until_idle(then_s=15)
    mq01.sudo(f"sed -i -e 's/token: 5000/token: 8000/' -e 's/config_version: 4/config_version: 5/' {CONF}")
    mq01.sudo("corosync-cfgtool -R")
    sleep(25)
    mq02.power_on()
    sleep(60)
    cluster.collect("tar", mq01)
