"""Every step declares its effect.  One that discards data asks for a backup, and names the side and what is lost."""

import re
import tomllib
from pathlib import Path

import pcmklog
from pcmklog.rule import rules
from pcmklog.rules.advice.guard import ANY_DAMAGE, LOSES_DATA, list_marks, word_stated_goals
from pcmklog.rules.advice.render import GOAL
from pcmklog.rules.advice.table import load_commands
from pcmklog.state.placement import remedies
from tests.support.advice import templates

PACKAGE = Path(pcmklog.__file__).parent
STEP_KEYS = ("advice", "remedy", "step", "test", "fix", "repair", "command")
DISCARDS = re.compile(
    r"(?i)discard-my-data|\binvalidate\b|primary --force|--force of drbdadm|force the promotion|overwrite-data|fsck"
    r"|xfs_repair|sr_register|pg_basebackup|pg_rewind|rebuild (?:it|this \S+)(?: data)? from|delete the lock file"
    r"|create-md|create the metadata|mkfs|wipefs|--removemissing|lvremove|cluster destroy|overwrites (?:its|the|that) d"
    r"|and restore it from a backup|attribute to LATEST|sbd command .create|discard that of"
)
DEMANDS = {
    "backup": r"(?i)\bback(?:ed| it)? ?up",
    "side": r"<node>|(?:this|that|other|one) (?:node|site|copy|disk)|node whose",
    "loss": r"\b(?:lost|loses?|destroys|discards)\b",
}


def walk_steps(value, keys=STEP_KEYS, key=""):
    if isinstance(value, dict):
        for name, inner in value.items():
            yield from walk_steps(inner, keys, key if key == "advice_for" else name)
    elif isinstance(value, list):
        for inner in value:
            yield from walk_steps(inner, keys, key)
    elif isinstance(value, str) and key.partition("_")[0] in keys:
        yield value


def list_sentences():
    """Yield each step of the tables and rules, without the commands that carry their own warning."""
    tables = (path for folder in ("rules", "incidents", "state") for path in (PACKAGE / folder).rglob("*.toml"))
    texts = [text for path in tables for text in walk_steps(tomllib.loads(path.read_text()))]
    for text in (*texts, *(rule.doc.partition("## What to do")[2] for rule in rules())):
        yield from (" ".join(step.split()) for step in re.split(r"(?m)^\d+\. ", re.sub(r"(?m)^\s*@.*", "", text)))


def test_what_discards_data_has_a_backup_a_side_and_a_loss():
    spellings = (one for command in load_commands().values() for one in (command.default, *command.variants))
    commands = [one for one in spellings if DISCARDS.search(" ".join(one.run))]
    sentences = [*filter(DISCARDS.search, list_sentences())]
    assert commands
    assert sentences
    assert [one.run for one in commands if one.effect != "loses-data"] == []
    assert [text for text in sentences if "discard-my-data" in text] == []  # a sentence may reach the summary
    texts = (*sentences, *(f"{one.on}: {one.precondition}; {one.consequence}" for one in commands))
    assert [(name, text) for text in texts for name, words in DEMANDS.items() if not re.search(words, text)] == []


def list_steps():
    """Yield each step with its marks and the effects of its commands."""
    tables = (path for folder in ("rules", "incidents") for path in (PACKAGE / folder).rglob("*.toml"))
    tables = (path for path in tables if path.parent.name != "sequences")  # there, a `step` is part of a startup
    keys = ("advice", "remedy", "step", "test", "fix")
    texts = [text for path in tables for text in walk_steps(tomllib.loads(path.read_text()), keys)]
    commands = load_commands()
    for text in {*texts, *templates(), *map("\n".join, remedies.STEPS.values())}:
        parts = (word_stated_goals(GOAL.sub("", part)) for part in re.split(r"(?m)^\d+\. ", text))
        for step in (step for step in parts if " " in step.strip()):
            names = re.findall(r"(?m)^\s*`?@(?!goal )([\w-]+)", step)
            yield step, [*list_marks(step)], {commands[name].default.effect for name in names}


def test_every_step_declares_its_effect():
    """A command that only reads says nothing of the sentence above it."""
    assert [step for step, marks, effects in list_steps() if not marks and effects <= {"reads"}] == []


def test_every_step_that_can_lose_data_names_its_damage():
    def is_risky(step, effects):
        asked = re.sub(r"Do not [^.]*\.", "", " ".join(step.split()))
        return LOSES_DATA in effects or DISCARDS.search(asked) or re.search(r"(?i)restore (<path|it\b).*backup", asked)

    risky = [(step, marks) for step, marks, effects in list_steps() if is_risky(step, effects)]
    assert risky
    assert [step for step, marks in risky if all(mark.damage == ANY_DAMAGE for mark in marks)] == []
