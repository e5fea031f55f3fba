"""The networks of a run: bridges in its own network namespace, where the gateway and the client are too."""

from collections.abc import Sequence

from tools.lab.machine import call

LINKS = (0, 1)
GATEWAY_NUMBER = 1
CLIENT_NUMBER = 200
# What systemd sets on a host, and cannot set in a container.
HOST_SETTINGS = {
    "ipv4/conf/all/promote_secondaries": 1,  # else deleting an interface's first address deletes its others too
    "unix/max_dgram_qlen": 512,  # the lines of a boot that can wait for rsyslog; the kernel's default is 10
}


def get_address(number: int, link: int = 0) -> str:
    """Return an address of the network of ethLINK."""
    return f"10.{20 + link}.0.{number}"


def run_ip(*commands: str, namespace: str | None = None) -> None:
    """Run commands of `ip`, in the run's namespace or in that of a node."""
    call("ip", *(("-netns", namespace) if namespace else ()), "-batch", "-", stdin="\n".join(commands) + "\n")


def create_bridges(links: Sequence[int] = LINKS) -> None:
    """Make the networks."""
    run_ip("link set lo up")
    for link in links:
        run_ip(
            f"link add br{link} address 02:00:00:00:0{link}:00 type bridge",
            f"link set br{link} up",
            f"address add {get_address(CLIENT_NUMBER, link)}/24 dev br{link}",
        )
    set_gateway(answers=True)


def set_gateway(*, answers: bool) -> None:
    """Add or remove the address of the gateway."""
    run_ip(f"address {'add' if answers else 'del'} {get_address(GATEWAY_NUMBER)}/24 dev br0")


def connect_node(namespace: str, number: int, unplugged: set[int]) -> None:
    """Make the network namespace of one boot, so that no address or firewall rule outlives it."""
    run_ip(f"netns add {namespace}")
    for name, value in HOST_SETTINGS.items():
        call("ip", "netns", "exec", namespace, "tee", f"/proc/sys/net/{name}", stdin=f"{value}\n")
    for link in LINKS:
        peer = f"eth{link} address 02:00:00:00:0{link}:{number:02x} netns {namespace}"
        run_ip(f"link add p{number}-{link} master br{link} type veth peer name {peer}")
        set_cable(number, link, plugged=link not in unplugged)
        run_ip(
            f"address add {get_address(number, link)}/24 dev eth{link}", f"link set eth{link} up", namespace=namespace
        )
    run_ip("link set lo up", f"route add default via {get_address(GATEWAY_NUMBER)}", namespace=namespace)


def disconnect_node(namespace: str, number: int) -> None:
    """Remove the interfaces and the namespace of a node that is off."""
    run_ip(*(f"link del p{number}-{link}" for link in LINKS), f"netns del {namespace}")


def set_cable(number: int, link: int, *, plugged: bool) -> None:
    """Switch the port of a running node on or off."""
    run_ip(f"link set p{number}-{link} {'up' if plugged else 'down'}")
