"""NetworkManager and firewalld, set up as on a server with RHEL."""

from collections.abc import Sequence

from tools.lab import network
from tools.lab.machine import LabError
from tools.lab.node import Node

# The interfaces have their addresses already; without keep-configuration=no, NetworkManager would leave them alone.
SETTINGS = "[main]\nno-auto-default=*\nignore-carrier=*\ndns=none\n\n[device]\nkeep-configuration=no\nmanaged=1\n"
PROFILE = """\
[connection]
id={interface}
type=ethernet
interface-name={interface}

[ipv4]
method=manual
address1={address}

[ipv6]
method=ignore
"""
ZONE = '<zone>\n  <service name="ssh"/>\n  <service name="high-availability"/>\n{}</zone>\n'


def install_rhel_network(node: Node, ports: Sequence[int]) -> None:
    """Have both start at boot, with the cluster's ports and these open."""
    if not (node.tree / "usr/sbin/firewalld").exists():
        raise LabError(f"The tree {node.tree} has no firewalld: delete it, and the next run builds it anew.")
    node.install("/etc/NetworkManager/conf.d/00-server.conf", SETTINGS)
    for link in node.links:
        gateway = "" if link else f",{network.get_address(network.GATEWAY_NUMBER)}"
        profile = PROFILE.format(
            interface=f"eth{link}", address=f"{network.get_address(node.number, link)}/24{gateway}"
        )
        node.install(f"/etc/NetworkManager/system-connections/eth{link}.nmconnection", profile, 0o600)
    opened = "".join(f'  <port port="{port}" protocol="tcp"/>\n' for port in ports)
    node.install("/etc/firewalld/zones/public.xml", ZONE.format(opened))
    node.enable("firewalld.service")
    node.enable("NetworkManager.service")
    node.enable("NetworkManager-wait-online.service", by="network-online.target.wants")
