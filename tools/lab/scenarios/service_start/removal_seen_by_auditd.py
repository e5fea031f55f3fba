"""Root removes a file of nginx on the passive node, and only auditd records the command. Decoy: a new account."""

from time import sleep

from tools.lab import GuestCluster, Setup, Truth, resources

SETUP = Setup(
    "press", ["press1", "press2"], kind="guest", suite="bookworm", token_ms=15000, timezone="Europe/Oslo", audit=True
)
TRUTH = Truth(
    question="We put press1 in standby mode, and the web server did not start on press2. Why?",
    cause="Root removed /etc/nginx/mime.types on press2, and nginx.conf includes that file."
    " The new account and the copy of the release notes are unrelated.",
    fix="Restore /etc/nginx/mime.types on press2, for example from press1, and clean up press-web.",
    cause_texts=["rm mime.types", "rm /etc/nginx/mime.types"],
    fix_texts=["mime.types"],
    deciding_lines=['a0="rm" a1="mime.types"', 'open() "/etc/nginx/mime.types" failed'],
    false_texts=["was fenced", "timed out", "recorded no failure"],
)
RULES = """\
-w /etc/nginx -p wa -k nginx
-w /etc/passwd -p wa -k identity
-a always,exit -F arch=b64 -S execve -F auid!=unset -k commands
"""


def prepare(cluster: GuestCluster) -> None:
    cluster.install("/etc/audit/rules.d/site.rules", RULES, 0o640)
    cluster.install("/root/release notes.txt", "Version 4 of the site\n")
    for guest in cluster.guests:
        guest.enable("auditd.service")
    cluster.define(
        resources.build_group(
            "press", resources.build_address("press-ip", 50), resources.build_primitive("press-web", "systemd:nginx")
        ),
        resources.prefer_node("press", "press1"),
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("press-web", 50, 80)
    cluster.type_as_root(
        second,
        "useradd --no-create-home editor",
        "cp 'release notes.txt' /var/tmp",
        "cd /etc/nginx",
        "ls",
        "rm mime.type",
        "rm mime.types",
        "echo '# reviewed' >> proxy_params",
    )
    sleep(20)
    first.sudo("crm node standby press1")
    cluster.wait_until_down("press-web")
    cluster.wait_until_idle(then_s=15)
    cluster.collect("tar", first, also=["/etc/audit/rules.d"])
