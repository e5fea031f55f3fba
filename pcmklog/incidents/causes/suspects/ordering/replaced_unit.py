"""A local pacemaker.service hides the packaged one, and with it the dependency on Corosync (systemd.unit(5))."""

from collections.abc import Iterator
from dataclasses import replace
from math import inf

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.rulings import PROVEN, Suspect
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.failures.footprints import load_footprints
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.host.peers.peer_files import read_etc_files

UNIT = "/etc/systemd/system/pacemaker.service"
DEPENDENCY = compile_lazily(r"(?:After|Requires|Wants|BindsTo) ?=.*\bcorosync\.service")


def list_replaced_unit(failure: Failure) -> Iterator[Suspect]:
    """Yield such a unit, if Pacemaker started without Corosync, or a shutdown of the host stopped Corosync first."""
    store, node, finding, harms = failure.store, failure.node, failure.finding, load_footprints()["harms"]
    is_stop = finding.code in harms["corosync run"] and not finding.quote
    if not (
        node and (finding.code in harms["corosync boot"] or (is_stop and find_host_shutdown(store, node, failure.at)))
    ):
        return
    files = read_etc_files(store, node, lambda path: path == UNIT or path.startswith(f"{UNIT}.d/"))
    section = next((line for line in files.get(UNIT, ()) if line.text == "[Unit]"), None)
    if section is None or any(DEPENDENCY.match(line.text) for lines in files.values() for line in lines):
        return
    changes = read_change_history(store).list_between(-inf, inf)
    writes = [one for one in changes if (one.kind, one.node, one.target) == ("written", node, UNIT)]
    if any(one.ts > failure.at for one in writes):  # the bundle has another text than the failure had
        return
    values = {"path": UNIT, "place": node}
    claim = Concluded(kind="unit-replaced", values=(*values.items(),), **cite("inferred", section.proof, None, node))
    remedy = replace(make_remedy("unit-replaced", UNIT, values), restores=False)
    yield Suspect(
        PROVEN, [claim], [remedy], commands=[one.activity for one in writes[-1:] if one.activity.kind != "file"]
    )
