"""Rule tables: those of the package, those of a user, and the example of docs/contribute/writing-rules.md."""

import re

import pytest
from typer.testing import CliRunner

from pcmklog.cli.commands.rules import rules_app
from pcmklog.model import PcmklogError
from pcmklog.rule import rules
from pcmklog.rules.engine.tables import packaged_tables
from tests.support.logs import bundle
from tests.support.paths import ROOT, list_rule_files
from tests.support.reports import analyze_briefly

LINE = 'code = "RSC803"\n[[line]]\nkinds = ["log.unexplained"]\ntitle = "The frobnicator of {node} broke"\n'
EXAMPLE_FILE = re.compile(r"^`([\w/.]+)`[^\n]*:\n\n```\w*\n(.*?)^```", re.MULTILINE | re.DOTALL)


@pytest.fixture(autouse=True)
def _forget_the_rules_of_the_user():
    yield
    rules()


def test_each_table_is_valid_and_lies_beside_its_module_or_declares_its_rule():
    tables = packaged_tables(thorough=True)
    paths = list_rule_files("*.toml")
    with_module = {path.name[:6].upper() for path in paths if path.with_suffix(".py").exists()}
    assert with_module == {code for code, table in tables.items() if not table.declaration}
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
        (f"{LINE}subject = 'TLS'", "only quotes its line, and cannot have `title`"),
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


@pytest.mark.slow
def test_a_table_of_the_user_adds_to_a_rule_of_the_package_for_one_analysis(tmp_path):
    site = bundle(tmp_path / "site", {"more.toml": f"{LINE}text = 'frobnicator'"})
    log = bundle(tmp_path / "log", {"messages": "Nov  2 10:00:05 birch crmd[7]: error: The frobnicator is sad\n"})
    found = analyze_briefly([log], rules=[site])["findings"]
    assert [(one["code"], one["title"]) for one in found] == [("RSC803", "The frobnicator of birch broke.")]
    assert "RSC803" not in {one["code"] for one in analyze_briefly([log])["findings"]}


def test_the_example_of_the_manual_gives_what_the_manual_says(tmp_path):
    files = dict(EXAMPLE_FILE.findall((ROOT / "docs/contribute/writing-rules.md").read_text("utf-8")))
    bundle(tmp_path, files)
    found = analyze_briefly([tmp_path / "messages"], rules=[tmp_path / "site"])
    assert found["unread"] == []
    assert [f"{one['severity']} {one['code']} {one['title']}" for one in found["findings"]] == files[
        "findings"
    ].splitlines()


def test_the_event_rule_of_the_manual_gives_what_the_manual_says(tmp_path):
    files = dict(EXAMPLE_FILE.findall((ROOT / "docs/contribute/writing-rules.md").read_text("utf-8")))
    bundle(tmp_path, files)
    (found,) = analyze_briefly([tmp_path / "cluster.log"], rules=[tmp_path / "site"], select=["SIT"])["findings"]
    assert f"{found['severity']} {found['code']} {found['title']}" == files["event_findings"].strip()
    assert found["timeline_entry"] == {"kind": "node-lost", "node": found["node"], "at": found["at"]}


def test_the_page_of_a_rule_lists_all_its_detectors():
    page = CliRunner().invoke(rules_app, ["show", "RSC802"]).output
    table = packaged_tables()["RSC802"]
    assert all(kind in page for entry in table.lines for kind in entry.pattern.kinds)
    assert all(f"{entry.subject}: {entry.state}" in page for entry in table.statuses)
    assert "guests that Proxmox HA gave up on" in page
    assert "Report the starts that failed, by node" in page


WHOLE_RULE = """code = "ZZZ001"
[rule]
name = "frobnicator-broken"
severity = "error"
summary = "A frobnicator broke."
what = "Its complaint."
why = "Nothing is frobnicated."
advice = "1. Replace the frobnicator of <node>."
[[line]]
kinds = ["log.unexplained"]
text = "frobnicator"
title = "The frobnicator of {node} broke"
"""


