"""One test decides which parts of a parameter or variable are secret."""

import re

import pytest

from pcmklog.state.config.secret_values import find_secrets, find_variable_secrets, replace_secrets
from pcmklog.state.config.updates.edit import Edit
from pcmklog.state.config.values import HIDDEN, read_values

MARKED = re.compile("<(.*?)>")
NAMES = """
passwd snmp_priv_passwd community erlang_cookie smtp_pw adminpw dbPwd MQPASS psw api_tok bot_token apikey tsig_key
secret_id sas_signature
license hsm_pin unlock_code creds passwort kennwort geheimnis schluessel Schlüssel mot_de_passe mdp
contraseña clave senha parola_chiave wachtwoord lösenord haslo heslo şifre пароль 密码 replication_paswd basic_auth
mutual_chap vault_unseal authinfo auth_info password_server pw_user
"""
# Each secret is in angle brackets.
VALUES = """
trap_options -l authPriv -u monitor -a SHA -A <tulips> -x AES -X <daisies>
trap_options -v 2c -c <tulips>
nsupdate_opts -y hmac-sha256:ddns:<u8Kq2mZ0xVb7Tn4Lr1Wc9g==>
options --basic-auth <ops:tulips> --auth-type ldap --key /etc/ssl/a.key
options --user ops:<tulips> --user 1000:1000
options -U ops%<tulips>
options -uroot -p<tulips7> -P 3306
options rw,username=ops,pass=<tulips>,vers=3.0
options name=admin,secret=<AQBx+/9kLmQ==>,ms_mode=crc
options -H "X-Api-Key: <tulips>" -H 'Authorization: Bearer <daisies>'
options {"user": "ops", "pw": "<two tulips>"}
options DB_PW='<two tulips>' DB_PORT=5432
options --connect scott/<tulips>@orcl
options --join <K10f3a9c::server:8d1f0c77ab2e>
options /usr/bin/login ops <Winter2026!>
java_opts -Xmx2048m -Djavax.net.ssl.trustStorePassword=<tulips> -XX:+UseG1GC
primary_conninfo_opt host=db01prod password=<tulips> sslmode=require
dsn Server=db;Uid=app;Pwd={<tul;ips>};Encrypt=yes
url amqp://app:<tul/i@ps>@mq:5672/shop
recipient https://hooks.example.com/services/T01/B02/<aBcDeFgHiJkLmNoPqRsTuVwX>
recipient https://ping.example.com/<5c1f7e92-11aa-4bcd-9e01-7d20c3f4a5b6>
recipient https://sms.example.com/send?to=ops&pw=<tulips>&k=<x7k2m9q4w1z8>
recipient <9f3a7c1e5b8d4f20a6c3e7b1d5f9a248>
recipient <tulips>@trap01:162
license_number <4417-2290-1183>
login ops:<tulips>
passwd_script /usr/bin/echo <tulips>
unheard_of <kestrel28vx>
unheard_of <Plover-Gate-71>
unheard_of <Heron_mist_2904>
pushover_user <h7Qp2LxV9sKd4Tn1>
session_id <kestrel28vx>
users ops:<tulips>,app:<daisies>
options -i <Zq8!rT#4mw> -i eth0
options --header X-Vault-Token:<tulips> -passin pass:<daisies>
options /user:ops /pass:<tulips>
http_header Authorization: GenieKey <tulips>
jdbc jdbc:oracle:thin:ops/<tulips>@db:1521/shop
webhook_path /services/T01/B02/<h7Qp2LxV9sKd4Tn1>
notify_url https://chat.example.com/hooks/<tulipmango>
sentry_dsn https://<tulipmango>@sentry.example.com/12
recipient https://push.example.com/<blue_otter_93>?to=ops&k=<tulipmango>
recipient https://bot.example.com/<bot123456789>:<tulipmango>/sendMessage
recipient https://<x7k2m9q4w1z8>.hooks.example.net
recipient slack://<tulipmango>/ops
recipient slack://<T1JJ3T3L2>/<A1BRTD4JD>/<tiiajkdnlazkcoxrbh>/ops
recipient https://push.example.com/notifications/<mysecrettopic>
recipient https://push.example.com/<ops-alerts-prod>
recipient <h7Qp2LxV9sKd4Tn1>@acme.example.com
recipient https://mon01prod.example.com/api/v2/alerts
repository ssh://deployment@git.example.com/shop
client_id shop
clientspec *app01x.example
auth_user monitor
InstanceName PRD_HDB00_sapPrd01db
uuid 5c1f7e92-11aa-4bcd-9e01-7d20c3f4a5b6
zone Europe/Berlin
recipient ops24x7team@example.com
recipient /var/log/pacemaker/alerts2026x.log
statusurl http://localhost:8080/server-status?auto
options rw,noatime,vers=4.1,sec=krb5p,context=system_u:object_r:httpd_sys_content_t:s0
run_opts --net=host -p 8080:80 -v /srv/data01a:/data --name web01prod -e TZ=Europe/Berlin
additional_parameters --bind-address=0.0.0.0 --innodb-buffer-pool-size=2G --plugin-load=libgalera_smm.so
device /dev/disk/by-id/wwn-0x6001405a1b2c3d4e5f60718293a4b5c6
volgrpname vg01data
InstanceName HA1_ASCS00_sapha1as
START_PROFILE /sapmnt/HA1/profile/HA1_ASCS00_sapha1as
pcmk_host_map key01:1;pass02:2
pcmk_host_list db01prod db02prod
key 1a2b0001
key_file /etc/luks/data.key
passwd_script /usr/local/bin/bmc
auth_type password
snmp_auth_prot SHA
use_cookies true
token_timeout 3000
dc-version 2.1.5-a3f44794f94
hana_ha1_roles 4:P:master1:master:worker:master
timestamp-format %Y-%m-%d,%H:%M:%S.%01N
ip fd00:1234:5678:9abc::10
"""


