"""Put into words what the moves of a diagnosis conclude, each with its node, its time and what it rests on."""

from __future__ import annotations

from collections.abc import Sequence
from typing import assert_never

from pcmklog import packaged
from pcmklog.incidents.claims import concluded
from pcmklog.incidents.claims.base import Claim
from pcmklog.incidents.claims.concluded import Conclusion
from pcmklog.incidents.diagnosis.catalogue import fill_entry
from pcmklog.model import Finding
from pcmklog.rules.known.words import describe_match
from pcmklog.state.config.values import HIDDEN, ValueChange
from pcmklog.words import NOBODY, clock, duration, list_first, listing

MAX_INTERFACES = 4
MAX_FOLLOWERS = 4
OWNER_STATES = {
    "not started": "had not started there yet; no order lets {resource} wait for it",
    "not running": "was not running; no order constraint makes {resource} wait for it",
    "stopped": "was no longer running; no order stops {resource} before it",
    "reversed": "is configured to start only after {resource}",
    "elsewhere": "ran on another node; nothing keeps the two together",
}
ORDER_GAPS = {
    "one-way": "the order constraint {constraint} has symmetrical=false, so it applies only to starting them",
    "optional": "the order {constraint} is not mandatory",
    "missing": "the colocation {constraint} keeps them together, but no order stops one before the other",
}
DEVICE_VALUES = {
    "plug": "the device does not know that plug",
    "login": "the device refuses that user or its password",
    "address": "either the address is wrong, or the device is down or cut off",
}
SUSPECTS = {
    "corosync": "the nodes run different releases of Corosync that cannot talk to each other, such as 1.x, 2.x and 3.x",
    "pacemaker": "the nodes run different releases of Pacemaker that do not work together",
    "key": "the authkeys of the nodes differ",
    "encryption": "transport, secauth or the crypto settings differ between the nodes",
    "other cluster": "the packets come from another cluster on the same address and port",
    "startup": "Pacemaker had only just started, and was still waiting for a DC",
    "lost messages": "messages between the nodes are lost, for example due to a firewall or a wrong MTU",
}
MISREPORTS = {
    "stop": "failed the stop{on} at {at} although the service was already stopped; such a stop must succeed",
    "probe": 'answered the probe{on} at {at} with an error, not with "not running", while it ran on another node',
    "start": 'reported a good start{on} at {at}, and "not running" at once after it: the start may return too early',
}
LOST_CHANGES = {
    "nft-rule": "a firewall rule",
    "iptables-rule": "a firewall rule",
    "firewalld-rule": "a firewall rule",
    "firewall-off": "the lifting of the firewall",
    "address": "an address",
    "route": "a route",
    "mtu": "an MTU",
    "sysctl": "a kernel parameter",
    "module": "the loading of a module",
    "selinux": "the permissive mode of SELinux",
    "mount": "a mount",
    "folder": "a folder under /run",
    "unit": "the start of a unit",
}
MONITOR_GAPS = {
    "missing": "{resource} has no recurring monitor, so the cluster cannot see that it has ended.",
    "disabled": "The monitor of {resource} is disabled (enabled=false), so the cluster cannot see that it has ended.",
    "slow": "The monitor of {resource} runs only every {seconds} s, so the cluster sees late that it has ended.",
    "wrapper": "{resource} monitors a unit that only starts {unit} and stays active without it, so the monitor passes.",
    "ignored": "The monitor of {resource} has on-fail=ignore, so the cluster does not restart it when it fails.",
    None: "the monitor of {resource} logged no failure: it may pass although the service is down, or not run.",
}
MISSING_DEVICE_VOTES = {
    "stopped": "corosync-qdevice was stopped there at {at}, and had not been started again",
    "not started": "corosync-qdevice was not started there with Corosync at {at}, nor later",
    "no server": "corosync-qdevice there could not connect to its server, corosync-qnetd, last at {at}",
}
VOTE_SETTINGS = {
    "auto_tie_breaker": "has auto_tie_breaker, not two_node or a quorum device: only the half with {node} has quorum",
    "expected_votes": "sets expected_votes higher than the votes of its nodes",
    "quorum_votes": "gives {node} more votes than others (quorum_votes)",
}
MOMENT_S = 1.0