@pytest.mark.slow
def test_a_table_alone_is_a_rule_for_one_analysis(tmp_path):
    site = bundle(tmp_path / "site", {"whole.toml": WHOLE_RULE})
    lines = [f"Nov  2 10:{minute:02}:00 birch cron[{minute}]: job ran\n" * 3 for minute in range(60)]
    lines.insert(30, "Nov  2 10:29:05 birch crmd[7]: error: The frobnicator is sad\n")
    log = bundle(tmp_path / "log", {"messages": "".join(lines)})
    (found,) = analyze_briefly([log], rules=[site])["findings"]
    assert (found["code"], found["severity"], found["title"]) == ("ZZZ001", "error", "The frobnicator of birch broke.")
    assert (found["explanation"], found["advice"]) == (
        "Nothing is frobnicated.",
        "1. Replace the frobnicator of birch.",
    )
    assert analyze_briefly([log], rules=[site], ignore=["ZZZ"])["findings"] == []
    assert "ZZZ001" not in {known.code for known in rules()}


def test_a_table_alone_has_a_manual_page(tmp_path):
    site = bundle(tmp_path, {"whole.toml": WHOLE_RULE})
    page = CliRunner().invoke(rules_app, ["show", "ZZZ001", "--rules", str(site)]).output
    assert all(words in page for words in ("A frobnicator broke.", "Its complaint.", "One line in any log"))
    assert "In logs and configuration" not in page


@pytest.mark.parametrize(
    ("tables", "problem"),
    [
        ([WHOLE_RULE.replace("ZZZ001", "RSC803")], "RSC803 is declared already"),
        ([WHOLE_RULE, WHOLE_RULE], "ZZZ001 is declared already"),
        ([WHOLE_RULE.replace('"error"', '"bad"')], r"\[rule\]: `severity` must be one of"),
        ([WHOLE_RULE.replace("why =", "# why =")], r"\[rule\]: `why` is missing"),
        ([WHOLE_RULE.partition("[[line]]")[0]], r"needs an \[\[event\]\], \[\[line\]\] or \[\[status\]\] entry"),
    ],
)
def test_a_wrong_declaration_is_refused_in_one_sentence(tmp_path, tables, problem):
    with pytest.raises(PcmklogError, match=rf"site\d\.toml.*{problem}"):
        rules([bundle(tmp_path, {f"site{n}.toml": table for n, table in enumerate(tables)})])


def test_a_table_may_add_to_a_rule_that_a_later_file_declares(tmp_path):
    site = bundle(tmp_path, {"a.toml": LINE.replace("RSC803", "ZZZ001"), "b.toml": WHOLE_RULE})
    assert [len(known.table.lines) for known in rules([site]) if known.code == "ZZZ001"] == [2]


def test_an_impact_without_a_text_changes_only_its_own_keys(tmp_path):
    ours = packaged_tables()["RSC817"].impact
    site = bundle(tmp_path, {"site.toml": 'code = "RSC817"\n[impact]\nrank = 1\nblocks_recovery = true\n'})
    (impact,) = (known.table.impact for known in rules([site]) if known.code == "RSC817")
    assert impact == ours._replace(rank=1, blocks_recovery=True)


def test_the_title_of_a_status_entry_has_the_node_that_the_fact_is_about(tmp_path):
    entry = 'subject = "node"\nstate = "offline"\nname_is = "node"\ntitle = "The rack of {node} is dark"\n'
    site = bundle(tmp_path, {"site.toml": f'code = "RSC817"\n[[status]]\n{entry}'})
    report = analyze_briefly([ROOT / "sample_logs/status/pcs_status-1.1.txt"], rules=[site])
    assert any(finding["title"].startswith("The rack of cedar is dark") for finding in report["findings"])


def test_a_line_entry_of_a_user_also_matches_programs_that_are_named_like_agents(tmp_path):
    message = '[[message]]\nkind = "site.broken"\ntemplate = "frobnicator <number:int> broke"\n'
    site = bundle(
        tmp_path / "site", {"site.toml": LINE.replace("log.unexplained", "site.broken"), "site_messages.toml": message}
    )
    log = "Nov  2 10:00:00 birch crmd[1]: notice: State transition S_IDLE -> S_POLICY_ENGINE\n"
    logs = bundle(tmp_path / "logs", {"messages": f"{log}Nov  2 10:05:00 birch tomcat[2]: frobnicator 3 broke\n"})
    titles = [finding["title"] for finding in analyze_briefly([logs], rules=[site])["findings"]]
    assert "The frobnicator of birch broke." in titles


def test_a_table_alone_is_a_rule_of_the_user_only_if_the_user_wrote_it(tmp_path):
    origins = {known.code: known.origin for known in rules([bundle(tmp_path, {"whole.toml": WHOLE_RULE})])}
    assert (origins["MEM403"], origins["ZZZ001"]) == ("built-in", "user")
