"""What log lines mean: what they report, the source they come from, and the rules that read them."""

from __future__ import annotations

import re
import shutil
import textwrap
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

from pcmklog import packaged
from pcmklog.bundle import open_bundle
from pcmklog.database.atomic_write import make_temporary_folder
from pcmklog.ingest.catalog import Catalog, Template
from pcmklog.ingest.files.read import read_bundle
from pcmklog.ingest.origins import find_function
from pcmklog.model import PcmklogError
from pcmklog.report.upstream import find_documentation
from pcmklog.report.wording import flatten_text
from pcmklog.rule import Rule
from pcmklog.store import Row, Store

RULE_CODE = re.compile(r"[A-Za-z]{2,5}\d{3}")
WIDTH = 80
TEMPLATES = "select line, template, text from raw_event where template >= 0 order by line"


class LineExplanation(NamedTuple):
    """A log line with its message template, source function and rules; no template if it is not recognised."""

    line: str
    template: Template | None
    function: str
    rules: tuple[Rule, ...]


def explain_lines(text: str, catalog: Catalog, rules: Sequence[Rule]) -> Iterator[LineExplanation]:
    """Yield an explanation for each line of a text, which may hold bare messages without a header."""
    lines = [line for line in text.splitlines() if line.strip()]
    templates = {template.id: template for template in catalog.templates}
    logged = {row.line: (templates[row.template], row.text) for row in _logged("\n".join(lines), catalog)}
    for number, line in enumerate(lines, 1):
        template, message = logged.get(number) or ((catalog.find(line.strip()) or (None,))[0], line)
        known = tuple(rule for rule in rules if template and template.kind in rule.reads)
        yield LineExplanation(line, template, find_function(line, message, template), known)


def _logged(text: str, catalog: Catalog) -> list[Row]:
    """The lines that are recognised as those of a log."""
    folder = Path(make_temporary_folder())
    try:
        (folder / "pasted.log").write_text(f"{text}\n", "utf-8", "replace")
        store = Store()
        read_bundle(open_bundle([folder]), store, catalog, jobs=1)
        return [*store.rows(TEMPLATES)]
    except PcmklogError:  # no line has a header
        return []
    finally:
        shutil.rmtree(folder, ignore_errors=True)


def describe_kind(kind: str) -> str:
    """Return in a sentence or two what events of a kind mean; empty for a kind of the user's own subjects."""
    table = packaged.table(__package__, "meanings.toml")
    subject, _, event = kind.partition(".")
    if meaning := table["kinds"].get(subject, {}).get(event):
        return str(meaning)
    about = table["subjects"].get(subject)
    return f"{event.replace('_', ' ').capitalize()}. The line is about {about}." if about else ""


def describe_rule(code: str, rules: Sequence[Rule]) -> str:
    """Return the manual page of a rule.  Raises PcmklogError if there is none with this code."""
    found = next((rule for rule in rules if rule.code == code.upper()), None)
    if found is None:
        raise PcmklogError(f"There is no rule {code}; `pcmklog rules list` lists them.")
    page = find_documentation(found.code)
    more = f"\n## Documentation\n{page.title}:\n{page.url}\n" if page else ""
    heading = f"{found.code} {found.name} ({found.severity})"
    return f"{heading}\n\n{found.page.strip()}\n\n## Detectors\n{found.detectors}\n{more}"


def format_explanation(found: LineExplanation) -> str:
    """Format the explanation of a log line for the terminal."""
    template = found.template
    if template is None:
        return f"{flatten_text(found.line)}\n  not recognised\n"
    product, _, path = template.origin.partition(" ")
    indent = " " * 12
    rows = [
        ("meaning", f"\n{indent}".join(textwrap.wrap(describe_kind(template.kind), WIDTH - len(indent)))),
        ("reports", template.kind),
        ("wording", template.text),
        ("source", f"{product}: {path}" if path else product),
        ("function", found.function),
        ("releases", template.versions and f"{product} {template.versions}"),
        ("rules", ", ".join(rule.code for rule in found.rules)),
    ]
    return "".join([f"{flatten_text(found.line)}\n", *(f"  {name:9} {value}\n" for name, value in rows if value)])
