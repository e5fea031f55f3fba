"""A fence agent that ends with an exception has failed, at whatever level its output was logged."""

from tests.support.few_lines import titles

OUTPUT = "pacemaker-fenced[70]:  info: fence_ipmilan_monitor_1of2[481] error output [ {} ]"


def test_an_exception_of_a_fence_agent_is_a_fault(tmp_path):
    lines = ("Traceback (most recent call last):", "ModuleNotFoundError: No module named 'pexpect'")
    assert "pexpect" in titles(tmp_path, *map(OUTPUT.format, lines))["FEN608"]


def test_a_warning_of_python_is_no_fault(tmp_path):
    assert not titles(tmp_path, OUTPUT.format("DeprecationWarning: 'pipes' is deprecated"))
