"""Passwords that only their look or their file gives away: in typed commands, in notes and in listings."""

import json

import pytest

from pcmklog import analyze
from pcmklog.pipeline import examine
from pcmklog.query.show.answer import show_place
from pcmklog.query.show.reader import FileReader
from pcmklog.report.privacy.redactor import Redactor
from pcmklog.report.privacy.secrets.masking import HIDDEN
from pcmklog.timeline import Wanted
from tests.support.diagnosis import CIB, line, start
from tests.support.logs import bundle

ORDINARY = """\
/opt/site/move.sh n1 SAPHana01 root@SAPHana01 WebShop24 rsc_SAP_HA1_ASCS00 ocf:heartbeat:IPv6addr
/opt/site/deploy.sh v2.1.7-5.el9_4 2026-11-02T10:00:00Z 10240MiB Report2026.pdf 9f86d081884c prd1db2node01
/opt/site/pack.sh Archive2026 /srv/Archive2026 +%Y%m%d1 en_US.UTF-8 ops@backup01 "$Target01" Dump2026*
sudo -u ops systemctl restart Tomcat9Shop
dnf install libX11-devel python3-PyQt5
ssh -p 22 JumpHost07 'mkdir Export2026'
journalctl | grep Http11NioProtocol
/opt/site/pack.sh Stock2026
ls /srv/Stock2026
haproxy -x sockpair@4
java -Xmx2048m -jar shop.jar
"""
FILES = {
    "var/lib/cloud/instance/user-data.txt": ("chpasswd:\n  list: |\n    root:@@\nfqdn: n2", "fqdn: n2"),
    "var/log/cloud-init-output.log": ("Set the following 'random' passwords\n\nops:x7\nroot:@@\ndone:yes now", "yes"),
    "root/bmc.txt": ("n1 192.0.2.11 operator @@", "n1 192.0.2.11"),
    "root/nohup.out": ("bound as app with @@", "bound"),
    "sos_commands/systemd/systemctl_cat_shop": (
        "# /etc/systemd/system/shop.service\nUser=shopper\nEnvironment=BIND=@@",
        "# /etc/systemd/system/shop.service\nUser=shopper",
    ),
    "sos_commands/systemd/systemctl_show_--all": ("SubState=dead\nEnvironment=BIND=@@", "SubState=dead"),
    "sos_commands/systemd/systemd-analyze_dump": ("\tSlice: shop.slice\n\tEnvironment: BIND=@@", "shop.slice"),
    "sos_commands/nginx/nginx_-T": ("listen 80;\nset $bind @@;", "listen 80;"),
    "sos_commands/cron/root_crontab": ("0 1 * * * /opt/site/sync.sh @@", "/opt/site/sync.sh"),
    "sos_commands/process/ps_auxwww": ("git 7 0.0 ? S<s Nov02 0:00 /opt/agent shopper @@", "/opt/agent shopper"),
    "sysstats.txt": ("  7 ?  Ss  0:00  \\_ /opt/agent SAPHana01 --bind=@@", "/opt/agent SAPHana01 --bind="),
    "root/.bash_history": (f"{ORDINARY}/opt/site/join.sh n1 hacluster @@", ORDINARY),
    "home/ops/.zsh_history": (": 1793613600:0;sudo pro attach @@", "pro attach"),
    "home/app/.bash_history": ("ssh n1 'BIND=@@ systemctl start shop'", "systemctl start shop"),
    "home/dba/.bash_history": ("enrol app:@@ # again", "enrol app:"),
    "home/web/.bash_history": ("enrol '@@!$x' && ls # or 4@@", "enrol"),
    "var/log/secure": (line(1990, "sudo:  ops : PWD=/ ; USER=root ; COMMAND=/opt/site/widget.sh n1 @@"), ".sh n1"),
    "var/log/cron": (line(1991, "CROND[7]: (root) CMD (/opt/site/widget.sh n2 @@)"), ".sh n2"),
    "var/log/user.log": (line(1992, "-bash[8]: HISTORY: PID=8 UID=0 enrol widget @@"), "enrol widget"),
}


@pytest.fixture(scope="module")
def examined(tmp_path_factory):
    """Each file has its own password, which no other reveals."""
    files = {
        f"n2/{name}": text.replace("@@", f"Autumn{number:04}q").rstrip() + "\n"
        for number, (name, (text, _)) in enumerate(FILES.items())
    }
    files |= {
        "n1/var/log/messages": "".join(start(100, "ok", node="n1")),
        "n2/var/log/messages": "".join(start(2000, "error")),
        "n1/cib.xml": CIB.replace("<resources>", '<resources><primitive id="WebShop24" class="lsb" type="shop"/>'),
        "n1/etc/hosts": "192.0.2.9 saphana01\n",
    }
    folder = tmp_path_factory.mktemp("unmarked")
    return examine([bundle(folder / "in", files)], jobs=1, database=folder / "case.db"), folder / "case.db"


@pytest.mark.parametrize("name", FILES)
def test_a_file_is_shown_without_its_password_and_with_its_ordinary_words(examined, name):
    store = examined[0].store
    shown = show_place(FileReader(store, Redactor(store)), {}, f"n2/{name}", 0, diff=False)
    text = "\n".join(found.text for found in shown.lines)
    assert "Autumn" not in text
    assert FILES[name][1] in text


def test_report_evidence_and_lines_lack_them_also_from_a_saved_database(examined):
    done, saved = examined
    for output in (
        analyze.build_report(done),
        analyze.evidence([saved]),
        [found.text for found in analyze.lines([saved], Wanted())],
    ):
        assert f"widget.sh n1 {HIDDEN}" in json.dumps(output)
        assert "Autumn" not in json.dumps(output)
