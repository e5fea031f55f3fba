"""Orderly work. It names no cause, and a report must find no fault in it."""

import time

from tools.lab.trial.faults.kinds import fault
from tools.lab.trial.play import Play


@fault("orderly", 12, on="both")
def move_in_order(play: Play) -> None:
    play.move_service()


@fault("orderly", 12)
def reboot_in_order(play: Play) -> None:
    play.reboot(play.victim)


@fault("orderly", 12)
def restart_in_order(play: Play) -> None:
    play.shut_down(play.victim, "pcs cluster stop --force")
    time.sleep(play.pick(range(5, 20)))
    play.run("trigger", [play.victim], "pcs cluster start")
