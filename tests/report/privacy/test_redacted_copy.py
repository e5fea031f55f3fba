"""What gets into a redacted copy, which names it loses, and what happens to the input and to the map."""

import bz2
import gzip
import json
import re
import shutil
import subprocess
import sys
import tarfile

import pytest

from pcmklog.model import PcmklogError
from pcmklog.pipeline import assemble_report, examine
from pcmklog.privacy import standins
from pcmklog.report.privacy.copy import archive
from pcmklog.report.privacy.redaction import Redaction
from pcmklog.state.host.collected.unread import describe_incompleteness
from tests.support.paths import ROOT

RELEASED = ROOT / "tests/samples/privacy/released"
LISTING = "pcmklog-left-out.txt"
PASSWORD = "Winter25"  # noqa: S105 - nobody's
LOG = """\
Nov 22 07:00:00 erpdb1 pacemakerd[70]:   notice: Starting Pacemaker 2.0.4
Nov 22 07:00:06 erpdb1 pacemaker-controld[75]:     crit: Lost connection to cluster layer, shutting down
"""
SECRET_FILES = (
    "var/lib/pacemaker/lrm/secrets/ipmi/passwd",
    "var/lib/pacemaker/lrm/secrets/ipmi/hostname",  # which a parser would accept
    "etc/pacemaker/authkey",
    "etc/booth/booth.key",
    "var/opt/mssql/secrets/passwd",
    "var/lib/rabbitmq/.erlang.cookie",
    "etc/pgbouncer/userlist.txt",
    "var/lib/pcsd/known-hosts",
    "usr/local/bin/ipmi.sh",
    "srv/anything-else",
    "var/log/install.log",
)
PARAMETERS = {
    "hypervisor_uri": "xen+ssh://virtadm@hex-12.zorg.de/?keyfile=/root/.ssh/xen",
    "ipaddr": "ilo-zorg1",
    "device": "filer7:/export/zorgdata",
    "iqn": "iqn.2019-04.de.zorg:storage.lun1",
    "username": "fenceadm",
    "monitor_user": "watchr",
    "subscriptionId": "3f1c9a52-77b0-4c1e-9d55-0a1b2c3d4e5f",
    "resourceGroup": "zorg-prod-rg",
    "pcmk_host_map": "erpdb1:i-0abc1234def567890;erpdb2:zorgvm2",
    "allocation_id": "eipalloc-0fe1dc2ba3456789a",
    "portals": "san-a7:3260 [2a00:1450::5]:3260",
}
LEAKS = re.compile(
    r"zorg|virtadm|hex-12|filer7|fenceadm|watchr|3f1c9a52|0abc1234|0fe1dc2|san-a7|erpdb|1450", re.IGNORECASE
)


def write_files(folder, files):
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content.encode() if isinstance(content, str) else content)
    return folder


def redact(tmp_path, files, known=None):
    """Return the files of the copy by name, after checking that it gives the findings of the original."""
    folder, output = write_files(tmp_path / "bundle", files), tmp_path / "clean.tar"
    before = examine([folder])
    archive.write_redacted_copy([folder], output, Redaction(before.store, known or standins.StandIns()))
    after = examine([output])
    assert sorted(one.code for one in after.findings) == sorted(one.code for one in before.findings)
    assert after.bundle.kind == before.bundle.kind
    with tarfile.open(output) as tar:
        return {member.name: tar.extractfile(member).read() for member in tar}


def as_text(copy):
    return "\n".join(f"{name}\n{content.decode()}" for name, content in copy.items())


def cib(nodes="", resources=""):
    sections = f"<nodes>{nodes}</nodes>\n<resources>{resources}</resources>"
    return f'<cib epoch="1"><configuration>{sections}</configuration></cib>\n'


# ---------------------------------------------------------------------- which files


@pytest.mark.slow
def test_secret_and_unknown_files_are_left_out_and_listed(tmp_path):
    files = {f"erpdb1/{name}": f"{PASSWORD}\n" * 3 for name in SECRET_FILES}
    copy = redact(tmp_path, files | {"erpdb1/var/log/messages": LOG})
    assert PASSWORD not in as_text(copy)
    assert b"Lost connection to cluster layer" in copy["node1/var/log/messages"]
    assert all(f"node1/{name}" in copy[LISTING].decode() for name in SECRET_FILES)
    assert not {f"node1/{name}" for name in SECRET_FILES[:-1]} & copy.keys()


