"""The Python interface: one function for each command, such as `analyze`, `timeline` and `whois`.

Each runs the pipeline (`pipeline.py`), whose stages can be imported from here too.  The pipeline is imported only when
needed: a current database answers most questions in less time than that import takes.  All functions raise
PcmklogError, with one sentence, for a bundle that cannot be analysed and for a wrong option.
"""

# The annotations name classes that are not imported at run time.  Without this, `inspect.signature` would evaluate
# them and raise NameError in the programs of users.
from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from contextlib import closing
from functools import partial
from typing import TYPE_CHECKING, Any, Unpack, cast

from pcmklog.common.input_paths import Paths, list_paths
from pcmklog.model import READ_ERROR, PcmklogError
from pcmklog.query.incident_names import has_clock_time, means_incident, mentions_incident, names_incident
from pcmklog.query.options import Options, warn_of_unknown_options
from pcmklog.report.data.types import Report

if TYPE_CHECKING:
    from pcmklog.ingest.time.raw_lines import RawLine
    from pcmklog.privacy.standins import StandIns
    from pcmklog.query.chronicle.select import Chronicle
    from pcmklog.query.evidence.kept import EvidenceAnswer
    from pcmklog.query.evidence.types import EvidenceLists
    from pcmklog.query.examined import Examined
    from pcmklog.query.export import ExportSource
    from pcmklog.query.quick_open import SavedAnalysis
    from pcmklog.query.show.types import Shown
    from pcmklog.query.sql import BundleSession
    from pcmklog.query.timeline import Timeline
    from pcmklog.query.timeline.counts import LineCounts
    from pcmklog.query.transitions.select import Plan
    from pcmklog.query.whois import Profile
    from pcmklog.report.privacy.redactor import Redactor
    from pcmklog.store import Store
    from pcmklog.timeline import Wanted

__all__ = [
    "Examined",
    "Options",
    "Report",
    "analyze",
    "answers",
    "build_report",
    "case",
    "check",
    "compare",
    "derive",
    "draft_notes",
    "evidence",
    "examine",
    "examine_clusters",
    "find",
    "lines",
    "load",
    "load_messages",
    "load_rules",
    "make_redactor",
    "no_progress",
    "picture",
    "reopen",
    "scheduler_input",
    "sequences",
    "show",
    "timeline",
    "timeline_entries",
    "transitions",
    "whois",
    "why",
]  # fmt: skip

SUMMARY_WIDTH = 120


def __getattr__(name: str) -> Any:
    """Import the stages of the pipeline on first use."""
    if name not in __all__:
        raise AttributeError(name)
    from pcmklog import pipeline

    return getattr(pipeline, name)


def analyze(paths: Paths, **options: Unpack[Options]) -> Report:
    """Analyse a bundle and return the report, as the JSON report has it."""
    done = _run_pipeline(paths, **options)
    with closing(done.store):  # else a saved database stays locked until the store is garbage-collected
        return report_with_options(done, options)


def report_with_options(done: Examined, options: Options) -> Report:
    """Build the report with those options of an analysis that select or hide its content."""
    return build_report(
        done,
        secrets=options.get("secrets", False),
        redact=options.get("redact"),
        page=options.get("page", True),
        application_lines=options.get("application_lines", True),
        stories=options.get("stories", True),
    )


def draft_notes(paths: Paths, **options: Unpack[Options]) -> str:
    """Return notes to fill in, with a heading for each incident."""
    from pcmklog.query.notes.draft import write_draft

    options |= {"page": False, "stories": False}
    return write_draft(analyze(paths, **options))


def timeline_entries(paths: Paths, wanted: Wanted | None = None, **options: Unpack[Options]) -> list[dict[str, Any]]:
    """Return the entries of the timeline, as `pcmklog timeline --format json` lists them."""
    from pcmklog.query.chronicle.formats import serialize_chronicle

    entries: list[dict[str, Any]] = serialize_chronicle(read_chronicle(paths, wanted, options))["entries"]
    return entries


def read_chronicle(paths: Paths, wanted: Wanted | None, options: Options, *, folds_repeats: bool = False) -> Chronicle:
    """Return the wanted rows of the timeline without secrets."""
    from pcmklog.ingest.identity.cluster_stores import list_clusters
    from pcmklog.query.chronicle.select import select_chronicle
    from pcmklog.query.quick_open import SavedAnalysis
    from pcmklog.timeline import Wanted

    wanted = wanted or Wanted()
    done = _open_or_examine(paths, options, wanted.list_words(), shows_findings=False)
    if isinstance(done, SavedAnalysis) and list_clusters(done.store):  # only the pipeline separates them
        done.store.close()
        done = _run_pipeline(paths, **options)
    found = select_chronicle(done, wanted, folds_repeats=folds_repeats)
    return _mask(found, done, options)


