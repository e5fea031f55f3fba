"""Faults in the order of a node's startup and shutdown."""

import re

from tools.lab.node import Node
from tools.lab.trial.faults.kinds import COROSYNC_COMMENT, OTHER_UNIT, PACEMAKER_COMMENT, fault, is_unit
from tools.lab.trial.play import Play

ONESHOT = (
    "[Unit]\nDescription={}\n[Service]\nType=oneshot\nRemainAfterExit=yes\n{}\n[Install]\nWantedBy=multi-user.target\n"
)


def detach_pacemaker(play: Play, node: Node) -> None:
    """Replace Pacemaker's unit by a copy that neither needs Corosync nor waits for it."""
    text = re.sub(r"(?m)^\w+=corosync.service\n", "", node.run("cat /lib/systemd/system/pacemaker.service"))
    play.name("/etc/systemd/system/pacemaker.service(?!.d)", "(After|Requires)=corosync")
    play.inject_unit(node, "pacemaker.service", text)


@fault("core", 30, decoy="corosync-cfgtool -R")
def stop_corosync_first(play: Play) -> None:
    command = play.pick(["corosync-cfgtool -H --force", "systemctl kill -s TERM corosync"])
    play.name(command, "cfg request", "Corosync.* was (stopped|shut down).*(while|under|before) Pacemaker")
    play.entry["shutdowns"].append([play.entry["at"], play.victim.name])
    play.inject([play.victim], command)


@fault("core", 15, fits=is_unit, decoy=PACEMAKER_COMMENT)
def unorder_shutdown(play: Play) -> None:
    play.name("Corosync.*(stopped|shut down).*(while|under|before) Pacemaker")
    detach_pacemaker(play, play.active)
    play.reboot(play.active)


@fault("core", 35, decoy=PACEMAKER_COMMENT)
def start_pacemaker_alone(play: Play) -> None:
    play.name(
        "disable corosync",
        "corosync.*(disabled|not enabled|enabled=False)",
        "Pacemaker.*(before|without|no running) Corosync",
    )
    detach_pacemaker(play, play.spare)
    play.shut_down(play.spare, "systemctl stop pacemaker")
    play.inject(
        [play.spare], "systemctl disable corosync", "systemctl enable corosync", "! systemctl is-enabled corosync"
    )
    play.reboot(play.spare)


@fault("core", 25, decoy=OTHER_UNIT)
def disable_pacemaker(play: Play) -> None:
    play.name("disable pacemaker", "pacemaker.*(disabled|not enabled|enabled=False)")
    task = {"systemd": {"name": "pacemaker", "enabled": False}}
    check = "! systemctl is-enabled pacemaker"
    play.inject([play.victim], "systemctl disable pacemaker", "systemctl enable pacemaker", check, task)
    play.reboot(play.victim)


@fault("core", 12, decoy=COROSYNC_COMMENT)
def misplace_corosync_log(play: Play) -> None:
    folder, conf = play.pick(["/var/log/cluster", "/srv/logs/ha"]), "/etc/corosync/corosync.conf"
    play.name(folder)
    command, undo = f"sed -i s,/var/log/corosync,{folder}, {conf}", f"sed -i s,{folder},/var/log/corosync, {conf}"
    play.inject([play.victim], command, undo, f"grep {folder} {conf} && ! test -d {folder}")
    play.restart_cluster(play.victim)


@fault("core", 25, decoy=COROSYNC_COMMENT)
def delay_ring_name(play: Play) -> None:
    node, conf = play.victim, "/etc/corosync/corosync.conf"
    ring = f"{node.name}-ring"
    steps = f"ExecStart=sleep {play.pick([12, 18])}\nExecStart=sh -c 'echo {node.address} {ring} | tee -a /etc/hosts'"
    play.name(ring, "cluster-names")
    play.repair_with([node], f"sed -i /{ring}/d /etc/hosts")
    play.inject_unit(node, "cluster-names.service", ONESHOT.format("Names of the interconnect", steps))
    play.inject([node], "systemctl enable cluster-names", "systemctl disable cluster-names")
    play.inject([node], f"sed -i s/{node.address}/{ring}/ {conf}", f"sed -i s/{ring}/{node.address}/ {conf}")
    play.reboot(node)


@fault("core", 15, fits=is_unit, decoy=OTHER_UNIT)
def stop_network_first(play: Play) -> None:
    unit = play.pick(["uplink", "site-net"])
    play.name(rf"\b{unit}\b", "(network|eth0).*(stopped|down).*(before|while)")
    steps = "ExecStart=ip link set eth0 up\nExecStop=ip link set eth0 down"
    play.inject_unit(play.active, f"{unit}.service", ONESHOT.format("Network interface eth0", steps))
    play.inject([play.active], f"systemctl start {unit}")
    play.reboot(play.active)


@fault("core", 15, fits=is_unit, decoy=PACEMAKER_COMMENT)
def hurry_pacemaker_stop(play: Play) -> None:
    play.name(
        "TimeoutStopSec", "fast-reboot.conf", "systemd waits", r"(systemd|pacemaker\.service).*(timed out|timeout)"
    )
    text = f"[Service]\nTimeoutStopSec={play.pick([1, 2])}\n"
    play.inject_unit(play.active, "pacemaker.service.d/fast-reboot.conf", text)
    play.reboot(play.active)


@fault("core", 20, fits=is_unit, decoy="systemctl enable cron")
def start_server_at_boot(play: Play) -> None:
    unit = play.service.unit
    play.name(f"enable {unit}", rf"{unit}.*(\benabled(?!=None)|at boot)")
    task = {"systemd": {"name": unit, "enabled": True}}
    play.inject(
        [play.spare], f"systemctl enable {unit}", f"systemctl disable {unit}", f"systemctl is-enabled {unit}", task
    )
    play.reboot(play.spare)
