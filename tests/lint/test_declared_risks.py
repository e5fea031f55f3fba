"""Packaged advice declares what it changes, so that a step in words passes the same guard as a command."""

import ast
import re
import tomllib
from functools import cache

import pytest

from pcmklog.rules.advice.guard import STATED_GOAL, list_command_risks, load_risks, split_passages
from pcmklog.rules.advice.risks import ASSESSORS
from pcmklog.rules.advice.table import load_commands
from tests.support.advice import IS_STEP, PACKAGE, SOURCES, list_strings

NAMED_COMMAND = re.compile(r"(?<![\w.>)}-])@(?!goal )([a-z][\w-]+)")
PROHIBITION = re.compile(r"(?i)\b(?:do not|never) [^.:;]*")
CLAUSE = r"(?:^|(?<=[.:;,] )|\b(?:and|then|or|also|first|else|otherwise) )"
STACK = r"(?:Pacemaker|Corosync|cman|libknet|all (?:cluster )?nodes|the cluster nodes)\b"
ASKS_FOR = {
    "enable-fencing": (
        r"(?:enable|configure|set up(?: working| node)?) fencing|make fencing work|set stonith-enabled=true"
    ),
    "watchdog-fencing": r"use sbd with a watchdog|only if sbd runs on all nodes, set",
    "nodelist": (
        r"remove (?:the )?\S+ from the nodelist|decide which version of .{1,30} is correct"
        r"|use the same file on all nodes|in `nodelist`, use"
    ),
    "two-node": r"""(?:set|put|use) [`"]?(?:<cman )?two_node""",
    "votes": r"(?:remove|set) `?(?:two_node`? from|two_node\.|expected_votes)|remove <name> from /etc/corosync/",
    "quorum-device": r"add a quorum device|a quorum device (?:or a third node )?in the place of",
    "mount": (
        rf"{CLAUSE}mount (?:or create|the (?:file|data)|its file system|ORACLE_HOME)(?! system of that library)"
        r"|create or mount on|mount or install"
    ),
    "needed-unit": r"repair[^.]*systemd does not try again|repair or enable it|repair <needed>",
    "network": (
        r"set the same (?:MTU|one on all nodes)|each link into a subnet|a static address|remove the duplicate route"
        r"|routes is not needed, remove|give the interface (?:the same|on <node> that) name|correct its route or NAT"
        r"|card's firmware"
    ),
    "cluster-packages": (
        rf"{CLAUSE}(?:upgrade|update) (?:{STACK}|<node>|the node\b)|bring (?:Corosync|Pacemaker|all nodes)"
        r"|reinstall (?:the packages|any package|the package of any)|(?:finish|complete) the upgrade"
    ),
    "restart": (
        r"(?:that|this|change|which|parameter) (?:may )?restarts? (?:it|<resource>|the (?:resource|guest)\b|a running)"
        r"|force_unmount=safe"
    ),
    "run-operations": r"monitor of <resource>\. It runs at once|add a recurring monitor",
}
"""Wordings by which a step asks for a change that has a risk.  Add a wording here when you write a new one."""
WARNS_ITSELF = {"quorum-device": "sync_timeout", "cluster-packages": "pcmklog explain work-on-node"}
"""Words with which a step already says what the caution of a risk would say."""
CHANGING_VERBS = (
    r"set(?! (?:by|in|is)\b)|remove|delete|correct|repair|restore|install|reinstall|upgrade|enable|disable|raise|lower"
    r"|create|configure|mount(?! point)|copy(?! (?:of|is|has)\b)|revert|replace|edit|free(?! space[:.])"
    r"|add|move|rename|fix"
)
ASKS_FOR_CHANGE = re.compile(rf"(?i)(?:^|(?<=[.;] )|, (?:and )?(?:then )?)(?:{CHANGING_VERBS}) (?!and |or |no )")
NO_CHANGE = re.compile(r"(?i)the bundle|with -[a-zA-Z]|of your own|remote nodes last")
"""What is added to a command line or to pcmklog's input does not change the cluster."""