def timeline(paths: Paths, wanted: Wanted, **options: Unpack[Options]) -> Timeline:
    """Return the recognised log messages of all nodes side by side, on one clock."""
    from pcmklog.query import timeline as timelines

    done = _open_or_examine(paths, options, wanted.list_words())
    found = timelines.build_timeline(done.store, done.bundle.name, done.findings, wanted, done.incidents)
    return _mask(found, done, options)


def evidence(
    paths: Paths,
    name: str | None = None,
    wanted: Wanted | None = None,
    *,
    summary: bool = True,
    question: str = "",
    **options: Unpack[Options],
) -> EvidenceLists:
    """List what changed, differs, is new and stands: for an incident or finding, a time range, or the most urgent."""
    return answer_evidence(paths, options, name, wanted, summary=summary, question=question).lists


def answer_evidence(  # noqa: PLR0913 - one parameter for each option
    paths: Paths,
    options: Options,
    name: str | None,
    wanted: Wanted | None,
    *,
    summary: bool,
    question: str,
    brief_size: int | None = None,
) -> EvidenceAnswer:
    """Return what `evidence` does, with the display zone; from the cache if the same was asked before."""
    from pcmklog.query.evidence.kept import EvidenceAnswer, keep_answer, load_answer, name_answer

    # A typed time is resolved anew, so that the user is told again what it means.
    is_typed = wanted and any(has_clock_time(text or "") for text in (wanted.since, wanted.until, wanted.around))
    key = None if is_typed else name_answer(options, name, wanted, summary, question, brief_size)
    if key and (kept := load_answer(list_paths(paths), options, key)):
        return kept
    done = _run_pipeline(paths, **options)
    with closing(done.store):
        found = collect_evidence(done, options, name, wanted, summary=summary, question=question, brief_size=brief_size)
        if key:
            keep_answer(done.store, key, found)
    return EvidenceAnswer(found, done.store.zone)


def collect_evidence(  # noqa: PLR0913 - one parameter for each option
    done: Examined,
    options: Options,
    name: str | None = None,
    wanted: Wanted | None = None,
    *,
    summary: bool = True,
    question: str = "",
    brief_size: int | None = None,
) -> EvidenceLists:
    """Return what `evidence` does, from an analysis that stays open.

    With `brief_size`, the summary is the brief one for a text of that many bytes.
    """
    from pcmklog import pipeline
    from pcmklog.query.evidence.select import choose_subject, write_evidence
    from pcmklog.report.text.full_text import render
    from pcmklog.words import shown_in

    with shown_in(done.store.zone):
        choice = choose_subject(done, name, wanted)
        choice = choice._replace(done=pipeline.explain(choice.done))
        clean = _redactor_for(done, options)
        found: EvidenceLists = clean(write_evidence(done, choice)) if clean else write_evidence(done, choice)
        found["question"] = clean.text(question) if clean else question
        if summary and brief_size:
            from pcmklog.query.evidence.brief import add_brief_summary
            from pcmklog.query.evidence.unranked import collect_unranked
            from pcmklog.query.show.files import list_files

            if unranked := collect_unranked(done, choice):
                found["unranked"] = clean(unranked) if clean else unranked
            covered = choice.done if name or wanted else pipeline.explain(done)  # a first call lists all incidents
            report, _ = pipeline.assemble_in_steps(covered, clean, stories=False)
            files = list_files(done.store, {}, clean.texts if clean else list)
            return add_brief_summary(found, report, brief_size, [file.shown for file in files])
        if summary:
            report, _ = pipeline.assemble_in_steps(choice.done, clean, stories=False)
            found["summary"] = render(report, width=SUMMARY_WIDTH, details=True)
        return found


def compare(paths: Paths, names: tuple[str, str] | None = None, **options: Unpack[Options]) -> dict[str, Any]:
    """Compare two bundles, or the two startups or shutdowns of one bundle whose ids are `names`."""
    paths = list_paths(paths)
    if not names and len(paths) != 2:
        raise PcmklogError(
            "Name two bundles, or one bundle with --sequence and --with to compare two of its startups or shutdowns."
        )
    from pcmklog import compare as compares
    from pcmklog import pipeline

    if names:  # all paths together are one bundle, such as the sosreports of a cluster
        done, report = _examine_with_report(paths, options)
        found = compares.sequences(report, *names) | compares.tabulate_sequences(done, report, *names)
        return _mask(found, done, options)
    sides, cleaners = [], []
    for path in paths:
        done = _run_pipeline([path], **options)
        clean = _redactor_for(done, options)
        sides.append(compares.side(pipeline.assemble_report(done, clean, stories=False), done.store))
        cleaners += [clean] if clean else []
    found = compares.compare(*sides)
    for clean in cleaners:  # values of the configuration come as they are, else secrets that differ would look alike
        found = clean(found)
    return found


