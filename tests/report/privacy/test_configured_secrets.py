"""No output shows a secret of the CIB, of its logged changes, of an alert or of the daemons' environment."""

import html
import json
import re
import tarfile

import pytest

from pcmklog.report.privacy.secrets.masking import HIDDEN, masked
from tests.support.reports import unpack_lines

# Each secret is in angle brackets.
PARAMETERS = {
    "erlang_cookie": "<WKQZPLMXNVBRTYUHGFDS>",
    "smtp_pw": "<marzipan>",
    "dbpw": "<nougatine>",
    "Zugangscode": "<73019284>",
    "clave": "<turronero>",
    "hsm_pin": "<904417>",
    "tsig_key": "<licorice>",
    "unheard_of": "<kestrel11vx>",
    "nsupdate_opts": "-y <hmac-sha256:ddns:u8Kq2mZ0xVb7Tn4Lr1Wc9g==>",
    "cmdline_options": "--port 8080 --basic-auth <ops:kestrel21vx>",
    "run_opts": "-e MQ_PW=<pralinen> -e UPSTREAM=erpgate52:8443 -p 8080:80",
    "java_opts": '-Xmx512m -Dapp.dbPwd="<two gumdrops>" -Dapp.mode=fast',
    "connection_string": "Server=db;Uid=app;Pwd=<fudge;bar>;Encrypt=yes",
    "statusurl": "https://mon:<brittle>@localhost/status?k=<Zk3Jq8Lm2Xw9Rt>",
    "extra_options": "-u ops:<sherbet> --verbose",
    "device": "cephmon31:6789:/",
}
ALERT = {"trap_options": "-l authPriv -a SHA -A <butterscotch> -x AES -X <kestrel29vx>"}
RECIPIENTS = (
    "https://chat.acme.de/hooks/<x7k2m9q4w1z8r5t3y6p0n2b4vc>",
    "https://acme.webhook.office.com/IncomingWebhook/<9f3a7c1e5b8d4f20a6c3e7b1d5f9a248>/a",
    "nagios94",
)
CHANGES = {
    "erlang_cookie": "<ZQWXPLKMNBVCRTYUHGFD>",
    "smtp_pw": "<caramello>",
    "unheard_of": "<kestrel12vx>",
    "extra_options": "-u ops:<jawbreaker> --quiet",
}
ENVIRONMENT = """PCMK_authkey_location=/etc/pacemaker/authkey
PCMK_debug=pacemaker-controld
IPMI_PW=<kestrel37vx>
export SSHPASS='<kestrel38vx>'
BMC_THING="<liquorice>"
#BMC_OLD=<peppermint>
PCMK_fail_fast=no; ILO=<spearmint>
: ${ILO_OLD:=<wintergreen>}
SPACED = <horehound>
LONG="first \\
<sarsaparilla>"
# bmc: admin / <kestrel39vx>
"""
LOGGED = (
    'fence_cisco_ucs[9]: <aaaLogin inName="ucsberta" /> outCookie="1798282422/5c1f7e92-11aa-4bcd-9e01-7d20c3f4a5b6"',
    "fence_drac[9]: Executing: racadm -r idrac66 serveraction powerstatus",
    "fence_apc_snmp[9]: Executing: /usr/bin/snmpwalk -m '' -Oeqn  -v '1' 'pdurack12:161' '.1.3.6.1'",
)
MARKED = re.compile("<(.*?)>")
TEXTS = (*PARAMETERS.values(), *ALERT.values(), *RECIPIENTS, *CHANGES.values(), ENVIRONMENT)
SECRETS = [*(secret.rpartition(":")[2] for text in TEXTS for secret in MARKED.findall(text)), "5c1f7e92"]
NAMES = ("nagios94", "jhinterhuber", "cephmon31", "erpgate52", "idrac66", "pdurack12", "ucsberta")


def unmark(text):
    return MARKED.sub(r"\1", text)


def write_pairs(owner, pairs):
    lines = (
        f'<nvpair id="{owner}-{name}" name="{name}" value="{html.escape(unmark(value))}"/>'
        for name, value in pairs.items()
    )
    return f'<instance_attributes id="{owner}">\n' + "\n".join(lines) + "\n</instance_attributes>"


def write_cib():
    recipients = "\n".join(f'<recipient id="to{at}" value="{unmark(to)}"/>' for at, to in enumerate(RECIPIENTS))
    return f"""<cib crm_feature_set="3.16.2" validate-with="pacemaker-3.9" epoch="5" num_updates="0" admin_epoch="0">
<configuration><crm_config/><nodes><node id="1" uname="alpha1"/></nodes><resources>
<primitive id="shopq" class="ocf" provider="acme" type="queue">
{write_pairs("shopq-ia", PARAMETERS)}
</primitive></resources><constraints/>
<alerts><alert id="traps" path="/usr/share/alert_snmp.sh">
{write_pairs("traps-ia", ALERT)}
{recipients}
</alert></alerts>
<acls><acl_target id="jhinterhuber"/></acls></configuration><status/></cib>
"""