def describe_conclusion(claim: Conclusion) -> str:  # noqa: C901, PLR0911, PLR0912, PLR0915 - one case for each kind
    """Return a conclusion as a clause."""
    at = _format_time(claim.at)
    on = f" on {claim.node}" if claim.node and claim.node != NOBODY else ""
    match claim:
        case concluded.Concluded():
            return fill_entry(claim.kind, "text", dict(claim.values))
        case concluded.NodeUnavailable():
            return _describe_absence(claim)
        case concluded.WaitsForAll():
            why = f"it has not seen {listing(claim.missing)} since its startup at {at}, and wait_for_all is in effect"
            return f"{claim.node} gets no quorum, so it fences no node and starts nothing: {why} (two_node implies it)"
        case concluded.VoteOfRetiredNode():
            votes = f"corosync.conf still lists {claim.node}, so its vote is expected in addition to those of"
            gone = "was removed from Pacemaker" if claim.is_by_command else "is not in the CIB"
            return f"the node {claim.node} {gone}, but {votes} {listing(claim.remaining)}"
        case concluded.BothVotesNeeded():
            lacks = "without two_node or a quorum device"
            return f"the quorum needs both votes: corosync.conf lists only {listing(claim.nodes)}, {lacks}"
        case concluded.DeviceVoteMissing():
            why = MISSING_DEVICE_VOTES[claim.why].replace("{at}", at)
            return f"{claim.node} lacked the vote of the quorum device: {why}"
        case concluded.RingAddressGone():
            now = f"; its address is now {claim.new}" if claim.new else ""
            return f"{claim.node} no longer has {claim.address}, which corosync.conf gives as its ring address{now}"
        case concluded.VotesFellShort():
            why = VOTE_SETTINGS[claim.setting].replace("{node}", claim.favored)
            return f"the remaining votes were {claim.votes} of {claim.expected}, and corosync.conf {why}"
        case concluded.TokenLowered():
            when = f"at {at}" if at else "since its backup"
            edit = f"the token timeout in corosync.conf was lowered from {claim.old_ms} to {claim.new_ms} ms {when}"
            return f"{edit}, so a silence of {claim.effective_ms} ms lost a node; before, it took {claim.former_ms} ms"
        case concluded.StoppedUnderUser():
            gap = ORDER_GAPS[claim.gap].replace("{constraint}", claim.constraint)
            return (
                f"{claim.resource} was being stopped{on} while {claim.user}, which depends on it, "
                f"was still running: {gap}"
            )
        case concluded.RestartedBehind():
            was, it = ("was", "it comes") if len(claim.followers) == 1 else ("were", "they come")
            tie = f"in the group {claim.group}" if claim.group else "by an order"
            names = list_first(claim.followers, MAX_FOLLOWERS)
            return f"{names} {was} restarted only because {it} after {claim.resource} {tie}"
        case concluded.StartHeldUp():
            wait = f"its Corosync starts only after {claim.unit}, which takes {duration(claim.seconds)}"
            return f"{claim.node} was late because at boot {wait} and had been running since {at}"
        case concluded.CutOff():
            peers = f"cut off from {listing(claim.peers)}, whose logs show it running"
            return f"Corosync{on} remained isolated after its startup at {at}, {peers}"
        case concluded.ChangeLost():
            return _describe_lost_change(claim, at, on)
        case concluded.LoadedAtBoot():
            boot = f"the boot at {_format_time(claim.booted)}"
            return f"the file {claim.path}{on} was changed at {at}, before {boot}, which loads it"
        case concluded.TargetsSilent():
            return _describe_silence(claim)
        case concluded.RecoveryWaited():
            return _describe_wait(claim)
        case concluded.FencingLimited():
            return _describe_limit(claim)
        case concluded.AttributeLacking():
            return _describe_lack(claim, at)
        case concluded.UnitStoppedFirst():
            order = f"during the shutdown systemd stopped {claim.unit} at {at}, before {claim.resource} had stopped"
            return order + _describe_good_orders(claim.good_orders, "shutdown")
        case concluded.UnitStartedLate():
            order = f"in the same boot {claim.unit} was ready only at {at}, too late for {claim.resource}"
            return order + _describe_good_orders(claim.good_orders, "boot")
        case concluded.FailedInShutdown():
            return _describe_failure_in_shutdown(claim, at, on)
        case concluded.OwnerNotReady():
            state = OWNER_STATES["reversed" if claim.is_reversed else claim.state].replace("{resource}", claim.resource)
            return f"the resource {claim.owner} provides {claim.thing}, and it {state}"
        case concluded.FileLeftBehind():
            origin = f"{claim.resource} last ran on {claim.source}, which was fenced before it could stop"
            return f"the file {claim.path} was left on the shared storage ({claim.owner}): {origin}"
        case concluded.ValueNotOnNode():
            present = f" (it has {list_first(claim.present, MAX_INTERFACES)})" if claim.present else ""
            return f"{claim.resource} has {claim.name}={claim.value}, and there is no such interface{on}{present}"
        case concluded.PortHeld():
            return f"the port {claim.port} was held by {claim.program}{on} when the bundle was collected"
        case concluded.ValueRejected():
            count = "both" if claim.attempts == 2 else f"all {claim.attempts}"
            named = f"{count} failed attempts name {claim.value}, from the parameter {claim.name} of {claim.device}"
            return f"{named}: {DEVICE_VALUES[claim.kind]}"
        case concluded.AddressWasMoving():
            moving = f"the cluster was moving {claim.owner}, as planned at {at}"
            return f"{moving}, when {claim.agent} could not reach its address {claim.address}"
        case concluded.PackageDiffers():
            peer = f"{claim.peer}, where {claim.resource} has worked, has {claim.peer_version}"
            return f"the package {claim.package} has the version {claim.version}{on}; {peer}"
        case concluded.AddressChanged():
            kind = "the loopback address" if claim.is_loopback else "the address"
            before = f"; when it last joined, it had {claim.old}" if claim.old else ", which no other node can reach"
            return f"Corosync{on} took {kind} {claim.new} at {at}{before}"
        case concluded.ValueDiffers():
            return f"new since the last good start, {claim.program}{on} logged {claim.new} in place of {claim.old}"
        case concluded.FileDiffers():
            changed = f", changed at {at}," if at else ""
            peer = f", unlike that of {claim.peer}," if claim.peer else ""
            quotes = f"{claim.quote}; {claim.peer} has: {claim.peer_quote}" if claim.peer_quote else claim.quote
            return f"the file {claim.path}{on}{changed}{peer} {'lacks' if claim.is_missing else 'has'}: {quotes}"
        case concluded.AccountDiffers():
            return _describe_account(claim, on)
        case concluded.LoginRefused():
            parameters = f"its parameters {claim.user_parameter} and {claim.password_parameter}"
            return f"the agent of {claim.resource} takes the refused login, {claim.user}, from {parameters}"
        case concluded.ParameterChanged():
            return _describe_parameter(claim.value, at)
        case concluded.OldValueUsed():
            change = f"{claim.name} of {claim.owner} was changed from {claim.old} to {claim.new} at {at}"
            return f"the parameter {change}, but the configuration of {claim.resource} still has the old value"
        case concluded.RuledOut():
            return f"{claim.act} ({', '.join(filter(None, (claim.node, at)))}). {describe_grounds(claim)}"
        case concluded.AgentMisreported():
            return f"the agent of {claim.resource}, {claim.path}, {MISREPORTS[claim.operation].format(at=at, on=on)}"
        case concluded.EffectStands():
            return _describe_effect(claim, at, on)
        case concluded.NotInstalled():
            ran = f"; it has run on {claim.peer}" * bool(claim.peer)
            return f"the {claim.part} {claim.name} is not installed{on}, so {claim.resource} cannot run there{ran}"
        case concluded.AgentNotRun():
            lack = " (the file, or the interpreter in its first line)" * claim.error.startswith("No such file")
            return f"the agent of {claim.resource}, {claim.path}, cannot be executed{on}: {claim.error}{lack}"
        case concluded.LinkWasDown():
            return _describe_dead_link(claim, at)
        case concluded.WrongNodeFenced():
            return _describe_wrong_node(claim, at)
        case concluded.JobCoincided():
            return _describe_job(claim, at, on)
        case concluded.OperationWasSlow():
            timeout = f"the {claim.operation} timeout of {claim.resource}, {duration(claim.seconds)}, is too short"
            return f"{timeout}; {claim.program}{on} was still making progress at {at}: {claim.quote}"
        case concluded.SlowOrStuck():
            slow = f"{claim.resource} needs more than its {claim.operation} timeout of {duration(claim.seconds)}"
            silence = "it logged no error" if claim.has_logged else "the bundle has no log line from the service itself"
            return f"{slow}, or it hung; {silence} for that period"
        case concluded.WentDownTogether():
            shared = "that points to something that they share, such as power, a hypervisor or storage"
            return f"the nodes {listing(claim.nodes)} went down together, with no fencing logged before; {shared}"
        case concluded.FenceRace():
            apart = "in the same second" if claim.seconds < MOMENT_S else f"{duration(claim.seconds)} apart"
            delay = "; there is no fencing delay to let one survive" * claim.is_undelayed
            begun = f"begun at {at}, {apart}"
            return f"the nodes {listing(claim.nodes)} fenced each other ({begun}), and both went down{delay}"
        case concluded.ReleasesDiffer():
            return _describe_releases(claim)
        case concluded.ReleaseTooOld():
            return _describe_old_release(claim, on)
        case concluded.NotRuledOut():
            return SUSPECTS[claim.suspect]
        case concluded.KnownProblem():
            return describe_match(claim.match)
        case concluded.DeathUnnoticed():
            seconds = claim.interval_ms // 1000
            return MONITOR_GAPS[claim.gap].format(resource=claim.resource, seconds=seconds, unit=claim.wrapped_unit)
        case concluded.NoDeviceCouldFence():
            lead = "" if claim.cause == "unlisted" else f"{claim.target} could not be fenced: "
            return f"{lead}{claim.reason}."
        case concluded.StartedOutside():
            if claim.is_by_command:
                return f"{claim.resource} was started on {claim.host} outside the cluster."
            return f"a person, a job or another unit started {claim.resource} on {claim.host}."
        case concluded.StartedAtBoot():
            return _describe_start_at_boot(claim)
        case concluded.TookOverUnfenced():
            disabled = "Fencing is disabled (stonith-enabled=false) although a device is configured"
            return f"{disabled}, so the cluster took over from a node that was still running."
        case _:
            assert_never(claim)


