"""An answer of the history cannot be mistaken for a truth value."""

import pytest

from pcmklog.state.fact import UNKNOWN, Fact


def test_unknown_is_neither_yes_nor_no():
    assert (UNKNOWN.is_yes, UNKNOWN.is_no, UNKNOWN.is_unknown) == (False, False, True)
    with pytest.raises(TypeError, match="unknown for no"):
        bool(UNKNOWN)


def test_a_fact_keeps_the_evidence_that_there_is():
    assert Fact.yes(0, None, 7).evidence == (0, 7)
    assert Fact.no(None).evidence == ()
