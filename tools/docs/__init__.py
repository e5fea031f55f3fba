"""Writes what is made from the rules: `python -m tools.docs`, or `make docs`.

docs/reference/rules.md is the page of every rule; docs/contribute/faults.md has the known faults of faults.toml.

The JSON Schema of the report is written too; tools/report_schema.py makes it.
"""

from __future__ import annotations

import tomllib
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any

from pcmklog.report.upstream import find_documentation
from pcmklog.rule import REMEDY, WHAT, WHY, Rule, rules
from tools.report_schema import SCHEMA_FILE, render_schema

ROOT = Path(__file__).resolve().parents[2]
SAMPLES = ROOT / "sample_logs/rules"
FAULTS = Path(__file__).with_name("faults.toml")
FAMILIES = {
    "ORD": "Order of starting and stopping",
    "FRK": "Forking and child processes",
    "VER": "Versions and plugins",
    "MEM": "Membership and messaging",
    "QRM": "Quorum",
    "FEN": "Fencing",
    "CFG": "Configuration",
    "RSC": "Resources",
    "CLK": "Clocks",
    "SYS": "The machine",
    "LOG": "What is missing in the bundle",
}
Fault = Mapping[str, Any]


def pages() -> dict[Path, str]:
    """The text of every generated page by its file."""
    known = rules()
    return {
        ROOT / "docs/reference/rules.md": "\n".join(rules_page(known)),
        ROOT / "docs/contribute/faults.md": "\n".join(faults_page(faults())),
        SCHEMA_FILE: render_schema(),
    }


def faults() -> list[Fault]:
    """The catalogue of faults, in the order of its file."""
    entries: list[Fault] = tomllib.loads(FAULTS.read_text("utf-8"))["fault"]
    return entries


def rules_page(known: Iterable[Rule]) -> Iterator[str]:
    """The reference of rules, by family."""
    known = list(known)
    yield from (
        "<!-- Made by `make docs` from the docstrings and tables of pcmklog/rules: do not edit. -->",
        "# Rules",
        "",
    )
    yield from (USE.rstrip(), "")
    for family, title in FAMILIES.items():
        own = [rule for rule in known if rule.code.startswith(family)]
        yield from (f"## {family}: {title}", "", "| code | name | severity | the fault |", "| --- | --- | --- | --- |")
        yield from (f"| [{r.code}](#{r.code.lower()}) | {r.name} | {r.severity} | {r.summary} |" for r in own)
        yield ""
        for rule in own:
            yield from (f"### {rule.code}", "", f"**{rule.name}**, {rule.severity}. {rule.summary}", "")
            yield from _sections(rule)


def _sections(rule: Rule) -> Iterator[str]:
    """The text behind the summary, its headings one level below that of the rule."""
    for heading in (WHAT, WHY, REMEDY):
        after = rule.page.split(f"## {heading}\n", 1)[1]
        yield from (f"#### {heading}", "", after.split("\n## ", 1)[0].strip(), "")
    yield from ("#### Detectors", "", rule.detectors, "")
    if page := find_documentation(rule.code):
        yield from (f"Documentation: [{page.title}]({page.url})", "")


def faults_page(catalogue: Iterable[Fault]) -> Iterator[str]:
    """Which rule finds each known fault, and which samples show it."""
    yield from ("<!-- Made by `make docs` from tools/docs/faults.toml: do not edit. -->", "# Faults", "")
    yield "Known faults, the rules that find them, and samples of them in `sample_logs`."
    yield from ("", "| fault | what happens | found as | samples, or why there is none |", "| --- | --- | --- | --- |")
    for fault in catalogue:
        codes = ", ".join(f"[{code}](../reference/rules.md#{code.lower()})" for code in fault["codes"]) or "-"
        shown = [", ".join(f"`{sample}`" for sample in fault.get("samples", ())), fault.get("note", "")]
        yield f"| {fault['id']} | {fault['title']} | {codes} | {'; '.join(filter(None, shown))} |"
    yield ""


USE = """
`pcmklog rules list` and `pcmklog rules show ORD101` print the same on the terminal. `pcmklog analyze --select ORD,FRK2`
applies only these codes or families, `--ignore CLK,LOG` leaves them out.

Your own rules can be in any folder (`--rules DIR`): see [Writing rules](../contribute/writing-rules.md), which also
explains the detectors that are listed below.
"""


def main() -> None:
    """Write the pages."""
    for path, text in pages().items():
        path.write_text(text, "utf-8")