def _format_time(at: float | None) -> str:
    return "" if at is None else clock(at)


def _describe_start_at_boot(claim: concluded.StartedAtBoot) -> str:
    starter = packaged.table("pcmklog.incidents.diagnosis", "starters.toml")[claim.kind]
    text: str = starter["cause" if claim.is_proven else "candidate"]
    return text.format(
        resource=claim.resource, node=claim.host, thing=claim.thing, file=claim.path or starter.get("file")
    )


def _describe_lost_change(claim: concluded.ChangeLost, at: str, on: str) -> str:
    boot = f"the boot at {_format_time(claim.booted)} undid {LOST_CHANGES[claim.kind]}{on}"
    peer = f", unlike that of {claim.peer}" if claim.peer else ""
    saved = f"{claim.path} lacks it{peer}" if claim.path else "no logged command saved it"
    return f'{boot}, from "{claim.command}" at {at}: {saved}'


def _describe_good_orders(count: int, phase: str) -> str:
    good = f"{count} {phase}s" if count > 1 else f"a {phase}"
    return f"; in {good} that went well, the order was the other way round" if count else ""


def _describe_failure_in_shutdown(claim: concluded.FailedInShutdown, at: str, on: str) -> str:
    failure = f"the {claim.operation} of {claim.resource}{on} timed out at {at}"
    need = f"systemd may have stopped a unit that {claim.resource} needs"
    if claim.is_host_known:
        return f"{failure}, during the shutdown of the host: {need}"
    return f"{failure}, while Pacemaker was shutting down: if the host was too, {need}"