def sequences(
    paths: Paths, name: str | None = None, wanted: Wanted | None = None, **options: Unpack[Options]
) -> dict[str, Any]:
    """List the startups and shutdowns, of all nodes or of one; for an id such as `s3`, give its steps."""
    from pcmklog.query.quick_open import open_with_report
    from pcmklog.query.sequences.answer import ask_sequences

    done, report = open_with_report(list_paths(paths), options) or _examine_with_report(paths, options)
    with closing(done.store):
        return _mask(ask_sequences(done, report, name, wanted), done, options)


def answer_sequences(done: Examined, name: str | None, options: Options) -> dict[str, Any]:
    """Return the same for a bundle that has already been examined."""
    from pcmklog import pipeline
    from pcmklog.query.sequences.answer import ask_sequences

    report, _ = pipeline.assemble_in_steps(done, None, stories=False)
    return _mask(ask_sequences(done, report, name), done, options)


def _examine_with_report(paths: Paths, options: Options) -> tuple[Examined, Report]:
    from pcmklog import pipeline

    done = _run_pipeline(paths, **options)
    report, _ = pipeline.assemble_in_steps(done, None, stories=False)
    return done, report


def picture(paths: Paths, wanted: Wanted, fmt: str, **options: Unpack[Options]) -> bytes:
    """Draw the timeline of some nodes and a time range as `svg` or `png`."""
    if wanted.filters_messages:
        raise PcmklogError("Filters for messages, such as --daemon or --exclude, cannot be used with a picture.")
    from pcmklog import pipeline
    from pcmklog.query.chronicle.chart import select_chart
    from pcmklog.report import render_scene, use_report_zone
    from pcmklog.report.picture.bundle_chart import build_bundle_scene

    done = _run_pipeline(paths, **options)
    chart = select_chart(done, wanted)
    clean = _redactor_for(done, options)
    report, _ = pipeline.assemble_in_steps(done, clean, stories=False)
    with use_report_zone(report):
        scene = build_bundle_scene(report, clean(chart) if clean else chart, has_all_nodes=not wanted.nodes)
    return render_scene(scene, fmt)


def lines(paths: Paths, wanted: Wanted, *, short_paths: bool = False, **options: Unpack[Options]) -> Iterator[RawLine]:
    """Iterate over all log lines of a time range in order of time, whether recognised or not.

    With `short_paths`, each file has the shortest name that `show` accepts.
    """
    from pcmklog.query.timeline import rawlines

    done = _open_or_examine(paths, options, wanted.list_words(), shows_findings=False)
    clean = _redactor_for(done, options)
    found = rawlines.select_lines(done.store, done.findings, wanted, done.incidents, clean)
    if clean:
        found = rawlines.redact_lines(found, clean.texts)
    if short_paths:  # after redaction, which would not recognise a part of a name
        from pcmklog.query.timeline.line_paths import shorten_paths

        found = shorten_paths(done.store, found, clean)
    return found


def count_lines(paths: Paths, wanted: Wanted, length: float, **options: Unpack[Options]) -> LineCounts:
    """Count the lines that `lines` would return, by node and in intervals of `length` seconds."""
    from pcmklog.query.timeline import counts, rawlines

    done = _open_or_examine(paths, options, wanted.list_words(), shows_findings=False)
    clean = _redactor_for(done, options)
    scope, wanted = rawlines.resolve_scope(done.store, done.findings, wanted, done.incidents)
    batches = rawlines.find_lines(done.store, scope, wanted, clean, with_text=False)
    return counts.count_batches(done.store, batches, length, clean.text if clean else str)


