"""Choose the steps that take back a change that is the proven cause."""

import posixpath
import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from math import ceil, inf

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import PEER_DISCOVERY_S
from pcmklog.incidents.catalogue import Remedy, get_entry, get_step, make_remedy
from pcmklog.incidents.causes.citations import is_logged_command, quote_act
from pcmklog.incidents.causes.configuration import locate_configuration
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.judge import Verdict
from pcmklog.incidents.causes.judging.reach import Hit, Strength, find_hit, is_in_any
from pcmklog.incidents.causes.questions import Case
from pcmklog.incidents.causes.undo.edits import advise_commenting, advise_revert, get_command
from pcmklog.incidents.causes.undo.effects import Damage, advise_undo, invert_link_down, name_place
from pcmklog.incidents.causes.undo.guard import Undo, is_exact, make_undo
from pcmklog.incidents.causes.undo.missing import find_missing_name, offer_supply, refers_to
from pcmklog.incidents.failures import footprints
from pcmklog.incidents.failures.harm import Harm
from pcmklog.model import Finding
from pcmklog.parsers.cib.model import Cib, Resource
from pcmklog.parsers.cib.values import parse_duration_ms
from pcmklog.parsers.software.facts import find_software
from pcmklog.rules.advice.guard import PATH_MISSED, continue_sentence
from pcmklog.state.config.values import HIDDEN, ValueChange
from pcmklog.state.history.change import Change
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.history.witnesses import list_twins
from pcmklog.state.host.actions.job_effects import list_job_effects, list_last_runs
from pcmklog.state.host.commands.effects import list_effects
from pcmklog.state.host.commands.substitutions import parse_any_substitution, parse_substitution
from pcmklog.state.host.filters.rules import ADDITIONS
from pcmklog.state.host.peers.named_values import is_edit_shown
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Store
from pcmklog.words import clock, fill_placeholders, listing

DENIED_USER = compile_lazily(r"not (?:writ|read)able by (?:user )?([a-z_][\w-]*)$")
LOGIN_METHOD = compile_lazily(r"[\w-]+")
PLAIN_PATH = compile_lazily(r"[\w./-]+")
COPIED_FROM = compile_lazily(r"\b(?:cp|mv|install) (?:[^/;&|]* )?(/[\w./-]+)/[\w.-]+ /")
ROUTING = ("routed", "address-added")
OF_PAIRS = (None, "key mismatch")
"""The classes of errors about one file that the change of another beside it may lead to."""
INVERSES = (
    (r"(ip (?:-[46] )?(?:r|ro|route|a|addr|address)) add (.+)", r"\1 del \2"),
    (r"(ip6?tables\S* (?:-t \w+ |-w )*)(?:-[AI]|--append|--insert) (\S+) (?:\d+ )?(.+)", r"\1-D \2 \3"),
    (r"(firewall-cmd --direct) --add-rule (.+)", r"\1 --remove-rule \2"),
    (r"(firewall-cmd (?:--zone=\S+ )?)--remove-((?:port|service)[= ]\S+)", r"\1--add-\2"),
    (r"ufw ((?:deny|reject) .+)", r"ufw delete \1"),
)
"""A command and its inverse.  What a rule or route has replaced is not known, so such a command has none."""
NEW_CHAIN = compile_lazily(r"\badd chain (\w+ [\w-]+ [\w-]+) \{(?![^}]*\bdrop\b)")


