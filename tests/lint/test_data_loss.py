"""Advice that discards data asks for a backup, and names the side and what is lost with it."""

import re
import tomllib
from pathlib import Path

import pcmklog
from pcmklog.rule import rules
from pcmklog.rules.advice.table import load_commands

PACKAGE = Path(pcmklog.__file__).parent
STEP_KEYS = ("advice", "remedy", "step", "test", "fix", "fix_path", "repair", "command")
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


def walk_steps(value, key=""):
    if isinstance(value, dict):
        for name, inner in value.items():
            yield from walk_steps(inner, name)
    elif isinstance(value, list):
        for inner in value:
            yield from walk_steps(inner, key)
    elif isinstance(value, str) and key in STEP_KEYS:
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