def show(
    paths: Paths,
    place: str | None = None,
    *,
    context: int = 5,
    diff: bool = False,
    resource: str | None = None,
    at: str | None = None,
    **options: Unpack[Options],
) -> Shown:
    """Return the lines that `place` cites (`FILE[:LINE]`), or with `diff` how the file differs; else list the files.

    The place `config` is the cluster's configuration, or that of a `resource`; `at` is a time as typed.
    """
    from pcmklog.query.show.answer import check_request, show_place
    from pcmklog.query.show.reader import FileReader
    from pcmklog.query.show.types import CONFIGURATION

    check_request(place, context, diff=diff)
    is_listing = place == CONFIGURATION and not diff
    if (resource or at) and not is_listing:
        raise PcmklogError("A time or resource goes only with `config`, without --diff: pcmklog show BUNDLE config i1.")
    done = _open_or_examine(paths, options, [resource, at], shows_findings=False)
    secrets, redact = options.get("secrets", False), options.get("redact")
    clean = make_redactor(done, secrets=secrets, redact=redact, with_parameters=place is not None)
    reader = FileReader(done.store, clean, replaces_names=redact is not None)
    if is_listing:
        from pcmklog.query.show.configuration import show_configuration

        with closing(done.store):
            return show_configuration(done, reader, resource, at)
    return show_place(reader, done.bundle.links, place, context, diff=diff)


def answers(paths: Paths, **options: Unpack[Options]) -> BundleSession:
    """Open a bundle for SQL queries on its views."""
    from pcmklog.query.quick_open import open_if_cached, open_if_current
    from pcmklog.query.sql import BundleSession
    from pcmklog.query.view_tables import make_view_tables

    saved = open_if_current(list_paths(paths), options, shows_findings=False)
    done = saved or open_if_cached(list_paths(paths), options)
    if done is None:
        return case(paths, **options).answers
    if on_read := options.get("on_read"):
        on_read(done.store)
    clean = _redactor_for(done, options)
    mask, pseudonyms = clean.texts if clean else None, options.get("redact")
    if saved is None:
        return BundleSession(done.store, mask, make_tables=partial(make_view_tables, done), pseudonyms=pseudonyms)
    is_reworded = options.get("display_tz") or options.get("cluster_shell")
    worded = partial(_examine_into_tables, paths, options) if is_reworded else None
    return BundleSession(done.store, mask, worded, pseudonyms=pseudonyms)


def _examine_into_tables(paths: Paths, options: Options) -> Store:
    """Return a store with the tables of findings, whose texts give times in the display zone."""
    return _run_pipeline(paths, **options).write_tables().store


def case(paths: Paths, **options: Unpack[Options]) -> ExportSource:
    """Analyse a bundle for an export, which needs both its views and its report."""
    from pcmklog import pipeline
    from pcmklog.query.export import ExportSource
    from pcmklog.query.sql import BundleSession

    done = _run_pipeline(paths, **options).write_tables()
    clean = _redactor_for(done, options)
    return ExportSource(
        BundleSession(done.store, clean.texts if clean else None, pseudonyms=options.get("redact")),
        partial(pipeline.assemble_report, done, clean, stories=False),
    )


def whois(paths: Paths, name: str, **options: Unpack[Options]) -> list[Profile]:
    """Describe each node, resource, process, finding or incident with this name; it is an error if there is none."""
    from pcmklog.query.whois import build_incident_profile, shorten_advice, write_incident_plan
    from pcmklog.query.whois import find_profiles as known

    needs_incidents = re.fullmatch(r"[fFsS]\d+", name) or names_incident(name)
    whole = examine(paths, **options) if needs_incidents else None
    done = whole or _open_or_examine(paths, options)
    with closing(done.store):
        if whole and means_incident(whole.store, whole.incidents, name):
            found = [build_incident_profile(whole, name)]
        elif whole:
            plan, sequences = write_incident_plan(whole, name), _find_sequence_profiles(whole, name)
            found = known(whole.store, shorten_advice(whole, name), name, plan, sequences)
        else:
            found = known(done.store, done.findings, name)
        return _mask(found, done, options)


def _find_sequence_profiles(done: Examined, name: str) -> list[Profile]:
    """Return the profile of the startup or shutdown with this id; only the report knows all that went wrong in it."""
    if all(f"s{row.id}" != name.lower() for row in done.store.table("sequence")):
        return []
    from pcmklog import pipeline
    from pcmklog.query.sequences.profile import build_sequence_profile

    report, _ = pipeline.assemble_in_steps(done, None, stories=False)
    return [build_sequence_profile(done, report, name)]


def check(paths: Paths, **options: Unpack[Options]) -> dict[str, Any]:
    """Check each cluster's configuration for pitfalls, and list what could not run after the loss of each node."""
    from pcmklog.query.checks import check_clusters

    done = _run_pipeline(paths, **options)
    return _mask(check_clusters(done), done, options)


