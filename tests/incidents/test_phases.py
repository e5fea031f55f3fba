"""The time of a start is neither waiting nor a stop."""

import pytest

from tests.support.shop import LOST, analyze_shop, controller, result, stop


def start(at, node, rsc, seconds=1, rc=0):
    asked = controller(at, node, f"Requesting local execution of start operation for {rsc} on {node}")
    return [asked, result(at + seconds, node, "start", rsc, rc)]


def measure_parts(folder, *lines):
    return dict(part.values() for part in analyze_shop(folder, *lines)["impact"][0]["parts"])


@pytest.mark.parametrize(("seconds", "waiting"), [(60, None), (1, 61)])
def test_a_start_that_directly_precedes_is_part_of_the_restart(tmp_path, seconds, waiting):
    starts = [*start(325, "n2", "lock", seconds - 0.1), *start(385, "n2", "db"), *start(387, "n2", "vip")]
    assert measure_parts(tmp_path, *LOST, *starts).get("waiting") == waiting


def test_a_stop_after_a_failed_start_is_part_of_the_restart(tmp_path):
    tried = [result(100, "n1", "monitor", "vip", 7), *stop(101, "n1", "vip"), *start(103, "n1", "vip", 60, rc=1)]
    moved = [*stop(164, "n1", "vip"), *stop(166, "n1", "db"), *start(168, "n2", "db"), *start(170, "n2", "vip")]
    parts = measure_parts(tmp_path, *tried, *moved)
    assert (parts["stop"], parts["restart"]) == (2, 69)