def write_log():
    based = "Nov 02 10:00:00.000 alpha1 pacemaker-based     [11] (cib_perform_op) \tinfo: "
    place = "/cib/configuration/resources/primitive[@id='shopq']/instance_attributes[@id='shopq-ia']"
    lines = [
        "Diff: --- 0.5.0 2",
        "Diff: +++ 0.6.0 (null)",
        "+  /cib:  @epoch=6",
        *(f"+  {place}/nvpair[@id='shopq-ia-{name}']:  @value={unmark(value)}" for name, value in CHANGES.items()),
        "Completed cib_apply_diff operation for section 'all': OK (rc=0, origin=alpha1/cibadmin/2, version=0.6.0)",
    ]
    controld = "Nov 02 10:00:0{}.000 alpha1 pacemaker-controld  [12] (log_executor_event) \tnotice: "
    later = [
        controld.format(0)
        + "Transition 3 aborted by shopq-ia-smtp_pw doing modify smtp_pw=caramello: Configuration change",
        controld.format(1) + "Result of stop operation for shopq on alpha1: ok",
        controld.format(2) + "Result of start operation for shopq on alpha1: error",
    ]
    return "\n".join([*(based + line for line in lines), *later, ""])


@pytest.fixture(scope="module")
def planted(tmp_path_factory):
    folder = tmp_path_factory.mktemp("planted")
    files = {
        "cib.xml": write_cib(),
        "pacemaker.log": write_log(),
        "messages": "".join(f"Nov  2 10:00:01 alpha1 {line}\n" for line in LOGGED),
        "etc/sysconfig/pacemaker": unmark(ENVIRONMENT),
    }
    for name, text in files.items():
        (folder / "alpha1" / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / "alpha1" / name).write_text(text, encoding="utf-8")
    return folder


def read_report(run, planted, *options):
    page = run("analyze", planted, "--format", "html", "--output", "-", *options).stdout
    return page + json.dumps(unpack_lines(page))


@pytest.mark.slow
@pytest.mark.parametrize(
    "command",
    [
        *(f"analyze --format {view} --output -" for view in ("text", "md", "postmortem", "json")),
        "evidence",
        "lines",
        "check",
        "why shopq",
        "show cib.xml",
        "show sysconfig/pacemaker",
    ],
)
def test_no_command_shows_a_secret(run, planted, command):
    name, *arguments = command.split()
    done = run(name, planted, *arguments)
    assert done.returncode < 2, done.stderr
    assert [secret for secret in SECRETS if secret in done.stdout] == []


@pytest.mark.slow
def test_the_html_report_hides_the_secrets_and_keeps_the_rest(run, planted):
    report = read_report(run, planted)
    assert [secret for secret in SECRETS if secret in report] == []
    kept = ("--port 8080", "-p 8080:80", "-a SHA", "-Dapp.mode=fast", "/etc/pacemaker/authkey", "chat.acme.de/hooks/")
    assert [text for text in (*kept, *NAMES) if text not in report] == []


@pytest.mark.slow
def test_redaction_replaces_the_hosts_and_users_of_the_configuration(run, planted, tmp_path):
    assert run("redact", planted, "-o", tmp_path / "copy.tar.gz").returncode == 0
    with tarfile.open(tmp_path / "copy.tar.gz") as copy:
        copied = "".join(copy.extractfile(member).read().decode() for member in copy if member.isfile())
    for text in (copied, read_report(run, planted, "--redact")):
        assert [word for word in (*SECRETS, *NAMES) if word in text] == []


@pytest.mark.parametrize(
    "line",
    [
        'cib:diff: - <nvpair value="@@" id="nv7" />',
        'cib:diff: + <nvpair value="@@" id="db-ia-geheimwort" name="geheimwort" />',
        "+  /cib/configuration/alerts/alert[@id='a']/recipient[@id='r']:  @value=https://ops:@@@localhost/",
        "+  /cib/configuration/crm_config/cluster_property_set[@id='o']/nvpair[@id='o-mdp']:  @value=@@",
        '++ /cib/configuration/resources:  <podman image="shop" options="-e DBPW=@@"/>',
        "notice: Transition 4 aborted by nv9 doing create opts=-v --creds @@: Configuration change",
        "Triggered transition abort (complete=1, tag=nvpair, id=nv1, name=mdp, value=@@, magic=NA, cib=0.6.1)",
        '++ /cib/configuration/resources:  <primitive id="bmc" description="login ops, pw @@"/>',
        "notice: Setting dbpw[alpha1]: (unset) -> @@",
        "sudo: ops : COMMAND=/usr/sbin/crm_resource -r db -p mdp -v @@",
        "sudo: ops : COMMAND=/usr/sbin/crm resource param db set mdp @@",
        "sudo: ops : COMMAND=/usr/sbin/pcs resource update db motdepasse=@@ port=5432",
        "sudo: ops : COMMAND=/usr/sbin/pcs resource update db 'options=-v -w @@'",
    ],
)
def test_a_parameter_is_masked_without_its_bundle(line):
    assert masked(line.replace("@@", "marzipan", 1)) == line.replace("@@", HIDDEN, 1)
