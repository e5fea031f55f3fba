"""What is known of a service is in its file: no other module or table lists agents, or their units or ports."""

import ast
import re
import tomllib

from pcmklog.parsers.software.declarations import list_declared_agents
from pcmklog.parsers.software.facts import list_software
from pcmklog.report.privacy.secrets.masking import Masker
from tests.support.paths import ROOT

PACKAGE = ROOT / "pcmklog"
ELSEWHERE = (
    "parsers/software/",
    "parsers/messages/",  # who logs a message
    "rules/known/problems/",
    "rules/advice/commands/",
    "state/host/commands/",  # the command lines of programs
    "report/privacy/",  # which programs take a password, and which words are no names
    "state/host/filters/services.toml",  # firewalld's own table
    "state/host/peers/compound_values.toml",  # the schemes of URLs, some of which are spelled like agents
)
WORD = re.compile(r"[\w-]+")
PLAIN_WORDS = {"attribute", "remote", "ssh", "null", "ids", "ping", "pingd", "named", "symlink", "crypt", "anything"}
OF_THE_HOST = {"docker", "podman", "rkt", "rsyslog", "syslog-ng", "drbd", "iscsi", "controld", "lvmlockd", "clvm"}
"""Also Pacemaker's container types, loggers, daemons and layers of storage."""


def list_names():
    agents = {name.rpartition(":")[2] for name in list_declared_agents()}
    own = {name for one in list_software() for name in (*one.agents, *one.units)}
    return (agents | own) - PLAIN_WORDS - OF_THE_HOST


def list_python_lists(path):
    tree = ast.parse(path.read_text())
    prose = {id(node.value) for node in ast.walk(tree) if isinstance(node, ast.Expr)}
    for node in ast.walk(tree):
        if isinstance(node, ast.Tuple | ast.List | ast.Set | ast.Dict):
            items = [*node.keys, *node.values] if isinstance(node, ast.Dict) else node.elts
            yield [one.value for one in items if isinstance(one, ast.Constant)]
        elif isinstance(node, ast.Constant) and id(node) not in prose:
            yield from list_toml_lists(node.value)


def list_toml_lists(value):
    if isinstance(value, dict | list):
        yield [*value]
        for item in value.values() if isinstance(value, dict) else value:
            yield from list_toml_lists(item)
    elif isinstance(value, str) and ("|" in value or "', '" in value):  # a regular expression, or a list in SQL
        yield WORD.findall(value)


def test_no_other_file_lists_agents_units_or_ports():
    names, ports = list_names(), {port for one in list_software() for port in one.ports if int(port) > 443}
    found = []
    for path in (*PACKAGE.rglob("*.py"), *PACKAGE.rglob("*.toml")):
        name = path.relative_to(PACKAGE).as_posix()
        if name.startswith(ELSEWHERE) or len((names | ports).intersection(WORD.findall(path.read_text()))) < 2:
            continue
        lists = list_python_lists(path) if path.suffix == ".py" else list_toml_lists(tomllib.loads(path.read_text()))
        for items in lists:
            words = {str(item).rpartition(":")[2] for item in items if isinstance(item, str | int)}
            found += [(name, sorted(own)) for own in (words & names, words & ports) if len(own) > 1]
    assert not found, str(found)


def test_no_step_or_cause_of_a_service_is_taken_for_a_secret():
    files = (PACKAGE / "parsers/software").rglob("*.toml")
    entries = (entry for path in files for entry in tomllib.loads(path.read_text()).get("reason", ()))
    texts = [text for entry in entries for key, text in entry.items() if key.startswith(("fix", "cause", "prevent"))]
    assert texts
    assert Masker().find_changed(texts) == set()