def _describe_absence(claim: concluded.NodeUnavailable) -> str:
    away = claim.away
    since, again = (_format_time(at) for at in (away.since, away.restarted))
    only = f"; only Corosync was started, at {again}" if again else "; Corosync went on running"
    why = {
        "failed to start": f"it had left at {since}, and {_describe_failed_start(claim)}",
        "stopped": f"it had been shut down at {since}",
        "not started": f"it had left at {since} and booted at {again}, but the cluster was not started on {away.node}",
        "lost": f"it had been lost at {since}, and had not rejoined",
        "separated": f"it had left at {since}, and its Corosync had not rejoined since its start at {again}",
        "not joined": f"its Pacemaker had not joined the cluster since its start at {since}",
        "no pacemaker": f"Pacemaker was not restarted on {away.node} after it terminated at {since}{only}",
    }[away.how]
    return (
        f"the vote of {away.node} was missing: {why}" if claim.is_voter else f"{away.node} could not take over: {why}"
    )


def _describe_failed_start(claim: concluded.NodeUnavailable) -> str:
    if (failure := claim.away.failure) is None:
        return ""
    reason = f" ({failure.reason})" if failure.reason else ""
    return f"{failure.name} failed to start there at {_format_time(failure.at)}{reason}"


def _describe_dead_link(claim: concluded.LinkWasDown, at: str) -> str:
    since = f"it had not come up since the start at {at}" if claim.was_never_up else f"since {at}"
    down = f"Corosync's link {claim.link} was already down from {claim.end} to {listing(claim.peers)} ({since})"
    return f"{down}, so link {claim.last_link} was the last link"


