"""The conditions of a user's known problem on a whole bundle: the lines around its symptom, and the agents in use."""

import pytest

from pcmklog.model import Line
from pcmklog.pipeline import examine
from pcmklog.rule import rules
from pcmklog.rules.known.lines import match_lines
from pcmklog.rules.known.setup import BundleSetup
from pcmklog.rules.known.table import Condition
from tests.support.diagnosis import CIB, line, start
from tests.support.logs import bundle, loaded

pytestmark = pytest.mark.slow
PROBLEM = """
[problem]
kind = "setup"
title = "the licence server does not answer"
what = "widgetd calls its licence missing if the server is away."
check = "See whether the server answers"
remedy = "Start the licence server."
sources = ["https://wiki.example.com/widgetd"]

[[symptom]]
text = "no licence for <rsc:word>"

[[confirm]]
text = "connection to the licence server timed out"

[samples]
match = ["widgetd[8]: no licence for shop"]
no_match = ["widgetd[8]: the licence is valid"]
"""


@pytest.mark.parametrize(("seconds_before", "is_confirmed"), [(30, True), (600, False)])
def test_only_a_line_shortly_before_the_symptom_confirms_it(tmp_path, seconds_before, is_confirmed):
    filler = [line(second, f"cron[{second}]: job ran") for second in range(0, 3000, 4)]
    timeout = line(1202 - seconds_before, "widgetd[8]: connection to the licence server timed out")
    log = sorted([*filler, timeout, *start(1200, "error", "widgetd[8]: no licence for shop")])
    site = bundle(tmp_path / "site", {"widgetd-licence-server.toml": PROBLEM})
    try:
        store = examine([bundle(tmp_path / "logs", {"messages": "".join(log)})], rules=[site]).store
        number = next(number for number, text in enumerate(log, 1) if "no licence" in text)
        (match,) = match_lines(store, [Line(store.sources[0].id, number)])
        assert bool(match.confirmation) == is_confirmed
    finally:
        rules()


@pytest.mark.parametrize(("agent", "is_used"), [("widgetd", True), ("systemd:widgetd", True), ("systemd:nginx", False)])
def test_an_agent_may_be_named_with_its_class(tmp_path, agent, is_used):
    setup = BundleSetup(loaded(tmp_path, {"cib.xml": CIB}))
    assert setup.observe(Condition(agent=agent)).holds is is_used
