"""A step is done if the history has each of its changes after the fault, on each of its nodes, and still in force."""

import pytest

from pcmklog.incidents.steps.done import find_step_done
from pcmklog.model import Line
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.render import render_steps
from pcmklog.state.history.changes import ChangeHistory
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.commands.effects import list_commands, list_effects

STEP = "systemctl disable nginx"
FOLDER = "/etc/systemd/system/resource-agents-deps.target.d"
DROP_IN = (
    f"mkdir -p {FOLDER}",
    f"""sh -c 'printf "%s\\n" "[Unit]" After=srv.mount > {FOLDER}/srv.mount.conf'""",
    "systemctl daemon-reload",
)


def is_done(template, acts, **values):
    (step,) = render_steps(f"1. {template}", Environment(), values.get)
    typed = [Activity(at, node, "command", "", command, Line(1, at)) for at, node, command in acts]
    unknown = {one: [ran._replace(new=" ".join(ran.call.arguments)) for ran in list_commands(one)] for one in typed}
    history = ChangeHistory([change for one in typed for change in list_effects(one) or unknown[one]])
    return bool(find_step_done(step, ["n1"], ["n1", "n2"], 100, history))


@pytest.mark.parametrize(
    ("acts", "expected"),
    [
        ([(200, "n1", "systemctl disable --now nginx.service")], True),
        ([(50, "n1", STEP)], False),
        ([(200, "n2", STEP)], False),
        ([(200, "n1", "systemctl disable cron")], False),
        ([(200, "n1", STEP), (300, "n1", "systemctl enable nginx")], False),
    ],
)
def test_whether_a_step_is_done(acts, expected):
    assert is_done(f"Disable it:\n`{STEP}`", acts) is expected


@pytest.mark.parametrize(
    ("commands", "nodes", "expected"),
    [(DROP_IN, "n1 n2", True), (DROP_IN, "n1", False), (DROP_IN[:1], "n1 n2", False), (DROP_IN[:2], "n1 n2", False)],
)
def test_each_changing_command_has_to_be_shown_on_each_node(commands, nodes, expected):
    acts = [(200, node, command) for node in nodes.split() for command in commands]
    assert is_done("Order it:\n@only-order-before-pacemaker", acts, unit="srv.mount") is expected


def test_the_nodes_are_those_that_the_step_names():
    acts, step = [(200, node, "systemctl unmask shop") for node in ("n1", "n2")], "Unmask it:\n@unmask-unit"
    assert is_done(step, acts, unit="shop", node="n1 and n2")
    assert not is_done(step, acts[:1], unit="shop", node="n1 and n2")


def test_a_change_that_a_step_asks_for_in_words_is_never_shown():
    acts, step = [(200, "n1", "mkdir -p /var/log/shop")], "Create it:\n@create-folder"
    assert is_done(step, acts, path="/var/log/shop")
    assert not is_done(f"{step}\n[changes] Give it its owner.", acts, path="/var/log/shop")
