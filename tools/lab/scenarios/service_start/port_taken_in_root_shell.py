"""Root enabled Apache on the passive node to share a file, and left it on port 80; at the next standby nginx cannot start there."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("portal", ["web-a", "web-b"], timezone="Europe/Vienna", site_seed=1)
TRUTH = Truth(
    question="We put web-a in standby, and the portal did not come up on web-b. Why?",
    cause="Apache holds port 80 on web-b, so nginx cannot bind it. Root had typed `systemctl enable --now apache2` there."
    " Decoys: the life of the site.",
    fix="Run `systemctl disable --now apache2` on web-b, and clean up the resource.",
    cause_texts=["apache2", "Apache HTTP Server"],
    fix_texts=["disable --now apache2", "stop apache2", "disable apache2"],
    deciding_lines=["systemctl enable --now apache2", "Started apache2.service", "Address already in use"],
    false_texts=["syntax error", "was fenced", "is masked"],
)


def run(cluster: Cluster) -> None:
    web_a, web_b = cluster.nodes
    for node in cluster.nodes:  # the client needs a port on which Apache does not answer
        node.write("/etc/nginx/conf.d/portal.conf", "server {\n    listen 8080;\n}\n")
    cluster.configure(
        services.address("portal-ip", 80),
        services.nginx("portal-nginx"),
        "group portal portal-ip portal-nginx",
        "location portal-home portal 50: web-a",
    )
    cluster.watch("portal-nginx", 80, 8080)
    sleep(30)
    cluster.type_as_root(
        web_b,
        "cd /var/www/html",
        "dpkg -l > packages.txt",
        "systemctl enable --now apache2",
        "curl -sI http://localhost/packages.txt",
    )
    sleep(60)
    web_a.sudo("pcs node standby web-a")
    cluster.wait_until_idle(then_s=40)
    cluster.collect("tar", also=["/etc/systemd/system", "/etc/nginx", "/etc/cron.d", "/root/.bash_history"])
