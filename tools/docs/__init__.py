"""Writes what is made from the rules: `python -m tools.docs [--count FOLDER...]`, or `make docs`.

docs/reference/rules.md is the page of every rule; faults.md beside it has the known faults (faults.toml) and what shows
each rule at work.  How many labelled bundles expect a code stands in labelled.json; `--count` takes it anew from the
folders of a corpus, for those are not part of the repository.

The JSON Schema of the report is written too; tools/report_schema.py makes it.
"""

from __future__ import annotations

import argparse
import json
import tomllib
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any

from pcmklog.report.upstream import find_documentation
from pcmklog.rule import REMEDY, WHAT, WHY, Rule, rules
from tools.report_schema import SCHEMA_FILE, render_schema

ROOT = Path(__file__).resolve().parents[2]
SAMPLES = ROOT / "sample_logs/rules"
FAULTS = Path(__file__).with_name("faults.toml")
LABELLED = Path(__file__).with_name("labelled.json")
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
        ROOT / "docs/reference/faults.md": "\n".join(faults_page(known, faults(), labelled())),
        SCHEMA_FILE: render_schema(),
    }


def faults() -> list[Fault]:
    """The catalogue of faults, in the order of its file."""
    entries: list[Fault] = tomllib.loads(FAULTS.read_text("utf-8"))["fault"]
    return entries


def labelled() -> dict[str, dict[str, int]]:
    """How many bundles of each kind expect a code: kind -> code -> bundles."""
    counts: dict[str, dict[str, int]] = json.loads(LABELLED.read_text("utf-8"))
    return counts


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


def faults_page(
    known: Iterable[Rule], catalogue: Iterable[Fault], counts: Mapping[str, Mapping[str, int]]
) -> Iterator[str]:
    """Which rule finds each known fault, and what shows each rule at work."""
    yield from ("<!-- Made by `make docs` from tools/docs/faults.toml: do not edit. -->", "# Faults", "")
    yield "Known faults, the rules that find them, and samples of them in `sample_logs`."
    yield from ("", "| fault | what happens | found as | samples, or why there is none |", "| --- | --- | --- | --- |")
    for fault in catalogue:
        codes = ", ".join(f"[{code}](rules.md#{code.lower()})" for code in fault["codes"]) or "-"
        shown = [", ".join(f"`{sample}`" for sample in fault.get("samples", ())), fault.get("note", "")]
        yield f"| {fault['id']} | {fault['title']} | {codes} | {'; '.join(filter(None, shown))} |"
    kinds = list(counts)
    yield from (
        "",
        "# Rules at work",
        "",
        "Labelled bundles of our lab and from the public that expect a code, and the",
    )
    yield "samples that are tested to show it. Labelled bundles are not part of the repository."
    yield from ("", f"| code | name | {' | '.join(kinds)} | samples |", f"| --- | --- |{' --- |' * (len(kinds) + 1)}")
    for rule in known:
        bad = sorted(path.name for path in (SAMPLES / rule.code).glob("bad*"))
        numbers = " | ".join(str(counts[kind].get(rule.code, "-")) for kind in kinds)
        yield f"| {rule.code} | {rule.name} | {numbers} | {', '.join(bad)} |"
    yield ""


def count(folders: Iterable[Path]) -> dict[str, dict[str, int]]:
    """Kind -> code -> bundles whose truth expects the code."""
    return {folder.name: dict(sorted(_expected(folder).items())) for folder in folders}


def _expected(folder: Path) -> Counter[str]:
    total: Counter[str] = Counter()
    for truth in folder.rglob("expect.json"):
        codes: set[str] = set()
        for want in json.loads(truth.read_text("utf-8")).get("expect", []):
            codes.update([want["code"]] if isinstance(want["code"], str) else want["code"])
        total.update(codes)
    return total


USE = """
`pcmklog rules list` and `pcmklog rules show ORD101` print the same on the terminal. `pcmklog analyze --select ORD,FRK2`
applies only these codes or families, `--ignore CLK,LOG` leaves them out.

Your own rules can be in any folder (`--rules DIR`): see [Writing rules](../contribute/writing-rules.md), which also
explains the detectors that are listed below.
"""


def main() -> None:
    """Write the pages, with new counts if folders of a corpus are named."""
    options = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    options.add_argument("--count", nargs="+", type=Path, default=[], metavar="FOLDER")
    if folders := options.parse_args().count:
        LABELLED.write_text(json.dumps(count(folders), indent=1) + "\n", "utf-8")
    for path, text in pages().items():
        path.write_text(text, "utf-8")
