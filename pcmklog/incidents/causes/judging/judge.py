"""Give each suspect its role.  The judge gets values and knows no service.

A change has to survive the tests of need, time, content, control and repair, and then its rivals.  A test whose
answer is not in the logs gives no tie, and rules nothing out.
"""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import groupby
from math import inf
from operator import attrgetter
from typing import TYPE_CHECKING, Literal, NamedTuple

from pcmklog.common.windows import (
    COMMAND_EFFECT_S,
    DAY_S,
    DIRECT_COMMAND_S,
    MAX_CHANGE_AGE_S,
    RECENT_CHANGE_S,
    ROUNDING_S,
)
from pcmklog.incidents.catalogue import get_entry
from pcmklog.incidents.causes.judging.reach import EXECUTED, Hit, Strength, find_hit
from pcmklog.incidents.causes.judging.rulings import Ruling
from pcmklog.incidents.claims.base import Ground, Role
from pcmklog.incidents.failures.harm import Harm, Success
from pcmklog.state.history.change import ANY, Change, is_on, is_within
from pcmklog.state.history.changes import ChangeHistory, End, undoes
from pcmklog.state.history.repairs import Repair, is_attempt, judge_repair, restores
from pcmklog.state.host.changes.change import LOGS_REQUESTS
from pcmklog.state.host.commands.access import denies_access, is_owners_only
from pcmklog.state.host.commands.effects import ON_SHARED_FILES
from pcmklog.state.host.filters.rules import Edit

if TYPE_CHECKING:
    from pcmklog.incidents.causes.judging.filtering import Cut

MAX_SUSPECTS = 3
LOCAL = ("/etc/", "/usr/", "/lib/", "/run/", "/var/")
OF_STOPS = ("operation", "unit-written")  # the kinds of changes that a good start does not clear for a stop
UNDO_COMMAND_S = 180.0  # from a failure to the command that undoes a change which a boot has already ended

Refutation = Literal[
    "other node", "not needed", "undone", "too early", "not loaded", "undated", "content", "restored",
    "worked here", "worked on peer", "first value", "not repaired", "rival",
]  # fmt: skip
"""The test that a change failed. `catalogue/grounds.toml` has the words, and `refutation.py` says which refute it."""


class Ties(NamedTuple):
    """The independent signs that a suspect led to a failure."""

    fits: bool = False  # it gives exactly this error or harm
    named: bool = False  # the error repeats a value of it
    followed: bool = False  # the first use after it failed
    peer: bool = False  # another node worked without it
    repaired: bool = False  # the harm ended after it was undone
    only: bool = False  # the logs cover the time since the last success, and it has no rival


class Verdict(NamedTuple):
    """What the tests say of a change: its `role` and `ties`, or why it is ruled out.

    `control` is the success that gave it a tie or ruled it out, and `load` made a running service read it.
    """

    change: Change
    refutation: Refutation | None = None
    hit: Hit | None = None
    role: Role | None = None
    ties: Ties = Ties()
    end: End = End()
    repair: Repair = Repair()
    control: Success | None = None
    load: Change | None = None
    is_witnessed: bool = True  # else it may not have been made, or not then


def judge_changes(
    harm: Harm, history: ChangeHistory, shows_block: Callable[[Hit], bool] = lambda _hit: False
) -> list[Verdict]:
    """Return a verdict on each change that may bear on a harm: the survivors first, the best one leading.

    `shows_block` says whether the bundle has the firewall rules that a change loaded, and they drop the packets.
    """
    good = harm.find_last_good()
    since = max(harm.at - MAX_CHANGE_AGE_S, min(harm.at - RECENT_CHANGE_S, good.at if good else -inf))
    changes = (*history.undated, *history.list_between(since, harm.at + ROUNDING_S))
    acts = ([*own] for _, own in groupby(changes, attrgetter("activity")))
    cuts: Mapping[Change, Cut] = {}
    if harm.kind == "link" and any(one.kind == "filtered" for one in changes):
        from pcmklog.incidents.causes.judging.filtering import find_cuts  # noqa: PLC0415 - seldom needed

        cuts = find_cuts(harm, history)
    verdicts = [_Trial(change, act, harm, history).judge(cuts) for act in acts for change in act]
    survivors = sorted((one for one in reversed(verdicts) if not one.refutation), key=_rank, reverse=True)
    return [*_compare_rivals(survivors, harm, shows_block), *(one for one in reversed(verdicts) if one.refutation)]


