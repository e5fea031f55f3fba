"""pcmk_host_map gives the third node the outlet of the second; when the third must be fenced, the healthy second node with the service is reset."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("shop", ["shop1", "shop2", "shop3"], suite="bookworm", timezone="Asia/Singapore")
TRUTH = Truth(
    question="shop3 lost its power. Why did shop2, which ran the shop and was healthy, go down as well?",
    cause="pcmk_host_map of fence-pdu has shop3:shop2, so the fencing of shop3 reset the outlet of shop2. The loss of"
    " power of shop3 was only the trigger.",
    fix="Correct pcmk_host_map of fence-pdu to shop3:shop3.",
    cause_texts=["shop3:shop2", "pcmk_host_map", "outlet of shop2", "wrong outlet"],
    fix_texts=["shop3:shop3", "pcmk_host_map=", "correct pcmk_host_map"],
    deciding_lines=["shop3:shop2"],
    false_texts=["network partition", "fence race", "shop2 was shut down"],
)


def run(cluster: Cluster) -> None:
    shop1, shop2, shop3 = cluster.nodes
    shop1.run("crm_resource -r fence-pdu -p pcmk_host_map -v 'shop1:shop1;shop2:shop2;shop3:shop2'")
    cluster.configure(
        services.address("shop-vip", 52),
        services.haproxy(cluster, "shop-lb"),
        "group storefront shop-vip shop-lb",
        "location storefront-home storefront 50: shop2",
    )
    cluster.watch("shop-lb", 52, 80)
    sleep(30)
    shop3.cut_power()
    cluster.wait_until_down("shop-lb", 60)
    cluster.wait_until_up("shop-lb", 100)
    sleep(10)
    shop3.power_on()
    for node in (shop2, shop3):
        node.wait_until_joined(60)
    cluster.wait_until_idle(then_s=10, longest_s=30)
    cluster.collect("crmsh", shop1)
