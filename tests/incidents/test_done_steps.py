"""A step is done if the history has its effect after the fault, on its nodes, and still in force."""

import pytest

from pcmklog.incidents.done_steps import find_done
from pcmklog.model import Line
from pcmklog.state.history.changes import ChangeHistory
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.commands.effects import list_effects

STEP = "systemctl disable nginx"


@pytest.mark.parametrize(
    ("acts", "is_done"),
    [
        ([(200, "n1", "systemctl disable --now nginx.service")], True),
        ([(50, "n1", STEP)], False),
        ([(200, "n2", STEP)], False),
        ([(200, "n1", "systemctl disable cron")], False),
        ([(200, "n1", STEP), (300, "n1", "systemctl enable nginx")], False),
    ],
)
def test_whether_a_step_is_done(acts, is_done):
    typed = (Activity(at, node, "command", "", command, Line(1, at)) for at, node, command in acts)
    history = ChangeHistory([change for one in typed for change in list_effects(one)])
    assert bool(find_done([STEP], ["n1"], 100, history)) is is_done
