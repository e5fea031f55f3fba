"""A site's job that fails while the cluster has no fault is no open question about the cluster."""

from tests.support.shop import analyze_shop


def test_only_units_with_a_tie_to_the_cluster_stay_open(tmp_path):
    tied = {"mariadb.service", "iscsid.service", "chronyd.service", "vip-check.service"}
    failures = [
        (at, "n2", f"systemd[1]: Failed to start {unit} - Some job.")
        for unit in ("census.service", *tied)
        for at in (60, 120, 180)
    ]
    failures.append((90, "n2", "systemd[1]: Failed to start report.service - A job that failed only once."))
    cron = [(at, "n2", "CRON[9]: (root) CMD (true)") for at in range(200, 270)]
    assert {row["text"].split()[3] for row in analyze_shop(tmp_path, *failures, *cron)["open_lines"]} == tied
