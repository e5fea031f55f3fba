"""Set a value of the CIB back, or let a service follow it."""

from math import ceil

from pcmklog.incidents.catalogue import Remedy, make_remedy
from pcmklog.incidents.causes.configuration import locate_configuration
from pcmklog.incidents.causes.judging.reach import is_in_any
from pcmklog.model import Finding
from pcmklog.parsers.cib.model import Cib, Resource
from pcmklog.parsers.cib.values import parse_duration_ms
from pcmklog.state.config.values import HIDDEN, ValueChange


def advise_restore(value: ValueChange, finding: Finding, cib: Cib | None, *, is_sure: bool) -> Remedy:
    """Return the step that sets a value back; unless that `is_sure` to be right, the one that checks it."""
    values = {"name": value.name, "resource": value.owner, "fence device": value.owner, "element": value.element_id}
    values |= {"value": "" if HIDDEN in (value.old or "") else value.old or ""}
    if value.kind == "operation":
        seconds = ceil(parse_duration_ms(value.old or "") / 1000)
        values |= {"task": value.operation, "operation": value.element_id, "seconds": str(seconds)}
    return make_remedy(_choose_undo(value, cib) if is_sure else "check-change", finding, values)


def _choose_undo(value: ValueChange, cib: Cib | None) -> str:
    if value.kind != "parameter":
        return "check-change" if not value.old else "restore-timeout" if value.kind == "operation" else "restore-meta"
    is_secret = HIDDEN in (value.old or "")
    if cib and value.owner in cib.resources and cib.resources[value.owner].is_fence_device:  # pcs has its own command
        return "restore-device-secret" if is_secret else "restore-device-parameter" if value.old else "check-change"
    if value.is_added or is_secret:
        return "restore-secret" if is_secret else "remove-parameter"
    return "restore-parameter" if value.old else "correct-parameter"


def advise_following(value: ValueChange, finding: Finding, resource: Resource) -> Remedy:
    """Return the step that gives a resource the new value of another one."""
    old, new = value.old or "", value.new or ""
    own = next((name for name in resource.parameters if is_in_any(old, [resource.parameters.text(name)])), "")
    values = {"old": old, "new": new, "first": value.owner, "word": old, "name": own}
    values |= {"files": locate_configuration(resource).files, "setting": f"{value.name}={old}"}
    values |= {"value": resource.parameters.text(own).replace(old, new)} if own else {}
    return make_remedy("follow-in-parameter" if own else "follow-in-files", finding, values)
