"""A loop of restarts ends where the daemon ran well, and was stopped in order."""

from tests.support.shop import analyze_shop

RESTART = "systemd[1]: pacemaker.service: Scheduled restart job, restart counter is at 1."


def test_a_restart_before_a_good_run_is_not_part_of_a_later_loop(tmp_path):
    said = {
        300: RESTART,
        301: "pacemakerd[900]:  notice: Starting Pacemaker 3.0.0",
        400: "pacemakerd[900]:  notice: Shutting down Pacemaker",
        401: "pacemakerd[900]:  notice: Shutdown complete",
        **dict.fromkeys((420, 421, 422), RESTART),
    }
    report = analyze_shop(tmp_path, *((at, "n1", text) for at, text in said.items()))
    assert [one["at"][11:19] for one in report["findings"] if one["code"] == "FRK205"] == ["10:07:00"]
