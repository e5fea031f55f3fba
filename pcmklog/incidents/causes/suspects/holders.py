"""Find what kept a file system or a port in use.

The input may list the users, the CIB may forbid ending them, or systemd may have started a known server for the port.
"""

import re
from collections.abc import Iterator
from math import inf

from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.judge import Condition, judge_condition
from pcmklog.incidents.causes.judging.reach import Strength
from pcmklog.incidents.causes.judging.rulings import PROVEN, Suspect
from pcmklog.incidents.causes.suspects.owners.units import is_foreign
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded, conclude
from pcmklog.model import Line
from pcmklog.parsers.inventory.system import User, parse_processes, parse_users
from pcmklog.parsers.software.facts import list_port_units, list_software
from pcmklog.rules.known.lines import read_short_input
from pcmklog.state.history.change import is_within
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.words import list_first

MAX_NAMED = 3
LISTERS = ("lsof", "fuser", "grep", "sudo")  # they show themselves if they are run inside the folder


def list_holders(failure: Failure) -> Iterator[Suspect]:
    """Yield the processes that a paste shows on what an error calls busy; else the setting that spared them."""
    if not failure.is_operation or failure.error.reason not in ("busy", "address in use"):
        return
    is_busy = failure.error.reason == "busy"
    if users := _find_users(failure, failure.error.list_values("path" if is_busy else "port"), is_busy=is_busy):
        yield _suspect_users(failure, users, "mount-in-use" if is_busy else "port-in-use")
    elif is_busy and failure.resource and failure.resource.parameters.text("force_unmount") == "false":
        yield _suspect_setting(failure)


def list_port_servers(failure: Failure) -> Iterator[Suspect]:
    """Yield the only running unit outside the cluster whose software is known to listen on the port of an error."""
    if failure.reason != "address in use":
        return
    servers = [
        (unit, port)
        for unit in _list_new_services(failure)
        for port in failure.error.list_values("port")
        if re.split("[@.]", unit.unit)[0] in list_port_units(port)
    ]
    if len(servers) == 1:
        unit, port = servers[0]
        values = {"unit": unit.unit, "node": unit.node, "port": port}
        support = cite("inferred", unit.proof, unit.ts, unit.node)
        claim = Concluded(kind="port-taken-by-unit", values=(*values.items(),), **support)
        ruling = judge_condition(Condition(Strength.FITS, [unit.node], unit.ts, is_named=True), failure.outline)
        yield Suspect(ruling, [claim], fix=[make_remedy(claim.kind, failure.finding, values)], gives_way=True)


def _list_new_services(failure: Failure) -> list[UnitChange]:
    """Return the starts of the unmanaged services that still ran at a failure.

    A service that already ran at the last successful start of the resource cannot have taken the port.
    """
    boots = (row.ts for row in failure.store.table("boot") if row.node == failure.node and row.ts <= failure.at)
    since = max([*failure.list_starts(failure.node), *boots], default=-inf)
    running: dict[str, UnitChange] = {}
    for change in read_unit_changes(failure.store, failure.node, since, failure.at):
        if change.action == "started" and change.unit.endswith(".service"):
            running[change.name] = change
        elif change.action in ("stopped", "finished", "failed", "deactivated"):
            running.pop(change.name, None)
    return [start for start in running.values() if is_foreign(failure.store, start, failure.subject)]


def _find_users(failure: Failure, names: list[str], *, is_busy: bool) -> list[User]:
    """Return the listed users of these paths or ports, each process once."""
    lines = [(one.proof, one.text) for one in read_short_input(failure.store) if isinstance(one.proof, Line)]
    programs = {str(one.pid): one.program for one in parse_processes(lines)}
    found: dict[str, User] = {}
    for user in parse_users(lines):
        is_meant = any(is_within(user.name, name) for name in names) if is_busy else _name_port(user) in names
        if is_meant and (program := user.program or programs.get(user.pid, "a process")) not in LISTERS:
            found.setdefault(user.pid or program, user._replace(program=program))
    return [*found.values()]


def _name_port(user: User) -> str:
    """Return the number of a port; lsof prints its name, unless it gets -P."""
    ports = (port for one in list_software() for port, names in one.ports.items() if user.name in names)
    return next(ports, user.name)


def _suspect_users(failure: Failure, users: list[User], entry: str) -> Suspect:
    names = [f"{one.program} (pid {one.pid})" if one.pid else one.program for one in users]
    values = {"users": list_first(names, MAX_NAMED), "name": _name_port(users[0]), "resource": failure.name}
    claim = Concluded(kind=entry, values=tuple(values.items()), **cite("inferred", users[0].proof, None, failure.node))
    return Suspect(PROVEN, [claim], fix=[make_remedy(entry, failure.finding, values)])


def _suspect_setting(failure: Failure) -> Suspect:
    """Return that the agent was told not to end the processes; the step for the error names that parameter."""
    claim = conclude("unmount-not-forced", failure.cite_element(failure.name), resource=failure.name)
    return Suspect(PROVEN, [claim], gives_way=True)
