"""What an administrator does to a replicated database, rightly or not. The commands are logged."""

import time

from tools.lab.trial.faults.kinds import fault, is_server
from tools.lab.trial.play import Play

MAINTENANCE = "crm_attribute -n maintenance-mode -v"


@fault("orderly", 18, on="database")
def switch_over(play: Play) -> None:
    clone, standby = play.engine.clone, f"crm_attribute -N {play.active.name} -n standby -v"
    ban = f"crm_resource --ban -r {clone} --promoted -N {play.active.name}"
    there, back = play.pick([(f"{standby} on", f"{standby} off"), (ban, f"crm_resource --clear -r {clone}")])
    play.repairs.append(lambda: play.configure_when_possible(back))
    play.run("trigger", [play.spare], there)


@fault("orderly", 15, on="database")
def reboot_secondary(play: Play) -> None:
    play.reboot(play.spare)


@fault("orderly", 12, on="database", fits=is_server)
def work_in_maintenance(play: Play) -> None:
    play.run("trigger", [play.spare], f"{MAINTENANCE} true")
    time.sleep(play.pick(range(5, 10)))
    play.run("trigger", [play.active], f"cp -p {play.service.config} /var/backups")
    play.active.try_run(play.server.build_load())
    time.sleep(play.pick(range(5, 10)))
    play.run("trigger", [play.spare], f"{MAINTENANCE} false")


@fault("service", 22, on="database", fits=is_server)
def stop_primary_in_maintenance(play: Play) -> None:
    """The server is not started again, and maintenance ends or is forgotten."""
    play.name(play.service.stop.rpartition("-- ")[2], "stopped.*(outside (of )?the cluster|by hand|maintenance)")
    play.name(
        "maintenance.*stopped", traces=[play.service.stop, "shutdown request", "Received SIGTERM", "Normal shutd"]
    )
    play.repairs.append(lambda: play.configure_when_possible(f"{MAINTENANCE} false"))
    play.run("trigger", [play.spare], f"{MAINTENANCE} true")
    time.sleep(play.pick(range(5, 10)))
    play.inject([play.active], play.service.stop)
    time.sleep(play.pick(range(8, 15)))
    if play.pick([True, True, False]):
        play.run("trigger", [play.spare], f"{MAINTENANCE} false")


@fault("service", 25, on="database", fits=is_server)
def promote_by_hand(play: Play) -> None:
    commands = ("pg_ctl.*promote", "REPLICAOF NO ONE", "read_only = OFF")
    names = ("promoted.*(by hand|outside)", "two primaries")
    play.name(*commands, *names, traces=[*commands, "received promote request", "MASTER MODE enabled"])
    play.entry["unlinked"] = time.time()
    play.inject([play.spare], play.server.build_promotion())
