"""No output shows a password: not of what is configured, and not of what was logged."""

import io
import tarfile

import pytest

from pcmklog.pipeline import examine
from pcmklog.privacy.standins import StandIns
from pcmklog.report.privacy.redaction import Redaction
from pcmklog.report.privacy.redactor import Redactor
from pcmklog.report.privacy.secrets.masking import HIDDEN, masked
from tests.support.paths import ROOT
from tests.support.reports import unpack_lines, with_embedded_lines, write_views
from tests.support.shown_files import find_shown_secrets

SECRET = "S3cr+t!x"  # noqa: S105 - nobody's
LINES = (
    '<fencedevice agent="fence_ipmilan" ipaddr="192.0.2.9" login="admin" name="f1" passwd="{}"/>',
    "<device name='f1' passwd='{}' option='off'/>",
    '<nvpair id="st1-instance_attributes-passwd" name="passwd" value="{}"/>',
    '<nvpair value="{}" name="passwd" id="x"/>',
    "primitive st1 stonith:fence_ipmilan params ipaddr=192.0.2.9 login=admin passwd={} op monitor interval=60s",
    "Executing: /usr/sbin/fence_ipmilan -a 192.0.2.9 -l admin -p {} -o reboot",
    "Executing: '/usr/bin/ipmitool -I lanplus -H 192.0.2.9 -U admin -P {} -p 623 chassis power status'",
    "passwd: {}",
    "        password_1 : {}",
    'params {"plug": "1", "password": "{}"}',
    "passwd_script=/etc/{}",
    "\tkey: {}",
    "totem.key (str) = {}",
    "+  /cib/configuration/resources/primitive[@id='f1']/instance_attributes/nvpair[@id='f1-passwd']:  @value={}",
    "+  /cib/configuration/resources/primitive[@id='f1']/nvpair[@id='f1-0']:  @value={}, @name=passwd",
    "fence_ipmilan -a 192.0.2.9 --username admin --password {} --action off",
    "fence_apc -a 192.0.2.9 -l admin -p{} -o off",
    "fence_apc_snmp -a 192.0.2.9 -c {} -n 2",
    "snmpget -v2c -c {} 192.0.2.9 sysName.0",
    "['/usr/sbin/fence_ipmilan', '-l', 'admin', '-p', '{}']",
    "pcs host auth node1 node2 -u hacluster -p {} --force",
    "community={}",
    "https://admin:{}@192.0.2.9/redfish/v1",
    "token={}",
    "api_key={}",
    "Authorization: Bearer {}",
    "X-Auth-Token: {}",
    "passphrase={}",
    "pwd={}",
    "pass: {}",
    '    shared-secret "{}";',
    "1 sha1 {}",
    "    auth_pass {}",
    "echo {} | passwd --stdin hacluster",
    "GRANT ALL ON db.* TO app IDENTIFIED BY '{}'",
    "mysql -uroot -p{} -e 'show status'",
    "mount.cifs //192.0.2.1/x /x -o username=x,password={},domain=y",
    "<password>{}</password>",
    "crm_resource -r f1 -p passwd -v {}",
)


def listed(name):
    """The lines of a file; `{}` stands for a secret."""
    return (ROOT / "tests/samples/privacy" / name).read_text().splitlines()


@pytest.mark.parametrize("line", [*LINES, *listed("secrets.txt")])
def test_passwords_are_hidden_and_what_stands_beside_them_stays(line):
    shown = masked(line.replace("{}", SECRET))
    assert SECRET not in shown
    assert shown == line.replace("{}", HIDDEN).replace(f"/etc/{HIDDEN}", HIDDEN)
    assert masked(shown) == shown


