"""HAProxy was changed to bind to the service address, but stands before that address in its group; at the next standby it starts on neither node. Decoys: a log rotation and an sshd restart."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("edge", ["lb01", "lb02"], suite="bullseye", timezone="Europe/Madrid")
TRUTH = Truth(
    question="We put lb01 in standby and the shop went offline. Why does HAProxy not start on lb02?",
    cause="haproxy.cfg now binds to 10.20.0.50:80, but the group front starts shop-proxy before shop-ip, so the address"
    " is not there yet. The reload had worked because it was up. The log rotation and the sshd restart are decoys.",
    fix="Put shop-ip before shop-proxy in the group (or bind to all addresses), and clean up.",
    cause_texts=["before shop-ip", "after shop-proxy", "order of the group", "before the address"],
    fix_texts=["--before shop-proxy", "--after shop-ip", "shop-ip shop-proxy", "ip_nonlocal_bind", "bind :80"],
    deciding_lines=["cannot bind socket", "10.20.0.50:80"],
    false_texts=["already in use", "syntax error", "no quorum"],
)


def run(cluster: Cluster) -> None:
    lb1, lb2 = cluster.nodes
    cluster.configure(
        services.haproxy(cluster, "shop-proxy"),
        services.address("shop-ip", 50),
        "group front shop-proxy shop-ip",
        "location front-home front 50: lb01",
    )
    cluster.watch("shop-proxy", 50, 80)
    for node in cluster.nodes:
        node.sudo("sed -i 's/bind :80/bind 10.20.0.50:80/' /etc/haproxy/haproxy.cfg")
    lb1.sudo("systemctl reload haproxy")
    sleep(30)
    lb2.sudo("logrotate -f /etc/logrotate.d/apt")
    lb2.sudo("systemctl restart ssh")
    sleep(10)
    lb1.sudo("pcs node standby lb01")
    cluster.wait_until_idle(then_s=30)
    cluster.collect("tar", lb2, also=["/etc/haproxy"])
