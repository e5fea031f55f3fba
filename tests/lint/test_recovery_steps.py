"""Only runbooks and guides recover.  All other advice looks, repairs, or names a goal."""

import ast
import re
import tomllib
from functools import cache

import pytest

from pcmklog.rules.advice.render import GOAL, parse_goal
from pcmklog.rules.advice.table import load_commands
from tests.support.advice import IS_STEP, PACKAGE, SOURCES

EXEMPT = ("rules/advice/runbooks", "rules/advice/guides", "rules/advice/commands")
GUIDE_KEYS = ("former_primary", "last_primary", "promote", "adopt")  # of a service; only `explain` shows them
SWITCHES = re.compile(r"@[\w-]+ .*=(?:maintenance(?:-mode)?|standby|is-managed|target-role|stop-all-resources)\b")
VERBS = (
    r"(?:re)?start|stop|reload|kill|terminate|(?:re)?boot|power|reset (?:<node>|the node|it\b)|(?:un)?fence"
    r"|promote|demote|shut|clean (?:it )?up|clear (?:\w+ ){1,2}fail\w*|end|refresh|unmount|rebuild"
    r"|(?:put|take) [^.,;]{1,30} (?:standby|maintenance)|(?:set|enable|turn on|use) maintenance"
)
NOUNS = r"(?:devices?|agents?|timeouts?|operations?|failures?|loss|supply|and|or|of|is|fails?)\b"
IMPERATIVE = re.compile(
    rf"(?i)(?:^|(?<=[.:;,\]] )|\b(?:and|then|or|also|first|else|otherwise|only) )(?:{VERBS})(?: (?!{NOUNS})|[.,;:])"
)
PROHIBITION = re.compile(r"(?i)\b(?:do not|never) [^.:;]*")


def walk(value, key=""):
    if isinstance(value, str) and key not in GUIDE_KEYS:
        yield value
    elif isinstance(value, dict):
        yield from (text for name, inner in value.items() for text in walk(inner, name))
    elif isinstance(value, list):
        yield from (text for inner in value for text in walk(inner, key))


@cache
def list_advice():
    """Return each text of advice with its file."""
    found = []
    for path in SOURCES:
        name, source = path.relative_to(PACKAGE).as_posix(), path.read_text("utf-8")
        if name.startswith(EXEMPT) or not IS_STEP.search(source):
            continue
        if path.suffix == ".toml":
            texts = [*walk(tomllib.loads(source))]
        else:
            constants = (node.value for node in ast.walk(ast.parse(source)) if isinstance(node, ast.Constant))
            texts = [text.rpartition("## What to do\n")[2] for text in constants if isinstance(text, str)]
        is_engine = name.startswith("rules/advice") and path.suffix == ".py"
        found += [(name, text) for text in texts if IS_STEP.search(text) and not is_engine]
    return found


def find_recoveries(text):
    """Return the commands and the words in a text that tell the reader to recover."""
    table = load_commands()
    names = [name for name in re.findall(r"@([a-z][\w-]+)", text) if name in table and table[name].default.recovers]
    prose = PROHIBITION.sub("", " ".join(re.sub(r"(?m)(?<!\S)@.*|^\d+\. ", " . ", text).split()))
    words = [prose[found.start() : found.end() + 25] for found in IMPERATIVE.finditer(prose)]
    return [*names, *SWITCHES.findall(GOAL.sub("", text)), *words]


@pytest.mark.parametrize(
    "text",
    [
        "Do this:\n@start-cluster",
        "Do this:\n@set-property property=maintenance-mode value=true",
        "[changes] Correct the file, and restart the cluster.",
        "[changes] If it is off, power it on.",
    ],
)
def test_a_recovery_is_recognised_in_words_and_as_a_command(text):
    assert find_recoveries(text)


def test_no_other_advice_recovers():
    assert [f"{name}: {found}" for name, text in list_advice() for found in find_recoveries(text)] == []


def test_each_goal_has_its_runbook():
    lines = (line for _, text in list_advice() for line in GOAL.findall(text) if line.split()[1:])
    assert [*map(parse_goal, lines)]
