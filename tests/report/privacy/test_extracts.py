"""A redacted copy keeps what decides in the listings of a host, and nothing else of them."""

import pytest

from pcmklog.pipeline import examine
from pcmklog.privacy.standins import StandIns
from pcmklog.report.privacy.copy.archive import write_redacted_copy
from pcmklog.report.privacy.redaction import Redaction
from pcmklog.state.host.boots.unit_order import PACEMAKER, get_unit_order
from pcmklog.state.host.collected.accounts import read_account_ids
from pcmklog.state.host.filters.listings import read_tables
from pcmklog.state.host.filters.passage import trace_port
from tests.support import diagnosis
from tests.support.logs import bundle

RULES = """table inet f {
chain in {
type filter hook input priority 0; policy drop;
ip saddr 10.77.1.9 tcp dport 22 accept comment "nougat"
}
}
"""
FILES = {
    "n1/messages": "".join(diagnosis.start(100, "ok", node="n1")),
    "n2/messages": "".join(diagnosis.start(200, "error")),
    "n2/etc/systemd/system/stock.service": "[Unit]\nAfter=srv.mount\n[Service]\nExecStart=/bin/stock marzipan\n",
    "n2/etc/fstab": "//nas/a /srv cifs praline,x-systemd.after=pacemaker.service 0 0\n",
    "n2/network.txt": f"#==[ Command ]===#\n# /sbin/nft list table inet f\n{RULES}",
    "n2/sos_commands/login/lslogins": "  UID USER GECOS\n  117 mysql toffee\n 1004 caramel\n",
}


@pytest.mark.slow
def test_the_copy_has_the_order_the_rules_and_the_ids(tmp_path):
    paths, copy = [bundle(tmp_path / "in", FILES)], tmp_path / "copy.tar"
    redaction = Redaction(examine(paths).store, StandIns())
    write_redacted_copy(paths, copy, redaction)
    store, node = examine([copy]).store, redaction.text("n2")
    assert get_unit_order(store, node).find_chain("stock.service", [PACEMAKER])
    assert [trace_port(read_tables(store, node), port, ())[0].is_open for port in (22, 3306)] == [True, False]
    assert read_account_ids(store, node, "user") == {"mysql": 117}
    private = ("marzipan", "praline", "nougat", "toffee", "caramel", "10.77.1.9")
    assert not [word for word in private if word in copy.read_text()]