def advise_change(case: Case, harm: Harm, verdicts: Sequence[Verdict], failure: Failure | None) -> Iterator[Remedy]:
    """Yield the steps for a cause, which may have several verdicts."""
    best, hits = verdicts[0], [one.hit for one in verdicts if one.hit]
    change, about = best.change, failure.finding if failure else harm.name
    values = {"target": change.target, "path": change.target, "user": harm.name, "place": change.node or ""}
    is_of_network = harm.kind == "link" and hits[0].need.part not in ("process", "pid")
    is_in_force = best.end.at == inf
    if not is_of_network and _was_superseded(verdicts):
        yield _report_superseded(harm, verdicts, about, values)
    elif is_of_network:
        yield _advise_network(case, harm, verdicts, failure)
    elif failure is None:
        remedy = make_remedy(change.kind, change.target, values)
        if is_in_force:
            yield replace(remedy, restores=False)
    elif change.value and hits[0].need.part == "old value" and failure.resource:
        yield advise_following(change.value, failure.finding, failure.resource)
    elif change.value:
        remedy = advise_restore(change.value, failure.finding, case.load_cib(), is_sure=is_in_force)
        yield _offer_missing(failure, remedy, change)
    elif _is_recurring(change):
        yield _mark_missed(_advise_sparing(failure, harm, hits[0]), hits[0])
    elif _needs_undoing(best):
        yield from _advise_remaining_damage(failure, harm, verdicts, hits[0])


def _is_undone(verdicts: Sequence[Verdict]) -> bool:
    """Return whether later changes removed every effect of a suspect."""
    return all(one.repair.state == "gone" and one.repair.by for one in verdicts)


def _was_superseded(verdicts: Sequence[Verdict]) -> bool:
    """Return whether a suspect was undone, or the value that the suspect set was changed again."""
    best = verdicts[0]
    return _is_undone(verdicts) or bool(best.change.value and best.repair.by)


def _is_recurring(change: Change) -> bool:
    """Return whether a scheduled job or a periodic cleanup made the change."""
    return change.activity.kind == "job" or change.kind == "swept"


def _needs_undoing(verdict: Verdict) -> bool:
    """Return whether a change is still in force, lasted until another change ended it, or took effect suddenly."""
    return bool(verdict.end.at == inf or verdict.end.by or get_entry(verdict.change.kind).is_sudden)


def _report_superseded(harm: Harm, verdicts: Sequence[Verdict], about: str | Finding, values: dict[str, str]) -> Remedy:
    """Return the step that says when the cause was undone or changed again."""
    at = max(one.repair.at for one in verdicts if one.repair.by)
    entry = "was-undone" if _is_undone(verdicts) else "was-changed-again"
    return make_remedy(entry, about, values | {"time": clock(at), "place": harm.nodes[0]})


def _advise_remaining_damage(
    failure: Failure, harm: Harm, verdicts: Sequence[Verdict], first_hit: Hit
) -> Iterator[Remedy]:
    """Yield the steps that undo the first effect that has not been repaired, or else the best verdict's effect."""
    left = next((one for one in verdicts if one.repair.state != "gone"), verdicts[0])
    hit = left.hit or first_hit
    special = get_entry(f"{hit.change.kind}-{harm.name.lower()}")
    for one in _advise_undo(failure, harm, hit):
        remedy = replace(one, step=special.step or one.step)
        yield _mention_repair(_mark_missed(_offer_missing(failure, remedy, hit.change), hit), left, harm)


def _offer_missing(failure: Failure, remedy: Remedy, change: Change) -> Remedy:
    """Return the step that reverts a change, with the alternative if the change introduced a name that is missing."""
    if not (failure.node and remedy.is_proven):
        return remedy
    for missing in filter(None, map(find_missing_name, failure.errors)):
        if refers_to(change.new, missing) and not refers_to(change.old, missing):
            return offer_supply(failure.store, remedy, failure.node, missing)
    return remedy


def _mention_repair(remedy: Remedy, verdict: Verdict, harm: Harm) -> Remedy:
    """Return a step behind the sign that it may not be needed any more."""
    repair, change = verdict.repair, verdict.change
    is_outlived = repair.state == "outlived" and harm.kind != "run"  # a start may work under what ends a run
    if not remedy.step or not (repair.state == "tried" or is_outlived) or get_entry(change.kind).is_sudden:
        return remedy
    act = (repair.by or change).activity
    values = {"later act": quote_act(act).replace("`", "'"), "there": act.node or "", "user": harm.name}
    values["when"] = "later" if repair.by and act.is_undated else f"at {clock(repair.at)}"
    entry = f"was-{repair.state}"
    if repair.state == "tried" and not is_logged_command(act):
        entry = "was-tried-without-command"
    step = continue_sentence(get_entry(entry).opening, remedy.step)
    return replace(remedy, step=step, values={**values, **remedy.values})


