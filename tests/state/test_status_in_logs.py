"""Status output is found between the records of a log that is too long for a paste."""

import pytest

from tests.support.logs import loaded
from tests.support.paths import SAMPLES

RECORDS = "notice  Dec 26 10:21:30.470 main(1408):8: Corosync Cluster Engine 3.1.9 starting up\n" + (
    "debug   Dec 26 10:21:30.474 totemip_parse(411):15: IPv4 address of 10.20.0.12 resolved as 10.20.0.12\n" * 400
)


@pytest.mark.parametrize("prefix", ["", "> ", "n1: "])
def test_a_status_below_a_blackbox_is_read(tmp_path, prefix):
    lines = (SAMPLES / "status/pcs_status-2.1.txt").read_text().splitlines(keepends=True)
    store = loaded(tmp_path, {"n1/blackbox.txt": RECORDS + "".join(prefix + line for line in lines)})
    assert [row.role for row in store.table("source")] == ["log"]
    assert "resource" in {row.subject for row in store.table("snapshot_fact")}
