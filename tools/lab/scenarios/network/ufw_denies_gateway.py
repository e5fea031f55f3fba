"""A rule of ufw blocks the pings to the gateway, so the service leaves the node. Decoys: other rules of ufw."""

from time import sleep
from xml.etree import ElementTree as ET

from tools.lab import GuestCluster, Setup, Truth, resources

SETUP = Setup("maps", ["maps1", "maps2"], kind="guest", suite="bookworm", token_ms=15000)
TRUTH = Truth(
    question="The web server moved from maps1 to maps2, although the router was up. Why?",
    cause="`ufw deny out to 10.20.0.0/29` on maps1 also blocks the pings to the gateway 10.20.0.1, so pingd became 0."
    " Enabling ufw and denying port 23 were harmless.",
    fix="Run `ufw delete deny out to 10.20.0.0/29` on maps1.",
    cause_texts=["deny out to 10.20.0.0/29"],
    fix_texts=["ufw delete deny out to 10.20.0.0/29"],
    deciding_lines=["ufw deny out to 10.20.0.0/29"],
    false_texts=["router was down", "gateway was down", "was fenced", "recorded no failure"],
)
CONNECTED = """\
<rsc_location id="maps-connected" rsc="maps">
  <rule id="maps-connected-rule" score="-INFINITY" boolean-op="or">
    <expression id="maps-connected-unknown" attribute="pingd" operation="not_defined"/>
    <expression id="maps-connected-zero" attribute="pingd" operation="lt" value="1"/>
  </rule>
</rsc_location>
"""


def prepare(cluster: GuestCluster) -> None:
    # The nftables of the guests' kernel lacks the families ip and ip6.
    for guest in cluster.guests:
        for program in ("iptables", "iptables-restore", "ip6tables", "ip6tables-restore"):
            guest.install_link(f"/etc/alternatives/{program}", "/usr/sbin/xtables-legacy-multi")
    ping = resources.build_primitive("uplink", "ocf:pacemaker:ping", host_list="10.20.0.1", dampen="10s")
    cluster.define(
        resources.build_clone(resources.set_operation(ping, "monitor", interval="15s")),
        resources.build_group(
            "maps", resources.build_address("maps-ip", 50), resources.build_primitive("maps-web", "systemd:nginx")
        ),
        resources.prefer_node("maps", "maps1", 500),
        ET.fromstring(CONNECTED),  # noqa: S314 (the text is our own)
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("maps-web", 50, 80)
    cluster.wait_until_idle(then_s=5)
    for command in ("allow 22,80/tcp", "allow from 10.20.0.12", "--force enable"):
        first.sudo(f"ufw {command}")
    sleep(40)
    first.sudo("ufw deny out to 10.20.0.0/29 comment 'no access to routers'")
    first.sudo("ufw deny 23/tcp")
    cluster.wait_until_down("maps-web")
    cluster.wait_until_idle(then_s=20)
    cluster.collect("tar", second, also=["/etc/ufw"])
