"""Accounts, mounts, sandboxes, limits, libraries and jobs of a host that take from a program what it needs."""

from tools.lab.trial.faults.kinds import fault, is_program, is_unit, near
from tools.lab.trial.play import Play

LIBRARIES = {"redis-server": "libjemalloc", "apache2": "libaprutil"}  # the cluster itself needs neither
TIDY_SERVICE = """\
[Unit]
Description=Remove old scratch files

[Service]
Type=oneshot
ExecStart=find {} -type f -mmin +0.2 -exec rm -v {{}} +
"""
TIDY_TIMER = "[Timer]\nOnActiveSec=3\nOnUnitActiveSec=30\nAccuracySec=1\n"


@fault("core", 15, decoy="userdel -f games")
def delete_cluster_account(play: Play) -> None:
    _, _, user, group, _, home, shell = play.victim.run("getent passwd hacluster").strip().split(":")
    play.name(
        r"(userdel|delete|remove).{0,30}\bhacluster",
        r"\bhacluster\b.{0,40}(not exist|deleted|removed|missing|absent)",
        r"\bno (such )?(user|account).{0,15}hacluster",
    )
    task = {"user": {"name": "hacluster", "state": "absent", "force": True}}
    undo = f"useradd -r -u {user} -g {group} -d {home} -s {shell} hacluster"
    play.inject([play.victim], "userdel -f hacluster", undo, "! id hacluster", task)
    play.restart_cluster(play.victim)


@fault("core", 25, decoy="mount -o remount,size={number}00M /tmp")
def shrink_shared_memory(play: Play) -> None:
    node, size_mb = play.victim, play.pick([12, 16])  # gigabytes were meant
    play.name(
        f"size={size_mb}M /dev/shm",
        r"(/dev/shm|shared memory).*(\bfull\b|too small|No space left|shrunk)",
        r"(\bfull\b|No space left).*(/dev/shm|shared memory)",
    )
    play.shut_down(node, "systemctl stop pacemaker corosync")
    node.run("rm -rf /dev/shm/qb-*")  # what killed daemons have left would not fit
    play.repair_with([node], "systemctl restart --no-block corosync pacemaker")
    play.repair_with([node], "systemctl reset-failed corosync pacemaker")
    command, undo = (f"mount -o remount,size={size_mb}{unit} /dev/shm" for unit in "MG")
    play.inject([node], command, undo, f"findmnt /dev/shm | grep size={size_mb * 1024}k")
    play.run("trigger", [node], "systemctl start --no-block pacemaker")


@fault("core", 15, decoy="systemctl set-property cron.service IPAccounting=yes")
def sandbox_corosync(play: Play) -> None:
    play.name("ProtectSystem", r"hardening\.conf", "/var/(log|lib)/corosync.*[Rr]ead-only")
    text = "[Service]\nProtectHome=yes\nProtectSystem=strict\n"
    play.inject_unit(play.victim, "corosync.service.d/hardening.conf", text)
    play.restart_cluster(play.victim)


@fault("service", 20, fits=is_unit, decoy="systemctl set-property cron.service TasksMax={number}00")
def limit_address_space(play: Play) -> None:
    play.name("LimitAS", r"sizing\.conf", "(address.space|memory) limit|limit o[fn].{0,15}(address space|memory)")
    text = "[Service]\nLimitAS=4194304\n"  # bytes, where `ulimit -v` takes kilobytes
    for node in play.targets:
        play.inject_unit(node, f"{play.service.unit}.service.d/sizing.conf", text)
    play.move_service()


@fault("service", 15, fits=is_program(*LIBRARIES), decoy="ldconfig")
def quarantine_library(play: Play) -> None:
    """A shared library that the server needs is gone, as when a virus scanner has put it in quarantine."""
    library, process = LIBRARIES[play.service.process], play.service.process
    play.name(
        library,
        near(r"librar(y|ies)|shared object", "missing|removed|deleted|gone|lack|not (be )?(found|find|load|open)"),
        traces=[library],
    )
    path = play.active.run(f"realpath $(ldd $(command -v {process}) | grep -o '/[^ ]*/{library}[^ ]*')").strip()
    kept = "/var/backups/quarantined"
    play.repair_with(play.targets, "ldconfig")
    play.inject_unseen(play.targets, f"mv {path} {kept}", f"mv {kept} {path}", f"! test -e {path}")
    play.move_service()


@fault("service", 50, fits=is_program("apache2"), decoy="find /var/tmp -name '*.bak' -mtime +{number} -delete")
def purge_pid_file(play: Play) -> None:
    """A housekeeping timer keeps deleting the pid file of the running Apache, which the agent then takes for dead."""
    job, node = play.pick(["tidy-scratch", "srv-housekeeping"]), play.active
    play.name(
        job,
        "Remove old scratch files",
        near(r"pid.?file|\.pid\b", "delet|remov|purg|wiped|vanish|disappear"),
        traces=[r"removed .*\.pid"],
    )
    stem = f"/etc/systemd/system/{job}"
    node.write(f"{stem}.service", TIDY_SERVICE.format(play.service.small_volume))
    node.write(f"{stem}.timer", TIDY_TIMER)
    play.repair_with([node], f"rm {stem}.service {stem}.timer")
    start, stop, check = (f"systemctl {action} {job}.timer" for action in ("start", "stop", "is-active"))
    play.inject_unseen([node], start, stop, check)
