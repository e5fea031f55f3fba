"""A host, domain or user is known by its form or place; its stand-in means nothing else in the bundle."""

import re

import pytest

from pcmklog.pipeline import examine
from pcmklog.privacy.standins import StandIns
from pcmklog.report.privacy.identity.parameters import extract_names, find_parameters
from pcmklog.report.privacy.identity.restore import restore_names
from pcmklog.report.privacy.redaction import Redaction

NAMED = (
    "/usr/bin/mysql -h {dbproxy7}.{acmebank}.de -u {kwrobel}",
    "sudo psql -U {reportr} -h {tantalus} -c select",
    "cannot connect to jdbc:postgresql://{pgpool3}.{acmeshop}.net:5432/x",
    "mongodb://{mongo4}:27017,{mongo5}:27017/x",
    "nfs: server {netapp17} not responding",
    "scp x {pnowak}@{jumpbox4}:/tmp",
    "COMMAND=/usr/bin/ssh -p 22 -t {hzielke}@{zaphod} uptime",
    "COMMAND=/usr/bin/ping -c 3 {trillian}",
    "mount -t cifs //{filer09}/x /mnt",
    "mount {isilon2}:/x /mnt",
    r"open \\{winfs3}\x",
    "Client '{DB01}$@AD.{ACMEBANK}.LOCAL' not found",
    "peer {ip-10-44-7-21}.eu-central-1.compute.internal refused",
    "lease of {ip-10-44-7-22}",
    "lease of {host-10-44-7-23} and {ec2-10-44-7-24}",
    "GET /resourceGroups/{rg-prosser}/providers/Microsoft.Compute/virtualMachines",
    "resource 'projects/{acme-vogon-4}/zones/europe-west3-a' was not found",
    "no answer from {orders}.{c9akq}.eu-west-1.rds.amazonaws.com.",
    "bind to ldap.{globex}.co.uk failed",
    "Access denied for user '{webshopr}'@'{appsrv12}'",
    "ssh: connect to host {slartibart} port 22: No route to host",
    "java.net.UnknownHostException: {magrathea}",
    "mail for {t.okafor}@{dbproxy7}.{acmebank}.de",
    "Data Source={sqlprod5};User Id={erpreader};Pwd=x",
)
UNNAMED = (
    "open corosync.conf, backup.sh, setup.py, libqb.so, notes.md, agent.pl, Makefile.in, main.cc, rc.local, jail.local",
    "Started getty@tty1.service, postgresql@14-main, ceph-osd@3, drbd@r0: multi-user.target, eth0@if5: up",
    "at java.net.Socket.connect(Socket.java:633) in org.apache.tomcat.util.net, sun.nio.ch, System.Net, scipy.io",
    "ocf:heartbeat:IPaddr2 ocf::linbit:drbd stonith:external/ec2 systemd:apache2 lsb:/etc/init.d/x",
    "daemon.info net.ipv4.ip_forward self.app.local containerd.io",
    "see https://clusterlabs.org/x, https://ec2.eu-west-1.amazonaws.com/ and 2.debian.pool.ntp.org",
    "unix:///run/x file:/tmp/x qemu:///system http://localhost:80/ ext4:/dev/sda1",
    "df -h /srv; shutdown -h now; connected to eth0; server nfs4 ready; the ldap client; pacemaker-2.1.5-9.el9",
    "scsi host1: lpfc: Link Down Event",
    "install bind9-host bind9-libs; Connection to lustre-MDT0000 was lost",
    "TTY=pts/0 ; PWD=/root",
)


@pytest.fixture(scope="module")
def store(tmp_path_factory):
    lines = (*(re.sub("[{}]", "", line) for line in NAMED), *UNNAMED, "nfs: server backup not responding")
    log = tmp_path_factory.mktemp("names") / "messages"
    log.write_text("".join(f"2026-03-01T10:00:00+00:00 node3 corosync[7]: {line}\n" for line in lines))
    return examine([log], jobs=1).store


@pytest.fixture(scope="module")
def redaction(store):
    return Redaction(store, StandIns())


@pytest.mark.parametrize("line", NAMED)
def test_a_name_is_replaced_and_can_be_translated_back(redaction, line):
    plain = re.sub("[{}]", "", line)
    shown = redaction.text(plain)
    assert [name for name in re.findall("{(.*?)}", line) if name.lower() in shown.lower()] == []
    assert restore_names(shown, redaction.standins, is_redacted=True).lower() == plain.lower()


@pytest.mark.parametrize("line", UNNAMED)
def test_what_only_looks_like_a_name_stays(redaction, line):
    assert redaction.text(line) == line


def test_the_map_of_one_run_takes_no_more_words_in_the_next(store, redaction):
    text = re.sub("[{}]", "", "\n".join((*NAMED, *UNNAMED)))
    assert redaction.text(text) == Redaction(store, redaction.standins).text(text)


def test_a_host_that_is_an_ordinary_word_is_listed(redaction):
    assert redaction.kept == ["backup"]


def test_a_new_stand_in_has_no_other_meaning_in_the_bundle(redaction):
    assert "host1" not in redaction.standins.known["host"].values()
    assert redaction.text("node3") == "node3"


def test_a_stored_map_keeps_its_stand_ins(store):
    redaction = Redaction(store, StandIns({"host": {"netapp17": "host1"}, "node": {"node3": "node2"}}))
    assert redaction.text("netapp17 node3") == "host1 node2"
    assert redaction.ambiguous == {"host1": "netapp17"}


def test_a_name_that_is_the_stand_in_of_another_gets_a_new_one():
    assert StandIns({"node": {"db": "node1"}}).name("node", "node1") == "node2"


def test_an_answer_in_stand_ins_is_translated_whatever_else_it_names():
    standins = StandIns({"node": {"node2": "node1", "node3": "node2"}})
    assert restore_names("Reboot node2. Add node3.", standins, is_redacted=True).startswith("Reboot node3.")


@pytest.mark.parametrize(
    ("text", "hosts"),
    [
        (b"Server=db5;Uid=sa;Pwd=x", {"db5"}),
        (b"Server=db5;Initial Catalog=x", {"db5"}),
        (b"hostlist=db5;db6 timeout=3", {"db5", "db6"}),
        (b"pcmk_host_map=db5=vm5;db6=vm6", {"db5", "db6", "vm5", "vm6"}),
    ],
)
def test_a_value_ends_where_the_next_key_begins(text, hosts):
    assert {name for pair in find_parameters(text) for _, name in extract_names(*pair)} == hosts