def _mark_missed(remedy: Remedy, hit: Hit) -> Remedy:
    return replace(remedy, signs=(PATH_MISSED,)) if hit.strength is Strength.FITS else remedy


def _advise_network(case: Case, harm: Harm, verdicts: Sequence[Verdict], failure: Failure | None) -> Remedy:
    change = verdicts[0].change
    act, needs = change.activity, [need for need in harm.needs if need.part == "traffic"]
    ports = ", ".join(filter(None, (need.name.partition("/")[2] for need in needs)))
    values = {"node": listing(sorted({one.change.node or "" for one in verdicts})), "path": change.target}
    values |= {"act": quote_act(act), "user": harm.name}
    ended = max(one.repair.at if one.repair.state == "gone" else inf for one in verdicts)
    is_over = case.incident.recovery.fact.is_yes or not find_coverage(case.store).covers(ended, PEER_DISCOVERY_S)
    if ended < inf and is_over and harm.name == "Corosync":
        traffic = f"UDP port {ports} between the nodes" if change.kind == "filtered" else "to reach its peers"
        entry = "ended-by-boot" if all(one.end.at == ended and not one.end.by for one in verdicts) else "has-ended"
        return make_remedy(entry, "network", values | {"time": clock(ended), "traffic": traffic})
    if ended < inf and verdicts[0].ties.repaired:
        return make_remedy("was-undone", "network")
    if act.kind == "network":  # no command is known that could be undone
        own = {"target": change.target, "interface": change.target, "place": values["node"], "unit": change.detail}
        return make_remedy(change.kind, "network", own)
    if harm.name == "Corosync":
        entry = "undo-route-or-address" if change.kind in ROUTING else "undo-network-change"
        values |= {"ports": f"UDP port {ports}", "traffic": f"UDP port {ports} between the nodes"}
        if ended == inf and harm.ended < inf:
            entry = "filter-outlived" if change.kind == "filtered" else "link-came-back"
            return make_remedy(entry, "network", values | {"time": clock(harm.ended)})
        return _undo_network(case.store, entry, "network", verdicts, values)
    return _advise_connection(case.store, harm, verdicts, failure, values | {"ports": ports})


def _advise_connection(
    store: Store, harm: Harm, verdicts: Sequence[Verdict], failure: Failure | None, values: dict[str, str]
) -> Remedy:
    """Return the step for a connection of a resource or of the quorum device."""
    change = verdicts[0].change
    needs = [need for need in harm.needs if need.part == "traffic"]
    ports = values["ports"]
    peer = f" to {listing(needs[0].source.split())}" if needs[0].source else ""
    values["traffic"] = f"port {ports}{peer}" if ports else f"its connections{peer}"
    if needs[0].name == "icmp":
        values["traffic"] = f"ICMP (echo requests{peer} and their replies)"
    entry = "allow-traffic" if change.kind == "filtered" else "restore-connection"
    if change.target.startswith("/"):
        entry = "allow-traffic-in-file"
    elif change.edits and all(edit.action in ADDITIONS for edit in change.edits):
        entry = "remove-filter-rule"
    return _undo_network(
        store, entry, failure.finding if failure and failure.is_operation else harm.name, verdicts, values
    )


def _undo_network(
    store: Store, entry: str, about: str | Finding, verdicts: Sequence[Verdict], values: dict[str, str]
) -> Remedy:
    """Return the inverse command if one command is the cause and still in force; else the entry."""
    standing = [one.change for one in verdicts if one.end.at == inf]
    if len({one.call for one in standing}) == 1:
        undo = invert_network_change(standing[0], entry)
        history = read_change_history(store)  # a rule that stays on one node would leave the links half open
        alike = history.list_like_filters(standing[0])
        standing += [twin for twin in alike if twin.call == standing[0].call]
        values = values | {"others": listing(sorted({twin.node or "" for twin in alike if twin not in standing}))}
        place = listing(sorted({one.node or "" for one in standing}))
        if is_exact(undo, values | {"place": place}):
            remedy = make_undo(undo, about, values | {"place": place})
            step = f"{remedy.step}\n{get_step('like-filter')}" if values["others"] else remedy.step
            return replace(remedy, step=step, look=get_entry(standing[0].kind).look)
    return make_remedy(entry, about, values)