@pytest.mark.slow
def test_the_content_of_a_password_file_is_hidden_in_the_logs(tmp_path):
    log = f"{LOG}Nov 22 07:01:00 erpdb1 root: {PASSWORD} was refused\n"
    copy = redact(tmp_path, {"messages": log, "lrm/secrets/ipmi/passwd": f"{PASSWORD}\n"})
    assert b"root: [hidden by pcmklog] was refused" in copy["messages"]


@pytest.mark.slow
def test_the_command_names_what_it_left_out(run, tmp_path):
    folder = write_files(tmp_path / "in", {"messages": LOG, "etc/booth/booth.key": PASSWORD, "erpdb1.txt": "Hello"})
    done = run("redact", folder, "-o", tmp_path / "clean.tar")
    assert done.returncode == 0, done.stderr
    assert re.search(r"key or password file +etc/booth/booth.key\n +not recognised +node1.txt\n", done.stdout)


@pytest.mark.slow
def test_keys_that_differ_still_differ_in_the_copy(tmp_path):
    files = {f"erpdb{n}/messages": LOG.replace("erpdb1", f"erpdb{n}") for n in (1, 2, 3)}
    files |= {f"erpdb{n}/etc/corosync/authkey": f"{PASSWORD}{n // 3}\n" for n in (1, 2, 3)}
    copy = redact(tmp_path, files)
    first, second, third = (copy[f"node{n}/etc/corosync/authkey"] for n in (1, 2, 3))
    assert first == second != third
    assert PASSWORD not in as_text(copy)


@pytest.mark.slow
def test_a_short_log_does_not_become_an_excerpt_and_a_report_stays_a_report(tmp_path):
    copy = redact(tmp_path, {"ha-log.txt": LOG, "description.txt": "Zorg Ltd. is down\n" * 80})
    assert "Zorg" not in as_text(copy)
    lines = "select sum(lines) as n from source where role in ('log', 'text') and same_as is null"
    assert examine([tmp_path / "clean.tar"]).store.one(lines).n == 82


@pytest.mark.slow
def test_the_list_does_not_count_as_a_text_of_the_bundle(tmp_path):
    assert LISTING in redact(tmp_path, {"messages": LOG, "photo.jpg": b"\0\1" * 99})
    assert len(examine([tmp_path / "clean.tar"]).store.rows("from source where role in ('log', 'text')")) == 1


@pytest.mark.slow
def test_compressed_files_stay_compressed(tmp_path):
    packed = bz2.compress(cib('<node id="1" uname="erpdb1"/>').encode())
    copy = redact(tmp_path, {"messages.1.gz": gzip.compress(LOG.encode()), "pengine/pe-input-3.bz2": packed})
    assert b'uname="node1"' in bz2.decompress(copy["pengine/pe-input-3.bz2"])
    assert b"node1 pacemakerd" in gzip.decompress(copy["messages.1.gz"])


# ---------------------------------------------------------------------- which names


@pytest.mark.slow
@pytest.mark.parametrize(
    "form",
    [
        'cib[7]: info: cib:diff: + <nvpair id="p" name="{}" value="{}"/>',
        'cib[7]: info: cib:diff: + <nvpair value="{1}" id="p" name="{0}"/>',
        "cib[7]: info: +  /cib/configuration/nvpair[@id='st-instance_attributes-{}']:  @value={}",
        'sudo: root : COMMAND=/usr/sbin/pcs stonith update st {}="{}"',
        "lrmd[8]: info: cancel_op: its parameters: {}=[{}] cancelled",
    ],
)
def test_values_of_parameters_get_stand_ins_wherever_they_stand(tmp_path, form):
    lines = [form.format(*pair) for pair in PARAMETERS.items()] + ["root: no answer from ilo-zorg1 for fenceadm"]
    text = as_text(redact(tmp_path, {"messages": LOG + "".join(f"Nov 22 07:01:00 erpdb1 {one}\n" for one in lines)}))
    assert not LEAKS.findall(text)
    assert re.search(r"no answer from host\d+ for user\d+", text)
    assert re.search(r"xen\+ssh://user\d+@host\d+\.domain1\.example/\?keyfile", text)


