"""Results that tests share are computed once in a run, and never reach the next one."""

from tests.support.shared import share_in, shared


def test_workers_share_a_result_within_one_run_only(tmp_path):
    calls = []

    def compute(name):
        calls.append(name)
        return [name]

    with share_in(tmp_path / "first run"):
        one_worker, another = shared(compute), shared(compute)
        one_worker("a").append("changed")
        assert (one_worker("a"), another("a"), another("b")) == (["a"], ["a"], ["b"])
    with share_in(tmp_path / "second run"):
        shared(compute)("a")
    assert calls == ["a", "b", "a"]
