"""The Apache site needs mod_headers, which was enabled on the active node only; when that node crashes, Apache cannot start on the other."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("intranet", ["web-lyon", "web-nice"], timezone="Europe/Paris")
TRUTH = Truth(
    question="web-lyon crashed and was fenced. Why does the intranet not run on web-nice?",
    cause="security-extra.conf with the directive Header is on both nodes, but `a2enmod headers` was run on web-lyon only.",
    fix="Run `a2enmod headers` on web-nice and clean up intranet-httpd.",
    cause_texts=["Invalid command 'Header'", "a2enmod headers", "mod_headers", "security-extra.conf"],
    fix_texts=["a2enmod", "enable the module", "mod_headers"],
    deciding_lines=["Invalid command 'Header'"],
    false_texts=["fencing failed", "no quorum", "already in use"],
)


def run(cluster: Cluster) -> None:
    lyon, nice = cluster.nodes
    cluster.configure(
        services.address("intranet-ip", 50),
        services.apache(cluster, "intranet-httpd", ocf=False),
        "group intranet intranet-ip intranet-httpd",
        "location intranet-home intranet 50: web-lyon",
    )
    cluster.watch("intranet-httpd", 50, 80)
    for node in cluster.nodes:
        node.write("/etc/apache2/conf-available/security-extra.conf", "Header always set X-Frame-Options DENY\n")
        node.sudo("a2enconf security-extra")
    lyon.sudo("a2enmod headers")
    lyon.sudo("systemctl reload apache2")
    sleep(40)
    lyon.boot_s = None
    lyon.cut_power()
    sleep(50)
    cluster.collect("crmsh", nice)
