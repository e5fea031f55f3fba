"""The secret parameters of fence agents in each of their forms, and the word behind the name of a password."""

import tarfile

import pytest

from pcmklog.report.privacy.secrets.arguments import guess_passwords
from pcmklog.report.privacy.secrets.masking import HIDDEN, extract_secrets, masked
from tests.support.shop import CIB, write_shop

NAMES = (
    "passwd", "password", "snmp_priv_passwd", "community", "hexadecimal_kg", "access_key", "secret_key", "apikey",
    "token", "api_token",
)  # fmt: skip
FORMS = (
    '<nvpair id="nv1" name="{name}" value="{value}"/>',
    "+  /cib/configuration/resources//instance_attributes[@id='a']/nvpair[@id='a-{name}']:  @value={value}",
    '<fencedevice agent="fence_acme" {name}="{value}" name="f"/>',
    "pcs stonith update f {name}={value} lanplus=1",
    "crm configure primitive f stonith:fence_acme params {name}={value} plug=3",
    "crm resource param f set {name} {value}",
    "crm_resource -r f -p {name} -v {value}",
    "crm_resource -r f --parameter-value={value} --set-parameter={name}",
    "stonith_admin -R f -a fence_acme -o {name}={value}",
    "fence_acme --{option}={value} -o status",
    "fence_acme --{option} {value} -o status",
    "['fence_acme', '--{option}', '{value}']",
)
SUDO = "sudo[7]:      ops : PWD=/ ; USER=root ; COMMAND="


@pytest.mark.parametrize("form", FORMS)
def test_each_secret_parameter_is_hidden(form):
    for name in NAMES:
        for value in ("maplewood", "40417788", "0x5eedf00d42"):
            words = {"name": name, "option": name.replace("_", "-")}
            assert masked(form.format(**words, value=value)) == form.format(**words, value=HIDDEN)


@pytest.mark.parametrize(
    ("line", "value"),
    [
        ("fence_aliyun -a {} -n i-1", "LTAImaple"),
        ("fence_aws_vpc_net -s {} -n i-1", "maplewood"),
        ("fence_ipmilan -a 192.0.2.9 -p {} -o status", "404177"),
        ("fence_ipmilan[3]: Executing: ipmitool -H 192.0.2.9 -p 623 -y {} chassis power status", "0x5eedf00d42"),
        ("  Attributes: community={} ip=192.0.2.9", "404177"),
        ('<nvpair id="p" name="proxy" value="ops:{}@192.0.2.8:3128"/>', "maplewood"),
        ('<nvpair id="p" name="passwd_script" value="/usr/bin/echo {}"/>', "maplewood"),
        ("rsecssfx put DB_CONNECT/DEFAULT_DB_PASSWORD {}", "maplewood"),
        ("shopctl config set smtp.pass {} --now", "40417788"),
        (f"{SUDO}/opt/shop/bin/keys rotate db_password {{}}", "maplewood"),
        (f"{SUDO}/opt/shop/bin/keys login password {{}}", "maplewood"),
        ("root 4711 0.0 keys rotate PGPASSWORD {}", "maple17w"),
    ],
)
def test_a_secret_is_hidden_at_its_place(line, value):
    assert masked(line.format(value)) == line.format(HIDDEN)


@pytest.mark.parametrize(
    "line",
    [
        "pcs stonith update f passwd_script=/usr/local/bin/bmc snmp_priv_passwd_script=/opt/bmc/priv",
        '<nvpair id="f-password_script" name="password_script" value="/usr/local/bin/bmc"/>',
        '<nvpair id="t" name="token_file" value="/var/run/vpc.token"/>',
        "pcs stonith create f fence_ibm_vpc apikey=@/etc/vpc.json",
        "fence_kdump -p 7410 -n n1",
        "pcs stonith update f key=5eed0001 key_value=id",
        '<fencedevice agent="fence_acme" name="f"/><totem token="10000"/>',
        "crm_resource -r f -p pcmk_delay_max -v 15",
        "route-map out: community=65000:100",
        "shopd[7]: DB_PASSWORD environment variable is missing",
        "shopd[7]: cannot store password hashes",
        "shopd[7]: set db_password failed",
        f"{SUDO}/usr/bin/grep DB_PASSWORD settings",
        f"{SUDO}/usr/bin/passwd maple17w",
        f"{SUDO}/usr/bin/install /etc/passwd backup",
        f"{SUDO}/opt/shop/bin/keys load db_password shop.conf",
    ],
)
def test_what_is_no_secret_stays(line):
    assert masked(line) == line


def test_only_a_mixed_word_behind_the_name_is_hidden_in_other_lines_too():
    assert "maple17w" in guess_passwords("keys rotate db_password maple17w")
    assert not guess_passwords("keys rotate db_password production")
    assert not guess_passwords("keys show db_password; ssh -v backup17 uptime")
    assert not extract_secrets("keys put db_password production")


@pytest.mark.slow
def test_a_redacted_copy_has_neither(run, tmp_path):
    device = (
        '<primitive id="bmc" class="stonith" type="fence_ipmilan"><instance_attributes id="a">'
        '<nvpair id="nv1" name="hexadecimal_kg" value="5eedf00d42ab"/></instance_attributes></primitive></resources>'
    )
    lines = [
        (200, "n1", f"{SUDO}/usr/sap/bin/rsecssfx put DB_CONNECT/DEFAULT_DB_PASSWORD maple17w"),
        (201, "n1", "pacemaker-fenced[62]:  warning: tried maple17w and 5eedf00d42ab"),
    ]
    logs = write_shop(tmp_path / "logs", *lines, more={"n2/cib.xml": CIB.replace("</resources>", device)})
    assert run("redact", logs, "--output", tmp_path / "copy.tar").returncode == 0
    with tarfile.open(tmp_path / "copy.tar") as tar:
        text = b"".join(tar.extractfile(one).read() for one in tar if one.isfile()).decode()
    assert f"tried {HIDDEN} and {HIDDEN}" in text
    assert "maple17w" not in text
    assert "5eedf00d42ab" not in text