def _describe_wrong_node(claim: concluded.WrongNodeFenced, at: str) -> str:
    fell = f"{claim.victim} went down at {at}, just as {claim.device or 'the device'} acted"
    outlived = f", and {claim.target} went on logging" * claim.has_outlived
    setting = f"; {claim.device} has {claim.setting}, which is the outlet of {claim.victim}" * bool(claim.setting)
    return f"the fencing of {claim.target} hit the wrong node: {fell}{outlived}{setting}"


def _describe_account(claim: concluded.AccountDiffers, on: str) -> str:
    label, file = ("uid", "/etc/passwd") if claim.kind == "user" else ("gid", "/etc/group")
    if claim.number is None:
        peer = f"on {claim.peer} it has the {label} {claim.peer_number}"
        return f"the {claim.kind} {claim.name} is not in {file}{on}; {peer}"
    ids = f"the {label} {claim.number}{on}, but {claim.peer_number} on {claim.peer} ({file})"
    effect = f"; the files on the shared storage ({claim.storage}) keep the {label} that wrote them" * bool(
        claim.storage
    )
    return f"the {claim.kind} {claim.name} has {ids}{effect}"


def describe_mechanism(claim: Claim) -> str:
    """Return the sentence on how a cause leads to its failure; nothing if the cause says that itself."""
    if not isinstance(claim, concluded.EffectStands):
        return fill_entry("mechanisms", type(claim).__name__, {})
    names = {name: getattr(claim, name) for name in ("target", "user", "need")}
    keys = f"{claim.effect} {claim.user.lower()}", f"{claim.effect} {claim.part}", claim.effect
    return next(filter(None, (fill_entry("mechanisms", key, names) for key in keys)), "")


def describe_reactions(findings: Sequence[Finding], *, has_outage: bool) -> list[str]:
    """Return why the cluster answers these faults as it did, for a reader who does not know Pacemaker."""
    codes = {one.id: one.code for one in findings}
    links = {f"{codes.get(cause)} {one.code}" for one in findings for cause in one.caused_by}
    links |= {*codes.values(), *(f"{one.code}:{one.variant}" for one in findings)}
    reactions = packaged.table("pcmklog.incidents.story", "story.toml")["reactions"]
    fitting = (one for one in reactions.values() if links.intersection(one["links"]))
    fitting = (one for one in fitting if has_outage or not one.get("needs_outage"))
    return [one["text"] for one in fitting if links.isdisjoint(one.get("unless", ()))]


def describe_grounds(claim: Claim) -> str:
    """Return the sentences on the tests that gave a claim its role."""
    sentences, last = [], ""
    for one in claim.grounds:
        values = {"user": "It" if one.user == last else one.user, "node": one.node or "", "time": _format_time(one.at)}
        sentences.append(fill_entry("grounds", one.kind, values))
        last = one.user
    return " ".join(filter(None, sentences))


def _describe_effect(claim: concluded.EffectStands, at: str, on: str) -> str:
    names = {name: getattr(claim, name) for name in ("target", "detail", "user", "need", "source")}
    names["it"] = "it" if claim.need == claim.target or not claim.need.startswith("/") else claim.need
    state, part = fill_entry(claim.effect, "text", names), fill_entry("parts", claim.part, names)
    part = (claim.role == "candidate" and fill_entry("suspicions", claim.effect, names)) or part
    part = "" if claim.target.lower() == claim.user.lower() else part
    text = f' ("{claim.old}" became "{claim.new}")' if claim.old else f' ("{claim.new}" is new)'
    doubt = " (the log shows the request, not its result)" if claim.is_requested and claim.role == "candidate" else ""
    on = f" on {listing(claim.nodes)}" if len(claim.nodes) > 1 else on
    return f"{state}{on}{at and f' at {at}'}{text if claim.new else ''}{doubt}{part and f'; {part}'}"


