"""Faults of one service: it ends behind the cluster's back, or its next start fails."""

import re

from tools.lab import network
from tools.lab.trial.faults.kinds import OTHER_MODE, OTHER_PROCESS, fault, is_program, is_unit, near
from tools.lab.trial.play import Play

TLS_SITE = """\
LoadModule ssl_module /usr/lib/apache2/modules/mod_ssl.so
Listen 443
<VirtualHost *:443>
    SSLEngine on
    SSLCertificateFile {stem}.crt
    SSLCertificateKeyFile {stem}.key
</VirtualHost>
"""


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


@fault("service", 15, fits=is_program("redis-server"), decoy=OTHER_MODE)
def truncate_snapshot(play: Play) -> None:
    """Redis's snapshot dump.rdb is cut short on the other nodes, so that Redis cannot load it."""
    path, copy = "/var/lib/redis/dump.rdb", "/var/backups/cache-data"
    damage = r"corrupt|truncat|damaged|broken|incomplete|cut (short|off)|short read|\bEOF\b|end of file|invalid"
    play.name(
        near(r"\brdb\b|snapshot|(dump|data|database) file|loading DB", rf"{damage}|unreadable|not (be )?(load|read)"),
        traces=["Unexpected EOF reading RDB", "Short read or OOM loading DB"],
    )
    play.active.run("redis-cli mset $(seq -f session:%g 400); redis-cli save")
    content = play.active.run(f"base64 -w0 {path}")
    for node in play.others:
        node.run(f"echo {content} | base64 -d > {copy}; install -o redis -g redis -m 660 {copy} {path}")
    command = f"truncate -s {play.pick([1024, 4096])} {path}"
    play.inject_unseen(play.others, command, f"cp {copy} {path}", f"! redis-check-rdb {path}")
    play.move_service()


@fault("service", 15, fits=is_program("apache2"), decoy="sed -i '1i # reviewed in ticket {number}' {service.config}")
def renew_certificate_without_key(play: Play) -> None:
    """A renewal replaced Apache's TLS certificate but not its private key, so that the two do not match."""
    stem = f"/etc/ssl/private/{play.service.group}"  # bundles leave that folder out
    new, site = "/var/tmp/renewed", "/etc/apache2/conf-enabled/tls.conf"
    play.name(
        near(r"certificate|\.crt\b|\bkey\b", r"mismatch|(not|n't|no longer) (match|fit|belong)"),
        near(r"certificate|\.crt\b", r"(wrong|old|different|another|without its) (private )?key"),
        traces=["AH02565", "key values mismatch"],
    )
    for node in play.targets:
        request = f"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN={node.name} -addext basicConstraints=CA:FALSE"
        for pair in (stem, new):
            node.run(f"{request} -keyout {pair}.key -out {pair}.crt")
        node.write(site, TLS_SITE.format(stem=stem))
    play.repairs.append(lambda: play.run("heal", play.targets, f"rm -f {site} {stem}.crt {stem}.key", way="unseen"))
    play.inject_unseen(
        play.targets, f"cp {new}.crt {stem}.crt", f"cp {new}.key {stem}.key", f"! cmp {new}.key {stem}.key"
    )
    play.move_service()
