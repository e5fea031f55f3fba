"""The register of the kinds of fault."""

from collections.abc import Callable, Sequence
from typing import Literal, NamedTuple

from tools.lab.machine import LabError
from tools.lab.trial.plan import Plan, Service
from tools.lab.trial.play import Play

Family = Literal["core", "network", "power", "service", "settings", "storage", "orderly"]
Stage = Literal["container", "guest", "both", "database"]  # "both" is without a database
Inject = Callable[[Play], None]
Condition = Callable[[Plan, Service], object]

# Innocent changes that several kinds share.
COROSYNC_COMMENT = "sed -i '$a # checked in ticket {number}' /etc/corosync/corosync.conf"
PACEMAKER_COMMENT = "sed -i '$a # checked in ticket {number}' /etc/default/pacemaker"
OTHER_PROCESS = "pkill -HUP -x rsyslogd"
OTHER_UNIT = "systemctl disable vsftpd"
OTHER_MODE = "chmod 600 /etc/vsftpd.conf"


class Kind(NamedTuple):
    """A kind of fault, under the name of its function."""

    inject: Inject
    family: Family
    wait_s: float  # the time that it gets to show
    on: Stage
    fits: Condition | None
    decoy: str  # an innocent command of the same kind, with {service} and a random {number}

    @property
    def name(self) -> str:
        return self.inject.__name__

    def list_services(self, plan: Plan) -> list[Service]:
        """Return the services of a plan at which it can be aimed."""
        stages = {"database"} if plan.database else {plan.kind, "both"}
        services = plan.list_services() if self.on in stages else []
        return [service for service in services if not self.fits or self.fits(plan, service)]


KINDS: dict[str, Kind] = {}


def fault(
    family: Family,
    wait_s: float,
    *,
    on: Stage = "container",
    fits: Condition | None = None,
    decoy: str = "",
) -> Callable[[Inject], Inject]:
    """Register a function as a kind of fault."""

    def register(inject: Inject) -> Inject:
        KINDS[inject.__name__] = Kind(inject, family, wait_s, on, fits, decoy)
        return inject

    return register


def is_unit(_plan: Plan, service: Service) -> bool:
    """Tell whether a server is a unit of systemd, whose stop takes some seconds."""
    return bool(service.unit)


def is_database(*names: str) -> Condition:
    """Return the condition that a plan has one of these databases."""
    return lambda plan, _: plan.database and plan.database.name in names


def is_server(plan: Plan, _service: Service) -> bool:
    """Tell whether the database of a plan replicates by itself, which one on DRBD does not."""
    return plan.kind == "container"


def list_kinds(plan: Plan, names: Sequence[str] = ()) -> list[Kind]:
    """Return the kinds that a plan's cluster can have: those named, or all."""
    possible = {name: kind for name, kind in sorted(KINDS.items()) if kind.list_services(plan)}
    if lacking := [name for name in names if name not in possible]:
        raise LabError(f"{plan.name} cannot have {', '.join(lacking)}; it can have {', '.join(possible)}.")
    return [possible[name] for name in names or possible]