@pytest.mark.parametrize("name", NAMES.split())
def test_the_name_marks_an_ordinary_word_as_secret(name):
    assert find_secrets(name, "tulips") == ((0, 6),)


@pytest.mark.parametrize("line", VALUES.strip().splitlines())
def test_only_the_secrets_of_a_value_are_hidden(line):
    name, marked = line.split(" ", 1)
    assert replace_secrets(name, MARKED.sub(r"\1", marked), "#") == MARKED.sub("#", marked)


@pytest.mark.parametrize(
    ("name", "value", "is_hidden"),
    [
        ("SSHPASS", "12345", True),
        ("BMC_THING", "tulips", True),
        ("PCMK_tls_passphrase", "tulips", True),
        ("PCMK_site_bmc", "tulips", True),
        ("FENCE_LOGIN", "tulips", True),
        ("DB_ROOT", "tulips", True),
        ("BMC_USER", "operator", False),
        ("PCMK_node_start_state", "standby", False),
        ("BMC_RETRY", "3", False),
        ("PCMK_authkey_location", "/etc/pacemaker/authkey", False),
        ("PCMK_tls_priorities", "NORMAL:+SHA256:-VERS-TLS1.0", False),
        ("PCMK_trace_functions", "pcmk__unpack_constraints,ipc2xml", False),
        ("SBD_DEVICE", "/dev/disk/by-id/scsi-36001405a1b2c3d;/dev/sdb", False),
        ("SBD_TIMEOUT_ACTION", "flush,reboot", False),
        ("SBD_OPTS", "-W -P -n db01prod", False),
        ("VALGRIND_OPTS", "--leak-check=full --log-file=/var/lib/pacemaker/valgrind-%p", False),
    ],
)
def test_a_variable_is_hidden_unless_it_is_known_or_harmless(name, value, is_hidden):
    assert find_variable_secrets(name, value) == (((0, len(value)),) if is_hidden else ())


@pytest.mark.parametrize(
    ("name", "old", "new", "shown"),
    [
        ("erlang_cookie", "tulips", "daisies", (HIDDEN, HIDDEN)),
        ("unheard_of", "kestrel28vx", "daisies", (HIDDEN, HIDDEN)),
        ("options", "-v -A tulips", "-v -A daisies", (HIDDEN, HIDDEN)),
        ("options", "-v -A tulips", "-q -A tulips", (f"-v -A {HIDDEN}", f"-q -A {HIDDEN}")),
        ("key_file", "/etc/a.key", "/etc/b.key", ("/etc/a.key", "/etc/b.key")),
    ],
)
def test_a_change_hides_the_secrets_of_both_values(name, old, new, shown):
    path = "/cib/configuration/resources/primitive[@id='db']/instance_attributes[@id='a']/nvpair[@id='b']"
    (change,) = read_values(Edit("set", path, {"value": new}, old={"id": "b", "name": name, "value": old}), {})
    assert (change.old, change.new) == shown


@pytest.mark.parametrize("piece", ["a1", "pw=", "-p ", "a:", "://", "a.", "/a", "aA", "' ", "Ab-"])
def test_a_secret_is_found_beside_a_long_value(piece):
    value = f"--pw tulips {piece * 2000}@"
    assert find_secrets("options", value)[0] == (5, 11)
