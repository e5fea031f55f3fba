"""Pacemaker 1.1.14 to 1.1.17 write planned actions to syslog without the name of their function."""

from pcmklog.state.resources.transitions import list_transitions
from tests.support.logs import loaded


def test_they_are_the_moves_of_a_transition(tmp_path):
    plans = ("Stop    db#011(n1)", "Move    vip\t(Started n1 -> n2)", "Start web (n2 - blocked)")
    plans += ("Calculated Transition 4: /var/lib/pacemaker/pengine/pe-input-4.bz2",)
    log = "".join(f"Nov  2 10:00:00 n1 pengine[7]:  notice: {plan}\n" for plan in plans)
    (transition,) = list_transitions(loaded(tmp_path, {"messages": log}))
    moves = [(move.resource, move.source, move.target) for move in transition.moves]
    assert moves == [("db", "n1", None), ("vip", "n1", "n2"), ("web", None, "n2")]
