"""The advice that the package's rules and tables hold, before it is rendered."""

import ast
import re
import tomllib
from functools import cache
from pathlib import Path

import pcmklog

PACKAGE = Path(pcmklog.__file__).parent
IS_STEP = re.compile(r"\[(?:reads|asks|changes|interrupts|loses-data|goal)\b|(?<![\w.>)}-])@(?:goal |[a-z]+-[a-z])")
SOURCES = [
    path
    for folder in ("rules", "incidents", "state", "report/data", "parsers/software")
    for path in sorted((PACKAGE / folder).rglob("*"))
    if path.suffix in (".py", ".toml")
]


def list_strings(value):
    if isinstance(value, str):
        yield value
    elif isinstance(value, (dict, list)):
        for item in value.values() if isinstance(value, dict) else value:
            yield from list_strings(item)


@cache
def templates():
    """Return every text of numbered steps, of a page its section `What to do`."""
    texts = []
    for path in (path for path in SOURCES if path.name != "guides.toml"):  # no report has their steps
        source = path.read_text("utf-8")
        if path.suffix == ".toml":
            texts += list_strings(tomllib.loads(source))
        elif "1. " in source:
            texts += (n.value for n in ast.walk(ast.parse(source)) if isinstance(n, ast.Constant))
    steps = (text.rpartition("## What to do\n")[2].strip() for text in texts if isinstance(text, str))
    return [text for text in steps if text.startswith("1. ")]
