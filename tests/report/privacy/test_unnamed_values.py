"""Values that nothing marks as secret: in edits, in lines of other programs' files, in stack traces, behind an id."""

import json

import pytest

from pcmklog.analyze import build_report
from pcmklog.pipeline import examine
from pcmklog.privacy.standins import StandIns
from pcmklog.report.privacy.copy.archive import write_redacted_copy
from pcmklog.report.privacy.redaction import Redaction
from pcmklog.report.privacy.secrets.masking import HIDDEN, Masker, hide_spans, masked
from pcmklog.state.host.peers.line_values import list_hidden_spans
from tests.support import diagnosis
from tests.support.logs import bundle
from tests.support.shown_files import SETTINGS, find_shown_secrets, show_files

SECRETS = ("marzipan", "Zq7+wv!x9", "Winter2026", "83920174")
SUDO = "Nov  2 10:00:00 n1 sudo:  ops : PWD=/root ; USER=root ; COMMAND=/usr/bin/"
EDITS = r"""
sed -i s/@@/x@@/ /etc/shop/db.inc
sed -i.bak -e 's|a 1|a 2|' -e 's|link .*|link app @@|g' /etc/shop/db.inc
sed -i 's/a 1/a 2/;s#dsn=.*#dsn=app/@@#' db.inc
sed --in-place --expression=s,x,@@, /etc/shop/db.inc
sed -Ei '/^link/s/(app) .*/\\1 @@/' /etc/shop/db.inc
sed -i '2,4{s/x/@@/}' /etc/shop/db.inc
sed -i s/link#040x/link#040@@/ /etc/shop/db.inc
sed -i $ a link app @@ /etc/shop/db.inc
sed -i '/^link/c\\link /srv/a @@' /etc/shop/db.inc
sed -i '3i @@' db.inc
sed -i /@@/d /etc/shop/db.inc
sed -i s/^@@.*/x/ /etc/shop/db.inc
sed -i 's/key: .*/key: @@/' /etc/corosync/corosync.conf
sed -i s/x/@@
sed s/x/@@/ -i /etc/shop/db.inc
sh -c 'sed s/x/@@/ /etc/shop/db.in > /etc/shop/db.inc'
sh -c 'sed -i \'s/x/@@/\' /etc/shop/db.inc && sed -i s/a/b/ /etc/hosts'
perl -pi -e 's/x/@@/' /etc/shop/db.inc
sh -c 'echo @@ > /etc/shop/db.inc'
sh -c echo -n app:@@>>/etc/shop/users
sh -c echo#040@@#040>#040/etc/shop/users
sh -c 'echo "<link>@@</link>" >> /etc/shop/db.xml'
sh -c 'echo "link app @@" | sudo tee -a /etc/shop/db.inc'
sh -c 'echo @@ | base64 -d > /etc/shop/db.inc'
sh -c 'printf "%s\\n" "LINK=@@" > /etc/default/shop'
sh -c 'printf "port 1\\n@@\\n" > /etc/default/shop'
bash -c 'tee /etc/shop/db.inc <<< "link @@"'
bash -c 'cat > /etc/shop/db.inc <<EOF#012port 1#012link @@#012EOF'
vim -c %s/@@/x/ -c wq /etc/shop/db.inc
vi +%s/x/@@/ +wq db.inc
ex -sc %s/x/@@/|x /etc/shop/db.inc
awk -i inplace '{n++; gsub("@@","x")}1' /etc/shop/db.inc
ruby -pi -e 'gsub(/@@/, "x")' /etc/shop/db.inc
crudini --set /etc/shop/shop.ini db link @@
augtool -s set /files/etc/shop/link @@
crudini --set --existing=file --inplace /etc/shop/shop.ini db link @@
augtool --autosave -r /mnt set /files/etc/shop/link @@
postconf relay_map=static:app:@@
postconf -c /etc/mail -ev relay_map=static:app:@@
yq --inplace eval '.db.link = "@@"' /etc/shop/shop.yml
sqlldr userid=app/@@@shop control=a.ctl
rman target / catalog app/@@@shop
postconf -e relay_map=static:app:@@
yq -i '.db.link = "@@"' /etc/shop/shop.yml
psql -c 'alter system set shop.link = \'@@\''
""".strip().splitlines()
LINES = r"""
type=EXECVE msg=audit(1.1:2): argc=4 a0="sed" a1="-i" a2="s/x/@@/" a3="/etc/shop/db.inc"
backup.sh[7]: running with app/@@@db1
sudo:  ops : (command continued) @@ now/ /etc/shop/db.inc
sudo:  ops : (command continued) -e s/x/@@/ /etc/shop/db.inc
CRON[7]: (root) CMD (echo @@ > /run/shop/link)
ansible-lineinfile Invoked with path=/etc/shop/db.inc line=link @@ state=present
#1 /srv/shop/db.php(12): PDO->__construct('mysql:host=db', 'app', '@@')
PHP message: Stack trace:\n#0 /srv/shop/db.php(12): unlock('@@...')\n#1 {main}
PHP   2. unlock($phrase = '@@') /srv/shop/db.php:3
#3  0x00007f12 in open_link (name=0x55d0 "app", word=0x55e0 "@@") at link.c:7
Shop::unlock("@@") called at shop.pl line 3
    link = connect(host, "@@", 5)
Nov  2 10:00:00 n1 shopd[7]:     return vault.open(b'@@')
link = connect("db", "app", "@@")
{"trace": "Traceback:\n  File \"a.py\", line 1\n    unlock(\"@@\")\n"}
    phrase = '@@'
    args = ('app', '@@')
    options = {'word': '@@'}
        "app", "@@",
    │       └ '@@'
undefined method 'open' for #<Shop::Link:0x0055 @name="app", @word="@@">
[{link,open,[<<"app">>,<<"@@">>],[{file,"link.erl"},{line,7}]}]
java.sql.SQLException: no session for app/@@@//db:1521/shop
java.lang.NumberFormatException: For input string: "@@"
+  /cib/configuration/resources/primitive[@id='f']/instance_attributes[@id='i']/nvpair[@id='nv0']:  @value=@@
cibadmin --modify -X '<nvpair id="nv0" value="@@"/>'
""".strip().splitlines()