def find_repair(
    names: Collection[str], failures: Sequence[float], ended: float, history: ChangeHistory, min_failures: int = 2
) -> Change | None:
    """Return the value of these resources that was wrong: the only one set between repeated failures and a success."""
    span = history.list_between(min(failures, default=inf), ended)
    own = [one for one in span if one.value and one.target in names]
    is_only = len(failures) >= min_failures and len({(one.target, one.detail) for one in own}) == 1
    return (
        own[-1] if is_only and own[-1].ts >= max(ended - COMMAND_EFFECT_S, max(failures) - DIRECT_COMMAND_S) else None
    )


class _Trial:
    """The tests of one change; `act` has all changes of its command."""

    def __init__(self, change: Change, act: Sequence[Change], harm: Harm, history: ChangeHistory) -> None:
        self.change, self.act, self.harm, self.history = change, act, harm, history
        self.entry, self.is_undated = get_entry(change.kind), change.activity.is_undated
        self.made = min(change.ts, harm.at) if self.is_undated else change.ts
        runs = [one for one in harm.shared if change.kind in ON_SHARED_FILES and is_within(change.target, one.folder)]
        is_mounted = any(is_on(change, one.node) and one.since <= self.made <= one.until for one in runs)
        self.is_shared = is_mounted or change.node is None or self.entry.is_shared
        self.is_there = self.is_shared or (not runs and any(is_on(change, node) for node in harm.nodes))

    def judge(self, cuts: Mapping[Change, Cut]) -> Verdict:
        """Return the first refutation, or the ties that do not depend on rivals."""
        if not self.is_there:
            return self._judge_elsewhere()
        cut = cuts.get(self.change) if self.change.kind == "filtered" else None
        if (hit := cut.hit if cut else find_hit(self.change, self.harm, self.act)) is None:
            return Verdict(self.change, "not needed")
        if hit.strength is Strength.CANNOT or self.history.is_spent(self.change, self.harm.at):
            return Verdict(self.change, "content", hit)
        acts_later = not self.entry.is_sudden if self.harm.kind == "run" else hit.change.kind in OF_STOPS
        starts = () if acts_later else self.harm.starts
        tried = replace(self.harm, successes=(*self.harm.successes, *starts))
        if (good := tried.find_last_good(anywhere=self.is_shared)) and good.at > self.made:
            return Verdict(self.change, "worked here", hit, control=good)
        if not good and self.change.kind in ("parameter", "meta") and not self.change.old:
            return Verdict(self.change, "first value", hit)
        ends = self._find_end(hit), cut.end if cut and not self.is_undated else End()
        return self._apply_tests(hit, min(ends, key=attrgetter("at")))

    def _apply_tests(self, hit: Hit, end: End) -> Verdict:
        verdict = Verdict(self.change, hit=hit, end=end, load=self._find_load())
        for test in (self._test_time, self._test_control, self._test_repair, self._test_witnesses):
            if (verdict := test(verdict, hit)).refutation:
                return verdict
        return verdict._replace(repair=judge_repair(self.change, end, self.history, self._find_success))

    def _find_success(self, node: str | None, since: float) -> float:
        """Return when what failed first worked on a node after the harm and a time; a shared change is on all."""
        later = (one for one in self.harm.successes if one.at > self.harm.at and one.at >= since)
        there = self.change._replace(node=node)
        return min((one.at for one in later if self.is_shared or is_on(there, one.node)), default=inf)

    def _find_end(self, hit: Hit) -> End:
        """Return its end; an error that fits shows that it has outlasted the mere attempts at a repair before it."""

        def counts(later: Change) -> bool:
            is_earlier = later.activity.is_undated or later.ts <= self.harm.at
            return not (hit.is_explained and is_earlier and is_attempt(later, self.change))

        return self.history.find_end(self.change, self.made, is_shared=self.is_shared, counts=counts)

    def _judge_elsewhere(self) -> Verdict:
        """A change of data on another node stays a suspect if the error fits: a mount of the host may share them."""
        change, good = self.change, self.harm.find_last_good(anywhere=True)
        is_open = change.kind in ON_SHARED_FILES and not (self.harm.shared or change.target.startswith(LOCAL))
        hit = find_hit(change, self.harm, self.act) if is_open and not self.is_undated else None
        is_new = hit and hit.is_explained and (not good or good.at < self.made)
        if is_new and self.history.find_end(change).at > self.harm.at:
            return Verdict(change, hit=hit, is_witnessed=False)
        return Verdict(change, "other node")

    def _find_load(self) -> Change | None:
        is_read = self.change.kind == "written" and not self.is_undated
        later = self.history.list_between(self.made, self.harm.at) if is_read else ()
        names = {need.name for need in self.harm.needs if need.part == "process"}
        loads = (one for one in reversed(later) if one.kind == "reloaded" and one.node == self.change.node)
        return next((one for one in loads if one.target in names), None)

    def _test_time(self, verdict: Verdict, hit: Hit) -> Verdict:
        """It was in force; it has a tie if the first use after it failed."""
        harm, fits = self.harm, hit.strength is Strength.FITS
        acted = verdict.load.ts if verdict.load else max(self.made, self.change.activity.until or -inf)
        is_sudden = self.entry.is_sudden
        if verdict.end.at <= (harm.alive if is_sudden and harm.alive and not self.is_undated else harm.at):
            return verdict._replace(refutation="undone")
        followed = self._is_followed_by_failure(hit, acted)
        is_overdue = harm.alive is not None and not followed and (is_sudden or hit.strength < Strength.BREAKS)
        if is_overdue or (hit.strength is Strength.TOUCHES and acted < harm.at - DAY_S):
            return verdict._replace(refutation="too early")
        if self._was_not_loaded(verdict, hit):
            return verdict._replace(refutation="not loaded")
        return verdict._replace(ties=Ties(fits=fits, named=bool(hit.word), followed=followed))

    def _is_followed_by_failure(self, hit: Hit, acted: float) -> bool:
        """Return whether the first use after the change, which took effect at `acted`, is the use that failed."""
        harm = self.harm
        if harm.alive is None:
            has_worked = bool(harm.find_last_good(anywhere=self.is_shared or hit.strength >= Strength.BREAKS))
            stopped_it = hit.change.kind in OF_STOPS and any(one.at < self.made for one in harm.starts)
            return has_worked or stopped_it
        may_be_delayed = (
            not self.entry.is_sudden or self.entry.delay_s is not None or (harm.kind, hit.need.part) == ("run", "pid")
        )
        delay_s = (self.entry.delay_s or COMMAND_EFFECT_S) if may_be_delayed else 0.0
        return acted >= harm.alive - delay_s

    def _was_not_loaded(self, verdict: Verdict, hit: Hit) -> bool:
        """Return whether the change wrote a file that the running service is not known to have read."""
        if self.change.kind != "written":
            return False
        may_be_read = verdict.load or hit.strength is Strength.FITS or hit.need.part in EXECUTED
        if self.harm.alive is not None and not may_be_read:
            return True
        return bool(self.harm.alive and hit.change.kind == "unit-written" and self.is_undated)

    def _test_control(self, verdict: Verdict, hit: Hit) -> Verdict:
        """It is not the state that worked before, nor one that works on a peer; it has a tie if only peers lack it."""
        change, good = self.change, self.harm.find_last_good(anywhere=self.is_shared)
        earlier = self.history.list_between(good.at if good else -inf, self.made) if not self.is_undated else ()
        first = next(
            (one for one in (*earlier, *self.history.undated) if one.node == change.node and undoes(change, one)), None
        )
        is_sure = (
            first
            and not self.is_undated
            and not (verdict.ties.fits and (first.kind != change.kind or first.activity.is_undated))
        )
        if first and is_sure and restores(change, first):
            return verdict._replace(refutation="restored")
        if first and first.value and change.value and (first.value.old or change.kind != "operation"):
            value = change.value._replace(old=first.value.old, is_added=first.value.is_added)
            return verdict._replace(change=change._replace(value=value))
        if self.harm.kind not in ("start", "stop") or self.is_undated:
            return verdict
        others = (one for one in self.harm.successes if one.node not in self.harm.nodes)
        peer = min((one for one in others if self.made < one.at < verdict.end.at), default=None)
        if peer and not (self.is_shared or self._was_in_force(peer)):
            return verdict._replace(ties=verdict.ties._replace(peer=True), control=peer)
        is_cleared = peer and hit.strength < Strength.FITS
        return verdict._replace(refutation="worked on peer", control=peer) if is_cleared else verdict

    def _was_in_force(self, peer: Success) -> bool:
        there = (one for one in self.history.list_between(self.made - DAY_S, peer.at) if is_on(one, peer.node))
        return any(one.is_like(self.change) and self.history.find_end(one).at > peer.at for one in there)

    def _test_repair(self, verdict: Verdict, hit: Hit) -> Verdict:
        """The harm did not end under it; an exact error, or a shell that was open, points to a repair without a log."""
        harm, end = self.harm, verdict.end
        if harm.ended == inf:
            return verdict
        if end.at <= harm.ended:
            is_prompt = harm.kind != "link" or harm.ended - end.at <= COMMAND_EFFECT_S  # else a boot may have done it
            return verdict._replace(ties=verdict.ties._replace(repaired=end.by is not None and is_prompt))
        is_explained = hit.strength is Strength.FITS or self.history.has_session(self.change.node, harm.at, harm.ended)
        is_renewed = harm.kind == "run" and hit.need.part in ("runtime", "package")  # by the start that followed
        if self.entry.may_repair and hit.strength < Strength.FITS:
            if is_explained:
                return verdict._replace(is_witnessed=False)
        elif is_explained or is_renewed or self.entry.is_sudden or self.change.kind == "ran":
            return verdict._replace(is_witnessed=hit.strength >= Strength.BREAKS or harm.kind == "link")
        return verdict._replace(refutation="not repaired", control=Success(harm.ended, harm.nodes[0]))

    def _test_witnesses(self, verdict: Verdict, hit: Hit) -> Verdict:
        """A command without a time, and what a tool was only asked, need a second witness of their effect."""
        change, harm, ties = self.change, self.harm, verdict.ties
        if self.is_undated:
            return self._test_undated(verdict, hit)
        if change.activity.kind == "file":  # its time alone may be that of its installation
            good = harm.find_last_good(anywhere=True)
            is_new = good is not None and (good.at < self.made or bool(harm.find_last_good()))
            is_witnessed = ties.fits and verdict.is_witnessed
            return verdict._replace(refutation=None if is_new else "too early", is_witnessed=is_witnessed)
        if change.activity.tool in LOGS_REQUESTS and not (ties.repaired or self.entry.is_sudden):
            accounts = {need.name for need in harm.needs if need.part == "account"}
            is_of_access = hit.change.kind in ("mode", "owner") and harm.reason != "owner or mode"
            is_closed = ties.followed and hit.is_explained and change.kind == "mode" and is_owners_only(change)
            is_closed &= change.target.startswith("/etc/")  # which mostly belongs to root, unlike data
            is_shown = ties.fits and (not is_of_access or is_closed or bool(denies_access(self.act, accounts)))
            return verdict._replace(is_witnessed=is_shown or (verdict.is_witnessed and change.call.program == "tee"))
        return (
            verdict._replace(is_witnessed=ties.followed and harm.alive is not None)
            if change.kind == "swept"
            else verdict
        )

    def _test_undated(self, verdict: Verdict, hit: Hit) -> Verdict:
        """A shell was open, and it names what failed, was taken back, or is a last one and gives this failure."""
        change, harm, ties = self.change, self.harm, verdict.ties
        good, is_sudden = harm.find_last_good(anywhere=self.is_shared), self.entry.is_sudden
        was_open = self.history.has_session(change.node, harm.alive or (good.at if good else -inf), harm.at)
        is_recent = was_open and self.history.is_among_last(change)
        is_identified = hit.need.part in ("pid", "address") and not hit.need.source and harm.kind == "run"
        is_identified |= hit.is_explained and (is_sudden or (is_recent and ties.followed))
        is_identified |= is_recent and ties.fits and harm.kind == "boot"
        is_witnessed = ties.named or (was_open and (is_identified or self._was_taken_back()))
        is_possible = is_witnessed or (ties.fits and (was_open or not is_sudden))
        is_possible |= is_recent and hit.strength is Strength.BREAKS and harm.is_confirmed
        ties = ties._replace(followed=ties.followed and was_open)
        return verdict._replace(refutation=None if is_possible else "undated", ties=ties, is_witnessed=is_witnessed)

    def _was_taken_back(self) -> bool:
        """Return whether a dated command undid just this change after the harm."""
        harm, change = self.harm, self.change
        until = max(harm.at + UNDO_COMMAND_S, harm.ended if harm.ended < inf else -inf)
        undos = (one for one in self.history.list_between(harm.at, until) if one.node == change.node)
        return any(undoes(one, change) and (one.kind != "written" or restores(one, change)) for one in undos)


