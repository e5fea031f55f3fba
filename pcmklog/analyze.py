"""What can be asked of a bundle: a report, a timeline, lines, answers in SQL, or all about a name.

A bundle goes through the pipeline (`pipeline.py`) first, whose names can be had from here too.  A kept database whose
findings are those of today's rules is asked as it stands: to load the pipeline would take longer than most answers.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any, Unpack

from pcmklog.model import PcmklogError

if TYPE_CHECKING:
    from pcmklog.export import Case
    from pcmklog.pipeline import (
        Examined,
        Options,
        Report,
    )
    from pcmklog.privacy.shown import Shown
    from pcmklog.privacy.standins import StandIns
    from pcmklog.query import Answers
    from pcmklog.query.kept import Known
    from pcmklog.query.transitions import Plan
    from pcmklog.query.whois import Profile
    from pcmklog.store import Store
    from pcmklog.timeline import Timeline, Wanted
    from pcmklog.timeline.rawlines import RawLine

__all__ = [
    "Examined", "Options", "Report", "analyze", "answers", "case", "clusters_of", "compare", "derive", "examine",
    "find", "lines", "load", "load_messages", "load_rules", "picture", "reopen", "scheduler_input", "shown", "timeline",
    "told", "transitions", "unseen", "whois",
]  # fmt: skip


def __getattr__(name: str) -> Any:
    """What the pipeline has, which is loaded when it is first needed."""
    if name not in __all__:
        raise AttributeError(name)
    from pcmklog import pipeline

    return getattr(pipeline, name)


def analyze(paths: Sequence[Path], **options: Unpack[Options]) -> Report:
    """The report on a bundle, in the shape of the JSON report.  Raises PcmklogError for what cannot be analysed."""
    done = examine(paths, **options)
    secrets, redact, page = options.get("secrets", False), options.get("redact"), options.get("page", True)
    return told(done, secrets=secrets, redact=redact, page=page)


def timeline(paths: Sequence[Path], wanted: Wanted, **options: Unpack[Options]) -> Timeline:
    """What happened on each node, side by side.  Raises PcmklogError as `analyze` does, and for a wrong wish."""
    from pcmklog import timeline as timelines

    done = _reopened(paths, options)
    found = timelines.timeline(done.store, done.bundle.name, done.findings, wanted)
    clean = shown(done, secrets=options.get("secrets", False), redact=options.get("redact"))
    return clean(found) if clean else found


def compare(paths: Sequence[Path], names: tuple[str, str] | None = None, **options: Unpack[Options]) -> Report:
    """What differs between two bundles, or between two starts or stops of one bundle, which `names` has.

    Raises PcmklogError as `analyze` does, and for another number of bundles.
    """
    if len(paths) != (1 if names else 2):
        raise PcmklogError(
            "Name two bundles, or one bundle with --sequence and --with to compare two of its startups or shutdowns."
        )
    from pcmklog import compare as compares
    from pcmklog import pipeline

    sides, cleaners = [], []
    for path in paths:
        done = examine([path], **options)
        clean = shown(done, secrets=options.get("secrets", False), redact=options.get("redact"))
        sides.append(compares.side(pipeline.report(done, clean), done.store))
        cleaners += [clean] if clean else []
    found: Report = compares.sequences(sides[0].report, *names) if names else compares.compare(*sides)
    for clean in cleaners:  # values of the configuration come as they are, else secrets that differ would look alike
        found = clean(found)
    return found


def picture(paths: Sequence[Path], wanted: Wanted, fmt: str, **options: Unpack[Options]) -> bytes:
    """The timeline as a picture, svg or png, of some nodes and a stretch of time; raises what `timeline` does."""
    if wanted.daemons or wanted.min_severity or wanted.where:
        raise PcmklogError("--daemon, --min-severity and --where cannot be used with a picture (svg or png).")
    from pcmklog import timeline as timelines
    from pcmklog.report import drawn, svg

    done = examine(paths, **options)
    nodes, since, until = timelines.stretch(done.store, done.findings, wanted)
    report = told(done, secrets=options.get("secrets", False), redact=options.get("redact"))
    span = (round(since * 1000), round(until * 1000)) if wanted.since or wanted.until or wanted.around else None
    return drawn(svg.paper(report, nodes if wanted.nodes else (), span), fmt)


def lines(paths: Sequence[Path], wanted: Wanted, **options: Unpack[Options]) -> Iterator[RawLine]:
    """All lines of a stretch of time on one clock, known or not; raises what `timeline` does."""
    from pcmklog.timeline import rawlines

    done = _reopened(paths, options, worded=False)
    found = rawlines.chosen(done.store, done.findings, wanted)
    clean = shown(done, secrets=options.get("secrets", False), redact=options.get("redact"))
    return rawlines.cleaned(found, clean.texts) if clean else found


def answers(paths: Sequence[Path], **options: Unpack[Options]) -> Answers:
    """The bundle for questions in SQL; raises what `analyze` does."""
    from pcmklog.query import Answers
    from pcmklog.query.kept import reopened

    done = reopened(paths, options, worded=False)
    if done is None:
        return case(paths, **options).answers
    clean = shown(done, secrets=options.get("secrets", False), redact=options.get("redact"))
    worded = partial(_judged, paths, options) if options.get("display_tz") else None
    return Answers(done.store, clean.texts if clean else None, worded)


def _judged(paths: Sequence[Path], options: Options) -> Store:
    """The tables of a bundle with its findings, whose texts name times in the zone of display."""
    from pcmklog.findings import tables

    done = examine(paths, **options)
    tables.note(done.store, done.findings, done.incidents, [part.name for part in done.parts])
    return done.store


def case(paths: Sequence[Path], **options: Unpack[Options]) -> Case:
    """The bundle for questions and exports; raises what `analyze` does."""
    from pcmklog import pipeline
    from pcmklog.export import Case
    from pcmklog.findings import tables
    from pcmklog.query import Answers

    done = examine(paths, **options)
    tables.note(done.store, done.findings, done.incidents, [part.name for part in done.parts])
    clean = shown(done, secrets=options.get("secrets", False), redact=options.get("redact"))
    return Case(Answers(done.store, clean.texts if clean else None), partial(pipeline.report, done, clean))


def whois(paths: Sequence[Path], name: str, **options: Unpack[Options]) -> list[Profile]:
    """What the bundle says of the things with this name; raises what `analyze` does, and where nothing has it."""
    from pcmklog.query.whois import whois as known

    done = _reopened(paths, options)
    found = known(done.store, done.findings, name)
    clean = shown(done, secrets=options.get("secrets", False), redact=options.get("redact"))
    return clean(found) if clean else found


def transitions(paths: Sequence[Path], wanted: str, **options: Unpack[Options]) -> list[Plan]:
    """What the scheduler planned: all, or those that `wanted` names; raises what `analyze` does, and for none."""
    from pcmklog.query.differences import asked

    done = _reopened(paths, options, worded=False)
    found = asked(done.store, done.findings, wanted)
    clean = shown(done, secrets=options.get("secrets", False), redact=options.get("redact"))
    return clean(found) if clean else found


def scheduler_input(paths: Sequence[Path], wanted: str, **options: Unpack[Options]) -> str:
    """The XML that the scheduler made a transition from, for `crm_simulate`; raises what `transitions` does."""
    from pcmklog.query.differences import asked
    from pcmklog.query.scores import content

    done = _reopened(paths, options, worded=False)
    found = asked(done.store, done.findings, wanted or "last")
    clean = shown(done, secrets=options.get("secrets", False), redact=options.get("redact"))
    plan = next((plan for plan in reversed(found) if plan.input), found[-1])
    text = content(done.store, plan.source)
    if not text:
        why = plan.note or f"The bundle has no scheduler input of transition {plan.name}."
        raise PcmklogError(clean.text(why) if clean else why)
    return clean.text(text) if clean else text


def examine(paths: Sequence[Path], **options: Unpack[Options]) -> Examined:
    """Everything that is known of a bundle, before it is put into a report."""
    from pcmklog import pipeline

    return pipeline.examine(paths, **options)


def _reopened(paths: Sequence[Path], options: Options, *, worded: bool = True) -> Examined | Known:
    """What can be asked at once if it was kept, and else after an analysis."""
    from pcmklog.query.kept import reopened

    return reopened(paths, options, worded=worded) or examine(paths, **options)


def told(done: Examined, *, secrets: bool = False, redact: StandIns | None = None, page: bool = True) -> Report:
    """The report on what was examined; passwords are shown where `secrets` is wanted only, names but for `redact`."""
    from pcmklog import pipeline

    return pipeline.report(done, shown(done, secrets=secrets, redact=redact), page=page)


def shown(done: Examined | Known, *, secrets: bool, redact: StandIns | None) -> Shown | None:
    """What cleans everything that is shown of a bundle, if that is wanted."""
    from pcmklog.privacy.shown import Shown

    if redact is not None:
        from pcmklog.privacy.redaction import Redaction

        return Shown(done.store, Redaction(done.store, redact, done.bundle.name))
    return None if secrets else Shown(done.store)