@pytest.mark.parametrize(
    "line",
    [
        'fencedevice passwd="" login="admin"',
        "fence_ipmilan passwd= login=admin",
        '<nvpair id="a" name="passwd" value="******"/>',
        "Accepted password for root from 192.0.2.1 port 22 ssh2",
        "stonith-ng[2]: info: stonith_action_create: Initiating action reboot for agent fence_ipmilan (target=node2)",
        "crm_resource: node_passes: value=3",
        "  token: 10000",
        "totem.token (u32) = 3000",
        '<totem token="10000" consensus="12000"/>',
        "passwd:     files sss systemd",
        "PWD=/root",
        "Passwords do not match",
        "Access denied for user 'report'@'10.1.1.9' (using password: YES)",
        "Access denied for user 'report'@'10.1.1.9' (using password: NO)",
        "journalctl -u corosync -p err",
        "ssh -l root -p 22 node1",
        "/usr/sbin/ntpd -p /var/run/ntpd.pid -u ntp:ntp",
        "election_count_vote: election-DC round 1 (owner node ID 2) pass: vote from node2 (Uptime)",
        "pcs stonith update st1 passwd=<password>",
        'op-secure-params=" passwd  password " op-secure-digest="0a1b"',
        "Initiating action 12: monitor p_monitor_0 key=12:3:0:5a1c",
        *listed("ordinary.txt"),
    ],
)
def test_what_is_no_password_stays(line):
    assert masked(line) == line


@pytest.fixture(scope="module")
def telling(tmp_path_factory):
    """A bundle whose configuration and log tell a password that findings, contexts and the log would show."""
    conf = f"""<cluster name="ha" config_version="1"><cman two_node="1" expected_votes="1"/><clusternodes>
<clusternode name="node1" nodeid="1"><fence><method name="1"><device name="f1" passwd="{SECRET}"/></method></fence>
</clusternode></clusternodes><fencedevices><fencedevice agent="fence_ipmilan" name="f1" passwd="{SECRET}"/>
</fencedevices></cluster>
"""
    log = f"""Nov 22 07:00:00 node1 pacemakerd[70]:   notice: main: Starting Pacemaker 1.1.12 (Build: 1):  ncurses
Nov 22 07:00:01 node1 stonith-ng[77]:    error: log_operation: Operation 'reboot' [99] failed: passwd={SECRET}
Nov 22 07:00:02 node1 fenced[60]: fence node2 dev 0.0 agent fence_ipmilan -l admin -p {SECRET} result: error from agent
Nov 22 07:00:03 node1 pacemakerd[70]:    error: pcmk_child_exit: Child process crmd (81) exited: passwd="{SECRET}" (1)
"""
    path = tmp_path_factory.mktemp("telling") / "telling.tar"
    with tarfile.open(path, "w") as tar:
        for name, text in (("node1/etc/cluster/cluster.conf", conf), ("node1/var/log/messages", log)):
            member = tarfile.TarInfo(name)
            member.size, member.mtime = len(text), 1353567610
            tar.addfile(member, io.BytesIO(text.encode()))
    return path


FILE_FORMATS = ("html", "json", "md", "svg")
COMMANDS = (
    (["analyze"], ["--format", "text", "--output", "-"]),
    *((["timeline"], ["--format", fmt]) for fmt in ("text", "csv", "json", "md", "svg")),
    (["lines"], []),
    *((["evidence"], ["--format", fmt]) for fmt in ("text", "json")),
)


@pytest.mark.slow
@pytest.mark.parametrize(("command", "options"), COMMANDS)
def test_no_output_shows_a_password(run, telling, command, options):
    done = run(*command, telling, *options)
    assert done.returncode < 2, done.stderr
    assert SECRET not in with_embedded_lines(done.stdout)


@pytest.mark.slow
def test_no_report_shows_a_password(run, telling, tmp_path):
    views = write_views(run, telling, tmp_path, FILE_FORMATS)
    assert [name for name, view in views.items() if SECRET in with_embedded_lines(view)] == []
    assert any(HIDDEN in line for line in unpack_lines(views["html"])["texts"])