def _get_strength(verdict: Verdict) -> Strength:
    return verdict.hit.strength if verdict.hit else Strength.CANNOT


def _rank(verdict: Verdict) -> tuple[int, ...]:
    ties, is_dated = verdict.ties, not verdict.change.activity.is_undated
    is_proven = ties.fits and verdict.is_witnessed
    return (
        is_proven,
        ties.named,
        is_dated or verdict.is_witnessed,
        ties.fits,
        ties.repaired,
        _get_strength(verdict),
        is_dated,
    )


def _is_same_act(one: Verdict, other: Verdict) -> bool:
    """Return whether two changes are one suspect: of one thing, of one command, or steps of one script."""
    first, second = one.change, other.change
    if first.value and second.value:
        return (first.target, first.detail) == (second.target, second.detail)
    is_together = first.node == second.node and abs(first.ts - second.ts) <= DIRECT_COMMAND_S
    is_alike = first.kind == second.kind or (one.ties.fits and other.ties.fits)
    is_script = is_together and is_alike and not first.activity.is_undated
    return first.target == second.target != ANY or first.activity.subject == second.activity.subject or is_script


def _is_proven(verdict: Verdict, harm: Harm, shows_block: Callable[[Hit], bool]) -> bool:
    """Return whether a change is known to give this failure, is named by its error, or cut the failed connection.

    That the failure followed the change, or ended after it was undone, only makes the change a candidate.
    """
    if not verdict.is_witnessed:
        return False
    if verdict.ties.fits:  # a change that the error names also fits
        return True
    if verdict.hit and Edit("load") in verdict.change.edits and not shows_block(verdict.hit):
        return False  # rules that nobody has seen share only their time with the failure
    blocks_traffic = harm.kind == "link" and _get_strength(verdict) is Strength.BREAKS
    # If only one end logged the loss, the other end may have crashed instead.
    is_loss_of_link = harm.is_confirmed or verdict.ties.repaired
    return blocks_traffic and is_loss_of_link and verdict.ties.followed and not harm.has_gap


