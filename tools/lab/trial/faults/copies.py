"""A server of a replicated database, or its machine, ends or hangs. No command is logged."""

from tools.lab.node import Node
from tools.lab.trial.faults.kinds import OTHER_PROCESS, fault, is_server
from tools.lab.trial.faults.power import SUDDEN_END
from tools.lab.trial.play import Play


def crash_server(play: Play, node: Node) -> None:
    """End a server as the kernel does when memory is short."""
    play.name("killed", "signal 9", "SIGKILL", "crash", traces=[])
    play.inject_unseen([node], f"pkill -9 -o -x {play.service.process}")


def end_machine(play: Play, node: Node) -> None:
    """Cut the power of a node, for a moment or until the repair."""
    play.name(*SUDDEN_END, traces=[], on=node)
    node.boot_s, usual_s = play.pick([node.boot_s, None]), node.boot_s
    play.repairs.append(lambda: setattr(node, "boot_s", usual_s))
    node.reset("loses its power")


@fault("service", 22, on="database", decoy=OTHER_PROCESS)
def kill_primary(play: Play) -> None:
    crash_server(play, play.active)


@fault("service", 15, on="database", fits=is_server, decoy=OTHER_PROCESS)
def kill_secondary(play: Play) -> None:
    crash_server(play, play.spare)


@fault("power", 50, on="database")
def cut_primary_power(play: Play) -> None:
    end_machine(play, play.active)


@fault("power", 35, on="database")
def cut_secondary_power(play: Play) -> None:
    end_machine(play, play.spare)


@fault("service", 85, on="database", fits=is_server, decoy=OTHER_PROCESS)
def hang_monitor(play: Play) -> None:
    process = play.service.process
    play.name(r"\bh[au]ng", "froze", r"\bstall", "(not|never|no longer) (answer|respond)", traces=[])
    play.inject_unseen([play.victim], f"pkill -STOP -x {process}", f"pkill -CONT -x {process}")
