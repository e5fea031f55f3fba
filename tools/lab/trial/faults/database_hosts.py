"""Faults around a database: its disk, its passwords, its settings, and its node's boot and shutdown."""

import shlex
from pathlib import PurePosixPath

from tools.lab.node import Node
from tools.lab.trial.databases import pgsql
from tools.lab.trial.databases.engine import MONITOR_PASSWORD, VOLUME
from tools.lab.trial.databases.stage import BEFORE_PACEMAKER, VOLUME_MB
from tools.lab.trial.faults.kinds import PACEMAKER_COMMENT, fault, is_database, is_server
from tools.lab.trial.play import Play

FULL = ("No space left", "Disk is full", r"table .* is full")
OTHER_FILE = "fallocate -l 3M /var/tmp/image{number}.iso"


def fill_disk(play: Play, node: Node) -> None:
    """Fill the volume of a node with a dump, while a batch job runs on the primary."""
    path = f"{VOLUME}/{play.pick(['nightly.dump', 'audit.trace'])}"
    play.name(*FULL, r"\bfull\b", traces=FULL)
    fill = f"dd if=/dev/zero of={path} bs=1M count={VOLUME_MB}; test -s {path}"
    play.inject_unseen([node], fill, f"rm -f {path}", f"test -s {path}")
    play.active.try_run(f"({play.server.build_load()}) >/dev/null 2>&1 &")


@fault("service", 35, on="database", fits=is_server, decoy=OTHER_FILE)
def fill_primary_disk(play: Play) -> None:
    fill_disk(play, play.active)


@fault("service", 35, on="database", fits=is_server, decoy=OTHER_FILE)
def fill_secondary_disk(play: Play) -> None:
    fill_disk(play, play.spare)


@fault("service", 30, on="database", fits=is_database("pgsql"))
def expire_monitor_role(play: Play) -> None:
    """The change is replicated. So the monitor must do without a password until there is a primary to renew it."""
    nodes, query = play.cluster.nodes, play.server.build_query
    reload = "pkill -HUP -o -x postgres"

    def renew(primary: Node) -> None:
        play.run("heal", [primary], query("SET synchronous_commit = local; ALTER ROLE monitor VALID UNTIL 'infinity'"))
        play.run("heal", nodes, f"sed -i /monitor/s/trust/scram-sha-256/ {pgsql.ACCESS_FILE}")
        play.run("heal", [primary], reload)

    play.name("expired password", "password.*expired", "password authentication failed")
    play.repairs_on_primary.append(renew)
    play.repair_with(nodes, reload)
    play.repair_with(nodes, f"sed -i /monitor/s/scram-sha-256/trust/ {pgsql.ACCESS_FILE}")
    play.inject_unseen([play.active], query("ALTER ROLE monitor VALID UNTIL 'yesterday'"))


@fault("service", 30, on="database", fits=is_database("mariadb"))
def expire_monitor_user(play: Play) -> None:
    alter, query = "SET sql_log_bin = 0; ALTER USER monitor@localhost", play.server.build_query
    play.name("SET PASSWORD", "password.*expired", "expired password")
    undo = query(f"{alter} IDENTIFIED BY '{MONITOR_PASSWORD}'")  # a server that has stopped is rebuilt
    play.inject_unseen([play.victim], query(f"{alter} PASSWORD EXPIRE"), undo)


@fault("service", 35, on="database", fits=is_database("redis"))
def rotate_password_in_file(play: Play) -> None:
    """The agent reads the new password from the file, while the server still has the old one."""
    new = "Watch-9914"
    edit, config = "sed -i 's/^requirepass .*/requirepass {}/' {}", play.service.config
    play.name("WRONGPASS", "NOAUTH", "AUTH failed", "requirepass", "password", traces=["WRONGPASS", "NOAUTH"])
    reset = play.server.build_query(f"CONFIG SET requirepass {MONITOR_PASSWORD}").replace(MONITOR_PASSWORD, new, 1)
    play.repair_with([play.victim], reset)  # it may have been started with the new one
    play.inject_unseen([play.victim], edit.format(new, config), edit.format(MONITOR_PASSWORD, config))


@fault("service", 35, on="database", fits=is_server, decoy="sed -i '1i # reviewed in ticket {number}' {service.config}")
def copy_primary_settings(play: Play) -> None:
    """The secondary gets a setting with the primary's own address."""
    line, config = play.server.build_address_setting(play.active.address), play.service.config
    play.name("Cannot assign requested address", line.split("=")[0].split()[0], traces=["Cannot assign requested"])
    undo, check = f"sed -i /{play.active.address}/d {config}", f"grep -F {play.active.address} {config}"
    play.inject_unseen([play.spare], f"echo {shlex.quote(line)} >> {config}", undo, check)
    play.shut_down(play.spare, "systemctl restart pacemaker")


@fault("settings", 30, on="database", fits=is_server)
def set_path_of_one_node(play: Play) -> None:
    """A parameter of the resource names a program that only the primary has."""
    engine, resource = play.server, f"crm_resource -r {play.service.resource}"
    path = PurePosixPath(play.pick(["/opt/dbtools/bin", "/usr/local/db/bin"]), PurePosixPath(engine.client).name)
    play.name(str(path))
    play.active.run(f"mkdir -p {path.parent}; ln -sf {engine.client} {path}")
    play.spare.run(f"rm -f {path}")
    change = f"{resource} -p {engine.client_parameter} -v"
    play.repairs.append(lambda: play.configure_when_possible(f"{change} {engine.client}"))
    play.inject([play.active], f"{change} {path}", check=f"{resource} -g {engine.client_parameter} | grep {path}")


@fault("core", 45, on="database", fits=is_server, decoy=PACEMAKER_COMMENT)
def attach_storage_late(play: Play) -> None:
    node, delay = play.victim, f"/mnt/san/{play.victim.name}.delay"
    play.name("san-attach", "srv-db.mount", rf"{VOLUME}\b.*(mounted|late)", traces=["Mounted srv-db.mount"])
    play.repair_with([node], f"systemctl start {VOLUME}")
    undo = f"sed -i s/san-attach.service/\\&{BEFORE_PACEMAKER}/ /etc/fstab"
    play.inject_unseen([node], f"sed -i s/{BEFORE_PACEMAKER}// /etc/fstab", undo, "! grep systemd.before /etc/fstab")
    play.inject_unseen([node], f"echo {play.pick([25, 35])} > {delay}")
    play.reboot(node)
    play.repairs.append(lambda: play.cluster.get_running_node().run(f"rm {delay}"))


@fault("core", 10, on="database", fits=is_server, decoy=PACEMAKER_COMMENT)
def slow_down_shutdown(play: Play) -> None:
    change = play.server.slow_down_stop()
    too_long = r"(stop|demote).*(timed out|time-?out|too long|did not (end|finish|complete))"
    play.name(*change.names, too_long)
    play.inject_unseen([play.active], change.command, change.undo)
    play.reboot(play.active)
