"""The firewall rules in force take precedence over the saved ones."""

import pytest

from tests.support.shop import analyze_shop, start_shop, stop

RULES = "table inet f {\nchain in {\ntype filter hook input priority 0; policy drop;\ntcp dport %s accept\n}\n}\n"
OPEN, CLOSED = RULES % 3306, RULES % 22
SAVED, LISTED = "etc/nftables.conf", "sos_commands/firewall_tables/nft_-a_list_ruleset"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("here", "there", "severities"),
    [
        ({SAVED: CLOSED, LISTED: OPEN}, {SAVED: OPEN}, []),
        ({SAVED: CLOSED, LISTED: ""}, {SAVED: OPEN}, []),
        ({SAVED: CLOSED, LISTED: "Operation not permitted\n"}, {SAVED: OPEN}, ["warning"]),
        ({SAVED: OPEN, LISTED: CLOSED}, {SAVED: OPEN}, ["error"]),
        ({"network.txt": f"#==[ Command ]===#\n# /sbin/nft list table inet f\n{CLOSED}"}, {LISTED: OPEN}, ["error"]),
        ({LISTED: CLOSED}, {LISTED: ""}, ["warning"]),
        ({LISTED: CLOSED}, {LISTED: CLOSED}, []),
    ],
)
def test_a_service_that_moved_behind_a_firewall(tmp_path, here, there, severities):
    files = {f"{node}/{path}": text for node, own in (("n2", here), ("n1", there)) for path, text in own.items()}
    report = analyze_shop(tmp_path, *stop(100, "n1", "vip"), *stop(102, "n1", "db"), *start_shop(108, "n2"), more=files)
    assert [finding["severity"] for finding in report["findings"] if finding["code"] == "SYS962"] == severities
