"""Whose is the thing that the error names?  Find its owner, and the state that it was in.

units.py       Which units belong neither to the system nor to the cluster.
providers.py   A resource that provides an address or a folder, and a file that was left on one.
inventory.py   An interface that the node lacks, and a port that another program holds.
accounts.py    A user or group that the node lacks, or has under another id than its peer.
parameters.py  The parameters with which an agent logs in.
devices.py     A parameter or an address that stands in the errors of a fence agent.
"""

from collections.abc import Iterator
from itertools import chain, islice

from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.rulings import Suspect
from pcmklog.incidents.causes.suspects.owners import accounts, devices, inventory, parameters, providers

FINDERS = (
    providers.find_provider,
    providers.find_stale_file,
    inventory.find_missing_interface,
    inventory.find_port_holder,
    accounts.find_other_account,
    parameters.find_refused_login,
)


def list_owners(failure: Failure) -> Iterator[Suspect]:
    """Yield the owner of what a fence agent or a failed operation names, if its state explains the failure."""
    case = failure.case
    if attempts := devices.list_attempts(case.store, failure.finding):
        yield from filter(
            None, [devices.find_moving_address(case, attempts) or devices.find_rejected_value(case, attempts)]
        )
    if failure.is_operation:
        found = filter(None, (find(case, failure.error) for find in FINDERS))
        yield from islice(chain(found, devices.list_silent_refusals(failure)), 1)