@pytest.fixture(scope="module")
def repeating(tmp_path_factory):
    """A bundle whose configuration and commands tell secrets that lines without any hint repeat."""
    conf = f"totem {{\n  version: 2\n  cluster_name: web\n  key: {SECRET}\n}}\n"
    log = f"""Nov 22 07:00:00 node1 pacemakerd[70]:   notice: Starting Pacemaker 2.0.4
Nov 22 07:00:01 node1 pacemaker-fenced[77]:    error: Device f1 said: no such user {SECRET} here
Nov 22 07:00:02 node1 sudo: root : COMMAND=/usr/sbin/fence_ipmilan -l admin -p calvin -o status
Nov 22 07:00:03 node1 sudo: root : COMMAND=/usr/sbin/fence_ipmilan -l admin -p cluster -o status
Nov 22 07:00:04 node1 pacemakerd[70]:    error: calvin was refused by the cluster
"""
    folder = tmp_path_factory.mktemp("repeating") / "node1"
    folder.mkdir()
    (folder / "corosync.conf").write_text(conf)
    (folder / "messages").write_text(log)
    return folder


@pytest.mark.slow
@pytest.mark.parametrize(("command", "options"), [*COMMANDS, (["compare"], ["--format", "json"])])
def test_a_value_once_known_as_secret_is_hidden_wherever_it_stands(run, repeating, command, options):
    done = run(*command, repeating, *([repeating] if command == ["compare"] else []), *options)
    shown = with_embedded_lines(done.stdout)
    assert SECRET not in shown
    assert "calvin" not in shown


@pytest.mark.slow
def test_a_value_once_known_as_secret_is_in_no_report(run, repeating, tmp_path):
    for shown in map(with_embedded_lines, write_views(run, repeating, tmp_path, FILE_FORMATS).values()):
        assert SECRET not in shown
        assert "calvin" not in shown


@pytest.mark.slow
def test_each_secret_is_found_in_a_bundle_and_hidden_on_every_line(tmp_path):
    """Also where its value stands below its name."""
    texts = [
        *LINES,
        *listed("secrets.txt"),
        "name: DB_PASSWORD\n  value: {}",
        "<name>a.password</name>\n<value>{}</value>",
        "07:00:01 DEBUG: Received: User: apc\r\nPassword : \n07:00:02 DEBUG: Sent: {}",
        '{\n  "tokens": {\n    "node1": "{}"\n  }\n}',
    ]
    values = [f"Qx{number}+zt!" for number in range(len(texts))]
    written = "\n".join(
        text.replace("/etc/{}", "{}").replace("{}", value) for text, value in zip(texts, values, strict=True)
    )
    (tmp_path / "history.txt").write_text(written)
    done = examine([tmp_path])
    shown = Redactor(done.store).text("\n".join(values))
    assert shown == "\n".join([HIDDEN] * len(values))
    copy = Redaction(done.store, StandIns()).lines(written.encode()).decode()
    assert not [value for value in values if value in copy]


@pytest.mark.slow
def test_a_password_that_is_an_ordinary_word_does_not_black_out_the_text(run, repeating):
    shown = run("lines", repeating).stdout
    assert "-p [hidden by pcmklog] -o status" in shown
    assert "[hidden by pcmklog] was refused by the cluster" in shown


@pytest.mark.slow
def test_comparison_shows_no_password(run, telling):
    assert SECRET not in run("compare", telling, telling, "--format", "json").stdout


@pytest.mark.slow
@pytest.mark.parametrize(
    "options", [["analyze", "--format", "json", "--output", "-"], ["lines"], ["timeline", "--raw"]]
)
def test_option_shows_passwords(run, telling, options):
    command, *rest = options
    done = run(command, telling, *rest, "--show-secrets")
    assert SECRET in done.stdout
    assert HIDDEN not in done.stdout


def test_the_secret_of_a_new_token_of_proxmox_is_hidden():
    row = "│ value        │ 7d1c9a52-0b6e-4c1f-9a55-2f0e6b1d7c33 │"
    assert masked(row) == "│ value        │ [hidden by pcmklog] │"


@pytest.mark.slow
def test_no_file_that_is_shown_has_a_password(tmp_path):
    forms = [*LINES, *listed("secrets.txt")]

    def fill(values):
        return [form.replace("{}", value) for form, value in zip(forms, values, strict=True)]

    assert not find_shown_secrets(tmp_path, fill, len(forms))
