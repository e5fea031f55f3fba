"""Daemons of the cluster that die, hang, cannot be started, or are of another release."""

import time

from tools.lab.node import wait_until
from tools.lab.trial.faults.kinds import OTHER_MODE, OTHER_PROCESS, PACEMAKER_COMMENT, fault
from tools.lab.trial.plan import OLDER_SUITES
from tools.lab.trial.play import Play
from tools.lab.trial.recorder import CHILDREN, COMM_LENGTH


def kill_daemon(play: Play, daemon: str) -> None:
    """End a daemon with SIGKILL."""
    play.send_signal(play.victim, daemon, "9")
    play.name(rf"{daemon}.*(\bkill|SIGKILL|signal 9)")


def freeze_daemon(play: Play, daemon: str) -> None:
    """Stop a daemon with SIGSTOP until the repair."""
    play.send_signal(play.victim, daemon, "STOP")
    play.name(rf"{daemon}.*(unresponsive|not respond|not answer|not scheduled|\bhung|\bhang|froze|stall|pause)")
    play.repairs.append(lambda: play.run("heal", [play.victim], f"pkill -CONT {daemon[:COMM_LENGTH]}", way="unseen"))


@fault("core", 30, decoy=OTHER_PROCESS)
def kill_corosync(play: Play) -> None:
    kill_daemon(play, "corosync")


@fault("core", 25, decoy=OTHER_PROCESS)
def kill_child(play: Play) -> None:
    kill_daemon(play, play.pick(CHILDREN))


@fault("core", 15, decoy=OTHER_PROCESS)
def kill_pacemakerd(play: Play) -> None:
    kill_daemon(play, "pacemakerd")
    play.name(r"pacemaker\.service.*(status=9|signal 9|SIGKILL)")


@fault("core", 60, decoy=OTHER_PROCESS)
def freeze_child(play: Play) -> None:
    freeze_daemon(play, play.pick(CHILDREN))


@fault("core", 40, decoy=OTHER_PROCESS)
def freeze_corosync(play: Play) -> None:
    freeze_daemon(play, "corosync")


@fault("core", 15, decoy=OTHER_MODE)
def spoil_child_program(play: Play) -> None:
    child = play.pick(CHILDREN)
    path = play.victim.run(f"find /usr/lib*/pacemaker -name {child}").split()[0]
    play.name(f"644 {path}", f"{child}.*(denied|0644|not executable)")
    task = {"file": {"path": path, "mode": "0644"}}
    play.inject([play.victim], f"chmod 644 {path}", f"chmod 755 {path}", f"! test -x {path}", task)
    play.restart_cluster(play.victim)


@fault("core", 15, decoy=PACEMAKER_COMMENT)
def limit_processes(play: Play) -> None:
    play.name(
        "NPROC", "service.d/limits.conf", "process limit|limit o[fn] processes", "Resource temporarily unavailable"
    )
    play.inject_unit(play.victim, "pacemaker.service.d/limits.conf", f"[Service]\nLimitNPROC={play.pick([1, 2])}\n")
    play.restart_cluster(play.victim)


@fault("core", 15, decoy="chown root:root /var/backups")
def give_cib_to_root(play: Play) -> None:
    path = "/var/lib/pacemaker/cib"
    play.name(f"root:root {path}", f"{path}.*(denied|owne[dr]|belongs|writable)")
    play.shut_down(play.victim, "systemctl stop pacemaker")
    task = {"file": {"path": path, "owner": "root", "group": "root", "recurse": True}}
    undo = f"chown -R hacluster:haclient {path}"
    play.inject([play.victim], f"chown -R root:root {path}", undo, f"test -O {path}/cib.xml", task)
    play.restart_cluster(play.victim)


@fault("core", 30, fits=lambda plan, _: plan.suite in OLDER_SUITES, decoy=PACEMAKER_COMMENT)
def boot_older_release(play: Play) -> None:
    def boot_suite(suite: str) -> None:
        play.shut_down(play.victim, "systemctl poweroff")
        wait_until(lambda: not play.victim.pid, 90)
        play.victim.change_suite(suite)
        time.sleep(5)
        play.victim.power_on()

    play.name("feature set", r"\b(older|newer)\b.*(release|version|Pacemaker)", "schema", on=play.victim)
    play.repairs.append(lambda: boot_suite(play.plan.suite))
    boot_suite(OLDER_SUITES[play.plan.suite])
