"""An operator edits an old copy of the CIB and pushes it; a service that was added in between is deleted and stopped."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("shop", ["syd-app1", "syd-app2"], timezone="Australia/Sydney")
TRUTH = Truth(
    question="We only changed a timeout of Redis. Why is the API gone from the cluster?",
    cause="/root/shop.xml was saved before the group api was created. `pcs cluster cib-push` of that old copy removed"
    " api-ip and api-lb from the configuration, and the cluster stopped them as orphans.",
    fix="Create the group api again, or restore it from an earlier CIB; always take a fresh copy, or push with diff-against.",
    cause_texts=["cib-push", "shop.xml", "old copy"],
    fix_texts=["resource create", "cibadmin --replace", "diff-against", "pe-input", "restore"],
    deciding_lines=["cib-push /root/shop.xml"],
    false_texts=["recorded no failure", "was fenced", "monitor failed"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    services.haproxy(cluster, "api-lb", 8080)
    cluster.configure(
        services.address("cart-ip", 67), services.redis(cluster, "cart-redis"), "group cart cart-ip cart-redis"
    )
    cluster.watch("cart-redis", 67, 6379)
    first.sudo("pcs cluster cib /root/shop.xml")
    sleep(10)
    second.sudo("pcs resource create api-ip ocf:heartbeat:IPaddr2 ip=10.20.0.68 cidr_netmask=24 nic=eth0")
    second.sudo("pcs resource create api-lb systemd:haproxy --disabled")
    second.sudo("pcs resource group add api api-ip api-lb")
    second.sudo("pcs resource enable api-lb")
    cluster.watch("api-lb", 68, 8080)
    cluster.wait_until_idle(then_s=40)
    first.sudo("pcs -f /root/shop.xml resource update cart-redis op stop timeout=180s")
    first.sudo("pcs cluster cib-push /root/shop.xml --config")
    cluster.wait_until_idle(then_s=30)
    cluster.collect("crmsh", first)