@pytest.mark.parametrize("form", [*(SUDO + edit for edit in EDITS), *LINES])
def test_a_value_is_hidden_by_its_place(form):
    texts = [form.replace("@@", secret) for secret in SECRETS]
    shown = Masker().hide_all(texts)
    assert not [text for text, secret in zip(shown, SECRETS, strict=True) if secret[:4] in text or secret[-4:] in text]
    assert shown == [*map(masked, texts)]


@pytest.mark.parametrize(
    "text",
    [
        "sed -i s/Require local/Require ip 192.0.2.7/ /etc/apache2/status.conf",
        "sed -i 's/^timeout client .*/timeout client 60s/' /etc/haproxy/haproxy.cfg",
        r"sed -i 's/\/srv\/a/\/srv\/b/' /etc/a/b.conf",
        r"sed -i 's/^#\?Port .*/Port 2222/' /etc/ssh/sshd_config",
        r"sed -Ei 's/^[[:space:]]*(maxconn)[[:space:]]+[0-9]+/\1 10/' /etc/haproxy/haproxy.cfg",
        r"sed -i 's/^http_port [0-9]\{2,5\}/http_port 3129/' /etc/squid/squid.conf",
        "sed -i '/archive_command/s/^/#/' /etc/postgresql/postgresql.conf",
        "sed -i s/libssl.so.1.1/libssl.so.3/ /etc/ld.so.preload",
        "echo 10.1.0.0/16 via 10.0.0.1 dev eth0 metric 100 >> /etc/sysconfig/network-scripts/route-eth0",
        "sed -i $ a maxmemory 128mb /etc/redis/redis.conf",
        "sed -i /^maxmemory/d /etc/redis/redis.conf",
        "sed -i -e 's/token: 5000/token: 1000/' -e s/knet/kent/ /etc/corosync/corosync.conf",
        "sed -n /shop/p /var/log/messages",
        '"echo 0 > /proc/sys/kernel/hung_task_timeout_secs" disables this message.',
        "echo c > /proc/sysrq-trigger",
        "sudo:  ops : (command continued) timeout=30s /etc/shop/db.inc",
        "system/getty@tty1.service nfs/n1.example.org@EXAMPLE.ORG library/redis@sha256:0a rpool/data/vm@daily",
        "n1/system@000663af4c5f11ef-73c511399fbf0325.journal~:379",
        "n1/user-1000@d189d5e61f16962404e69b094d890048-0000000000000001-000663af4c5f11ef.journal",
        "echo finished >&2",
        "no echo reply from gateway -> giving up",
        "/etc/passwd was written",
        'Do this:\n`echo "After=shop" > /etc/shop/order.conf`',
        'getpwnam("shop") failed in /etc/nginx/nginx.conf:1',
        """OperationalError(2003, "Can't connect to the server")""",
        '  File "shop.py", line 3, in main',
        '    config = open("/etc/shop.conf")',
        "/instance_attributes[@id='db-a']/nvpair[@id='db-a-user']:  @value=shop",
        "/instance_attributes[@id='i']/nvpair[@id='nv0']:  @value=30s",
        "/instance_attributes[@id='i']/nvpair[@id='nv0']:  @name=user, @value=shop",
    ],
)
def test_what_is_plainly_harmless_stays(text):
    assert masked(text) == text


def test_a_text_is_hidden_whose_redirection_sudo_logs_in_the_next_record():
    assert "marzipan" not in masked(f"{SUDO}sh -c echo link marzipan{' 1' * 430}")


def test_a_number_in_a_file_of_passwords_is_hidden():
    assert masked("sed -i s/1234/5678/ /etc/db-password.inc") == f"sed -i s/{HIDDEN}/{HIDDEN}/ /etc/db-password.inc"


