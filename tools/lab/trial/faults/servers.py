"""Faults of one service: it ends behind the cluster's back, or its next start fails."""

import re

from tools.lab import network
from tools.lab.trial.faults.kinds import OTHER_MODE, OTHER_PROCESS, fault, is_unit
from tools.lab.trial.play import Play


@fault("service", 18, on="both", decoy=OTHER_PROCESS)
def kill_server(play: Play) -> None:
    play.send_signal(play.active, play.service.process, "9")
    play.name("killed", "signal 9", "SIGKILL", "result 'signal'")


@fault("service", 18, on="both", decoy="systemctl stop cron")
def stop_server_by_hand(play: Play) -> None:
    play.name(re.escape(play.service.stop.rpartition("bin/")[2]), "stopped.*outside (of )?the cluster")
    play.inject([play.active], play.service.stop)


@fault("service", 18, decoy="ip addr replace 10.21.0.1{number}/24 dev eth1")
def remove_address(play: Play) -> None:
    command = f"ip addr del {network.get_address(play.service.number)}/24 dev eth0"
    play.name("ip addr del")
    play.inject([play.active], command)


@fault("service", 18, fits=lambda plan, _: plan.has_rhel_network, decoy="nmcli connection up eth1")
def reactivate_connection(play: Play) -> None:
    play.name("nmcli connection up eth0", "eth0.*(re-?activat|activated|connection-activate)")
    play.entry["family"] = "network"  # every address of the node goes
    play.inject([play.active], "nmcli connection up eth0")


@fault("service", 15, decoy="sed -i '1i # reviewed in ticket {number}' {service.config}")
def mistype_setting(play: Play) -> None:
    line, path = play.pick(play.service.typos), play.service.config
    play.name(word := line.split()[0])
    task = {"lineinfile": {"path": path, "line": line}}
    play.inject(play.targets, f"sed -i '$a {line}' {path}", f"sed -i /{word}/d {path}", f"grep ^{word} {path}", task)
    play.move_service()


@fault("service", 15, decoy=OTHER_MODE)
def close_file(play: Play) -> None:
    path = play.service.needed_file
    play.name(f"{path}.*(denied|0600)", f"600 {path}")
    undo = f"chmod {play.active.run(f'stat -c %a {path}').strip()} {path}"
    task = {"file": {"path": path, "mode": "0600"}}
    play.inject(play.targets, f"chmod 600 {path}", undo, f"stat -c %a%U {path} | grep 600root", task)
    play.move_service()


@fault("service", 15, fits=is_unit, decoy="systemctl mask vsftpd")
def mask_unit(play: Play) -> None:
    unit = play.service.unit
    play.name(rf"\bmask {unit}", rf"{unit}.*\bmasked(?!=None)")
    task, check = {"systemd": {"name": unit, "masked": True}}, f"systemctl is-enabled {unit} | grep masked"
    play.inject(play.targets, f"systemctl mask {unit}", f"systemctl unmask {unit}", check, task)
    play.move_service()


@fault("service", 15, fits=lambda _, service: service.small_volume, decoy="fallocate -l 3M /var/tmp/image{number}.iso")
def fill_volume(play: Play) -> None:
    path = f"{play.service.small_volume}/{play.pick(['export.dump', 'trace.pcap'])}"
    play.name("No space left", path, r"\bfull\b", traces=["No space left", path])
    for node in play.others:
        node.run(f"find {play.service.small_volume} -mindepth 1 -delete")  # what a killed server has left
    play.inject(play.others, f"fallocate -l 2M {path}", f"rm -f {path}", f"test -s {path}")
    play.move_service()


@fault("service", 15, fits=is_unit, decoy="systemd-run --unit probe{number} nc -lk 127.0.0.1 90{number}")
def take_port(play: Play) -> None:
    port, unit = play.service.port, play.pick(["debug-tap", "port-test"])
    play.name("already in use", unit, f"port {port}.*(taken|in use|held)")
    command = f"systemd-run --collect --unit {unit} nc -dlk 127.0.0.1 {port}"
    play.inject(play.others, command, f"systemctl stop {unit}", f"systemctl is-active {unit}")
    play.move_service()
