"""Harms and histories as plain values: `shop` fails on n2 at second 1000."""

from dataclasses import replace
from math import inf

from pcmklog.incidents.causes.judging.judge import judge_changes
from pcmklog.incidents.failures.footprints import Need, list_error_needs
from pcmklog.incidents.failures.harm import Endpoint, Harm, Success
from pcmklog.model import Line
from pcmklog.state.config.values import ValueChange
from pcmklog.state.history.change import Change
from pcmklog.state.history.changes import ChangeHistory
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.commands.effects import list_effects

NEEDS = [
    Need("agent", "/usr/lib/ocf/resource.d/acme/shop"),
    Need("parameter", "/srv/shop/data", "datadir"),
    Need("own", "/etc/shop"),
    Need("own", "/var/log/shop"),
    Need("unit file", "/etc/systemd/system/shop.service.d"),
    Need("storage", "/mnt/san/shop", "/srv/shop"),
    *(Need(part, "shop") for part in ("unit", "package", "account", "process", "resource")),
]
WORKED = Success(100, "n2")
LINK_NEEDS = Need("traffic", "udp/5405", "192.0.2.1 192.0.2.2"), Need("interface", "bond0")
LOST_LINK = Harm(
    kind="link",
    name="Corosync",
    nodes=("n1", "n2"),
    at=1000,
    alive=987,
    needs=LINK_NEEDS,
    is_confirmed=True,
    endpoints=[Endpoint("n1", "192.0.2.1"), Endpoint("n2", "192.0.2.2")],
)


def fail(error="", *later, **fields):
    errors = [error] if error else []
    harm = Harm(kind="start", name="shop", nodes=("n2",), at=1000, errors=errors, successes=(WORKED, *later))
    harm = replace(harm, needs=[*NEEDS, *list_error_needs(errors)], has_spoken=bool(error), is_confirmed=bool(error))
    return replace(harm, **fields)


def run(at, command, node="n2", **fields):
    """The changes of a command; without a time, it is from a shell's history."""
    act = Activity(at or inf, node, "command", "", command, Line(1, at or 0), is_undated=at is None, tool="history")
    return list_effects(act._replace(**fields))


def set_value(at, name, old, new, owner="shop"):
    act, value = (
        Activity(at, "n1", "cib", "", str(at), Line(1, at)),
        ValueChange(owner, name, old, new, "", is_added=not old),
    )
    return [Change("parameter", owner, None, act, name, old=old or "", new=new or "", value=value)]


def make_history(*acts, sessions=(), **fields):
    changes = [change for act in acts for change in act]
    dated = sorted((one for one in changes if not one.activity.is_undated), key=lambda one: one.ts)
    return ChangeHistory(
        dated, [one for one in changes if one.activity.is_undated], list_sessions=lambda *_: sessions, **fields
    )


def judge(harm, *acts, **fields):
    """The role or the refutation of each act; None for one that was not judged, or is part of another suspect."""
    verdicts = judge_changes(harm, make_history(*acts, **fields))
    found = {one.change.activity: one.role or one.refutation for one in reversed(verdicts)}
    return [found.get(act[0].activity) if act else None for act in acts]
