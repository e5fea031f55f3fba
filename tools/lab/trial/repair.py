"""What the operator does until the cluster is whole."""

import time
from contextlib import suppress

from tools.lab.machine import LabError
from tools.lab.node import wait_until
from tools.lab.trial.databases.repair import restore_copies
from tools.lab.trial.play import Play
from tools.lab.trial.recorder import Recorder

START = "systemctl start --no-block corosync pacemaker"
CLEAN_UP = "timeout 40 crm_resource --cleanup"
ATTEMPTS = 4


def settle(play: Play, longest_s: int = 45) -> None:
    """Wait until the cluster has nothing left to do, if that comes in time."""
    longest_s *= 2 if play.plan.kind == "guest" else 1
    with suppress(LabError):  # all nodes are off
        if play.plan.database:  # `crm_resource --wait` may not return while one of its instances is stopped
            play.cluster.wait_until_at_rest(longest_s)
        else:
            play.cluster.wait_until_idle(longest_s=longest_s)


def repair_in_vain(play: Play, recorder: Recorder) -> None:
    """Try again without removing the cause. If that helps after all, it counts as the repair."""
    out = [node for node in play.cluster.nodes if node.pid and not recorder.has_all_daemons(node)]
    play.run("failed repair", out or [play.spare], START if out else CLEAN_UP)
    time.sleep(15)
    if recorder.is_whole():
        play.entry["acts"][-1]["role"] = "heal"


def restore_cluster(play: Play, recorder: Recorder) -> bool:
    """Undo the fault, take ever stronger measures, and tell whether the cluster became whole."""
    cluster = play.cluster
    play.remove_cause()
    while play.recoveries:
        play.recoveries.pop()()
    for attempt in range(ATTEMPTS):
        if attempt == ATTEMPTS - 2:  # against such things as the orphans of a killed server, which hold its port
            shut_down_all(play)
        start_all(play, recorder)
        if recorder.copies and not all(map(recorder.has_all_daemons, cluster.nodes)):
            start_all(play, recorder)  # a node that was back before its fencing was confirmed has stopped again
        with suppress(LabError):
            if recorder.copies:
                settle(play)
                restore_copies(play, recorder)
            if attempt or "Failed Resource" in play.spare.try_run("timeout 20 crm_mon -1").stdout:
                play.run("heal", [play.spare], CLEAN_UP)
        settle(play)
        if wait_until(recorder.is_whole, 20) and all(node.is_joined() for node in cluster.nodes):
            return True
    return False


def start_all(play: Play, recorder: Recorder) -> None:
    """Switch on what is off, start the cluster where it does not start by itself, and wait for the nodes."""
    patience = 6 if play.plan.kind == "guest" else 1
    for node in play.cluster.nodes:
        node.power_on()
    for node in play.cluster.nodes:
        if not wait_until(lambda: recorder.has_all_daemons(node), 12 * patience):  # noqa: B023 (it is called at once)
            play.run("heal", [node], START)
    for node in play.cluster.nodes:
        node.wait_until_joined(30 * patience)


def shut_down_all(play: Play) -> None:
    """Shut down all nodes, and cut the power of those that hang."""
    nodes = play.cluster.nodes
    play.entry["shutdowns"] += [[time.time(), node.name] for node in nodes]
    play.run("heal", [node for node in nodes if node.pid], "systemctl poweroff")
    wait_until(lambda: not any(node.pid for node in nodes), 60)
    for node in nodes:
        node.cut_power()
    time.sleep(3)
