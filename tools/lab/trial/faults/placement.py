"""The ping target or the health of a node moves the primary. No command is logged."""

from tools.lab import network
from tools.lab.trial.databases.stage import ARCHIVE
from tools.lab.trial.faults.kinds import Condition, fault
from tools.lab.trial.play import Play

GATEWAY = network.get_address(network.GATEWAY_NUMBER)
PING = (r"\bpingd\b", rf"{GATEWAY}\b", "ping target")


def is_placed_by(placement: str) -> Condition:
    """Return the condition that a plan's database has this placement."""
    return lambda plan, _: plan.database and plan.database.placement == placement


@fault("network", 35, on="database", fits=is_placed_by("ping"))
def hide_gateway_from_primary(play: Play) -> None:
    play.name(*PING)
    play.inject_unseen([play.active], f"iptables -A INPUT -s {GATEWAY} -p icmp -j DROP", "iptables -F INPUT")


@fault("network", 30, on="database", fits=is_placed_by("ping"))
def silence_gateway(play: Play) -> None:
    play.name(*PING)
    block = f"iptables -A INPUT -s {GATEWAY} -p icmp -j DROP"
    play.inject_unseen(play.cluster.nodes, block, "iptables -F INPUT")


@fault("settings", 35, on="database", fits=is_placed_by("health"), decoy="fallocate -l 3M /var/tmp/image{number}.iso")
def turn_health_red(play: Play) -> None:
    path = f"{ARCHIVE}/export.tar"
    play.name("#health_disk", ARCHIVE, r"health.*\bred\b", traces=["#health_disk.*red"])
    play.inject_unseen([play.active], f"fallocate -l 50M {path}", f"rm -f {path}", f"test -s {path}")
