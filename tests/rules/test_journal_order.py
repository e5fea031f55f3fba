"""An entry that reached the journal late shows no change of the clock."""

import pytest

from tests.support.shop import analyze_shop


@pytest.mark.parametrize(("pid", "is_set"), [(7, False), (1, True)], ids=["another process", "the same"])
def test_only_the_entries_of_one_process_are_in_order(tmp_path, pid, is_set):
    journal = "".join(
        f"<30>1 2026-11-02T10:01:{at}.000000Z n1 systemd {by} - - Started job{at}.service - Job.\n"
        for at, by in ((21, 1), (31, 1), (22, pid), (32, 1))
    )
    report = analyze_shop(tmp_path, more={"n1/system.journal": journal})
    assert any(row["code"] == "CLK902" for row in report["findings"]) == is_set
