"""Find the attempt to start or stop in which the failure of a finding happened."""

from math import inf

from pcmklog.common.windows import ROUNDING_S
from pcmklog.model import GRAVE, Finding
from pcmklog.state.divergence.exits import UNITS
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.sequences.attempts import Attempt, map_attempts, select_attempt
from pcmklog.state.sequences.daemon_run import MCP
from pcmklog.store import Store

NEVER_STARTED = ("ORD104", "ORD113")  # findings about a start that may have left no sign
RESTART_LOOP = "FRK205"


def find_attempt(store: Store, failure: Finding) -> Attempt | None:
    """Return the start or stop in which something failed."""
    if failure.at is None:
        return None
    signs = map_attempts(store).get(failure.node or "", ())
    attempt = select_attempt(signs, failure.at)
    if failure.code == RESTART_LOOP and failure.daemon in UNITS.values():  # it dates from the end of its first run
        earlier = select_attempt(signs, failure.at - 2 * ROUNDING_S)
        attempt = earlier if earlier and earlier.kind == "startup" else attempt
    if failure.code in NEVER_STARTED and (attempt is None or attempt.kind == "shutdown"):
        return Attempt(failure.at, "startup")
    return attempt


def is_in_startup(store: Store, failure: Finding) -> bool:
    """Return whether something failed while its node was to start."""
    attempt = find_attempt(store, failure) if failure.severity in GRAVE else None
    return attempt is not None and attempt.kind == "startup"


def was_asked_to_stop(store: Store, node: str, at: float) -> bool:
    """Return whether Pacemaker was stopping before a fault, and not in reaction to it."""
    run = find_last_run(store, node, MCP, at)
    return (run is not None and (run.stopping or inf) < at - 1) or find_host_shutdown(store, node, at) is not None
