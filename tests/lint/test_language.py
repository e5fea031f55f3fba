"""Everything that a user reads uses the words of Corosync's and Pacemaker's own documentation.

Each expression below is a word that readers stumbled over, with what to write instead.  Code in backticks, log lines
and file names are not ours: a word in them is no mistake.
"""

import ast
import importlib
import pkgutil
import re
import tomllib
from collections.abc import Iterable, Iterator
from html.parser import HTMLParser
from pathlib import Path
from typing import Any, NamedTuple

import click
import pytest
import typer

from pcmklog.bundle import open_bundle
from pcmklog.cli import app, commands
from pcmklog.report.html import page as html
from pcmklog.report.markdown import ticket
from pcmklog.report.text import full_text as text
from pcmklog.rule import rules
from tests.support.paths import ROOT
from tests.support.reports import sample_report

SAMPLES = sorted(path for path in (ROOT / "sample_logs/bundles").iterdir() if path.suffix != ".md")
WRITTEN = (
    "README.md",
    "CONTRIBUTING.md",
    "CHANGELOG.md",
    "SECURITY.md",
    "sample_logs/README.md",
    "benchmarks/README.md",
)
GENERATED = {"rule-index.md", "faults.md"}  # made from texts that are checked where they are written
TABLE_FOLDERS = ("rules", "parsers/software/services")
QUOTED_KEYS = ("reason.pattern", "reason.unless", "reason.sample", "reason.also")  # the words of an agent
BANNED = {
    r"stamps?|stamped": "timestamp",
    r"(?:a|the|no|each|one) start (?:and|or) stop|starts (?:and|or) stops(?! (?:it|them|[A-Z]))": "startup, shutdown",
    r"(?:ended|went|left|gone) without (?:a|being) stop\w*|without a stop": "without a clean shutdown",
    r"without a (?:last )?word": "killed or crashed, nothing logged",
    r"left the ring|ring split|the (?:new |old )?ring(?! marked| number)": "the membership",
    r"lost the token after": "token timeout (3650 ms)",
    r"(?:is|are|was|were) banned": "can no longer run on X",
    r"from (?:then|there|\S*\d\S*) on(?= *[,.:;)(]|$| and| in all)": "since",
    r"tells?|told (?:by|of)": "according to, reports, shows",
    r"(?:takes?|took|taken) \S+ for (?:dead|lost)": "assumes that X is dead",
    r"it led to this|independent of that": "This caused, Separately",
    r"nobody|no one": "the passive",
    r"checks? not possible": "rules skipped: no matching log lines",
    r"lives": "runs, process history",
    r"\d+ holds?": "OK",
    r"stretch(?:es)?": "time range",
    r"moments?": "time",
    r"cells?": "columns",
    r"spells?": "periods",
    r"for ever|kin|slip of the pen|in vain|anew|again and again": "the word of today",
}
WORDS = re.compile(r"\b(?:{})\b".format("|".join(BANNED)), re.IGNORECASE)
CODE = re.compile(r"(?ms)^```.*?^```|^(?: {4}|\t).*?$|``.+?``|`[^`]*`")
FOREIGN = re.compile(r"(?i)\bselect\b.+\bfrom\b|\bpartition by\b|\\[sdwbS(.\[]|\(\?|[%$]\{|^<|</")
"""SQL, regular expressions and markup among the texts of the program."""


class Said(NamedTuple):
    """A text for people, and where it stands."""

    where: str
    text: str


def misplaced(said: Iterable[Said], foreign: str = "") -> list[str]:
    """Where a banned word stands, and the word to use; what is in `foreign`, with a word beside it, is a quotation."""
    found = {}
    for where, whole in dict.fromkeys(said):
        plain = " ".join(CODE.sub(" ` ", whole).split())
        for hit in WORDS.finditer(plain):
            before, after = plain[: hit.start()].split()[-1:], plain[hit.end() :].split()[:1]
            beside = (" ".join([*before, hit[0]]), " ".join([hit[0], *after]))
            if any(part.lower() in foreign for part in beside if part != hit[0]):
                continue
            near = plain[max(0, hit.start() - 50) : hit.end() + 30]
            found[f"{where}: '{hit[0]}' in '{near}': say {BANNED[_word(hit)]}"] = None
    return list(found)


def _word(hit: re.Match[str]) -> str:
    return next(word for word in BANNED if re.match(rf"(?i:{word})\b", hit.string[hit.start() :]))


# ---------------------------------------------------------------------- what the project says


def pages_of_rules() -> Iterator[Said]:
    """The page of each rule, which reports take explanation and advice from."""
    yield from (Said(rule.code, part) for rule in rules() for part in (rule.summary, rule.what, rule.why, rule.remedy))


def tables() -> Iterator[Said]:
    """Every text in the tables of rules, findings and advice."""
    for folder in TABLE_FOLDERS:
        for path in sorted((ROOT / "pcmklog" / folder).rglob("*.toml")):
            for place, words in strings(tomllib.loads(path.read_text("utf-8"))):
                if not place.startswith(QUOTED_KEYS):
                    yield Said(f"{path.relative_to(ROOT)} {place}", words)


