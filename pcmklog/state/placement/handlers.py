"""Recognise the constraints that a handler maintains: removing one by hand hides the state of the data."""

from pcmklog.parsers.cib.model import Cib, Location

DRBD_PREFIX = "drbd-fence-by-handler"


def is_drbd_fence(cib: Cib, location: Location) -> bool:
    """Return whether DRBD's fence-peer handler made a constraint (drbd-utils 9.34.0: scripts/crm-fence-peer.9.sh).

    It calls the constraint PREFIX-RESOURCE and its rule PREFIX-rule-RESOURCE, and the prefix can be chosen.
    """
    if location.rule is None:
        return False
    prefix = location.id.removesuffix(f"-{location.resource}")
    units = (cib.resources[name] for name in cib.units(location.resource) if name in cib.resources)
    is_drbd = any(one.software.provides == "drbd" for one in units)
    return location.id.startswith(DRBD_PREFIX) or (is_drbd and location.rule.id == f"{prefix}-rule-{location.resource}")
