"""The files and units that make Debian's system that of a guest."""

from tools.lab import network
from tools.lab.guest.image import SYSTEM, TREE
from tools.lab.guest.node import Guest
from tools.lab.machine import FILES


def install_system(guest: Guest) -> None:
    """Give a guest its agents, its addresses, and a boot with few processes."""
    for pattern in SYSTEM["removed"]:
        for path in TREE.glob(pattern):
            guest.uninstall(f"/{path.relative_to(TREE)}")
    for program in (FILES / "fence_pdu", FILES / "guest/guest-agent"):
        guest.install(f"/usr/sbin/{program.name}", program.read_text(), 0o755)
    for name, text in SYSTEM["files"].items():
        guest.install(name, text)
    guest.install("/etc/rsyslog.d/guest-agent.conf", f"*.* -/run/pdu/guests/{guest.name}/{guest.syslog.name}\n")
    for unit in SYSTEM["masked"]:
        guest.install_link(f"/usr/lib/systemd/system/{unit}", "/dev/null")
    for unit in SYSTEM["enabled"]:
        guest.enable(unit)
    addresses = [
        f"address replace {network.get_address(guest.number, link)}/24 dev eth{link}\n" for link in guest.links
    ]
    guest.install("/etc/network/up", "".join([*addresses, *(f"link set eth{link} up\n" for link in guest.links)]))
    guest.install("/etc/network/down", "".join(f"link set eth{link} down\n" for link in guest.links))