@pytest.mark.slow
def test_values_that_are_common_words_stay_and_are_reported(tmp_path):
    agent = '<primitive id="ledger" class="ocf" provider="heartbeat" type="oracle"><instance_attributes id="a">'
    agent += '<nvpair id="b" name="user" value="oracle"/><nvpair id="c" name="server" value="db9.cluster"/>'
    files = {"messages": LOG, "cib.xml": cib(resources=f"{agent}</instance_attributes></primitive>")}
    copy = redact(tmp_path, files)
    assert b'type="oracle"' in copy["cib.xml"]
    assert b"connection to cluster layer" in copy["messages"]
    assert "oracle" in Redaction(examine([tmp_path / "bundle"]).store, standins.StandIns()).kept


@pytest.mark.slow
def test_what_identifies_a_machine_gets_a_stand_in(tmp_path):
    machine, uuid = "2966b5f930f6409290d1be8c8ec6aaaa", "ED4BB7F5-81F1-4EED-9CD5-140B3882AAAA"
    lines = [
        f"systemd-journald[3]: Runtime Journal (/run/log/journal/{machine}) is 2.4M",
        f"sshd[9]: Accepted publickey for root from 10.7.0.9 port 22 ssh2: RSA SHA256:{'Qz' * 21}A",
        f"sshd[9]: Found matching RSA key: {':'.join(['c7'] * 16)}",
        f"cloud-init[5]: ssh-ed25519 AAAAC3{'Qz' * 30} root@erpdb1",
        f"root: booted {uuid.lower()}, see zorg.de, zorg-intern.lan, backup7 and devbox4",
    ]
    files = {
        "zorg-case-7/a/messages": LOG + "".join(f"Nov 22 07:01:00 erpdb1 {line}\n" for line in lines),
        "zorg-case-7/a/dmidecode": f"System Information\n\tUUID: {uuid}\n",
        "zorg-case-7/a/etc/hosts": "127.0.0.1 localhost localhost4\n::1 ip6-loopback\n10.7.0.5 backup7\n",
        "zorg-case-7/a/etc/resolv.conf": "search zorg.de zorg-intern.lan\n",
        "zorg-case-7/b/hostname": "devbox4\n",
    }
    text = as_text(redact(tmp_path, files))
    assert not re.findall("(?i)zorg|2966b5|ed4bb7|QzQz|c7:c7|backup7|devbox", text)
    assert "127.0.0.1 localhost localhost4\n::1 ip6-loopback\n" in text


@pytest.mark.slow
def test_a_node_id_that_is_an_address_follows_the_address(tmp_path):
    files = {"messages": LOG, "cib.xml": cib('<node id="168633610" uname="erpdb1"/>'), "hosts": "10.13.37.10 erpdb1\n"}
    copy = redact(tmp_path, files)
    assert copy["hosts"] == b"192.0.2.1 node1\n"
    assert f'<node id="{0xC0000201 & 0x7FFFFFFF}"'.encode() in copy["cib.xml"]


@pytest.mark.slow
def test_a_package_version_is_no_address_but_a_range_is(tmp_path):
    packages = (
        "ii  software-properties-common  0.99.9.8  all  manage repositories\n"
        "ii  update-notifier-common  3.192.30.10  all  shared files\n"
        "update-notifier-common 3.192.30.10 all\n"
    )
    log = f"{LOG}Nov 22 07:01:00 erpdb1 root: range 10.7.0.1-10.7.0.9, to 10.7.0.1 all paths are down\n"
    copy = redact(tmp_path, {"messages": log, "dpkg_-l": packages})
    assert copy["dpkg_-l"].decode() == packages
    assert b"10.7.0" not in copy["messages"]


# ---------------------------------------------------------------------- the input and the map