@cache
def list_steps():
    """Return each step of the package with its file: of rules, causes, checks, services, known problems and guides."""
    found = []
    for path in SOURCES:
        name, source = path.relative_to(PACKAGE).as_posix(), path.read_text("utf-8")
        is_engine = name.startswith("rules/advice") and path.suffix == ".py"
        if is_engine or not IS_STEP.search(source):
            continue
        if path.suffix == ".toml":
            texts = [*list_strings(tomllib.loads(source))]
        else:
            constants = (node.value for node in ast.walk(ast.parse(source)) if isinstance(node, ast.Constant))
            texts = [text.rpartition("## What to do\n")[2] for text in constants if isinstance(text, str)]
        found += [(name, step) for text in texts if IS_STEP.search(text) for step in re.split(r"(?m)^\d+\. ", text)]
    return found


def read_passages(step):
    """Yield each mark of a step, or None, with the sentences and the commands that follow it."""
    for mark, passage in split_passages(STATED_GOAL.sub("[reads] ", step)):  # a guide has the steps for a goal
        prose = re.sub(r"(?m)^\[[^\]]*\]|(?<!\S)@.*", "", passage)
        commands = [name for name in NAMED_COMMAND.findall(passage) if name in load_commands()]
        yield mark, PROHIBITION.sub("", " ".join(prose.split())), commands


def list_asked_risks(prose):
    asked = (risk for risk, wording in ASKS_FOR.items() if re.search(wording, prose, re.IGNORECASE))
    return [risk for risk in asked if risk not in WARNS_ITSELF or WARNS_ITSELF[risk] not in prose]


def find_undeclared_risks(step):
    """Return the risks that the words of a step have, and that neither a mark nor a command declares."""
    missing = []
    for mark, prose, commands in read_passages(step):
        declared = {*(mark.risks if mark else ()), *(risk for name in commands for risk in list_command_risks(name))}
        if "sets=quorum.two_node=1" in step:  # that edit is tried on the configuration
            declared.add("two-node")
        missing += (risk for risk in list_asked_risks(prose) if risk not in declared)
    return missing


def find_undeclared_changes(step):
    """Return the sentences that ask for a change, although their mark and their commands only read."""
    return [
        prose[found.start() :][:70]
        for mark, prose, commands in read_passages(step)
        if (mark is None or mark.effect == "reads")
        and all(load_commands()[name].default.effect == "reads" for name in commands)
        for found in ASKS_FOR_CHANGE.finditer(prose)
        if not NO_CHANGE.search(prose[found.start() :].partition(". ")[0])
    ]


@pytest.mark.parametrize(
    ("step", "missing"),
    [
        ("[changes] Configure a device, and then enable fencing.", ["enable-fencing"]),
        ("[changes: enable-fencing] Configure a device, and then enable fencing.", []),
        ("Then enable fencing:\n@enable-fencing", []),
        ("[changes: nodelist] Remove it from the nodelist, and set two_node: 1.", ["two-node"]),
        ("[reads] Do not set two_node.", []),
    ],
)
def test_an_undeclared_risk_is_recognised(step, missing):
    assert find_undeclared_risks(step) == missing


def test_an_undeclared_change_is_recognised():
    assert find_undeclared_changes("[reads] Look at the file. Remove the line:\n@show-path")
    assert not find_undeclared_changes("[reads] Look at the file. [changes] Remove the line:\n@show-path")


def test_every_step_declares_its_risks():
    assert [(name, risks, step) for name, step in list_steps() if (risks := find_undeclared_risks(step))] == []


def test_no_step_that_only_reads_asks_for_a_change():
    assert [(name, found) for name, step in list_steps() for found in find_undeclared_changes(step)] == []


def test_each_risk_has_a_function_and_existing_commands():
    assert ASSESSORS.keys() == load_risks().keys() >= ASKS_FOR.keys()
    assert {name for risk in load_risks().values() for name in risk.commands} <= load_commands().keys()