def why(paths: Paths, name: str | None = None, at: str | None = None, **options: Unpack[Options]) -> dict[str, Any]:
    """Explain why a resource is stopped or was moved, or a node fenced; `at` is a time as typed on the command line."""
    from pcmklog.query.why.lone import ask_file, find_lone_cib

    paths = list_paths(paths)
    if at is None and (text := find_lone_cib(paths, options)):
        warn_of_unknown_options(options)
        shell = options.get("cluster_shell")
        return ask_file(paths[0], text, name, secrets=options.get("secrets", False), shell=shell)
    from pcmklog.query.why.bundle import ask_bundle

    done = _open_or_examine(paths, options, [name, at])
    with closing(done.store):
        found = ask_bundle(done.store, done.findings, name, at, done.incidents)
        return _mask(found, done, options)


def transitions(paths: Paths, wanted: str, **options: Unpack[Options]) -> list[Plan]:
    """Return the scheduler's transitions that `wanted` names, or all if it is empty."""
    from pcmklog.query.transitions.differences import select_transitions

    done = _open_or_examine(paths, options, [wanted], shows_findings=False)
    with closing(done.store):
        found = select_transitions(done.store, done.findings, wanted, done.incidents)
        return _mask(found, done, options)


def scheduler_input(paths: Paths, wanted: str, **options: Unpack[Options]) -> str:
    """Return the XML from which the scheduler calculated a transition, for `crm_simulate`."""
    from pcmklog.query.transitions.differences import select_transitions
    from pcmklog.query.transitions.scores import read_input_xml

    done = _open_or_examine(paths, options, [wanted], shows_findings=False)
    with closing(done.store):
        found = select_transitions(done.store, done.findings, wanted or "last", done.incidents)
        clean = _redactor_for(done, options)
        plan = next((plan for plan in reversed(found) if plan.input), found[-1])
        text = read_input_xml(done.store, plan.source)
        if not text:
            why = plan.note or f"The bundle has no scheduler input of transition {plan.name}."
            raise PcmklogError(clean.text(why) if clean else why)
        return clean.text(text) if clean else text


def examine(paths: Paths, **options: Unpack[Options]) -> Examined:
    """Analyse a bundle and return its tables and findings, without building a report."""
    from pcmklog import pipeline

    # A caller may change the findings before it builds a report.
    return pipeline.examine(paths, with_tables=True, **options)._replace(reports=None)


def _run_pipeline(paths: Paths, **options: Unpack[Options]) -> Examined:
    """Analyse a bundle without filling the tables of findings, which only queries need."""
    from pcmklog import pipeline

    return pipeline.examine(paths, **options)


def _open_or_examine(
    paths: Paths, options: Options, words: Sequence[str | None] = (), *, shows_findings: bool = True
) -> Examined | SavedAnalysis:
    """Open a current database or a cached bundle as it is; analyse anything else, or if `words` name an incident."""
    from pcmklog.query.quick_open import open_if_cached, open_if_current

    paths, opened = list_paths(paths), None
    if not any(word and mentions_incident(word) for word in words):
        opened = open_if_current(paths, options, shows_findings=shows_findings) or open_if_cached(paths, options)
    if opened and (on_read := options.get("on_read")):
        on_read(opened.store)
    done = opened or _run_pipeline(paths, **options)
    if (say := options.get("say")) and any(note.code == READ_ERROR for note in done.bundle.notes):
        say("Not all files could be read, so the answer may be incomplete; `pcmklog analyze` lists them.")
    return done


def build_report(
    done: Examined,
    *,
    secrets: bool = False,
    redact: StandIns | None = None,
    page: bool = True,
    application_lines: bool = True,
    stories: bool = True,
) -> Report:
    """Build the report dictionary; passwords are hidden unless `secrets` is set, and `redact` replaces names."""
    from pcmklog import pipeline

    clean = make_redactor(done, secrets=secrets, redact=redact)
    return pipeline.assemble_report(done, clean, page=page, application_lines=application_lines, stories=stories)


def make_redactor(
    done: Examined | SavedAnalysis, *, secrets: bool, redact: StandIns | None, with_parameters: bool = True
) -> Redactor | None:
    """Return the filter that hides secrets and names in all output, or None if nothing is to be hidden."""
    from pcmklog.report.privacy.redactor import Redactor

    if redact is not None:
        from pcmklog.report.privacy.redaction import Redaction

        return Redactor(done.store, Redaction(done.store, redact, done.bundle.name))
    return None if secrets else Redactor(done.store, with_parameters=with_parameters)


def _redactor_for(done: Examined | SavedAnalysis, options: Options) -> Redactor | None:
    return make_redactor(done, secrets=options.get("secrets", False), redact=options.get("redact"))


def _mask[Answer](answer: Answer, done: Examined | SavedAnalysis, options: Options) -> Answer:
    """Return an answer without the secrets and names that the options hide."""
    clean = _redactor_for(done, options)
    return cast("Answer", clean(answer)) if clean else answer
