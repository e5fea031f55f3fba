"""The changes since the last success: their bounds, their links and their order."""

import pytest

from pcmklog import pipeline
from pcmklog.analyze import analyze, evidence
from pcmklog.incidents.comparisons.changes.candidates import Candidate
from pcmklog.incidents.comparisons.changes.needs import link_companions
from pcmklog.incidents.comparisons.changes.ranking import Linker, Scope, list_linked_changes, rank_all_changes
from pcmklog.incidents.comparisons.changes.subsystems import link_subsystems, list_subsystems
from pcmklog.incidents.comparisons.changes.value import Link, RankedChange
from pcmklog.incidents.comparisons.collect import find_leads
from pcmklog.incidents.comparisons.compare import add_diagnosis
from pcmklog.incidents.comparisons.objects import NamedObject, list_objects, rate_match
from pcmklog.incidents.failures.harm import Failed
from pcmklog.model import Line
from pcmklog.state.host.actions.activity import Activity
from pcmklog.timeline import Wanted
from tests.support.diagnosis import line, report_of, start
from tests.support.documents import read_narrative

ARCHIVE = Link("error", NamedObject("path", "/srv/archive/wal/0001"))


def sudo(second, command, node="n2"):
    return line(second, f"sudo[90]:      ops : TTY=pts/0 ; PWD=/tmp ; USER=root ; COMMAND={command}", node)


def noise(first):
    return [sudo(first + 10 * step, f"/usr/sbin/useradd guest{chr(97 + step)}") for step in range(12)]


def find_since(tmp_path, *lines):
    report_of(tmp_path, *lines)
    return pipeline.explain(pipeline.examine([tmp_path], jobs=1)).reports[0].comparison


def candidate(command, at, node="n1"):
    change = RankedChange(at=at, node=node, act=(command,), proof=Line(1, int(at)))
    return Candidate(change, Activity(at, node, "command", "", command, change.proof), list_objects(command))


def rank(candidates, **scope):
    ranked = rank_all_changes(candidates, Linker([ARCHIVE]), Scope(at=1000.0, bounds={"n1": 100.0}, **scope))
    return [one.change.act[0] for one in ranked if not one.change.is_cleared]


@pytest.mark.parametrize(
    ("change", "error"),
    [
        ("chmod -R 700 /srv/shop", "cannot open /srv/shop/data/a.db"),
        ("rm /srv/shop/*.idx", "cannot open /srv/shop/main.idx"),
        ("ip route del 10.1.0.0/24", "cannot reach 10.1.0.7"),
        ("iptables -A INPUT --dport 8443 -j DROP", "no answer on port 8443"),
        ("ip link set bond0 down", 'device "bond0" is down'),
    ],
)
def test_a_change_and_an_error_share_an_object(change, error):
    assert max(rate_match(one, other) for one in list_objects(change) for other in list_objects(error)) >= 0.9


@pytest.mark.parametrize(
    ("change", "error"),
    [("touch /etc/motd", "cannot open /etc/shop.conf"), ("ip route del 10.1.0.0/24", "cannot reach 10.2.0.7")],
)
def test_a_general_directory_or_another_subnet_is_no_link(change, error):
    assert not any(rate_match(one, other) for one in list_objects(change) for other in list_objects(error))


@pytest.mark.parametrize(("option", "is_linked"), [("-e 5", True), ("-v 0 -n 2", True), ("-s", False)])
def test_a_change_of_the_votes_is_linked_to_a_loss_of_quorum(option, is_linked):
    linker = Linker(link_subsystems(["n1 lost quorum when n3 was shut down"]))
    assert bool(linker.match(list_subsystems(f"corosync-quorumtool {option}"))) is is_linked


def test_a_package_matches_its_library():
    objects = list_objects("error while loading shared libraries: libwidget.so.3: cannot open shared object file")
    assert max(rate_match(NamedObject("package", "libwidget3"), one) for one in objects) == 1.0


def test_a_shared_object_ranks_above_closeness_in_time():
    assert rank([candidate("mv /srv/archive/wal /tmp/x", 200), candidate("useradd guest", 999)])[0].startswith("mv")


