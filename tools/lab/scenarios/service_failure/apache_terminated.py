"""Apache shuts down in order at a SIGTERM whose sender no log shows; the monitor notices and it is restarted."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("tickets", ["jnb-app1", "jnb-app2"], timezone="Africa/Johannesburg")
TRUTH = Truth(
    question="The ticket system was away for a moment. What happened on jnb-app1?",
    kind="hidden cause",
    cause="Apache on jnb-app1 got a SIGTERM and ended; the cluster restarted it in place. No log shows the sender.",
    fix="Look for the sender with auditing.",
    cause_texts=["SIGTERM", "not running", "no log shows"],
    fix_texts=["error.log", "journalctl", "audit"],
    false_texts=["ran out of memory", "network failed", "the operator killed"],
)


def run(cluster: Cluster) -> None:
    app1, app2 = cluster.nodes
    cluster.configure(
        services.address("desk-ip", 50),
        services.apache(cluster, "desk-web"),
        "group desk desk-ip desk-web",
        "location desk-home desk 50: jnb-app1",
    )
    cluster.watch("desk-web", 50, 80)
    sleep(30)
    app1.run("kill $(pgrep -o apache2)")
    cluster.wait_until_down("desk-web")
    cluster.wait_until_up("desk-web")
    cluster.wait_until_idle(then_s=20)
    cluster.collect("crm_report", app2)
