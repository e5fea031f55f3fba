"""Accounts, mounts, sandboxes and limits of a host that take from a program what it needs."""

from tools.lab.trial.faults.kinds import fault, is_unit
from tools.lab.trial.play import Play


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
    play.restart_after_repair(node)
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
