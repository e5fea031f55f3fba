"""The group may run only where the one ping target answers; that router is down for a minute."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("portal", ["app1", "app2"], token_ms=10_000)
TRUTH = Truth(
    question=(
        "The portal moved from app2 to app1, then stopped on both for half a minute and came back by itself. Both"
        " nodes were up. Was it our change of failure-timeout?"
    ),
    cause=(
        "No. The only ping target, the gateway 10.20.0.1, stopped answering for a minute. pingd fell to 0 on app2,"
        " then on app1, and the rule portal-connected (-inf) forbids a node without it. The failure-timeout and the"
        " log rotation are unrelated."
    ),
    fix="Look at the router, and give uplink several targets in host_list or make the rule a preference.",
    cause_texts=["10.20.0.1 ", "10.20.0.1,", "10.20.0.1.", "10.20.0.1)", "pingd", "ping target", "portal-connected"],
    fix_texts=["host_list", "10.20.0.1", "ping target", "gateway", "router"],
    deciding_lines=[
        "Setting pingd[app2] in instance_attributes: 1000 -> 0",
        "Setting pingd[app1] in instance_attributes: 1000 -> 0",
        "host_list=10.20.0.1",
        "portal-connected",
    ],
    false_texts=["caused by logrotate", "because of failure-timeout", "portal-web failed", "was fenced"],
)


def run(cluster: Cluster) -> None:
    app1, app2 = cluster.nodes
    cluster.configure(
        services.ping("uplink"),
        services.address("portal-ip", 50),
        services.nginx("portal-web", ocf=True),
        "group portal portal-ip portal-web",
        "location portal-connected portal rule -inf: not_defined pingd or pingd lte 0",
    )
    cluster.watch("portal-web", 50, 80)
    sleep(30)
    cluster.set_gateway(answers=False)
    sleep(6)
    app1.sudo("crm resource meta portal-web set failure-timeout 600")  # a decoy
    app2.sudo("logrotate -f /etc/logrotate.d/nginx")  # a decoy
    cluster.wait_until_down("portal-web", 60)
    sleep(40)
    cluster.set_gateway(answers=True)
    cluster.wait_until_up("portal-web", 90)
    cluster.wait_until_idle(then_s=10)
    cluster.collect("crmsh", app1)
