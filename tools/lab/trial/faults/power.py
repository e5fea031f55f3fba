"""Machines that end or stand still, and fencing that does not work."""

import time

from tools.lab.guest.node import Guest
from tools.lab.trial.faults.kinds import fault
from tools.lab.trial.play import Play

SUDDEN_END = ("power", "reset", "crash", "panic", "breaks? off", "without a shutdown", "uncleanly")


@fault("power", 40)
def reset_machine(play: Play) -> None:
    play.name(*SUDDEN_END, traces=[], on=play.victim)
    play.victim.reset()


@fault("power", 45, on="guest")
def crash_kernel(play: Play) -> None:
    play.name(*SUDDEN_END, traces=["Kernel panic", "Trigger a crash"], on=play.victim)
    assert isinstance(play.victim, Guest)
    play.victim.panic()


@fault("power", 18)
def pause_machine(play: Play) -> None:
    play.name("pause", "not scheduled", "froze", r"\bhung", r"\bstall", traces=["not scheduled"], on=play.victim)
    play.victim.pause(play.pick([14, 18, 45]))


@fault("power", 40, decoy="crm_resource -r fence-pdu -p pcmk_monitor_timeout -v 1{number}")
def change_fence_password(play: Play) -> None:
    password = f"Pdu-{play.pick(range(10_000))}"
    play.name("Unable to connect/login", "password", traces=["Unable to connect/login"], on=play.active)
    play.repair_with([play.spare], f"crm_resource -r fence-pdu -p password -v {password}")
    play.cluster.power_switch.set_password(password)
    play.active.cut_power()


@fault("power", 40, decoy="crm_resource -r fence-pdu --meta -p priority -v {number}")
def disable_fence_device(play: Play) -> None:
    play.name("disable fence-pdu", "fence-pdu.*(disabled|target-role)", "target-role.*fence-pdu", on=play.active)
    check = "crm_resource -r fence-pdu --meta -g target-role | grep -i stopped"
    play.inject(
        [play.spare],
        "crm_resource -r fence-pdu --meta -p target-role -v Stopped",
        "pcs stonith enable fence-pdu",
        check,
    )
    time.sleep(play.pick(range(8, 20)))
    play.active.cut_power()
