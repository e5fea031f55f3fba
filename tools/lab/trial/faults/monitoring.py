"""Changes after which the cluster takes a healthy server or node for a sick one."""

import time

from tools.lab.trial.faults.kinds import fault, is_program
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


@fault("service", 30, fits=is_program("apache2"), decoy="a2disconf serve-cgi-bin")
def redirect_status_page(play: Play) -> None:
    """A redirect of every URL to HTTPS, which only the load balancer speaks, also catches the agent's status page."""
    node, name = play.active, play.pick(["force-tls", "secure-only"])
    play.name(name, "(?i:redirect)", traces=[name, "server-status.* 301 "])
    text = '<Location "/">\n    Redirect permanent "https://%{HTTP_HOST}%{REQUEST_URI}"\n</Location>\n'
    node.write(f"/etc/apache2/conf-available/{name}.conf", text)
    reload = f"pkill -USR1 -F {play.service.small_volume}/apache2.pid"
    play.repairs.append(lambda: play.run("heal", [node], f"{reload} || :", way="unseen"))  # it may have left the node
    play.inject([node], f"a2enconf {name}", f"a2disconf {name}", f"test -e /etc/apache2/conf-enabled/{name}.conf")
    play.run("trigger", [node], reload, way="unseen")
