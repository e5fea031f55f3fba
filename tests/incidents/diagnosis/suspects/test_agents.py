"""The order of its results shows that an agent breaks the OCF standard."""

import pytest

from tests.support import diagnosis
from tests.support.diagnosis import line, report_of


def result(second, task, status, node="n2"):
    said = f"pacemaker-controld[117]:  notice: Result of {task} operation for shop on {node}: {status}"
    return line(second, said, node)


DIED = [result(1000, "start", "ok"), result(2000, "monitor", "not running")]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("provider", "lines", "demand"),
    [
        ("site", [*DIED, result(2001, "stop", "error")], "stop action returns 0"),
        ("heartbeat", [*DIED, result(2001, "stop", "error")], None),
        ("site", [result(1000, "start", "ok", "n1"), result(2000, "probe", "error")], "monitor action returns 7"),
        ("site", [result(1999, "start", "ok"), DIED[1]], "start action returns 0 only after"),
    ],
)
def test_the_step_names_the_file_and_what_it_must_return(tmp_path, monkeypatch, provider, lines, demand):
    monkeypatch.setattr(diagnosis, "CIB", diagnosis.CIB.replace('"systemd"', f'"ocf" provider="{provider}"'))
    step = report_of(tmp_path, *lines)["verdict"]["next"]
    if demand:
        assert f"/site/widgetd on every node so that its {demand}" in step
    else:
        assert step is None
