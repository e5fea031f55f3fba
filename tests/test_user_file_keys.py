"""An unknown key in a user's file gets a warning with the file and the key, and the analysis goes on."""

import json
import tomllib

import pytest

from pcmklog.common.user_files import classify_user_file
from pcmklog.incidents.grouping.baseline import Accepted, load_baseline
from pcmklog.ingest.catalog import Catalog
from pcmklog.model import PcmklogError
from pcmklog.parsers.software import facts
from pcmklog.pipeline import load_messages, load_rules
from pcmklog.rules.engine import strict_toml
from pcmklog.rules.engine.tables import find_table
from pcmklog.rules.engine.user_causes import USER_CAUSES
from pcmklog.rules.known.table import list_problems
from tests.support.paths import ROOT

FILES = {
    "messages": """
emitter = ["shopd"]
[[message]]
kind = "shop.closed"
template = "The shop <name> has closed its doors"
""",
    "table": """
code = "SHP001"
[rule]
name = "shop-closed"
severity = "error"
summary = "The shop has closed."
what = "The shop has closed."
why = "Nobody can buy."
advice = "Open the shop."
[impact]
text = "the shop is closed"
[[line]]
kinds = ["shop.closed"]
title = "The shop on {node} closed."
[variant.late]
why = "It is late."
[stack.proxmox]
why = "It is a guest."
""",
    "problem": """
[problem]
kind = "setup"
title = "the shop has no till"
what = "The shop needs a till."
refuted_by = "subnet-present"
[[symptom]]
text = "shopd cannot find its till"
[[confirm]]
agent = "shopd"
[releases]
product = "sbd"
""",
    "causes": """
[cause.seat]
pattern = "revoked"
error = "no seat"
text = "the seat was revoked"
step = "Renew the seat."
""",
    "service": """
agents = ["shopd"]
[account]
parameter = "user"
[replication]
caveat = "The copy may be old."
[[replication.sign]]
shows = "behind"
lines = ["is behind"]
[[reason]]
pattern = "no till"
cause = "the till is missing"
""",
}
LOADED = {
    "messages": lambda catalog: [template.text for template in catalog.templates if template.user],
    "table": lambda _: find_table("SHP001").declaration and find_table("SHP001"),
    "problem": lambda _: [problem for problem in list_problems() if problem.id == "site"],
    "causes": lambda _: dict(USER_CAUSES),
    "service": lambda _: [
        (vars(found), facts.read_reasons("site")) for found in facts.list_software() if found.name == "site"
    ],
}


def list_key_lines():
    """Yield each kind of file with the number of each line that begins with a key."""
    for kind, text in FILES.items():
        for number, line in enumerate(text.splitlines()):
            if " = " in line:
                yield pytest.param(kind, number, id=f"{kind}-{number}-{line.split()[0]}")


@pytest.fixture
def load(tmp_path):
    """Loads a text as the user's file `site.toml`, and returns what pcmklog has taken from it."""

    def load(kind, text):
        (tmp_path / "site.toml").write_text(text)
        catalog = load_messages([tmp_path])
        load_rules([tmp_path])
        return LOADED[kind](catalog)

    yield load
    load_rules()


@pytest.mark.parametrize("kind", FILES)
def test_an_additional_key_in_any_table_gets_one_warning_and_changes_nothing(load, caplog, kind):
    expected = load(kind, FILES[kind])
    assert expected
    assert caplog.messages == []
    lines = ["colour0 = 1"]
    for line in FILES[kind].splitlines():
        lines.append(line)
        if line.startswith("["):
            lines.append(f"colour{len(lines)} = 1")
    keys = [line.split()[0] for line in lines if line.startswith("colour")]
    assert load(kind, "\n".join(lines)) == expected
    assert sorted(message.split("`")[1] for message in caplog.messages) == sorted(keys)
    assert all("site.toml" in message for message in caplog.messages)


@pytest.mark.parametrize(("kind", "number"), [*list_key_lines()])
def test_no_misspelled_key_stops_the_loading(load, caplog, kind, number):
    lines = FILES[kind].splitlines()
    key = lines[number].split()[0]
    lines[number] = lines[number].replace(key, f"{key}x", 1)
    load(kind, "\n".join(lines))
    assert "site.toml" in caplog.messages[0]
    assert f"`{key}x`" in caplog.messages[0]


