"""Stopping Corosync on the passive node took corosync-qdevice along, and only Pacemaker was started again; when the active node crashes, the other has no quorum."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("broker", ["mq-east", "mq-west"], suite="bookworm", hosts=["arbiter"], timezone="America/New_York")
TRUTH = Truth(
    question="mq-east crashed. We have a quorum device, so why did mq-west not take over?",
    cause="`systemctl stop corosync` on mq-west also stopped corosync-qdevice, and `systemctl start pacemaker` did not"
    " start it again. Without the device's vote mq-west had one vote of three, and no quorum.",
    fix="Start corosync-qdevice on mq-west.",
    cause_texts=["corosync-qdevice was stopped", "corosync-qdevice is not running", "qdevice was not started"],
    fix_texts=["start corosync-qdevice", "enable --now corosync-qdevice", "restart corosync-qdevice"],
    deciding_lines=["Stopped corosync-qdevice"],
    false_texts=["two_node", "qnetd is down", "fencing failed"],
)
DEVICE = r"device {\n        model: net\n        votes: 1\n        net {\n            host: arbiter\n"
DEVICE += r"            algorithm: ffsplit\n            tls: off\n        }\n    }"


def run(cluster: Cluster) -> None:
    east, west = cluster.nodes
    (arbiter,) = cluster.hosts
    arbiter.write("/etc/default/corosync-qnetd", 'COROSYNC_QNETD_OPTIONS="-s off"\n')
    arbiter.run("systemctl enable --now corosync-qnetd")
    for node in cluster.nodes:
        node.run(f"sed -i 's/two_node: 1/{DEVICE}/' /etc/corosync/corosync.conf; systemctl stop corosync")
        node.write("/etc/mosquitto/conf.d/site.conf", "listener 1883\nallow_anonymous true\n")
    for node in cluster.nodes:
        node.run("systemctl enable corosync-qdevice; systemctl start corosync-qdevice pacemaker")
    east.wait_until_joined()
    west.wait_until_joined()
    cluster.configure(
        services.address("mqtt-ip", 50),
        services.unit("mqtt", "mosquitto"),
        "group messaging mqtt-ip mqtt",
        "location messaging-home messaging 50: mq-east",
    )
    cluster.watch("mqtt", 50, 1883)
    sleep(10)
    west.sudo("systemctl stop corosync")
    sleep(15)
    west.sudo("systemctl start pacemaker")
    west.wait_until_joined()
    sleep(20)
    east.cut_power()
    sleep(50)
    cluster.collect("tar", west)
