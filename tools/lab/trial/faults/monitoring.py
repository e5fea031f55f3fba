"""Changes after which the cluster takes a healthy server or node for a sick one."""

import time

from tools.lab.trial.faults.kinds import fault
from tools.lab.trial.faults.settings import OTHER_PROPERTY, change_cib
from tools.lab.trial.play import Play


@fault(
    "service",
    25,
    fits=lambda _, service: service.process == "postgres",
    decoy="sed -i '$a authentication_timeout = {number}s' {service.config}",
)
def lock_out_monitor(play: Play) -> None:
    method, data = play.pick(["md5", "scram-sha-256"]), f"{play.service.mount}/data"
    shared = f"/mnt/san/{play.service.group}-fs/data/pg_hba.conf"  # there also while nothing is mounted
    play.name("pg_hba", "no password supplied", r"(requires|demands|asks for|needs|without) a password")
    command, undo = f"sed -i /^local/s/trust/{method}/ {data}/pg_hba.conf", f"sed -i /^local/s/{method}/trust/ {shared}"
    play.inject([play.active], command, undo, f"grep '^local.*{method}' {shared}")
    play.run("trigger", [play.active], f"runuser -u postgres -- /usr/local/bin/pg_ctl -D {data} reload")


@fault("settings", 20, decoy=OTHER_PROPERTY)
def heed_stale_health(play: Play) -> None:
    attribute = play.pick(["#health-patches", "#health-backup"])
    play.name("node-health-strategy", "only-green", attribute, "health.*yellow")
    for node in play.cluster.nodes:
        update = f"crm_attribute -N {node.name} -n '{attribute}'"
        change_cib(play, f"{update} -v yellow", f"{update} -D", f"//nvpair[@name='{attribute}']")
    time.sleep(play.pick(range(10, 20)))
    update = "crm_attribute -n node-health-strategy"
    change_cib(play, f"{update} -v only-green", f"{update} -D", "//nvpair[@value='only-green']")
