"""A timeout is too short if the service went on working; waiting, chatter and ordinary work are no progress."""

import pytest

from pcmklog.incidents.causes.suspects.progress import find_longer_wait, select_progress
from tests.incidents.diagnosis.scenes import (
    make_line,
    operate,
    tell,
)
from tests.rules.checks.cibs import primitive
from tests.support.diagnosis import line


def write_steps(template, times=(10, 25, 40, 55), program="widgetd"):
    return [make_line(ts, template.format(ts), program) for ts in times]


def test_steps_up_to_the_end_are_progress():
    steps = write_steps("replayed segment {} of 90")
    assert select_progress(steps, 0, 60) == steps


@pytest.mark.parametrize(
    "lines",
    [
        write_steps("replayed segment {} of 90", (1, 2, 3, 4)),
        write_steps("replayed segment 3 of 90"),
        write_steps("replayed segment 3 of 90, elapsed {} s"),
        write_steps("waiting for peer, round {}"),
        write_steps("still starting ({})"),
        write_steps("starting with pid {}"),
        write_steps("segment {} failed"),
        write_steps("check number {}", program="widget(shop)"),
    ],
    ids=["stands still", "repeats", "only the time", "waits", "still", "starts anew", "trouble", "the agent"],
)
def test_what_is_no_progress(lines):
    assert select_progress(lines, 0, 60) == []


def test_a_service_that_goes_on_serving_does_not_get_on_with_its_stop():
    served = write_steps("served order {}")
    assert select_progress(served, 0, 60, usual=[make_line(-5, "served order 1")]) == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("operation", "step"),
    [
        ('<op id="shop-start" name="start" interval="0" timeout="60s"/>', """'<op id="shop-start" timeout="180s"/>'"""),
        ("", 'name="start" interval="0s" timeout="180s"'),
        ('<op id="shop-start" name="start" interval="0" timeout="600s"/>', "--cleanup"),
    ],
    ids=["configured", "default", "raised since"],
)
def test_the_report_raises_the_timeout_and_never_lowers_it(tmp_path, operation, step):
    steps = (line(2000 + at, f"widgetd[700]: replayed segment {at} of 90") for at in (10, 25, 40, 55))
    lines = *operate(2000, "start", "Timed Out after 1m", lasts=60), *steps
    told = tell(tmp_path, *lines, resources=primitive("shop", "systemd:widgetd", ops=operation))
    progress = "widgetd on n2 was still making progress at 10:34:15: replayed segment 55 of 90"
    assert told.said("cause") == [f"the start timeout of shop, 60 s, is too short; {progress}"]
    assert step in told.steps
    assert ("180" in told.steps) == ("600s" not in operation)


@pytest.mark.parametrize(
    ("message", "is_longer"),
    [
        ("Waiting 90 seconds for sessions to end", True),
        ("will wait up to 120s for the workers", True),
        ("Waiting 45 seconds for sessions to end", False),
        ("waiting for 90 sessions to end", False),
        ("waited 90 seconds", False),
    ],
)
def test_an_announced_wait_explains_a_timeout_only_if_it_is_longer(message, is_longer):
    lines = [make_line(1, message, "widgetd"), make_line(2, "closing the listener", "widgetd")]
    assert find_longer_wait(lines, 0, 60) == (lines[0] if is_longer else None)
