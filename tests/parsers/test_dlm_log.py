"""The log file of dlm_controld 4, whose lines do not name it."""

import pytest

from pcmklog.parsers.chain import detect_layout
from tests.support.shop import examine_shop

REQUEST = "122 fence request 1 pid 1118 nodedown time 1798454151 fence_all dlm_stonith"


@pytest.mark.parametrize(
    ("text", "is_read"),
    [
        ("57 dlm_controld 4.2.0 started", True),
        (REQUEST, True),
        ("130 media wait for fencing", True),
        ("57 rows were exported", False),
        ("57 dlm_controld[934]: 57 dlm_controld 4.2.0 started", False),
    ],
)
def test_it_is_known_by_its_messages(text, is_read):
    assert ("dlm-log" in detect_layout(f"Dec 28 10:34:47 {text}\n".encode(), bytes).names) == is_read


@pytest.mark.parametrize("copies", [[], [(60.2, "n2", f"dlm_controld[934]: {REQUEST}")]], ids=["alone", "in syslog"])
def test_a_line_is_one_event(tmp_path, copies):
    found = examine_shop(tmp_path, *copies, more={"n2/dlm_controld.log": f"Nov 02 10:01:00 {REQUEST}\n"})
    assert [event.node for event in found.store.events("dlm.fence_requested")] == ["n2"]
