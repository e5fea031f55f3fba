"""corosync-qnetd did not start again after a reboot of the quorum host; a plain reboot of the idle node then costs the quorum."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("session", ["cache-a", "cache-b"], suite="bookworm", hosts=["mgmt01"], timezone="Asia/Singapore")
TRUTH = Truth(
    question="We rebooted the idle node cache-b, and Redis stopped on cache-a. Why?",
    cause="The quorum device has given no vote since mgmt01 was rebooted: corosync-qnetd does not run there. With"
    " cache-b away, cache-a had one vote of three, lost quorum and stopped the group.",
    fix="Enable and start corosync-qnetd on mgmt01, and check the votes before the next reboot.",
    cause_texts=["qnetd", "quorum device", "qdevice"],
    fix_texts=["enable --now corosync-qnetd", "start corosync-qnetd", "corosync-qdevice-tool", "qdevice start"],
    deciding_lines=["Can't connect to qnetd host"],
    false_texts=["was fenced", "wait_for_all", "Redis crashed"],
)
DEVICE = r"device {\n model: net\n votes: 1\n net {\n host: mgmt01\n algorithm: ffsplit\n tls: off\n }\n }"


def run(cluster: Cluster) -> None:
    a, b = cluster.nodes
    (mgmt,) = cluster.hosts
    mgmt.write("/etc/default/corosync-qnetd", 'COROSYNC_QNETD_OPTIONS="-s off"\n')
    mgmt.run("systemctl start corosync-qnetd")
    for node in (b, a):
        node.run("systemctl stop pacemaker corosync")
    for node in cluster.nodes:
        node.run(f"sed -i 's/two_node: 1/{DEVICE}/' /etc/corosync/corosync.conf")
        node.run("systemctl enable corosync-qdevice; systemctl start corosync corosync-qdevice pacemaker")
    b.wait_until_joined()
    cluster.configure(
        services.address("session-ip", 70),
        services.redis(cluster, "session-redis"),
        "group sessions session-ip session-redis",
        "location sessions-home sessions 50: cache-a",
    )
    cluster.watch("session-redis", 70, 6379)
    sleep(10)
    mgmt.reboot(wait=False)
    sleep(45)
    b.reboot()
    cluster.wait_until_up("session-redis", 60)
    cluster.wait_until_idle(then_s=5)
    cluster.collect("crmsh", a)
