"""Findings that repeat: the same code on the same node (or `anywhere`), one after the other, are told once."""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from pcmklog.report.data.finding_order import CausalChain, LinkedFinding
from pcmklog.report.facts import Row


class RepeatedFinding(NamedTuple):
    """A finding and the findings that only repeat it."""

    entry: LinkedFinding
    repeats: tuple[LinkedFinding, ...]


class FoldedChain(NamedTuple):
    """A causal chain with its repeats folded; repeated chains of one finding each are merged into one."""

    rank: int
    folds: tuple[RepeatedFinding, ...]


def fold_repeats(stories: Iterable[CausalChain], *, anywhere: bool = False) -> list[FoldedChain]:
    """Fold the repeated findings of causal chains, in order; `anywhere` also folds across nodes."""
    found: list[FoldedChain] = []
    for story in stories:
        folds = tuple(_folds(story.entries, anywhere=anywhere))
        last = found[-1] if found else None
        if (
            last
            and not last.rank
            and not story.rank
            and len(folds) == len(last.folds) == 1
            and _alike(last, folds[0], anywhere=anywhere)
        ):
            both = (*last.folds[0].repeats, folds[0].entry, *folds[0].repeats)
            found[-1] = FoldedChain(0, (RepeatedFinding(last.folds[0].entry, both),))
        else:
            found.append(FoldedChain(story.rank, folds))
    return found


def _folds(entries: Iterable[LinkedFinding], *, anywhere: bool) -> Iterator[RepeatedFinding]:
    """A finding that led to nothing is a repetition of an earlier one with the same cause."""
    firsts: dict[tuple[object, ...], int] = {}
    folds: list[RepeatedFinding] = []
    for entry in entries:
        kind = (*_kind(entry.finding, anywhere=anywhere), entry.depth, _cause(entry, anywhere=anywhere))
        place = firsts.get(kind)
        if place is not None and not entry.effects and not folds[place].entry.effects:
            folds[place] = folds[place]._replace(repeats=(*folds[place].repeats, entry))
        else:
            firsts[kind] = len(folds)
            folds.append(RepeatedFinding(entry, ()))
    yield from folds


def _alike(chapter: FoldedChain, fold: RepeatedFinding, *, anywhere: bool) -> bool:
    first = chapter.folds[0].entry
    return (
        _kind(first.finding, anywhere=anywhere) == _kind(fold.entry.finding, anywhere=anywhere)
        and not first.effects
        and not fold.entry.effects
    )


def _cause(entry: LinkedFinding, *, anywhere: bool) -> str:
    """Give what the first cause is, or only of which kind."""
    return str(entry.causes[0].get("code" if anywhere else "id")) if entry.causes else ""


def _kind(finding: Row, *, anywhere: bool) -> tuple[str, str]:
    return str(finding.get("code")), "" if anywhere else str(finding.get("node") or finding.get("nodes"))
