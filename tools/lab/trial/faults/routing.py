"""Routes and addresses that lead Corosync's packets astray while every interface is up."""

import re

from tools.lab import network
from tools.lab.trial.faults.kinds import fault
from tools.lab.trial.play import Play


@fault("network", 40, decoy="ip route replace 10.20.{number}.0/28 via 10.21.0.254")
def misroute_peers(play: Play) -> None:
    prefix = play.pick([f"{network.get_address(8)}/29", f"{network.get_address(0)}/28"])  # both hold all nodes
    play.name(rf"\broute (?!del).*{re.escape(prefix)}", rf"{re.escape(prefix)}.*\broute")
    command = f"ip route add {prefix} via {network.get_address(254, 1)}"  # no router has that address
    play.inject([play.victim], command, f"ip route del {prefix}", f"ip route | grep {prefix}")


# With a third node, the membership only wavers, and no node need be lost.
@fault("network", 45, fits=lambda plan, _: len(plan.nodes) == 2, decoy="ip addr replace 10.21.0.1{number}/32 dev eth1")
def duplicate_node_address(play: Play) -> None:
    address = play.active.address
    named = rf"{re.escape(address)}\b"
    play.name(
        f"addr add {named}",
        f"{named}.*(duplicate|conflict|(two|both) nodes|added (to|on))",
        f"(duplicate|conflict).*{named}",
        on=play.active,
    )
    command, undo = (f"ip addr {action} {address}/32 dev eth1" for action in ("add", "del"))
    play.inject([play.spare], command, undo, f"ip addr show eth1 | grep {address}/")
