"""Every command that advice names is in the table, and what is safe follows from it."""

import re
import subprocess
from itertools import product

import pytest

from pcmklog.model import PcmklogError
from pcmklog.rules.advice.environment import FACTS, PRODUCTS, Environment, stack_environment
from pcmklog.rules.advice.render import parse_reference, print_steps, render_advice, render_steps
from pcmklog.rules.advice.table import EFFECTS, load_commands
from pcmklog.words import PLACEHOLDER
from tests.support.advice import SOURCES, templates

COMMANDS = load_commands()
SPELLINGS = [(name, one) for name, command in COMMANDS.items() for one in (command.default, *command.variants)]
ENVIRONMENTS = [
    stack_environment(stack, pacemaker=pacemaker).with_facts(shell=shell)
    for stack, pacemaker, shell in product((None, *FACTS["stack"]), (True, False), (None, "pcs", "crmsh"))
    if pacemaker or (stack == "heartbeat" and shell is None)
]
DRASTIC = re.compile(
    r"--force-(start|stop|check|promote|demote)|--(reboot|fence|confirm)\b|fence_(node|ack)|ocf-tester|discard-my-data"
    r"|query-watchdog|fsck|expected|quorumtool -e|cancel_wait|--remove|delnode|--upgrade|<script>"
)
STOPS = re.compile(r"\b(stop|restart)\b|standby (--update on|<node>)(?<!unstandby <node>)|hb_takeover|clusvcadm -d")
SETTING = re.compile(r"\w+: \S+|PCMK_\w+=\S+|<cman .*/>")


def offenders(is_wrong):
    return [f"{name}: {one.run}" for name, one in SPELLINGS if is_wrong(one)]


def test_each_spelling_has_an_effect_and_known_conditions():
    assert offenders(lambda one: one.effect not in EFFECTS) == []
    for name, one in SPELLINGS:
        for key, wanted in one.when.items():
            assert key in PRODUCTS or {*([wanted] if isinstance(wanted, str) else wanted)} <= {*FACTS[key]}, name


def test_what_forces_resets_or_discards_is_marked_drastic():
    assert offenders(lambda one: DRASTIC.search(" ".join(one.run)) and not one.is_drastic) == []


def test_what_stops_a_service_is_marked_as_interrupting():
    assert offenders(lambda one: STOPS.search(" ".join(one.run)) and one.effect in ("reads", "changes")) == []


def test_what_can_do_harm_has_a_precondition_and_a_consequence():
    harmful = ("interrupts", "loses-data")
    assert offenders(lambda one: (one.effect in harmful or one.drastic) and not one.precondition) == []
    assert offenders(lambda one: bool(one.precondition) != bool(one.consequence)) == []


def test_a_line_is_one_command():
    assert offenders(lambda one: any(re.search(r";|&&|\|\|", re.sub("'[^']*'", "", line)) for line in one.run)) == []


@pytest.mark.needs("bash")
def test_a_shell_can_parse_every_command():
    script = "\n".join(re.sub(r"<[a-z][^<>\"]*>", "x", line) for _, one in SPELLINGS for line in one.run)
    done = subprocess.run(["bash", "-n"], input=script, text=True, capture_output=True, check=False)
    assert (done.returncode, done.stderr) == (0, "")


def test_no_log_is_asked_for_the_current_boot_only():
    assert offenders(lambda one: re.search(r"journalctl[^|]* -[kb]\b|dmesg", " ".join(one.run))) == []


@pytest.mark.slow
def test_every_entry_is_used():
    text = "\n".join(path.read_text("utf-8") for path in SOURCES)
    for_users_rules = {"read-bundle", "probe-resources", "restart-plugin-v1"}
    assert {*COMMANDS} - {*re.findall(r'[@"]([\w-]+)', text)} == for_users_rules


@pytest.mark.slow
def test_advice_spells_no_command_out():
    lines = (line for text in templates() for line in re.findall(r"(?m)^\s+`([^`@]+)`$", text))
    assert [line for line in lines if not SETTING.fullmatch(line)] == []


def test_a_reference_gives_only_arguments_that_its_command_takes():
    for line in {line for text in templates() for line in re.findall(r"(?m)^\s+`?(@(?!goal )[^`\n]*)", text)}:
        reference = parse_reference(line)
        command = COMMANDS[reference.name]
        taken = {name for one in (command.default, *command.variants) for name in PLACEHOLDER.findall(str(one.run))}
        assert {*reference.arguments} <= {*taken, "on", "sets", "note"}, line


@pytest.mark.slow
def test_on_every_stack_advice_begins_with_a_step_that_a_summary_may_show():
    for template, environment in product(templates(), ENVIRONMENTS):
        steps = render_steps(template, environment)
        assert "`@" not in print_steps(steps)
        assert all(step.is_safe for step in steps[:1]), (environment.facts, steps)
        assert [step.is_safe for step in steps] == ["Danger: " not in step.text for step in steps]


def test_old_systems_are_not_sent_to_systemd_nor_other_stacks_to_pacemaker():
    for command, environment in product(COMMANDS.values(), ENVIRONMENTS):
        choice = command.choose(environment)
        run = " ".join(choice.spelling.run) if choice else ""
        if environment.facts.get("init") == "sysv" and "proxmox" not in command.name:
            assert not re.search(r"\b(system|journal|timedate|hostname|coredump)ctl\b", run), command.name
        if environment.facts.get("manager", "pacemaker") != "pacemaker":
            assert not re.search(r"\b(crm_\w+|stonith_admin|cibadmin)\b", run), (command.name, environment.facts)


def test_an_unknown_reference_is_refused_in_a_sentence():
    with pytest.raises(PcmklogError, match="@reboot-everything, which is not in the table"):
        render_advice("1. Try:\n   @reboot-everything", Environment())