def _advise_undo(failure: Failure, harm: Harm, hit: Hit) -> Iterable[Remedy]:
    """Return the inverse of the best change."""
    change, finding = hit.change, failure.finding
    values = {"target": change.target, "user": harm.name, "word": hit.word, "change": change.activity.text}
    if change.kind == "written" and hit.need.part == "login rules":
        return [_advise_login_rules(failure, hit, values)]
    if change.kind == "written":
        return _advise_edit(failure, harm, hit, values)
    if change.kind == "setting":
        file = _find_settings_file(change.target, harm)
        return [make_remedy("setting", finding, values | {"target": change.detail, "file": file})]
    is_explained_by_error = change.kind == "copied" or (change.kind == "owner" and harm.reason)
    if change.kind == "installed" or (harm.name == "Pacemaker" and is_explained_by_error):
        # The step for the logged error says more than the inverse of the change.
        return [] if harm.reason else [make_remedy(change.kind, finding, values)]
    if hit.need.part == "carrier":
        return [make_remedy("addresses-flushed" if change.call.program == "ip" else "network-restarted", finding)]
    return [_undo_effects(failure, harm, hit)]


def _find_settings_file(software: str, harm: Harm) -> str:
    """Return the path of the file in which a service keeps the settings that its clients change."""
    form = find_software(software).settings
    folder = next((need.name for need in harm.needs if need.source == form.get("folder")), "")
    return posixpath.join(folder, form["file"])


def _undo_effects(failure: Failure, harm: Harm, hit: Hit) -> Remedy:
    """Return the step that takes a change back, for all needed paths to which its command did the same."""
    change = hit.change
    effects = [change, *(effect for effect in list_effects(change.activity) if find_hit(effect, harm))]
    targets = sorted({effect.target for effect in effects if effect.kind == change.kind})
    configured_account = footprints.find_account(failure.resource) if failure.resource else ""
    account = next((found[1] for found in map(DENIED_USER.search, harm.errors) if found), configured_account)
    is_process = hit.need.part in ("pid", "process")
    user = hit.need.source if is_process and hit.need.source else harm.name
    usual_account = failure.subject.software.account.get("default", "")
    damage = Damage(change, hit.need, user, targets, account, failure.mounts, usual_account)
    remedy = advise_undo(failure.store, failure.finding, damage)
    if {effect.kind for effect in effects} >= {"mode", "owner"}:  # restoring only one of the two would not help
        below = " and all below" if change.is_recursive else ""
        return replace(remedy, step=fill_placeholders(get_step("undo-access"), {"below": below}))
    return remedy


def _advise_login_rules(failure: Failure, hit: Hit, values: dict[str, str]) -> Remedy:
    """Return how to let the agent log in again."""
    change, store = hit.change, failure.store
    command = get_command(change) if is_edit_shown(store, change.activity.subject) else ""
    old, new, *_, first = parse_any_substitution(command)
    lines = f'begin with "{first}" and had' if first else "had"
    how = f'change "{new}" back to "{old}", but only in the lines that {lines} "{old}" before'
    own = {
        "place": name_place(store, Damage(change, hit.need, values["user"], mounts=failure.mounts)),
        "change": how
        if LOGIN_METHOD.fullmatch(old) and LOGIN_METHOD.fullmatch(new)
        else "give the edited lines their former text",
    }
    return make_undo(Undo("revert-login-rules", values=own), failure.finding, values)


