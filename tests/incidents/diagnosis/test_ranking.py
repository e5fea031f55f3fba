"""The error with which a daemon ends each of its runs is its reason."""

from types import SimpleNamespace

from pcmklog.incidents.failures.ranking import find_last_errors


def log_runs(*messages):
    return [SimpleNamespace(pid=n, ts=n, level="error", message=text) for n, text in enumerate(messages, 1)]


def test_only_an_error_that_ends_three_runs_is_the_reason():
    assert find_last_errors(log_runs("No schema", "No schema", "No schema")) == {"No schema"}
    assert not find_last_errors(log_runs("No schema", "No schema"))
    assert not find_last_errors(log_runs("No schema", "No peer", "No schema"))
