"""Have the changes near a harm judged, and turn the verdicts into claims and steps."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import product
from math import inf

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import unknown_first
from pcmklog.common.windows import COMMAND_EFFECT_S, DAY_S, RECENT_CHANGE_S
from pcmklog.incidents.catalogue import FENCE_DEVICE, Remedy, fill_phrase, get_entry, get_step, make_remedy
from pcmklog.incidents.causes.citations import cite_activity, cite_change
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.harms import describe_link_loss, list_harms
from pcmklog.incidents.causes.judging.judge import Verdict, judge_changes
from pcmklog.incidents.causes.judging.reach import Hit
from pcmklog.incidents.causes.judging.refutation import is_refuted
from pcmklog.incidents.causes.questions import Case, Link, WhyFailed
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Ground, Role, Support, cite
from pcmklog.incidents.claims.concluded import Concluded, EffectStands, ParameterChanged, RuledOut, conclude
from pcmklog.incidents.claims.grades import is_symptom
from pcmklog.incidents.claims.observed import observe
from pcmklog.incidents.failures.harm import Harm
from pcmklog.incidents.failures.line_ties import names_any
from pcmklog.incidents.failures.subjects import describe_subject, find_stems
from pcmklog.state.config.changes import read_changes
from pcmklog.state.history.change import Change
from pcmklog.state.history.changes import ChangeHistory, read_change_history
from pcmklog.state.history.witnesses import list_job_changes, list_logged_changes, list_twins
from pcmklog.state.host.changes.change import LOGS_REQUESTS
from pcmklog.state.host.filters.rules import ADDITIONS, ANY_ADDRESS, CLIENT_PORT, DROPS, IN, Edit, Packet, is_in_network
from pcmklog.state.host.peers.peer_files import read_etc_files
from pcmklog.state.membership.links import LinkLoss
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.store import Store
from pcmklog.words import clock, listing, natural

MAX_COMMANDS = 3
MAX_RULED_OUT = 8
UNIT_SETTING = compile_lazily(r"(?:Limit|Timeout|Tasks|Memory|CPU|Protect|Private|Restrict|Kill)\w+=[\w%:-]+")
WELL_KNOWN_PORTS = (0, 1023)


def blame_changes(failure: Failure) -> Iterator[Link]:
    """Yield the change that caused each harm of a failure, or else those that may have, and what was ruled out."""
    for harm in list_harms(failure):
        links = explain_harm(failure.case, harm, failure)
        is_open = is_symptom(failure.finding) or (harm.kind == "stop" and not failure.is_operation)
        yield from (link for link in links if is_open or not link.has_role("candidate"))


def explain_harm(case: Case, harm: Harm, failure: Failure | None = None) -> Iterator[Link]:
    """Yield a link for the cause of a harm or for each suspect, and one with the changes that were ruled out."""
    store = case.store
    history = _read_history(store, harm)
    verdicts = judge_changes(harm, history, partial(_shows_block, store))
    case.recorder.note_losers(verdicts)
    causes = [one for one in verdicts if one.role == "cause"]
    for own in [causes] if causes else ([one] for one in verdicts if one.role):
        from pcmklog.incidents.causes.undo.changes import advise_change  # noqa: PLC0415 - seldom needed

        remedies = advise_change(case, harm, causes, failure) if causes else _ask_for_rules(store, own[0])
        claims, fits = (*_list_claims(store, harm, own),), own[0].ties.fits
        entry = get_entry(own[0].change.kind)
        role: Role = "trigger" if entry.is_sudden else "before"
        acts = tuple(replace(claim, role=role) for claim in claims[1:] if causes and fits)
        gives_way = not fits or entry.gives_way
        yield Link(claims, remedies=(*remedies,), is_fallback=gives_way, residue=acts)
    yield Link(ruled_out=(*_list_ruled_out(harm, verdicts, history),))


def list_network_changes(store: Store, loss: LinkLoss) -> list[Change]:
    """Return the changes that may have cut a link, the best first."""
    harm = describe_link_loss(store, loss)
    survivors = (one for one in judge_changes(harm, _read_history(store, harm)) if one.role)
    return [one.change for one in survivors if one.hit and one.hit.need.part not in ("process", "pid")]


def _read_history(store: Store, harm: Harm) -> ChangeHistory:
    """Return the history with what is read only near a harm."""
    history = read_change_history(store)
    is_of_resource = any(need.part == "resource" for need in harm.needs)
    if is_of_resource and (harm.has_spoken or harm.alive):
        history = history.add(list_job_changes(store, harm.nodes[0], harm.alive or harm.at - DAY_S, harm.at))
    return history.add(
        list_logged_changes(store, history, harm.nodes, harm.alive or harm.at - RECENT_CHANGE_S, harm.at)
    )


def _cite(change: Change) -> Support:
    return cite("inferred", change.activity.proof, None if change.activity.is_undated else change.ts, change.node)


def _cite_act(store: Store, change: Change, role: Role) -> AnyClaim:
    if change.value is None:
        return cite_activity(change.activity, role, "inferred")
    update = next(one for one in read_changes(store) if (one.ts, one.version) == (change.ts, change.activity.subject))
    return cite_change(store, update, role, "inferred")


def _list_claims(store: Store, harm: Harm, verdicts: Sequence[Verdict]) -> Iterator[AnyClaim]:
    """Yield the state that one suspect left, and the acts that made it so."""
    best, change = verdicts[0], verdicts[0].change
    if best.hit is None or change.kind == "ran":
        yield _cite_act(store, change, "candidate")
        return
    twins = list_twins(store, change) if harm.kind == "start" else ()
    nodes = sorted({one.node or "" for one in (*twins, *(verdict.change for verdict in verdicts))}, key=natural)
    undo = best.repair.by if best.role == "cause" and best.repair.state == "gone" else None
    repair = replace(_cite_act(store, undo, "clue"), at=undo.ts) if undo and not undo.activity.is_undated else None
    state = _state_change(store, harm, change, best.hit, nodes)
    yield replace(state, role=best.role, grounds=(*_list_grounds(harm, best),), repair=repair)
    role: Role = "cause" if best.role == "cause" else "before"
    if change.value and change.value.operation in ("", "monitor"):  # a new value of these acts at once
        role = "trigger" if harm.at - change.ts <= COMMAND_EFFECT_S and best.role == "cause" else "before"
    acts = [*{one.change.activity: one.change for one in verdicts}.values()][:MAX_COMMANDS]
    yield from (_cite_act(store, one, role) for one in reversed(acts) if one.activity.kind != "file")
    yield from _cite_dropping_rule(store, best.hit) if best.role == "cause" and change.kind == "filtered" else ()
    yield from (
        _cite_unit_settings(store, change) if best.role == "cause" and best.hit.change.kind == "unit-written" else ()
    )
    if best.role == "cause" and (other := best.load or _find_loaded_edit(store, change)):
        yield _cite_act(store, other, "before")


def _state_change(store: Store, harm: Harm, change: Change, hit: Hit, nodes: Sequence[str]) -> AnyClaim:
    from pcmklog.incidents.causes.undo import edits  # noqa: PLC0415 - seldom needed

    support, value = _cite(change), change.value
    if value and hit.need.part == "old value":
        return conclude(
            "OldValueUsed",
            support,
            resource=harm.name,
            owner=value.owner,
            name=value.name,
            old=change.old,
            new=change.new,
        )
    if value:
        return ParameterChanged(value=value, **support)
    text = edits.read_shown_substitution(store, edits.get_command(change))
    state = EffectStands(
        effect=hit.change.kind,
        target=change.target,
        detail="" if change.kind == "swept" else change.detail,
        user=hit.need.source if hit.need.part in ("pid", "process") and hit.need.source else harm.name,
        part=hit.need.part,
        need=hit.need.name,
        source=hit.need.source,
        nodes=(*nodes,),
        old=text.old,
        new=text.new if text.old and text.new else hit.word,
        is_requested=change.activity.tool in LOGS_REQUESTS,
        **support,
    )
    if (harm.kind, harm.name) != ("link", "Corosync"):
        return state

    addresses = list_cut_off_addresses(store, harm, change)
    return replace(state, cut_off=(*addresses,), spares_clients=spares_clients(change))


def _read_rules(store: Store, change: Change) -> list[str]:
    """Return the lines of the collected file of firewall rules that a change loaded."""
    paths = (change.target, f"/etc/{change.target}.conf", f"/etc/sysconfig/{change.target}.conf")
    return [line.text for lines in read_etc_files(store, change.node, paths.__contains__).values() for line in lines]


def _shows_block(store: Store, hit: Hit) -> bool:
    """Return whether the collected file that a change loaded drops packets, and makes no exception for the port."""
    rules, name = _read_rules(store, hit.change), hit.need.name.rpartition("/")[2]
    naming = [rule for rule in rules if name and names_any(rule, [name])]
    return any(map(DROPS.search, naming or rules))


def _ask_for_rules(store: Store, candidate: Verdict) -> Iterator[Remedy]:
    """Yield the request for firewall rules that were loaded just before a link failed, unless the bundle has them."""
    change, hit = candidate.change, candidate.hit
    if hit is None or Edit("load") not in change.edits or not candidate.ties.followed or _read_rules(store, change):
        return
    protocol, _, port = hit.need.name.partition("/")
    if port:
        values = {"node": change.node or "", "time": clock(change.ts), "traffic": f"{protocol.upper()} port {port}"}
        yield make_remedy("collect-loaded-rules", "network", values)


def _cite_dropping_rule(store: Store, hit: Hit) -> Iterator[AnyClaim]:
    """Yield the first line of a loaded file that drops the protocol or port by name."""
    path, name = hit.change.target, hit.need.name.rpartition("/")[2]
    lines = read_etc_files(store, hit.change.node, path.__eq__).get(path, ()) if name else ()
    for line in [one for one in lines if DROPS.search(one.text) and names_any(one.text, [name])][:1]:
        yield observe("FilterDrops", cite("inferred", line.proof, None, line.node), "cause", path=path, rule=line.text)


def _cite_unit_settings(store: Store, change: Change) -> Iterator[AnyClaim]:
    """Yield the limits and switches of a short drop-in, if the bundle has it as it was written."""
    is_same = read_change_history(store).find_end(change).at == inf
    lines = read_etc_files(store, change.node, change.target.__eq__).get(change.target, ()) if is_same else ()
    own = [one for one in lines if UNIT_SETTING.fullmatch(one.text.strip())]
    own.sort(key=lambda one: not _find_meaning(one.text.strip()))  # the first is the proof
    if own and len(lines) <= MAX_COMMANDS + 1:
        values = (("settings", listing(_explain_setting(one.text.strip()) for one in own)),)
        yield Concluded(role="cause", kind="unit-sets", values=values, **cite("inferred", own[0].proof))


def _find_meaning(line: str) -> str:
    name, _, value = line.partition("=")
    return fill_phrase("unit-settings", name if value.isdecimal() else line, {"value": value})


def _explain_setting(line: str) -> str:
    return f"{line} ({meaning})" if (meaning := _find_meaning(line)) else line


def _find_loaded_edit(store: Store, load: Change) -> Change | None:
    """Return the last edit of a file of the unit or tool that loaded unknown settings of the network, or stopped it."""
    if load.kind == "network-stopped-first":
        changes = reversed(read_change_history(store).list_between(-inf, load.ts))
        own = (one for one in changes if (one.kind, one.node) == ("written", load.node))
        return next((one for one in own if one.target.endswith(f"/{load.detail}")), None)
    if load.kind != "network-restarted" and load.edits != (Edit("load"),):
        return None
    stems = find_stems(" ".join(load.call.operands[1:]) if load.call.program == "systemctl" else load.call.program)
    earlier = reversed(read_change_history(store).list_between(load.ts - DAY_S, load.ts))
    edits = (one for one in earlier if (one.kind, one.node) == ("written", load.node) and not one.is_comment)
    return next((one for one in edits if one.target == load.target or stems & find_stems(one.target)), None)


def _list_grounds(harm: Harm, verdict: Verdict) -> Iterator[Ground]:
    ties, change = verdict.ties, verdict.change
    if ties.fits:
        yield Ground("named" if ties.named else "fits")
    if change.activity.is_undated:
        yield Ground("typed then" if ties.followed else "undated", node=change.node)
    elif ties.followed:
        yield (
            Ground("first use", harm.name)
            if harm.alive is None
            else Ground("cut" if harm.kind == "link" else "followed", harm.name, at=harm.at)
        )
    if ties.peer and verdict.control:
        yield Ground("peer", harm.name, verdict.control.node)
    if ties.repaired:
        yield Ground("repaired", harm.name, at=verdict.end.at)
    if ties.only and not ties.fits:
        yield Ground("only", harm.name)


def _list_ruled_out(harm: Harm, verdicts: Sequence[Verdict], history: ChangeHistory) -> Iterator[RuledOut]:
    """Yield the acts that a reader might suspect: those on needed things, and the latest others."""
    seen = {one.change.activity for one in verdicts if one.role}
    dated = (one for one in verdicts if not one.change.activity.is_undated and one.change.kind != "ran")
    near = (one for one in dated if one.change.ts >= harm.at - RECENT_CHANGE_S and one.refutation != "other node")
    for one in sorted(near, key=lambda one: one.hit is None)[:MAX_RULED_OUT]:
        if one.refutation and one.change.activity not in seen:
            seen.add(one.change.activity)
            at, node = one.control or (one.end.at if one.refutation == "undone" else None, None)
            value, ground = one.change.value, Ground(one.refutation, harm.name, node, at)
            act = f"{one.change.detail} of {value.owner} was changed" if value else one.change.activity.text
            yield RuledOut(act=act, grounds=(ground,), is_refuted=is_refuted(one, harm, history), **_cite(one.change))


def find_change_of_device(case: Case, device: str, before: float) -> Link | None:
    """Return the change since which a fence device has failed, as the cause of a failed fencing."""
    own = (one for one in case.by_id.values() if one.operation and one.resources[:1] == (device,) and one.quote)
    finding = max(
        (one for one in own if one.at and one.at < before), key=lambda one: unknown_first(one.at), default=None
    )
    if (subject := describe_subject(case.store, finding) if finding else None) is None:
        return None
    failure = Failure(case, WhyFailed(subject, ()), has_spoken=True)
    link = next((one for one in blame_changes(failure) if one.has_role("cause")), None)
    if link is None:
        return None
    remedies = (
        replace(
            one,
            about=FENCE_DEVICE,
            step=f"{one.step}\n{get_step('retry-fencing')}",
            values={"resource": device, "fence device": device, **one.values},
            failure=None,
        )
        for one in link.remedies
    )
    claims = (replace(one, role="before") if one.role == "trigger" else one for one in link.claims)
    return Link((*claims,), remedies=(*remedies,))


# ---------------------------------------------------------------------- the effect on clients
# Tell what a change that cut Corosync off did to the clients of the services.


def spares_clients(change: Change) -> bool:
    """Return whether new rules of a firewall let all TCP pass, and UDP to the well-known ports."""
    packets = [
        packet
        for family, anywhere in ANY_ADDRESS.items()
        for packet in (
            Packet(IN, family, "tcp", anywhere, anywhere),
            Packet(IN, family, "udp", anywhere, anywhere, CLIENT_PORT, WELL_KNOWN_PORTS),
        )
    ]
    edits = [one for one in change.edits if one.may_shut_out]
    pairs = product(edits, packets)
    return bool(edits) and all(one.action in ADDITIONS and one.rule.test(packet) is False for one, packet in pairs)


def list_cut_off_addresses(store: Store, harm: Harm, change: Change) -> list[str]:
    """Return the address resources on an interface that went down: by its name, or by Corosync's only network."""
    used = find_input(store, harm.at) if change.kind == "link-down" else None
    if used is None or (cib := load_cib(store, used.source)) is None:
        return []
    own = [one.address for one in harm.endpoints if one.node == change.node]
    found = []
    for resource in cib.list_providing("address"):
        name, prefix = resource.parameters.text("nic"), resource.parameters.text("cidr_netmask")
        if name == change.target or (
            not name and len(own) == 1 and is_in_network(own[0], f"{resource.provided}/{prefix}")
        ):
            found.append(resource.id)
    return found
