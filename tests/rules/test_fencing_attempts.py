"""Failed fencings are counted one by one, however fast they follow each other."""

from tests.support.shop import LOST, analyze_shop, controller

FAILED = "Peer n1 was not terminated (reboot) by n2 on behalf of pacemaker-controld.65: Error"


def test_attempts_within_seconds_are_all_counted(tmp_path):
    asked = [controller(323 + n, "n2", "Requesting fencing (reboot) of node n1") for n in range(0, 8, 2)]
    failed = [controller(at + 1, "n2", FAILED) for at, _, _ in asked]
    findings = analyze_shop(tmp_path, *LOST[:4], *asked, *failed)["findings"]
    assert "(4 times)" in next(row["title"] for row in findings if row["code"] == "FEN602")