@pytest.mark.slow
@pytest.mark.parametrize(
    "options",
    [("in/old.tar", "names.json"), ("in/new.tar", "names.json"), ("clean.tar", "in/names.json"), ("a.tar", "a.tar")],
)
def test_neither_the_copy_nor_the_map_is_written_over_or_into_the_input(run, tmp_path, options):
    write_files(tmp_path / "in", {"messages": LOG, "old.tar": "mine"})
    done = run("redact", "in", "-o", options[0], "--map", options[1], cwd=tmp_path)
    assert (done.returncode, done.stderr.count("\n")) == (2, 1)
    assert sorted(path.name for path in tmp_path.rglob("*")) == ["in", "messages", "old.tar"]
    assert (tmp_path / "in/old.tar").read_text() == "mine"


def test_a_pipe_is_refused_because_it_cannot_be_read_twice(run, tmp_path):
    done = run("redact", "-", "-o", tmp_path / "clean.tar", input=LOG)
    assert done.returncode == 2
    assert "save it to a file first" in done.stderr


def test_no_copy_stays_without_its_map(run, tmp_path):
    folder = write_files(tmp_path / "in", {"messages": LOG})
    done = run("redact", folder, "-o", tmp_path / "clean.tar", "--map", tmp_path / "nowhere/names.json")
    assert (done.returncode, done.stderr.count("\n")) == (2, 1)
    assert not (tmp_path / "clean.tar").exists()


def test_no_copy_stays_if_the_map_fails_at_the_very_end(tmp_path):
    folder, known = write_files(tmp_path / "in", {"messages": LOG}), standins.StandIns()
    with pytest.raises(PcmklogError, match="cannot be written"):
        archive.write_redacted_copy(
            [folder], tmp_path / "clean.tar", Redaction(examine([folder]).store, known), tmp_path / "no/map"
        )
    assert [path.name for path in tmp_path.iterdir()] == ["in"]


@pytest.mark.slow
def test_a_second_run_waits_for_the_map_and_keeps_the_names_of_the_first(tmp_path):
    folder, path = write_files(tmp_path / "in", {"messages": LOG}), tmp_path / "names.json"
    command = [sys.executable, "-m", "pcmklog", "redact", folder, "-o", tmp_path / "clean.tar", "--map", path]
    with standins.lock_map(path):
        second = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)
        assert "Waiting" in second.stderr.readline()
        standins.StandIns({"node": {"first": "node1"}}).save(path)
    second.communicate()
    assert second.returncode == 0
    assert json.loads(path.read_text())["node"] == {"first": "node1", "erpdb1": "node2"}
    assert sorted(file.name for file in tmp_path.iterdir()) == ["clean.tar", "in", "names.json"]


@pytest.mark.slow
def test_a_map_of_the_first_release_gives_the_same_stand_ins_again(tmp_path):
    """`map.json` and `messages.redacted` were written by release cedbf37 from the folder beside them."""
    path = shutil.copy(RELEASED / "map.json", tmp_path / "map.json")
    known = standins.load(path)
    copy = redact(tmp_path, {file.name: file.read_bytes() for file in (RELEASED / "erpdb2").iterdir()}, known)
    assert copy["messages"] == (RELEASED / "messages.redacted").read_bytes()
    known.save(path)
    assert path.read_text() == (RELEASED / "map.json").read_text()


def test_the_copy_of_a_damaged_bundle_reports_the_damage(tmp_path):
    quiet = "".join(f"Nov 22 07:01:00 erpdb1 CRON[{number}]: (root) CMD (job {number**7})\n" for number in range(300))
    log = gzip.compress((LOG.splitlines(keepends=True)[0] + quiet).encode())
    folder = write_files(tmp_path / "bundle", {"erpdb1/messages.gz": log[:-200], "erpdb1/notes": "x" * 40_000})
    upload, output = tmp_path / "zorg-report.tar", tmp_path / "clean.tar"
    with tarfile.open(upload, "w") as tar:
        tar.add(folder / "erpdb1", "erpdb1")
    upload.write_bytes(upload.read_bytes()[:20_000])
    before = examine([upload])
    archive.write_redacted_copy([upload], output, Redaction(before.store, standins.StandIns()))
    after = examine([output])
    assert [assemble_report(one, None)["verdict"]["status"] for one in (before, after)] == ["incomplete"] * 2
    assert describe_incompleteness(after.store) == (
        "Faults may be missing: node1/messages.gz and the original bundle could not be read completely."
    )
    assert not LEAKS.search(output.read_bytes().decode("ascii", "replace"))