@pytest.mark.parametrize(
    ("kind", "right", "wrong"),
    [
        ("messages", "template", "templat"),
        ("messages", "[[message]]", "[[mesage]]"),
        ("table", "[rule]", "[rul]"),
        ("problem", "[[symptom]]", "[[symptoms]]"),
        ("causes", "step", "stepp"),
        ("service", "agents", "agent"),
    ],
)
def test_a_file_that_is_incomplete_without_the_unknown_key_is_left_out(load, caplog, kind, right, wrong):
    assert not load(kind, FILES[kind].replace(right, wrong))
    assert f"`{wrong.strip('[]')}`" in caplog.text
    assert "ignores the whole file" in caplog.messages[-1]


@pytest.mark.parametrize(
    ("kind", "key"), [("service", "code"), ("service", "cause"), ("table", "units"), ("problem", "message")]
)
def test_a_key_of_another_kind_of_file_does_not_change_the_kind(load, caplog, kind, key):
    expected = load(kind, FILES[kind])
    assert load(kind, f'{key} = "x"\n{FILES[kind]}') == expected
    assert [message.split("`")[1] for message in caplog.messages] == [key]


def list_form_keys(form):
    inner = [*form.inner.values(), *filter(None, [form.other])]
    return {*(form.known or ()), *(key for each in inner for key in list_form_keys(each))}


@pytest.mark.parametrize(
    ("kind", "more", "names"),
    [
        (
            "table",
            (
                "[[status]]\nsubject = 'node'\nstate = 'x'\ntitle = 'x'\n"
                "[[statement]]\nrole = 'cause'\ntext = 'x'\n[[lesson]]\n[[chart]]\nrow = 'corosync'\n"
                "[[event]]\nkinds = ['fenced']\ntitle = 'x'\nfold_within = 5\n"
                "preceded_by = [{ kinds = ['node-lost'], within = 5 }]"
            ),
            {"heartbeat", "proxmox", "rgmanager"},
        ),
        ("problem", "[[requires]]\nsetting = 'a:b'\nvalue = ['c']", set()),
        ("causes", "", {"cause"}),
        ("service", "", set()),
    ],
)
def test_the_form_has_exactly_the_keys_that_the_reader_asks_for(load, monkeypatch, kind, more, names):
    load_rules()
    asked = set()
    monkeypatch.setattr(strict_toml, "refuse_unknown_keys", lambda _data, known, _where: asked.update(known))
    load(kind, FILES[kind] + more)
    assert asked | names == list_form_keys(classify_user_file(tomllib.loads(FILES[kind])).form)


def test_a_key_that_only_the_package_may_use_has_no_effect(load, caplog):
    [(software, _)] = load("service", FILES["service"] + "anywhere = true")
    assert not software["reason"]
    assert "`anywhere`" in caplog.text


def test_a_missing_key_alone_is_still_an_error(tmp_path):
    (tmp_path / "site.toml").write_text("[[message]]\nkind = 'a.b'")
    with pytest.raises(PcmklogError, match="no template"):
        Catalog.load([tmp_path])


def test_a_baseline_entry_with_an_unknown_key_accepts_nothing(tmp_path, caplog):
    entry = "[[accepted]]\nreason = 'known'\n"
    (tmp_path / "b.toml").write_text(
        f"title = 'x'\n{entry}code = 'A'\nnodes = 'n1'\n{entry}code = 'B'\n{entry}cod = 'C'"
    )
    assert load_baseline(tmp_path / "b.toml") == [Accepted("B", None, "known")]
    assert [message.split("`")[1] for message in caplog.messages] == ["title", "nodes", "cod"]
    assert all("b.toml" in message for message in caplog.messages)


@pytest.mark.slow
def test_the_command_prints_each_warning_once_and_finishes(run, tmp_path):
    for kind, text in FILES.items():
        (tmp_path / f"{kind}.toml").write_text(f"{text}colour = 1")
    done = run("analyze", ROOT / "sample_logs/rules/ORD101/bad", "--rules", tmp_path, "--format", "json", "-o", "-")
    assert "ORD101" in {finding["code"] for finding in json.loads(done.stdout)["findings"]}
    warnings = [line for line in done.stderr.splitlines() if line.startswith("pcmklog: warning: ")]
    assert sorted(kind for kind in FILES for line in warnings if f"{kind}.toml" in line) == sorted(FILES)