def _compare_rivals(survivors: Sequence[Verdict], harm: Harm, shows_block: Callable[[Hit], bool]) -> Iterator[Verdict]:
    """Yield the survivors with their roles: the best is the cause if it is proven and has no equal."""
    if not survivors:
        return
    best = survivors[0]
    equals = [one for one in survivors if _rank(one) == _rank(best)]
    others = [one for one in survivors if not _is_same_act(best, one)]
    is_cause = _is_proven(best, harm, shows_block) and not any(one in others for one in equals)
    is_cause &= not harm.is_on_each or all(any(is_on(one.change, node) for one in equals) for node in harm.nodes)
    kept: list[Verdict] = []
    for one in survivors:
        is_part = one in equals and not one.change.activity.is_undated  # an earlier line of a history may be years old
        if is_cause and (is_part or one.change.activity == best.change.activity):
            yield one._replace(role="cause", ties=one.ties._replace(only=not (others or harm.has_gap)))
        elif is_cause and one in others:
            yield one._replace(refutation="rival")
        elif not (is_cause or len(kept) == MAX_SUSPECTS or any(_is_same_act(one, other) for other in kept)):
            kept.append(one)
            yield one._replace(role="candidate")


# ---------------------------------------------------------------------- differences, traps and lines


class Condition(NamedTuple):
    """Something that held on some `nodes`, or on all, and that no logged act made so: a difference, a trap, a line.

    Its reader knows its `strength` for the harm, and whether an error or a finding names it.  It has held `since` a
    time, if that is known.
    """

    strength: Strength
    nodes: Collection[str | None] = ()
    since: float | None = None
    until: float = inf
    is_named: bool = False


