"""Rule tables: those of the package, those of a user, and the example of docs/writing-rules.md."""

import re

import pytest
from typer.testing import CliRunner

from pcmklog.analyze import analyze
from pcmklog.cli.commands.rules import rules_app
from pcmklog.detectors.tables import packaged_tables
from pcmklog.model import PcmklogError
from pcmklog.rule import rules
from tests.support.logs import bundle
from tests.support.paths import ROOT

LINE = 'code = "RSC803"\n[[line]]\nkinds = ["log.unexplained"]\ntitle = "The frobnicator of {node} broke"\n'
EXAMPLE_FILE = re.compile(r"^`([\w/.]+)`[^\n]*:\n\n```\w*\n(.*?)^```", re.MULTILINE | re.DOTALL)


@pytest.fixture(autouse=True)
def _forget_the_rules_of_the_user():
    yield
    rules()


def test_each_table_is_valid_and_lies_beside_its_module():
    tables = packaged_tables(thorough=True)
    paths = sorted((ROOT / "pcmklog/rules").rglob("*.toml"))
    assert sorted(path.name[:6].upper() for path in paths if path.with_suffix(".py").exists()) == sorted(tables)
    assert len(paths) == len(tables)
    assert all(path.read_text("utf-8").startswith(f'code = "{path.name[:6].upper()}"') for path in paths)


def test_no_two_line_entries_or_impacts_have_one_place_in_the_order():
    tables = packaged_tables().values()
    for places in (
        [entry.priority for table in tables for entry in table.lines],
        [table.impact.rank for table in tables if table.impact.text],
    ):
        assert len(places) == len(set(places))


def test_entries_are_superseded_by_rules_that_exist():
    codes = [rule.code for rule in rules()]
    entries = (entry for table in packaged_tables().values() for entry in (*table.lines, *table.statuses))
    prefixes = {prefix for entry in entries for prefix in entry.superseded_by}
    assert [prefix for prefix in prefixes if not any(code.startswith(prefix) for code in codes)] == []


@pytest.mark.parametrize(
    ("table", "problem"),
    [
        (f"{LINE}says = 'x'", r"\[\[line\]\] 1: `says` is not a known key; known are .*text"),
        (f"colour = 1\n{LINE}", "`colour` is not a known key"),
        (f"{LINE}[impact]\nwords = 'x'", r"\[impact\]: `words` is not a known key"),
        (f"{LINE}text = '('", "`text` is not a regular expression"),
        (f"{LINE}scope = 'all'", "`scope` must be one of"),
        (f"{LINE}priority = '1'", "`priority` must be an integer"),
        (f"{LINE}ignore_near = ['lunch']", "`ignore_near` may list startup"),
        (LINE.replace("{node}", "{node.name}"), "unknown placeholder"),
        (LINE.replace("{node}", "{node"), "unmatched brace"),
        (LINE.replace("title", "why"), "`title` is missing"),
        (LINE.replace('code = "RSC803"', ""), "`code` is missing"),
        (LINE.replace("RSC803", "ZZZ001"), "no module declares a rule ZZZ001"),
        ('code = "RSC803"\nline = [1]', "must be a table"),
        ("code = ", "cannot be read"),
    ],
)
def test_a_wrong_table_is_refused_in_one_sentence(tmp_path, table, problem):
    with pytest.raises(PcmklogError, match=rf"site\.toml.*{problem}"):
        rules([bundle(tmp_path, {"site.toml": table})])


def test_a_table_of_the_user_adds_to_a_rule_of_the_package_for_one_analysis(tmp_path):
    site = bundle(tmp_path / "site", {"more.toml": f"{LINE}text = 'frobnicator'"})
    log = bundle(tmp_path / "log", {"messages": "Nov  2 10:00:05 birch crmd[7]: error: The frobnicator is sad\n"})
    found = analyze([log], rules=[site], page=False)["findings"]
    assert [(one["code"], one["title"]) for one in found] == [("RSC803", "The frobnicator of birch broke.")]
    assert "RSC803" not in {one["code"] for one in analyze([log], page=False)["findings"]}


def test_the_example_of_the_manual_gives_what_the_manual_says(tmp_path):
    files = dict(EXAMPLE_FILE.findall((ROOT / "docs/writing-rules.md").read_text("utf-8")))
    bundle(tmp_path, files)
    found = analyze([tmp_path / "messages"], rules=[tmp_path / "site"], page=False)
    assert found["unread"] == []
    assert [f"{one['severity']} {one['code']} {one['title']}" for one in found["findings"]] == files[
        "findings"
    ].splitlines()


def test_the_page_of_a_rule_lists_all_its_detectors():
    page = CliRunner().invoke(rules_app, ["show", "RSC802"]).output
    table = packaged_tables()["RSC802"]
    assert all(kind in page for entry in table.lines for kind in entry.pattern.kinds)
    assert all(f"{entry.subject}: {entry.state}" in page for entry in table.statuses)
    assert "guests that Proxmox HA gave up on" in page
    assert "Starts that failed, by node" in page
