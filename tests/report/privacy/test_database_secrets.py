"""The passwords of Redis and Valkey, of node attributes, and of parameters with a misspelt name."""

import tarfile

import pytest

from pcmklog.parsers.secret_names import is_secret_setting
from pcmklog.parsers.software.declarations import find_declaration, list_declared_agents
from pcmklog.report.privacy.secrets.masking import HIDDEN, Masker, masked
from pcmklog.report.privacy.secrets.search import SecretSearch
from tests.support.shop import CIB, FAILED, write_shop

SUDO = "sudo[7]:      ops : PWD=/ ; USER=root ; COMMAND=/usr/bin/"
ATTRD, REDIS = "pacemaker-attrd[63]:  notice: ", "redis-server[90]: "
LINES = (
    SUDO + "valkey-cli config set primaryauth {0}",
    SUDO + "valkey-cli -a {0} info",
    SUDO + "valkey-cli auth repl {0}",
    SUDO + "env REDISCLI_AUTH={0} redis-cli info",
    SUDO + "env VALKEYCLI_AUTH={0} /opt/backup",
    SUDO + "valkey-cli acl setuser repl on >{0} <{1} +psync",
    REDIS + "Unable to AUTH to MASTER: -ERR unknown command 'AUTH', with args beginning with: '{0}'",
    REDIS + "Unable to AUTH to MASTER: -ERR unknown command `AUTH`, with args beginning with: `repl`, `{0}`,",
    REDIS + "ERR unknown command 'HELLO', with args beginning with: '3' 'AUTH' 'repl' '{0}'",
    REDIS + "ERR unknown command 'config', with args beginning with: 'set' 'masterauth' '{0}'",
    REDIS + '"config" "set" "requirepass" "{0}"',
    REDIS + ">>> 'user repl on >{0} +psnyc'",
    REDIS + ">>> 'user repl +psnyc >{0} on >{1}'",
    REDIS + ">>> 'primaryauth {0}'",
    REDIS + ">>> 'requirepas {0}'",
    REDIS + "Error in user declaration '<{0}': Syntax error",
    ATTRD + "Setting repl_password[n1]: {0} -> {1}",
    ATTRD + "Setting repl_password[n1] in instance_attributes: {0} -> {1} | from n1 with no write delay",
    ATTRD + "Setting repl_pw[n1]: (unset) -> {0} from n2",
    ATTRD + "repl_password[n1]: local value '{0}' takes priority over '{1}' from n2",
    ATTRD + "Sending flush op to all hosts for: repl_password ({0})",
)
PARAMETERS = (
    '<nvpair id="nv1" name="{name}" value="{value}"/>',
    "+  /cib/configuration/resources//instance_attributes[@id='a']/nvpair[@id='a-{name}']:  @value={value}",
    "pcs resource update db {name}={value} port=1",
    "pcs stonith create f fence_acme {name}={value}",
    "crm configure primitive db mysql params {name}={value}",
    "crm resource param db set {name} {value}",
    "crm_resource -r db -p {name} -v {value}",
    "  Attributes: port=1 {name}={value}",
)


@pytest.mark.parametrize("line", LINES)
def test_a_password_is_hidden_at_its_place_and_known_for_other_lines(line):
    text = line.format("maplewood", "birchwood")
    assert Masker().hide_all([text]) == [line.format(HIDDEN, HIDDEN)]
    assert SecretSearch().find(f"{text}\n".encode()).values == {
        word for word in ("maplewood", "birchwood") if word in text
    }


@pytest.mark.parametrize("form", PARAMETERS)
@pytest.mark.parametrize("name", ["replication_paswd", "psasword", "monpasword", "Pasward", "comunity", "acess-key"])
def test_a_misspelt_secret_is_hidden(form, name):
    assert is_secret_setting(f"resources.db.{name}")
    assert Masker().hide_all([form.format(name=name, value="admin")]) == [form.format(name=name, value=HIDDEN)]


@pytest.mark.slow
def test_each_declared_secret_is_hidden_with_any_letter_wrong_and_no_other_name_is():
    def is_hidden(name):
        return HIDDEN in masked(PARAMETERS[0].format(name=name, value="admin"))

    names = {name for agent in list_declared_agents() for name in find_declaration(agent).parameters}
    endings = ("passwd", "password", "_pass", "secret", "community", "token", "cookie", "_kg", "apikey")
    secrets = {name for name in names if name.endswith(endings)} | {"access_key", "api_key", "secret_key"}
    typos = {f"{name[:at]}x{name[at + 1 :]}" for name in secrets for at in range(len(name))}
    assert {name for name in typos if not is_hidden(name)} == set()
    others = {name for name in names - secrets if not any(word in name for word in (*endings, "credential"))}
    assert {*filter(is_hidden, others)} == set()


@pytest.mark.parametrize(
    "line",
    [
        ATTRD + "Setting master-db[n1]: 1000 -> -INFINITY",
        ATTRD + "Setting fail-count-secret-store#start_0[n1]: (unset) -> INFINITY",
        ATTRD + "Setting master-secrets[n1] in instance_attributes: 1000 -> -INFINITY",
        REDIS + ">>> 'maxmemroy 2gb'",
        REDIS + "ERR unknown command 'slaveof', with args beginning with: 'no' 'one'",
        "valkey-cli config get primaryauth",
        "mail[7]: user ops on host <ops@example.com>",
        "pcs resource update db secure=strict passed=all taken=never",
    ],
)
def test_what_is_no_secret_stays(line):
    assert masked(line) == line


@pytest.mark.slow
def test_neither_a_report_nor_a_redacted_copy_has_any(run, tmp_path):
    pair = PARAMETERS[0].format(name="replication_pasdwd", value="tulip99zq")
    cib = CIB.replace('"mysql"/>', f'"mysql"><instance_attributes id="a">{pair}</instance_attributes></primitive>')
    lines = [(99, "n1", line.format(f"tulip{number}zq", f"tulip{number}yq")) for number, line in enumerate(LINES)]
    change = PARAMETERS[1].format(name="test_paswd", value="tulip98zq").replace("//", "/primitive[@id='db']/")
    diff = ("Diff: --- 0.1.0 2", "Diff: +++ 0.2.0 (null)", "+  /cib:  @epoch=2", change)
    lines += [(99, "n1", f"pacemaker-based[61]:  info: {text}") for text in diff]
    lines += [(99, "n1", "mysql(db)[8]: ERROR: tried tulip99zq")]
    logs = write_shop(tmp_path / "logs", *lines, *FAILED, more={"n2/cib.xml": cib})
    run("analyze", logs, "--format", "json", "--format", "md", "--output", tmp_path / "out")
    run("redact", logs, "--output", tmp_path / "copy.tar")
    with tarfile.open(tmp_path / "copy.tar") as tar:
        texts = [b"".join(tar.extractfile(member).read() for member in tar if member.isfile()).decode()]
    texts += [path.read_text() for path in (tmp_path / "out").iterdir()]
    assert [HIDDEN in text for text in texts] == [True] * 3
    assert [line for text in texts for line in text.splitlines() if "tulip" in line] == []
