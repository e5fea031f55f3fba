"""Record what the kernel does with real packets under random lists of firewall commands.

    python -m tools.filter_trials --seed 1 --count 500 > tests/state/host/filter_trials.jsonl

It needs root, iproute2, iptables and nftables; unless `--tools` leaves it out, also firewalld and dbus-daemon.  All of
them run in network and mount namespaces that end with this process.  A line of the output is one trial:

    connection   protocol, port, own address, peers, and whether it is answered
    commands     as they were run; one that failed is left out
    blocked      after each command, the numbers of the packets that did not arrive
    listing      for TCP, the rules in force at the end, and in `serves` whether a client could then connect to the port
"""

import argparse
import ctypes
import json
import os
import select
import shlex
import socket
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from random import Random
from typing import Any

from tools.filter_rules import ADDRESSES, GENERATORS, Connection, draw_connection

CLONE_NEWNET = 0x40000000
OUTER_NAMESPACE = "PCMKLOG_OUTER_NAMESPACE"
WAIT_S = 0.03  # a veth delivers before `send` returns
START_S = 60
MACS = "02:00:00:00:00:01", "02:00:00:00:00:02"
DEFAULT_TABLE = "add table inet filter; " + "; ".join(
    f"add chain inet filter {hook} {{ type filter hook {hook} priority 0; }}" for hook in ("input", "forward", "output")
)
"""What Debian's /etc/nftables.conf loads at boot, so that no log has it."""
LISTINGS = {"iptables": "iptables-save -t filter", "nft": "nft list ruleset"}


def run(command: str) -> subprocess.CompletedProcess[str]:
    """Run a command, without a shell."""
    return subprocess.run(shlex.split(command), capture_output=True, text=True, check=False)


def set_up_network() -> None:
    """Join this namespace to that of the peers.  The neighbours are fixed, because a rule may drop their discovery."""
    commands = ["mount -t tmpfs tmpfs /run", "ip netns add peers", "ip link set lo up"]
    commands += [f"ip link add eth0 address {MACS[0]} type veth peer name eth0 address {MACS[1]} netns peers"]
    commands += ["ip link set eth0 up", "ip -n peers link set eth0 up"]
    for own, *peers in ADDRESSES.values():
        suffix = "/64 nodad" if ":" in own else "/24"
        commands += [f"ip addr add {own}{suffix} dev eth0", f"ip -n peers neigh add {own} lladdr {MACS[0]} dev eth0"]
        for peer in peers:
            commands += [
                f"ip -n peers addr add {peer}{suffix} dev eth0",
                f"ip neigh add {peer} lladdr {MACS[1]} dev eth0",
            ]
    for command in commands:
        run(command).check_returncode()


def open_socket(address: str, port: int, kind: socket.SocketKind, *, is_peer: bool) -> socket.socket:
    """Return a bound socket of this host or of a peer."""
    enter = ctypes.CDLL(None, use_errno=True).setns
    with Path("/proc/self/ns/net").open("rb") as own, Path("/run/netns/peers").open("rb") as other:
        if enter((other if is_peer else own).fileno(), CLONE_NEWNET):
            raise OSError(ctypes.get_errno(), "setns")
        opened = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, kind)
        enter(own.fileno(), CLONE_NEWNET)
    opened.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    opened.setblocking(False)  # noqa: FBT003
    opened.bind((address, port))
    return opened


def is_delivered(connection: Connection, peer: str, *, is_inward: bool) -> bool:
    """Return whether a datagram arrives, or a TCP connection is made."""
    is_udp, port = connection.protocol == "udp", connection.port
    source, target = (peer, connection.own) if is_inward else (connection.own, peer)
    kind = socket.SOCK_DGRAM if is_udp else socket.SOCK_STREAM
    with (
        open_socket(target, port, kind, is_peer=not is_inward) as receiver,
        open_socket(source, port if is_udp and connection.is_answered else 0, kind, is_peer=is_inward) as sender,
    ):
        if is_udp:
            with suppress(PermissionError):  # a rule for outgoing packets
                sender.sendto(b"?", (target, port))
        else:
            receiver.listen()
            sender.connect_ex((target, port))
        return bool(select.select([receiver], [], [], WAIT_S)[0])