def test_a_change_next_to_a_parent_directory_has_a_weak_link():
    assert rank([candidate("rm -r /srv/archive/v1", 200), candidate("useradd guest", 999)])[0].startswith("rm")


def test_only_a_success_that_clears_the_node_excludes_a_linked_change():
    early = [candidate("mv /srv/archive/wal /tmp/x", 50), candidate("useradd guest", 60)]
    assert rank(early, cleared=frozenset({"n1"})) == []
    assert rank(early) == ["mv /srv/archive/wal /tmp/x"]


def test_a_change_on_shared_storage_counts_from_any_node():
    changes = [candidate("mv /srv/archive/wal /tmp/x", 200, "n2"), candidate("useradd guest", 300, "n2")]
    scope = Scope(at=1000.0, bounds={"n1": 100.0}, shared_directories=["/srv/archive"])
    linked = list_linked_changes(changes, Linker([ARCHIVE]), scope)
    assert [one.change.act[0] for one in linked] == ["mv /srv/archive/wal /tmp/x"]


def test_the_linked_command_is_first_among_unrelated_and_reading_ones(tmp_path):
    since = find_since(
        tmp_path,
        sudo(20, "/usr/local/bin/prune /srv/shop/data/old"),
        *start(100, "ok"),
        sudo(200, "/usr/local/bin/reindex /srv/shop/data"),
        *noise(300),
        sudo(800, "/usr/bin/ls -l /srv/shop/data"),
        *start(900, "error"),
    )
    first = since.changes[0].change
    assert (since.failed.operation, since.success.node) == ("start", "n2")
    assert (first.act, first.link.kind) == (("reindex /srv/shop/data",), "parameter")
    assert not any(lead.change.is_linked for lead in since.changes[1:])


SITE_NOISE = (
    "chmod 700 /etc/cron.weekly", "cp -a /srv/shop/data /srv/shop/data.bak", "touch /srv/shop/data/notes.txt",
    "usermod -s /usr/sbin/nologin games", "dpkg -i /var/tmp/site-banner_1.0_all.deb", "rm -f /var/tmp/old.tgz",
    "iptables -A INPUT -p tcp --dport 23 -j DROP", "ip route add 192.168.9.0/24 via 10.0.0.1", "apt-get clean",
    "sed -i s/a/b/ /etc/ssh/sshd_config", "mount -t tmpfs tmpfs /media", "systemctl mask fstrim.timer",
)  # fmt: skip
DELAYED_FAULTS = (
    ("tee /etc/ld.so.conf.d/vendor.conf", "symbol lookup error: undefined symbol: frob"),
    ("pip3 install --upgrade frobnicate", "ImportError: cannot import name 'Knob' from 'frobnicate'"),
    ("update-alternatives --set java /opt/jdk8/bin/java", "java.lang.UnsupportedClassVersionError: Main"),
    ("sysctl -w net.ipv4.ip_nonlocal_bind=0", "bind failed: Cannot assign requested address"),
    ("sysctl -w net.ipv6.conf.all.disable_ipv6=1", "cannot listen on [::1]:81: Cannot assign requested address"),
    ("sysctl -w vm.overcommit_memory=2", "mmap failed: Cannot allocate memory"),
    ("sysctl -w kernel.shmmax=1000", "shmget failed: Invalid argument"),
    ("systemctl set-property system.slice TasksMax=20", "fork failed: Resource temporarily unavailable"),
    ("tee /etc/security/limits.d/site.conf", "accept failed: Too many open files"),
    ("update-crypto-policies --set FUTURE", "cannot load identity: ee key too small"),
    ("update-ca-certificates --fresh", "certificate verify failed"),
    ("date -s 2020-01-01", "certificate is not yet valid"),
    ("iptables -P OUTPUT DROP", "cannot reach the license server: Connection timed out"),
    ("iptables -A OUTPUT -p tcp --dport 5432 -j REJECT", "cannot connect to port 5432: Connection refused"),
    ("sed -i /ledger/d /etc/hosts", "cannot look up backend: Name or service not known"),
    ("tee /etc/resolv.conf", "Temporary failure in name resolution"),
    ("sed -i /JAVA/d /etc/environment", "JAVA_HOME is not set"),
    ("systemd-tmpfiles --remove", "cannot create /run/knob/lock: No such file or directory"),
    ("setquota -u knob 10 10 0 0 /srv", "write failed: Disk quota exceeded"),
    ("setenforce 1", "cannot open /opt/knob/key: Permission denied"),
    ("aa-enforce /etc/apparmor.d/site", "cannot open /opt/knob/key: Permission denied"),
    ("gpasswd -d knob keys", "cannot open /opt/vault/key: Permission denied"),
    ("chmod 755 /tmp", "cannot create a temporary file: Permission denied"),
    ("umount /opt/knob/share", "cannot open /opt/knob/current/a.db: No such file or directory"),
    ("rm -r /opt/knob/releases/7", "cannot open /opt/knob/current/a.db: No such file or directory"),
    ("chage -M 1 knob", "the password of user knob has expired"),
    ("pam-auth-update --enable faillock", "su: Authentication failure"),
    ("rmmod softdog", "cannot open the timer: No such device"),
    ("a2dismod rewrite", "Invalid command 'RewriteEngine', perhaps misspelled"),
    ("logrotate -f /etc/logrotate.d/knob", "cannot open /var/log/knob/audit.log: Permission denied"),
)