def judge_condition(condition: Condition, harm: Harm) -> Ruling:
    """Return the ruling on a condition: a cause if it fits, and its name, its time or a peer ties it to the harm."""
    since, fits = condition.since, condition.strength is Strength.FITS
    under = [one for one in harm.successes if not condition.nodes or one.node in condition.nodes]
    is_late = (since or -inf) > harm.at + ROUNDING_S or condition.until <= harm.at
    is_cleared = since is not None and any(since < one.at < harm.at for one in under)
    is_outlived = not fits and since is None and harm.ended < condition.until
    if is_late or is_cleared or is_outlived:
        return Ruling(None)
    peer = next((one for one in harm.successes if one not in under), None)
    is_near = since is not None and since >= (harm.alive or harm.at - DIRECT_COMMAND_S)
    is_first_use = since is not None and harm.kind == "start" and any(one.at < since for one in under)
    ties = Ties(fits=fits, named=condition.is_named, followed=is_near or is_first_use, peer=peer is not None)
    if not (fits and sum(ties) > 1):
        return Ruling("candidate")
    grounds = [Ground("condition named" if ties.named else "condition fits")]
    grounds += [Ground("followed" if is_near else "first use", harm.name, at=harm.at)] if ties.followed else ()
    grounds += [Ground("worked without", harm.name, peer.node)] if peer else ()
    return Ruling("cause", (*grounds,))