def help_of_commands() -> Iterator[Said]:
    """`--help` of the program and of each command, of commands below them too."""
    for module in pkgutil.iter_modules(commands.__path__):  # each adds its command to the application
        importlib.import_module(f"{commands.__name__}.{module.name}")
    waiting: list[tuple[str, Any]] = [("pcmklog", typer.main.get_command(app))]
    while waiting:
        name, command = waiting.pop()
        yield Said(f"{name} --help", " ".join(command.get_help(click.Context(command, info_name=name)).split()))
        waiting += [(f"{name} {below}", one) for below, one in getattr(command, "commands", {}).items()]


def documents() -> Iterator[Said]:
    """README, the manual and what stands beside the samples, each paragraph with its line."""
    for path in (*(ROOT / name for name in WRITTEN), *sorted((ROOT / "docs").rglob("*.md"))):
        if path.is_file() and path.name not in GENERATED:
            blank = CODE.sub(lambda code: re.sub(r"[^\n]", " ", code[0]), path.read_text("utf-8"))
            for line, words in enumerate(blank.splitlines(), 1):
                yield Said(f"{path.relative_to(ROOT)}:{line}", words)
    known = tomllib.loads((ROOT / "tools/docs/faults.toml").read_text("utf-8"))["fault"]
    yield from (
        Said(f"tools/docs/faults.toml {fault['id']}", fault[key])
        for fault in known
        for key in ("title", "note")
        if key in fault
    )


def sentences_of_the_program() -> Iterator[Said]:
    """Titles, errors and headings in the code, those that no sample shows too."""
    for path in sorted((ROOT / "pcmklog").rglob("*.py")):
        tree = ast.parse(path.read_text("utf-8"))
        aside = set()
        for node in ast.walk(tree):  # parents come first
            if isinstance(node, ast.Expr):
                aside.add(id(node.value))
            if isinstance(node, ast.JoinedStr):
                aside |= {id(part) for part in node.values}
                words = "".join(str(part.value) if isinstance(part, ast.Constant) else "{}" for part in node.values)
            elif isinstance(node, ast.Constant) and isinstance(node.value, str) and id(node) not in aside:
                words = node.value
            else:
                continue
            if len(re.findall(r"[a-z]{2,}", words)) > 2 and " " in words.strip() and not FOREIGN.search(words):
                yield Said(f"{path.relative_to(ROOT)}:{node.lineno}", words)


PROJECT = (pages_of_rules, tables, help_of_commands, documents, sentences_of_the_program)


@pytest.mark.parametrize("source", PROJECT, ids=lambda source: source.__name__)
def test_the_project_speaks_plain_words(source):
    said = list(source())
    assert len(said) > 5
    assert misplaced(said) == []


# ---------------------------------------------------------------------- what reports say


def strings(value: Any, place: str = "") -> Iterator[tuple[str, str]]:
    """Every text in nested lists and tables, with its place."""
    if isinstance(value, str):
        yield place, value
    elif isinstance(value, dict):
        for key, inner in value.items():
            yield from strings(inner, f"{place}.{key}" if place else str(key))
    elif isinstance(value, (list, tuple)):
        for inner in value:
            yield from strings(inner, place)


class Visible(HTMLParser):
    """What a reader of a page sees or hears: its text, and labels in attributes."""

    def __init__(self) -> None:
        super().__init__()
        self.texts: list[str] = []
        self.hidden = 0

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.hidden += tag in ("script", "style")
        self.texts += [value or "" for name, value in attrs if name in ("title", "aria-label", "alt", "placeholder")]

    def handle_endtag(self, tag: str) -> None:
        self.hidden -= tag in ("script", "style")

    def handle_data(self, data: str) -> None:
        if not self.hidden:
            self.texts.append(data)


def visible(page: str) -> list[str]:
    """The texts of an HTML page."""
    reader = Visible()
    reader.feed(page)
    return reader.texts


def reported(sample: Path) -> tuple[dict[str, Any], str]:
    """The report on a sample, and everything that is written in it: lines, names and paths."""
    report = sample_report(sample)
    paths = {source["path"] for source in report["sources"]}
    members = (member for member in open_bundle([sample]) if member.path in paths)
    lines = [f"{member.path} {member.stream.read().decode(errors='replace')}" for member in members]
    return report, " ".join(" ".join(lines).split()).lower()


@pytest.mark.parametrize("sample", SAMPLES, ids=lambda path: path.name.split(".")[0])
def test_reports_speak_plain_words(sample):
    report, written = reported(sample)
    said = [
        *(Said(f"json {place}", words) for place, words in strings(report)),
        *(Said("text", line) for line in text.render(report).splitlines()),
        *(Said("md", re.sub(r"\\(?=\W)", "", line)) for line in ticket.render(report).splitlines()),
        *(Said("html", words) for words in visible(html.render(report))),
    ]
    assert misplaced(said, written) == []


# ---------------------------------------------------------------------- the check itself


def test_a_banned_word_is_found_with_its_place_and_a_better_one():
    found = misplaced([Said("README.md:3", "The stamp of each line.")])
    assert found == ["README.md:3: 'stamp' in 'The stamp of each line.': say timestamp"]
    assert misplaced([Said("", "pcmk-1 left the ring from 07:00:01 on.")]) != []


def test_log_lines_code_and_file_names_are_not_ours():
    line = "nov 22 07:00:01 pcmk-1 app: nobody tells the stamp"
    assert misplaced([Said("", "app on pcmk-1 failed: nobody tells the stamp.")], line) == []
    assert misplaced([Said("", "Read `stamp.log`, then:\n\n    tells nobody\n")]) == []