def rank_among_noise(tmp_path, commands, error):
    """Return the listed commands, whether or not the diagnosis would already state one of them as the cause."""
    lines = (sudo(200 + 20 * step, f"/usr/bin/{command}") for step, command in enumerate((*commands, *SITE_NOISE)))
    report_of(tmp_path, *start(100, "ok"), *lines, *start(900, "error", f"widgetd[700]: fatal error: {error}"))
    examined = pipeline.examine([tmp_path], jobs=1)
    report = pipeline.explain(examined).reports[0]
    leads = find_leads(examined.store, report.incident, examined.findings, [report.incident])
    return [lead.change for lead in leads.rank_changes(add_diagnosis(examined.store, leads.focus, report))[0]]


@pytest.mark.parametrize(("command", "error"), DELAYED_FAULTS)
def test_the_change_that_can_cause_an_error_is_first(tmp_path, command, error):
    assert [change.act[0] for change in rank_among_noise(tmp_path, [command], error)][:1] == [command]


def test_a_backup_or_a_matching_class_alone_is_not_a_strong_link(tmp_path):
    changes = rank_among_noise(tmp_path, [], "symbol lookup error: undefined symbol: frob")
    assert changes[0].link.kind == "error class"
    assert "strong" not in {change.strength for change in changes}


def test_a_logged_symbolic_link_is_resolved(tmp_path):
    commands = ["ln -s /mnt/pool/v7 /opt/knob", "mv /mnt/pool/v7 /mnt/pool/retired"]
    changes = rank_among_noise(tmp_path, commands, "cannot open /opt/knob/a.db: No such file or directory")
    assert (commands[1], "symlink", "strong") in [(one.act[0], one.link.kind, one.strength) for one in changes[:2]]


def test_a_rename_supersedes_the_state_of_an_interface(tmp_path):
    commands = ["ip link set eth1 down", "ip link set eth1 name lan0", "ip link set lan0 up"]
    changes = rank_among_noise(tmp_path, commands, 'Device "eth1" does not exist')
    assert [(one.act[0], one.strength) for one in changes[:2]] == [(commands[1], "strong"), (commands[0], "weak")]


def test_the_account_to_which_an_agent_switches_is_an_object(tmp_path):
    since = find_since(
        tmp_path,
        *start(100, "ok"),
        sudo(200, "/usr/bin/chsh -s /bin/false knobadm"),
        sudo(300, "/usr/bin/chsh -s /bin/false guest"),
        *start(900, "error", "su[701]: (to knobadm) root on none"),
    )
    first = since.changes[0].change
    assert (first.shared, first.link.kind) == (NamedObject("user", "knobadm"), "account")