def _describe_parameter(value: ValueChange, at: str) -> str:
    if HIDDEN in (value.old, value.new):
        how = "changed" if value.new else "removed"
    elif value.new is None:
        how = f"removed (it was {value.old})" if value.old else "removed"
    else:
        how = f"changed from {value.old} to {value.new}" if value.old else f"set to {value.new}"
    what = {"meta": "meta attribute", "operation": value.operation}.get(value.kind, "parameter")
    return f"the {what} {value.name} of {value.owner} was {how} at {at}"


def _describe_job(claim: concluded.JobCoincided, at: str, on: str) -> str:
    length = f", for {duration(claim.seconds)}" if claim.seconds else ""
    count = {1: "the failed", 2: "both failed"}.get(claim.failures, f"all {claim.failures} failed")
    if claim.unjudged:
        count = f"each of the nearest {claim.failures} of {claim.failures + claim.unjudged} failed"
    failures = f"{count} {claim.operation}{'s' * (claim.failures > 1)} of {claim.resource}"
    proof = ", and never ran without a failure; the logs do not show how it affects the service" * (
        claim.role == "cause"
    )
    return f"the job {claim.job} ran{on} (at {at}{length}) during {failures}{proof}"


def _describe_releases(claim: concluded.ReleasesDiffer) -> str:
    mismatch = claim.mismatch
    releases = f"{mismatch.product.capitalize()} {mismatch.format_releases()}"
    if mismatch.fit == "incompatible":
        return f"the nodes have different releases that cannot run together: {releases}"
    if claim.is_refused:
        return f"the upgrade is half done ({releases}), and an older node cannot join once a newer one has been the DC"
    return f"the different releases ({releases}) are at fault, although a rolling upgrade allows them"


def _describe_old_release(claim: concluded.ReleaseTooOld, on: str) -> str:
    if claim.kind == "request":
        sender = f"the request {claim.name} was introduced in Pacemaker {claim.since}"
        return f"{sender}, so its sender is newer than the release{on or ' that rejected it'}"
    supported = f", which Pacemaker {claim.since} supports" if claim.since else ""
    return f"the release of Pacemaker{on} is too old for the {claim.kind.replace('_', ' ')} {claim.name}{supported}"


def _describe_silence(claim: concluded.TargetsSilent) -> str:
    targets = "its only target, " * (len(claim.targets) == 1) + list_first(claim.targets, MAX_INTERFACES)
    setter = f"the resource {claim.resource} sets {claim.attribute} by pinging {targets}"
    return f"{setter}; {listing(claim.nodes)} got no answer"


def _describe_limit(claim: concluded.FencingLimited) -> str:
    setting = f"the cluster property {claim.name}" if claim.is_property else f"its parameter {claim.name}"
    origin = f"the default of {setting}" if claim.default_s is None else f"set by {setting}"
    default = f" (default: {claim.default_s:g} s)" if claim.default_s else ""
    delay = f"; its parameter delay takes {claim.delay_s:g} s of that" if claim.delay_s else ""
    return f"the device {claim.device} ran into a limit of {claim.seconds:g} s, {origin}{default}{delay}"


def _describe_lack(claim: concluded.AttributeLacking, at: str) -> str:
    pair = f"the attribute {claim.name}={claim.value}"
    if claim.how == "wiped":
        return f"{pair} of {claim.node} was transient (lifetime reboot), and was lost when the node restarted at {at}"
    if claim.how == "misspelt":
        return f"the node {claim.node} has {claim.other}={claim.value}, but the rule asks for the name {claim.name}"
    transient = ", and only until its next restart (lifetime reboot)" * (claim.how == "transient on peer")
    return f"unlike {claim.node}, {claim.other} has {pair}{transient}"


def _describe_wait(claim: concluded.RecoveryWaited) -> str:
    length = "" if claim.seconds is None else f" for {duration(claim.seconds)}"
    device = f" with {claim.device}" if claim.device else ""
    since = _format_time(claim.failing_since)
    earlier = f", a device that had failed at {since} already" if since else ""
    error = f": {claim.quote}" if claim.quote else ""
    return f"no service was recovered{length}, because the fencing of {claim.target} failed{device}{earlier}{error}"
