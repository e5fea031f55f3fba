"""The steps in users' causes and service files are checked when they are loaded."""

import pytest

from pcmklog.model import PcmklogError
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.render import render_advice
from pcmklog.rules.engine.user_causes import parse_cause
from pcmklog.rules.engine.user_services import check_service

CAUSE = {"pattern": "revoked", "error": "no seat", "text": "a seat was revoked", "step": "Assign it."}
LOADERS = {
    "step": lambda step: parse_cause(CAUSE | {"step": step}, "shop.toml"),
    "test": lambda step: parse_cause(CAUSE | {"test": step}, "shop.toml"),
    "fix": lambda step: check_service({"reason": [{"pattern": "x", "cause": "y", "fix": step}]}, "shop.toml"),
    "promote": lambda step: check_service({"replication": {"promote": step}}, "shop.toml"),
}
pytestmark = pytest.mark.parametrize("load", LOADERS.values(), ids=LOADERS)


@pytest.mark.parametrize("goal", ["node-run", "node-runs form=fast", "node-runs when='If", ""])
def test_a_wrong_goal_is_refused_with_its_file(load, goal):
    with pytest.raises(PcmklogError, match=r"^shop\.toml.*goal|^shop\.toml.*quote"):
        load(f"[changes] Assign it.\n@goal {goal}")


@pytest.mark.parametrize(
    ("step", "shown"),
    [
        ("[changes] Assign it.\n@goal node-runs form=pacemaker", "pcmklog explain node-runs"),
        ("[changes] Assign it. [then] Start the cluster:\n@start-cluster", "systemctl start corosync pacemaker"),
    ],
)
def test_a_goal_and_the_earlier_forms_are_accepted(load, step, shown):
    assert load(step)
    assert shown in render_advice(f"1. {step}", Environment())