def _advise_edit(failure: Failure, harm: Harm, hit: Hit, values: dict[str, str]) -> Iterable[Remedy]:
    """Return how to take an edit back, unless the program itself says better what to correct."""
    if hit.need.part == "limits":
        return [make_remedy("raise-account-limit", failure.finding, values | {"name": hit.need.source})]
    change, folder = hit.change, posixpath.dirname(hit.change.target)
    named = footprints.list_absolute_paths(harm.errors[:1] if harm.has_spoken and harm.reason in OF_PAIRS else ())
    beside = [path for path in named if posixpath.dirname(path) == folder != "/etc" and change.target not in named]
    if parse_substitution(get_command(change)).new or not (hit.word or beside):
        has_reason = harm.reason is not None and not hit.word
        return advise_revert(failure.store, failure.finding, change, harm.errors, has_reason=has_reason)
    if hit.word:
        words = make_remedy(
            "restore-written" if change.old else "remove-written", failure.finding, values | {"files": change.target}
        )
        if change.old or not is_edit_shown(failure.store, change.activity.subject):
            return [words]
        nodes = {one.node or "" for one in (change, *list_twins(failure.store, change))}
        return [advise_commenting(failure.store, words, change.target, change.new, sorted(nodes))]
    copied = COPIED_FROM.search(change.activity.subject)
    values |= {"path": beside[0], "source": copied[1] if copied else "the place that it came from"}
    return [make_remedy("complete-edit", failure.finding, values)]


def _advise_sparing(failure: Failure, harm: Harm, hit: Hit) -> Remedy:
    """Return how to keep a job or a cleaner from doing it again, and the inverse unless the service is back there."""
    store, change, finding = failure.store, hit.change, failure.finding
    path = hit.need.name if change.kind == "swept" or "*" in change.target else change.target
    what = quote_act(change.activity) if change.activity.is_equivalent else f'the command "{change.activity.subject}"'
    runs = list_last_runs(store, change.node, change.ts - 1, harm.at) if change.activity.kind == "job" else ()
    jobs = (one for run in runs for one in list_job_effects(store, run) if one.effect.activity == change.activity)
    if job := next(jobs, None):
        what = f"the job in {job.file}" if job.file else f'the job "{job.job}"'
    remedy = make_remedy("spare-in-job" if job else "spare-in-command", finding, {"target": path, "job": what})
    steps = [remedy.step]
    if change.detail.startswith("find ") and PLAIN_PATH.fullmatch(path):
        steps.append(get_step("spare-in-find"))
    if harm.ended == inf and hit.need.part != "runtime" and change.kind in ("swept", "removed", "mode", "owner"):
        undo = advise_undo(store, finding, Damage(change, hit.need, failure.name, mounts=failure.mounts))
        steps.append(undo.step)
        remedy = replace(remedy, values={**undo.values, **remedy.values})
    return replace(remedy, step="\n".join(steps), restores=harm.ended == inf)


# ---------------------------------------------------------------------- the network
# Find the command that takes a change of the network or of a packet filter back.
#
# Source: ip-route(8) and ip-address(8) 6.1, iptables(8) 1.8.9, firewall-cmd(1) 1.3, nft(8) 1.0.6, ufw(8) 0.36.


def invert_network_change(change: Change, words: str) -> Undo:
    """Return the undo of a change; `words` is the entry for one without an exact inverse."""
    if change.kind == "link-down" and change.call.program:
        return invert_link_down(change)._replace(words=words, values={"interface": change.target})
    command = change.call.text
    if change.statement and change.statement.is_garbled:
        return Undo(words)
    if change.call.program == "nft":  # a single rule can be deleted only by its handle
        own = [chain for chain in NEW_CHAIN.findall(command) if change.target.startswith(f"{chain} ")]
        return Undo(words, "invert-new-chain", {"chain": own[0]}) if own else Undo(words)
    for pattern, inverse in INVERSES:
        if found := re.fullmatch(pattern, command):
            entry = "invert-filter" if change.kind == "filtered" else "invert-route"
            return Undo(words, entry, {"earlier command": found.expand(inverse)})
    return Undo(words)


# ---------------------------------------------------------------------- values of the CIB
# Set a value of the CIB back, or let a service follow it.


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
