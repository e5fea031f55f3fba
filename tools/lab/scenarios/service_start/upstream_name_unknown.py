"""The name of nginx's backend is in /etc/hosts of the active node only; when that node crashes, nginx cannot start on the other. Decoys: a log rotation and an sshd restart."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("booking", ["rp1", "rp2"], suite="bullseye", timezone="Australia/Sydney")
TRUTH = Truth(
    question="rp1 crashed and was fenced. Why is the booking site not running on rp2?",
    cause="nginx passes requests to app01.corp.example. Only /etc/hosts of rp1 has that name, so nginx on rp2 cannot resolve"
    " it and refuses to start. The log rotation and the sshd restart are decoys.",
    fix="Add `10.20.0.80 app01.corp.example` to /etc/hosts of rp2, and clean up booking-nginx.",
    cause_texts=["host not found in upstream", "app01.corp.example", "/etc/hosts"],
    fix_texts=["/etc/hosts", "app01.corp.example", "getent hosts"],
    deciding_lines=["host not found in upstream"],
    false_texts=["fencing failed", "syntax error", "no quorum"],
)
SITE = """server {
    listen 80;
    server_name booking.corp.example;
    location / {
        proxy_pass http://app01.corp.example:8080;
    }
}
"""


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    first.write("/etc/hosts", "10.20.0.80 app01.corp.example\n", append=True)
    for node in cluster.nodes:
        node.write("/etc/nginx/conf.d/booking.conf", SITE)
    cluster.configure(
        services.address("booking-ip", 50),
        services.nginx("booking-nginx"),
        "group booking booking-ip booking-nginx",
        "location booking-home booking 50: rp1",
    )
    cluster.watch("booking-nginx", 50, 80)
    second.sudo("logrotate -f /etc/logrotate.d/nginx")
    sleep(15)
    second.sudo("systemctl restart ssh")
    sleep(10)
    first.boot_s = None
    first.cut_power()
    sleep(60)
    cluster.collect("tar", second, also=["/etc/hosts", "/etc/nginx"])