@pytest.mark.parametrize(
    ("line", "counterpart", "shown"),
    [
        ("cache_peer 192.0.2.9 parent 3128 0 login=svc:marzipan", "", "cache_peer 192.0.2.9 parent 3128 0 login=?"),
        ('link = "correct horse battery";', "", 'link = "?";'),
        ("app:marzipan", "", "?"),
        ("bWFyemlwYW4=", "", "?"),
        ("pin 1234", "", "pin ?"),
        ("auth_pass turbo", "", "auth_pass ?"),
        ("hook https://example.com/T0A1/x9Yz", "", "hook ?"),
        ("seed /k9Xw2+Lq0/Zz", "", "seed ?"),
        ("SSLCertificateKeyFile /srv/a.key", "", "SSLCertificateKeyFile /srv/a.key"),
        ("engine turbo", "", "engine turbo"),
        ("engine diesel", "engine turbo", "engine diesel"),
        ("engine diesel marzipan", "engine turbo nougat", "engine diesel ?"),
    ],
)
def test_a_line_keeps_its_names_and_what_an_error_names(line, counterpart, shown):
    spans = list_hidden_spans(line, "unknown", "turbo".__eq__, counterpart)
    assert hide_spans(line, spans).replace(HIDDEN, "?") == shown


@pytest.mark.slow
def test_no_report_or_copy_has_them_unless_secrets_are_asked_for(tmp_path):
    pairs = "/cib/configuration/resources/primitive[@id='f']/instance_attributes[@id='f-a']"
    changes = (
        "Diff: +++ 0.2.0 (null)",
        f'++ {pairs}:  <nvpair id="f-a-first" name="snmp_priv_passwd" value="old"/>',
        f'++ {pairs}:  <nvpair id="nv1" name="action" value="old"/>',
        "Diff: +++ 0.3.0 (null)",
        f"+  {pairs}/nvpair[@id='f-a-first']:  @value=praline",
        f"+  {pairs}/nvpair[@id='nv1']:  @value=cycle",
        f"+  {pairs}/nvpair[@id='nv2']:  @value=truffle",
    )
    edit = "sudo:  ops : PWD=/root ; USER=root ; COMMAND=/usr/bin/sed -i s/toffee/caramel/ /etc/mailer/db.inc"
    lines = [diagnosis.line(second, "cron[1]: job ran") for second in range(70)]
    lines += [diagnosis.line(1990, f"pacemaker-based[9]:  info: {text}") for text in changes]
    files = {
        "n1/messages": "".join(diagnosis.start(100, "ok", node="n1")),
        "n2/messages": "".join([*lines, diagnosis.line(1995, edit), *diagnosis.start(2000, "error")]),
        "n1/cib.xml": diagnosis.CIB,
        "n1/etc/widgetd.conf": "relay parent 3128 via=svc:marzipan\n",
        "n2/etc/widgetd.conf": "  relay\tparent  3128 via=svc:nougat\n",
    }
    secrets = ["praline", "truffle", "toffee", "caramel", "marzipan", "nougat"]
    paths = [bundle(tmp_path / "in", files)]
    done = examine(paths)
    write_redacted_copy(paths, tmp_path / "copy.tar", Redaction(done.store, StandIns()))
    hidden, shown = (json.dumps(build_report(done, secrets=wanted, redact=None)) for wanted in (False, True))
    assert [secret for secret in secrets if secret in shown] == secrets
    assert not [secret for secret in secrets if secret in hidden + (tmp_path / "copy.tar").read_text()]
    assert f"relay parent 3128 via={HIDDEN}" in hidden
    assert "@value=cycle" in hidden


def test_a_log_with_the_nul_bytes_of_a_reset_is_copied_without_its_secrets(tmp_path):
    edit = diagnosis.line(200, "sudo:  ops : COMMAND=/usr/bin/sed -i s/toffee/caramel/ /etc/shop.inc")
    paths = [bundle(tmp_path / "in", {"n2/messages": "".join([*diagnosis.start(100, "ok"), "\0" * 500, edit])})]
    write_redacted_copy(paths, tmp_path / "copy.tar", Redaction(examine(paths).store, StandIns()))
    assert f"s/{HIDDEN}/{HIDDEN}/" in (tmp_path / "copy.tar").read_text()


def test_a_directive_may_have_a_digit():
    line = "com2sec local default marzipan"
    assert hide_spans(line, list_hidden_spans(line, "unknown", lambda _: False)) == f"com2sec local default {HIDDEN}"


@pytest.mark.slow
def test_no_file_that_is_shown_has_them(tmp_path):
    forms = [*(SUDO + edit for edit in EDITS), *LINES]

    def fill(values):
        return [form.replace("@@", value) for form, value in zip(forms, values, strict=True)]

    assert not find_shown_secrets(tmp_path, fill, len(forms))


CONTINUED = '''\
password: |
  walnut first
  hazel second
port: 5432
secret = """
almond third
"""
db_password = \\
cashew fourth
<password>
  4711
</password>
# was pecan
'''


def test_shown_configuration_has_no_comment_and_no_word_below_the_name_of_a_secret(tmp_path):
    shown = show_files(tmp_path, dict.fromkeys(SETTINGS, CONTINUED.splitlines()))
    assert "port: 5432" in shown
    assert not [word for word in ("walnut", "hazel", "almond", "cashew", "4711", "pecan") if word in shown]
