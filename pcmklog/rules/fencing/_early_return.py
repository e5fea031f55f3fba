"""A node that receives the report of its own fencing: it rebooted too fast, or was never switched off."""

from dataclasses import replace
from math import ceil

from pcmklog.common.windows import LOSS_TO_FENCING_S, QUICK_REBOOT_S, ROUNDING_S, SYSTEMD_START_TIMEOUT_S
from pcmklog.database.near import load_event_times
from pcmklog.model import Finding
from pcmklog.rules.engine.tables import get_advice
from pcmklog.state.config.cluster_windows import find_token_ms
from pcmklog.state.fencing.episodes import list_fencing_episodes
from pcmklog.state.nodes.returns import STARTS, Sign, read_returns
from pcmklog.state.nodes.stacks import SYSV, find_stack
from pcmklog.store import Query, Store
from pcmklog.words import clock, duration

TOKEN_AND_CONSENSUS = 2.2  # tokens that pass until the peers form a membership without the node
BOOT_TO_REPORT_S = 180.0  # from a boot to the report, where the request is not in the logs
DELAY_MARGIN_S, MIN_START_DELAY_S = 10, 30
STARTED = {"pacemaker": "Pacemaker had started", "corosync": "Corosync had started", "boot": "it had booted"}
SBD = Query(
    requires="sbd.* | setting:pacemaker.env | setting:cib.xml | snapshot_fact | fencing.*",
    sql="""
select 1 as one from event where kind like 'sbd.%' or (kind like 'fencing.%' and regexp_matches(text, '(?i)sbd'))
union all select 1 from setting
where path = 'SBD_DEVICE' or (file = 'cib.xml' and value in ('fence_sbd', 'external/sbd'))
  or (path = 'property.have-watchdog' and value = 'true')
limit 1
""",
)


def find_return(store: Store, node: str, reported: float) -> Sign | None:
    """Return the last start on a node that lies between its fencing and the report of it."""
    asked = _find_request(store, node, reported)
    returns = read_returns(store)[node]
    if asked is None:
        boot = returns.find_first(["boot"], reported - BOOT_TO_REPORT_S, reported)
        asked = boot.ts if boot else reported - QUICK_REBOOT_S
    return returns.find_last(STARTS, asked, reported)


def explain_report(store: Store, finding: Finding) -> Finding:
    """Return the finding of such a report with what the logs show of the time before it."""
    node, at = finding.node or "", finding.at
    back = None if at is None else find_return(store, node, at)
    if at is None or back is None:
        if at is not None and _was_logging(store, node, at):
            return replace(finding, variant="still-alive")
        title = (
            f"{node} received the report of its own fencing at {clock(at)}: it was back before it, or was never off."
        )
        return replace(finding, title=title, variant="told")
    seconds = _choose_delay(store, node, at)
    return replace(
        finding,
        title=f"{node} learnt of its fencing at {clock(at)}, {duration(at - back.ts)} after {STARTED[back.kind]}.",
        evidence=(*finding.evidence, back.event),
        advice=_advise_delay(store, finding),
        extra={"seconds": str(seconds), "timeout": str(seconds + SYSTEMD_START_TIMEOUT_S)},
        variant="back-too-early",
    )


def _advise_delay(store: Store, finding: Finding) -> str:
    if store.rows(SBD):
        return get_advice("FEN604", "delay-sbd")
    return get_advice("FEN604", "delay-sysv" if find_stack(store, finding) in SYSV else "delay-corosync")


def _find_request(store: Store, node: str, reported: float) -> float | None:
    """Return when the fencing that was reported at a time had been asked for; a lone result does not tell."""
    begins = (episode.began for episode in list_fencing_episodes(store) if episode.target == node and episode.began)
    return max((at for at in begins if reported - LOSS_TO_FENCING_S <= at < reported - ROUNDING_S), default=None)


def _was_logging(store: Store, node: str, reported: float) -> bool:
    """Return whether the node's controller had been logging for longer than a new one would have."""
    first = load_event_times(store)[node].first(["controller"])
    return first is not None and reported - first > QUICK_REBOOT_S


def _choose_delay(store: Store, node: str, reported: float) -> int:
    """Return a delay in seconds that outlasts this fencing and the loss of a token, in whole tens."""
    took = reported - (_find_request(store, node, reported) or reported)
    membership = TOKEN_AND_CONSENSUS * (find_token_ms(store, node) or 0) / 1000
    return max(MIN_START_DELAY_S, ceil((max(took, membership) + DELAY_MARGIN_S) / 10) * 10)