def list_blocked(connection: Connection) -> list[int]:
    """Return the packets that do not arrive."""
    directions = [False] if connection.protocol == "tcp" else [False, True] if connection.is_answered else [True]
    ways = [(peer, is_inward) for peer in connection.peers for is_inward in directions]
    return [at for at, (peer, is_inward) in enumerate(ways) if not is_delivered(connection, peer, is_inward=is_inward)]


@contextmanager
def run_firewalld() -> Iterator[None]:
    """Run firewalld with its default settings, on a bus of its own."""
    Path("/run/dbus").mkdir(exist_ok=True)
    for folder in ("/etc/firewalld", "/var/log"):
        run(f"mount -t tmpfs tmpfs {folder}").check_returncode()
    with ExitStack() as stack:
        for command in ("dbus-daemon --system --nofork --nopidfile", "firewalld --nofork --nopid"):
            process = stack.enter_context(subprocess.Popen(command.split(), stdout=subprocess.DEVNULL))
            stack.callback(process.terminate)
            time.sleep(1)
        deadline = time.monotonic() + START_S
        while run("firewall-cmd --state").returncode and time.monotonic() < deadline:
            time.sleep(1)
        yield


def play_trial(tool: str, seed: str) -> dict[str, Any]:
    """Run one list of commands, and try the packets after each."""
    random = Random(seed)
    connection = draw_connection(random, tool)
    for saved in Path("/etc/firewalld/zones").glob("*") if tool == "firewalld" else ():  # on the tmpfs
        saved.unlink()
    run("firewall-cmd --reload" if tool == "firewalld" else "nft flush ruleset").check_returncode()
    if tool == "nft":
        run(f"nft '{DEFAULT_TABLE}'").check_returncode()
    trial: dict[str, Any] = {"tool": tool, "seed": seed, "connection": connection, "commands": [], "blocked": []}
    for command in GENERATORS[tool](random, connection):
        done = run(command)
        if done.returncode == 0 and "Warning: NOT_ENABLED" not in done.stderr:
            trial["commands"].append(command)
            trial["blocked"].append(list_blocked(connection))
    if connection.protocol == "tcp" and ":" not in connection.own:
        lines = run(LISTINGS[tool]).stdout.splitlines()
        trial["listing"] = [line.strip() for line in lines if line.strip() and not line.startswith("#")]
        trial["serves"] = is_delivered(connection, connection.peers[0], is_inward=True)
    return trial


def main(arguments: Sequence[str]) -> int:
    """Print the trials; the first call only enters the namespaces."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seed", type=int, required=True)
    parser.add_argument("--count", type=int, default=500)
    parser.add_argument("--tools", nargs="+", choices=[*GENERATORS], default=["iptables", "nft"] * 2 + ["firewalld"])
    options = parser.parse_args(arguments)
    namespace = str(Path("/proc/self/ns/net").readlink())
    if os.environ.get(OUTER_NAMESPACE, namespace) == namespace:
        command = ["unshare", "--net", "--mount", sys.executable, "-m", "tools.filter_trials", *arguments]
        return subprocess.run(command, env=os.environ | {OUTER_NAMESPACE: namespace}, check=False).returncode
    set_up_network()
    for tool in dict.fromkeys(options.tools):
        with run_firewalld() if tool == "firewalld" else ExitStack():
            for number in range(options.count * options.tools.count(tool) // len(options.tools)):
                print(
                    json.dumps(play_trial(tool, f"{options.seed} {tool} {number}"), separators=(",", ":")), flush=True
                )
        run("nft flush ruleset")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
