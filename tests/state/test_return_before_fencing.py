"""A node that rejoins while its fencing is under way is lost once, by that fencing."""

from types import SimpleNamespace

from pcmklog.database.rows import make_row
from pcmklog.state.nodes import node_losses
from pcmklog.state.nodes.node_losses import _collect_signs


def test_the_boot_after_the_fencing_is_no_second_loss(monkeypatch):
    departure, fencing = make_row(node="n1", ts=100.0, back=110.0), make_row(id=1, is_done=True, ended=120.0)
    boot = make_row(node="n1", event=9, last=118.0, ts=140.0)
    monkeypatch.setattr(node_losses, "read_effective_fencings", lambda _: [fencing])
    monkeypatch.setattr(node_losses, "read_absences", lambda _: [make_row(fencing=1, rejoined=150.0)])
    monkeypatch.setattr(node_losses, "select_departures", lambda *_: [departure])
    (signs,) = _collect_signs(SimpleNamespace(table=lambda _: [boot]))
    assert (signs.fencing, signs.boot.ts) == (fencing, boot.ts)