def test_a_unit_that_systemd_stopped_with_the_failed_one_is_an_object(tmp_path):
    names = ((900, "widgetd"), (900, "keyring"), (700, "mailer"))
    report_of(
        tmp_path,
        *(line(at, f"systemd[1]: Stopped {name}.service - A service.") for at, name in sorted(names)),
        *start(905, "error"),
    )
    examined = pipeline.explain(pipeline.examine([tmp_path], jobs=1))
    failed = Failed("operation", "web", "monitor", "n2", examined.reports[0].root.at)
    assert [link.needed.name for link in link_companions(examined.store, failed, {"widgetd"})] == ["keyring"]


def test_a_change_after_the_failure_is_last():
    assert rank([candidate("useradd late", 1000.5), candidate("useradd early", 200)]) == [
        "useradd early",
        "useradd late",
    ]


def test_a_repeated_error_leads_back_from_a_full_disk(tmp_path):
    since = find_since(
        tmp_path,
        sudo(200, "/usr/local/bin/relocate /mnt/vault/outbox"),
        *(line(at, f"widgetd[700]: error: export to /mnt/vault/outbox/{at} failed") for at in range(210, 300, 10)),
        *noise(300),
        *start(900, "error", "widgetd[700]: fatal: cannot write journal: No space left on device"),
    )
    assert [(error.program, error.times) for error in since.errors] == [("widgetd", 9)]
    first = since.changes[0].change
    assert (first.shared.name, first.link.kind) == ("/mnt/vault/outbox", "earlier error")


def test_the_report_cites_each_change_and_hides_secrets(tmp_path):
    report_of(tmp_path, sudo(200, "/usr/local/bin/reindex --password=hunter2xyz /srv/shop/data"), *start(900, "error"))
    section = analyze([tmp_path])["postmortem"]["incidents"][0]["changes_since"]
    assert [entry["lines"][0]["node"] for entry in section["changes"]] == ["n2"]
    assert "hunter2xyz" not in str(section)


def test_a_routine_hint_is_not_part_of_the_cause(tmp_path):
    said = (
        "widgetd[700]: [6-2] [700] HINT:  This probably means that some data is corrupted.",
        "widgetd[700]: [7-1] [700] FATAL:  could not write to file: No space left on device",
    )
    cause = report_of(tmp_path, *start(900, "error", *said))["postmortem"]["incidents"][0]["cause"]
    assert [entry["quote"] for entry in cause if "HINT" in entry["quote"]] == []


def test_the_evidence_begins_with_the_linked_change_of_the_report_and_has_all_others(tmp_path):
    since = find_since(
        tmp_path,
        sudo(20, "/usr/sbin/useradd early"),
        *start(100, "ok"),
        sudo(200, "/usr/local/bin/reindex /srv/shop/data"),
        sudo(850, "/usr/bin/systemctl restart ssh"),
        sudo(860, "/usr/sbin/useradd peer", "n1"),
        *start(900, "error"),
    )
    assert since.changes[0].change.act[0] == "reindex /srv/shop/data"
    texts = [row["text"].removeprefix("ops ran: ") for row in evidence([tmp_path], summary=False)["changed"]]
    assert texts == ["reindex /srv/shop/data", "systemctl restart ssh", "useradd peer", "useradd early"]


def test_a_time_range_without_a_failure_lists_its_changes_before_older_ones(tmp_path):
    old, recent = sudo(20, "/usr/bin/chmod 700 /srv/shop/data"), sudo(2500, "/usr/bin/chmod 700 /opt/tool", "n1")
    report_of(tmp_path, old, *start(100, "ok"), recent, sudo(2900, "/usr/bin/chmod 700 /opt/later"))
    found = evidence([tmp_path], None, Wanted(since="2026-11-02 10:40", until="2026-11-02 10:43"), summary=False)
    assert [row["text"].split()[-1] for row in found["changed"]] == ["/opt/tool", "/srv/shop/data"]


def test_a_change_that_was_undone_is_not_cited_in_place_of_a_cause(tmp_path):
    commands = sudo(900, "/bin/systemctl mask widgetd"), sudo(950, "/bin/systemctl unmask widgetd")
    report = report_of(tmp_path, *commands, *start(1200, "error"))
    assert "systemctl mask" not in read_narrative(report, "cause_sentences")
