"""A class of claims becomes a dataclass with its first instance."""

from copy import deepcopy
from dataclasses import FrozenInstanceError, replace

import pytest

from pcmklog.incidents.claims.base import Claim


def test_a_claim_has_the_fields_of_a_base_that_was_never_used():
    class Stopped(Claim):
        resource: str

    class StoppedOften(Stopped):
        times: int = 2

    claim = StoppedOften(basis="logged", evidence=(1,), resource="web")
    assert deepcopy(claim) == claim != replace(claim, times=3)
    with pytest.raises(FrozenInstanceError):
        claim.resource = "db"
    with pytest.raises(TypeError, match="resource"):
        Stopped(basis="logged", evidence=(1,))
