"""The pipeline, from the bundle to the report; can be read as the table of contents.

bundle -> sources -> lines -> events -> DuckDB -> clock -> sequences -> rules -> causes -> report
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from itertools import count
from pathlib import Path
from shlex import join
from time import time
from typing import TYPE_CHECKING, Any, NamedTuple, TypedDict, Unpack

from pcmklog import clock, dating, sequences, state
from pcmklog.bundle import open_bundle
from pcmklog.clock import display
from pcmklog.database import saved
from pcmklog.database.saved import Use
from pcmklog.findings import baseline, causes, tables
from pcmklog.findings.clusters import Cluster, all_findings, numbered, together
from pcmklog.findings.engine import RULE, detect_findings
from pcmklog.findings.incidents import Incident, known_incidents, renumbered
from pcmklog.findings.kept import kept
from pcmklog.findings.window import Window, narrowed
from pcmklog.identity import clusters, facts, names, nodes, parts, releases
from pcmklog.model import Bundle, Finding, Given, PcmklogError
from pcmklog.privacy.known import mark
from pcmklog.privacy.shown import Shown
from pcmklog.privacy.standins import StandIns
from pcmklog.reading import snapshots
from pcmklog.reading.catalog import Catalog
from pcmklog.reading.ingest import Progress, read
from pcmklog.reading.proofread import proofread
from pcmklog.report.content import assemble
from pcmklog.rule import Rule, chosen, rules
from pcmklog.store import Store
from pcmklog.words import shown_in

if TYPE_CHECKING:
    from pcmklog.timeline import Wanted

Report = dict[str, Any]
NOTHING = Given()
DERIVED = 10  # steps between reading and rules
Step = Callable[[], None]


def unseen() -> None:
    """Stands for a step that nobody wants to know of."""


class Examined(NamedTuple):
    """An analysed bundle: its store, what it was read from, the rules that were applied, and what they found.

    `parts` are its clusters where it has several.
    """

    store: Store
    bundle: Bundle
    checks: list[Rule]
    findings: list[Finding]
    parts: tuple[Cluster, ...] = ()
    incidents: Sequence[Incident] = ()
    window: Window | None = None
    accepted: Sequence[tuple[Finding, baseline.Accepted]] = ()


class Options(TypedDict, total=False):
    """What may be said beside the bundle.

    `rules` and `messages` are folders of further rules and message files (a folder of rules may hold both), `select`
    and `ignore` are codes or families of rules, `database` keeps the DuckDB file, `given` is what the user says of the
    clocks, `progress` is called with the bytes read and the bytes in all, `jobs` is with how many processes large logs
    are read (0: what the machine has), `secrets` leaves passwords readable, `redact` has stand-ins for names,
    `display_tz` is the zone in which times are shown and typed: `Europe/Berlin`, `+08:00`, `utc`, or `node` for that
    of the nodes, `window` is the time range of the report, `baseline` a file of accepted findings, `steps` is called
    with the steps that are done once the logs are read, and their number, `say` with a sentence on what takes long,
    `page=False` leaves out what only a page shows.
    """

    rules: Sequence[Path]
    messages: Sequence[Path]
    select: Sequence[str]
    ignore: Sequence[str]
    database: Path | None
    progress: Progress | None
    redact: StandIns | None
    given: Given
    jobs: int
    secrets: bool
    display_tz: str | None
    window: Wanted | None
    baseline: Path | None
    steps: Progress | None
    say: Callable[[str], None] | None
    page: bool


def examine(paths: Sequence[Path], **options: Unpack[Options]) -> Examined:
    """Everything that is known of a bundle, before it is put into a report."""
    paths = [*map(Path, paths)]  # scripts give strings too
    if database := options.get("database"):
        saved.check_target(Path(database), paths)
    return _examine(paths, options)


def _upgrade_hint(path: Path, database: saved.Kept) -> str:
    """Say how to upgrade a database of another release."""
    command = join(["pcmklog", "analyze", str(path), "--database", str(path)])
    own = ", with the --rules and --messages that it was saved with" if database.is_customised else ""
    return f"{path} was saved by another release and is analysed again each time; to upgrade it, run `{command}`{own}."


def _note(done: Examined) -> None:
    """Fills the tables that only a kept database needs."""
    tables.note(done.store, done.findings, done.incidents, [part.name for part in done.parts])
    mark(done.store)


def _examine(paths: Sequence[Path], options: Options) -> Examined:
    folders, given = options.get("rules", ()), options.get("given", NOTHING)
    checks = chosen(load_rules(folders), options.get("select", ()), options.get("ignore", ()))
    own = [*options.get("messages", ()), *(folder for folder in folders if any(folder.glob("*.toml")))]
    display_tz = options.get("display_tz")
    if display_tz != display.NODE:
        display.zone(display_tz)  # a wrong name is told before the work is done
    known = baseline.load(accepted) if (accepted := options.get("baseline")) else []
    store = Store()
    step = _counted(options.get("steps"), DERIVED + len(checks))
    say = options.get("say") or (lambda _: None)
    old = reopen(paths, store, own, given)
    if old and old.is_outdated and not options.get("database"):
        say(_upgrade_hint(paths[0], old))
    bundle = _load(paths, store, old, options | {"messages": own}, step)
    store.zone = display.chosen(store, display_tz)
    with shown_in(store.zone):
        state.reword(store)
        ordinary = store.zone.is_utc and not (folders or options.get("select") or options.get("ignore"))
        findings = kept(store) if ordinary and old else None
        if findings is None:  # notes on rules that failed when it was kept go
            store.execute("-- needs note\ndelete from note where starts_with(path, ?)", RULE)
        if several := clusters_of(store, checks, own, given):
            several, incidents = together(several)
            done = Examined(store, bundle, checks, all_findings(several), several, incidents)
        else:
            findings = causes.link(causes.number(find(store, checks, step))) if findings is None else findings
            findings, incidents = renumbered(findings, known_incidents(store, findings))
            done = Examined(store, bundle, checks, findings, (), incidents)
        if database := options.get("database"):
            _note(done)
            source = paths[0] if old else None
            for remark in saved.keep(store, bundle, Path(database), own, judged=ordinary, source=source):
                say(remark)
        if known:
            done = _without(done, known)
        wanted = options.get("window")
        return _narrowed(done, wanted) if wanted else done


def _without(done: Examined, known: Sequence[baseline.Accepted]) -> Examined:
    """What is new beside the findings that are accepted; numbers stay those of the whole analysis."""
    findings, incidents, accepted = baseline.apart(done.findings, done.incidents, known, time())
    return _with_findings(done, findings)._replace(incidents=incidents, accepted=accepted)


def _with_findings(done: Examined, findings: list[Finding]) -> Examined:
    """The same with some of its findings only."""
    known = {finding.id for finding in findings}
    parts = (replace(one, findings=tuple(f for f in one.findings if f.id in known)) for one in done.parts)
    return done._replace(findings=findings, parts=tuple(parts))


def _counted(steps: Progress | None, total: int) -> Step:
    """What is called after each step; a bundle of several clusters takes some of them more than once."""
    if steps is None:
        return unseen
    done = count(1)
    return lambda: steps(min(next(done), total), total)


def _narrowed(done: Examined, wanted: Wanted) -> Examined:
    """What was found in a time range, and what led to it; numbers stay those of the whole analysis."""
    from pcmklog.timeline import time_range  # noqa: PLC0415 - reports on a time range only need it

    since, until = time_range(done.store, done.findings, wanted)
    findings, incidents, window = narrowed(done.findings, done.incidents, since, until)
    return _with_findings(done, findings)._replace(incidents=incidents, window=window)


def _given_for(members: Sequence[str], given: Given) -> Given:
    """What the user says of the clocks of some nodes, and of all."""
    zones = {node: zone for node, zone in given.zones.items() if not node or node in members}
    return Given(given.year, zones, {node: ahead for node, ahead in given.offsets.items() if node in members})


def clusters_of(
    store: Store, checks: Sequence[Rule], messages: Sequence[Path] = (), given: Given = NOTHING
) -> tuple[Cluster, ...]:
    """The clusters of a bundle that has several, each derived and examined alone."""
    known = parts.clusters(store)
    catalog = load_messages(messages) if known else None
    found: list[Cluster] = []
    for number, (name, members) in enumerate(known.items()):
        assert catalog is not None
        own = parts.part(store, number, name)
        derive(own, catalog, _given_for(members, given))
        found.append(Cluster(name, tuple(members), own, tuple(find(own, checks))))
    return tuple(numbered(found))


def report(done: Examined, clean: Shown | None, *, page: bool = False) -> Report:
    """The report on what was examined, as `clean` shows it."""
    with shown_in(done.store.zone):
        told: Report = assemble.report(
            done.store, done.bundle, done.checks, done.findings, done.parts, done.incidents,
            window=done.window, accepted=[finding for finding, _ in done.accepted], page=page,
        )  # fmt: skip
    told["accepted"] = [
        {"id": finding.id, "code": finding.code, "node": finding.node, "title": finding.title, "reason": entry.reason}
        for finding, entry in done.accepted
    ]
    return clean.report(told) if clean else told


def load(  # noqa: PLR0913 - as `Options` has them
    paths: Sequence[Path],
    store: Store,
    progress: Progress | None = None,
    messages: Sequence[Path] = (),
    given: Given = NOTHING,
    jobs: int = 0,
    *,
    step: Step = unseen,
) -> Bundle:
    """Reads the bundle into the store and derives everything that rules ask for; less is done for a kept database."""
    options = Options(progress=progress, messages=messages, given=given, jobs=jobs)
    return _load(paths, store, reopen(paths, store, messages, given), options, step)


def _load(paths: Sequence[Path], store: Store, old: saved.Kept | None, options: Options, step: Step) -> Bundle:
    bundle = old.bundle if old else open_bundle(paths)
    given, messages = old.given if old else options.get("given", NOTHING), options.get("messages", ())
    use = old.use if old else Use.TEXT
    if use is Use.ALL and not messages:
        return bundle
    catalog = load_messages(messages)  # those of the user are proofread at any rate
    if use is Use.TEXT:
        read(bundle, store, catalog, options.get("progress"), options.get("jobs", 0))
    if use is Use.TEXT and old:
        saved.amend(store)
    if use is not Use.ALL:
        derive(store, catalog, given, step)
    return bundle


def reopen(
    paths: Sequence[Path], store: Store, messages: Sequence[Path] = (), given: Given = NOTHING
) -> saved.Kept | None:
    """The kept database that was named in place of a bundle, if it was one."""
    databases = [path for path in paths if saved.is_kept(path)]
    if not databases:
        return None
    if missing := next((path for path in paths if not path.exists()), None):
        raise PcmklogError(f"{missing} does not exist.")
    if len(paths) > 1:
        raise PcmklogError(f"The database {databases[0]} holds a whole bundle: no further files can be added to it.")
    return saved.attach(store, databases[0], messages, given)


def derive(store: Store, catalog: Catalog, given: Given = NOTHING, step: Step = unseen) -> None:
    """Raw events -> nodes -> years -> facts -> one clock -> releases -> sequences -> states and operations."""
    store.tune_for_queries()
    saved.note(store, given)
    stages: tuple[Callable[[], object], ...] = (
        lambda: snapshots.read(store),
        lambda: nodes.attribute(store),
        lambda: clusters.tell_apart(store),
        lambda: dating.date(store, given),
        lambda: facts.join(store),
        lambda: names.settle(store),
        lambda: clock.align(store, given.offsets),
        lambda: releases.settle(store, catalog),
        lambda: sequences.fold(store),
        lambda: state.derive(store),
    )
    with shown_in(store.zone):
        for stage in stages:
            stage()
            step()


def load_messages(folders: Sequence[Path] = ()) -> Catalog:
    """The catalogue of the package and of the user's folders, whose entries are proofread."""
    catalog = Catalog.load(folders)
    if folders:
        proofread(catalog)
    return catalog


def load_rules(folders: Sequence[Path] = ()) -> list[Rule]:
    """The rules of the package and of the user's folders."""
    return rules(folders)


def find(store: Store, checks: Sequence[Rule], step: Step = unseen) -> list[Finding]:
    """What the rules find.  A rule that fails costs its own findings and a note in the report, not the report."""
    with shown_in(store.zone):
        return detect_findings(store, checks, step)
