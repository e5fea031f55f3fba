"""The stages of an analysis, in order.  Start reading at `examine`.

bundle -> lines -> events in DuckDB -> one clock -> sequences and states -> findings -> incidents -> claims -> report
"""

from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import replace
from functools import partial
from itertools import count
from pathlib import Path
from shlex import join
from typing import TYPE_CHECKING, Any, Unpack, cast

from pcmklog.bundle import Limits, open_bundle
from pcmklog.common.input_paths import Paths, list_paths
from pcmklog.database import saved
from pcmklog.database.internal_errors import list_failed_parts
from pcmklog.database.saved import ReuseLevel
from pcmklog.incidents.explain import MAX_DIAGNOSED
from pcmklog.incidents.failures.reasons import list_reason_names
from pcmklog.incidents.findings.saved import FINDINGS, INCIDENTS, load_saved_findings
from pcmklog.incidents.grouping import baseline
from pcmklog.incidents.grouping.clusters import Cluster, collect_incidents, link_cluster_findings, list_all_findings
from pcmklog.incidents.grouping.incidents import find_incidents, order_by_impact, renumber_findings
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.kept_results import is_cached_analysis, load_or_compute
from pcmklog.incidents.storm import is_storm
from pcmklog.ingest.catalog import Catalog
from pcmklog.ingest.catalog.proofread import check_user_templates
from pcmklog.ingest.files.excerpts import describe_long_service_log
from pcmklog.ingest.files.read import NoClusterLogError, Progress, read_bundle
from pcmklog.ingest.identity import cluster_stores, clusters, duplicates, node_names, nodes, releases
from pcmklog.ingest.time import alignment, dates, display
from pcmklog.model import INTERNAL_ERROR, Bundle, Finding, Given, PcmklogError
from pcmklog.query.examined import Examined
from pcmklog.query.key_options import list_message_folders
from pcmklog.query.options import Options, warn_of_unknown_options
from pcmklog.query.page.data import PageData
from pcmklog.query.quick_open import ReportVariant
from pcmklog.report.data import assemble
from pcmklog.report.data.lines.applications import mask_application_lines, mask_quoted_lines
from pcmklog.report.data.paths import list_cited_files, list_short_paths
from pcmklog.report.data.types import Report
from pcmklog.report.privacy.redactor import Redactor
from pcmklog.report.privacy.secrets.bundle_secrets import clear_unneeded_secret_flags, get_secret_search
from pcmklog.rule import Rule, chosen, rules
from pcmklog.rules.advice.environment import check_cluster_shell
from pcmklog.rules.engine import causes
from pcmklog.rules.engine.detect import RULE, detect_findings
from pcmklog.rules.engine.dropped import TABLE as DROPPED
from pcmklog.rules.engine.dropped import save_dropped
from pcmklog.rules.engine.user_causes import USER_CAUSES, check_cause_names
from pcmklog.rules.known.lines import is_worth_answering
from pcmklog.state import derive as state
from pcmklog.state import sequences
from pcmklog.state.disruptions import find_disruptions
from pcmklog.state.host.collected.unread import note_recorded_damage
from pcmklog.state.status import output
from pcmklog.store import Query, Store
from pcmklog.words import Zone, shown_in

if TYPE_CHECKING:
    from pcmklog.query.notes.parse import Section

Step = Callable[[], None]
NO_OVERRIDES = Given()
DERIVE_STEPS = 11  # the stages of `derive`, for the progress bar


def no_progress() -> None:
    """Do nothing: the default progress callback."""


def examine(paths: Paths, *, with_tables: bool = False, **options: Unpack[Options]) -> Examined:
    """Run all stages up to the report on a bundle, or on a saved database.

    `with_tables` also puts all findings and incidents into the store, as a saved database has them.
    """
    warn_of_unknown_options(options)
    paths = list_paths(paths)
    options["messages"] = list_message_folders(options)

    # 1. Refuse wrong options before the work is done.
    checks = chosen(load_rules(options.get("rules", ())), options.get("select", ()), options.get("ignore", ()))
    accepted = baseline.load_baseline(Path(file)) if (file := options.get("baseline")) else []
    if options.get("display_tz") != display.NODE:
        display.parse_display_zone(options.get("display_tz"))
    check_cluster_shell(options.get("cluster_shell"))
    if target := options.get("database"):
        saved.check_target(Path(target), paths)
    notes = _load_notes(Path(file), options) if (file := options.get("notes")) else []

    # 2. Read the files and derive the tables, except those that the cache or a saved database already has.
    step = _count_steps(options.get("steps"), DERIVE_STEPS + len(checks))
    store, bundle, database = _open_store(paths, options, step)
    if on_read := options.get("on_read"):
        on_read(store)

    store.zone = display.choose_display_zone(store, options.get("display_tz"))
    store.cluster_shell = options.get("cluster_shell")
    with shown_in(store.zone):
        state.reword_invariants(store)
        # 3. Apply the rules, link causes and group the findings into incidents.
        saved_findings = load_saved_findings(store) if database and _is_standard(store, options) else None
        done = _find_incidents(Examined(store, bundle, checks, [], notes=notes), saved_findings, options, step)
        # 4. Save everything, then filter what the report is about.
        if target or with_tables:
            done = done.write_tables()
        if target:
            _save(done, Path(target), paths[0] if database else None, options)
        if accepted:
            done = done.apply_baseline(accepted)
        return _narrow(done, options)


@contextmanager
def examine_in_zone(done: Examined, zone: Zone) -> Iterator[Examined]:
    """Provide the same analysis with its sentences in another time zone, for one more report.

    The rules run again on the same tables.  Afterwards the table `breach` stays in that zone, so all reports of `done`
    have to be assembled first.
    """
    store, parts = done.store, (done.whole or done).parts
    again = Examined(store, done.bundle, done.checks, [], notes=done.notes, typed_zone=store.zone)
    with ExitStack() as stack:
        stack.enter_context(shown_in(zone))
        for own in (store, *(part.store for part in parts)):
            stack.enter_context(own.use_zone(zone))
            state.reword_invariants(own)
        if parts:
            unlinked = [replace(part, findings=tuple(find(part.store, done.checks))) for part in parts]
            again = _group_clusters(again, link_cluster_findings(unlinked))
        else:
            again = _group_findings(again, _find_linked(store, done.checks, no_progress))
        if done.accepted:
            again = again.copy_baseline(done)
        yield again.keep_window(done.window) if done.window else again


def _narrow(done: Examined, options: Options) -> Examined:
    choice = options.get("window"), options.get("incident"), options.get("service")
    if choice == (None, None, None):
        return done
    from pcmklog.query.choice import choose_window  # noqa: PLC0415 - only a report on a part needs it

    return done.keep_window(choose_window(done, *choice))


# ---------------------------------------------------------------------- files -> tables


def _open_store(
    paths: Sequence[Path], options: Options, step: Step
) -> tuple[Store, Bundle, saved.SavedDatabase | None]:
    """Return the store with all tables that rules read, its bundle, and the database if `paths` name one."""
    cache, target = options.get("cache"), options.get("database")
    cached = cache.locate(paths, options) if cache and not target else None
    if cached and (found := cached.open()):
        return *found, None
    store = Store()
    database = reopen(paths, store, options["messages"], options.get("given", NO_OVERRIDES))
    if database and database.is_outdated and not target and (say := options.get("say")):
        say(_upgrade_hint(paths[0], database))
    bundle = _fill_store(paths, store, database, options, step)
    if cached:
        cached.keep(store, bundle)
    return store, bundle, database


def reopen(
    paths: Paths, store: Store, messages: Sequence[Path] = (), given: Given = NO_OVERRIDES
) -> saved.SavedDatabase | None:
    """Attach the saved database that `paths` names; return None if they name a bundle."""
    paths = list_paths(paths)
    databases = [path for path in paths if saved.is_saved_database(path)]
    if not databases:
        return None
    if missing := next((path for path in paths if not path.exists()), None):
        raise PcmklogError(f"{missing} does not exist.")
    if len(paths) > 1:
        raise PcmklogError(f"The database {databases[0]} holds a whole bundle: no further files can be added to it.")
    return saved.attach_database(store, databases[0], messages, given)


def load(  # noqa: PLR0913 - options of the same names
    paths: Paths,
    store: Store,
    progress: Progress | None = None,
    messages: Sequence[Path] = (),
    given: Given = NO_OVERRIDES,
    jobs: int = 0,
    *,
    step: Step = no_progress,
) -> Bundle:
    """Fill the store with all tables that rules read, without applying the rules."""
    options = Options(progress=progress, messages=messages, given=given, jobs=jobs)
    return _fill_store(list_paths(paths), store, reopen(paths, store, messages, given), options, step)


def _fill_store(
    paths: Sequence[Path], store: Store, database: saved.SavedDatabase | None, options: Options, step: Step
) -> Bundle:
    bundle = database.bundle if database else open_bundle(paths, options.get("limits") or Limits())
    use = database.use if database else ReuseLevel.TEXT
    messages = options.get("messages", ())
    if use is not ReuseLevel.ALL or messages:
        catalog = load_messages(messages)  # the user's are validated even if nothing has to be read
        if use is ReuseLevel.TEXT:
            _read_files(bundle, store, catalog, options)
            if database:
                saved.restore_file_details(store)
        if use is not ReuseLevel.ALL:
            derive(store, catalog, database.given if database else options.get("given", NO_OVERRIDES), step)
    if database:
        saved.expose_user_tables(store, database)
    store.links = bundle.links
    return bundle


def _read_files(bundle: Bundle, store: Store, catalog: Catalog, options: Options) -> None:
    """Read a bundle; a paste without a cluster log is taken all the same if its lines can be answered."""
    try:
        read_bundle(
            bundle, store, catalog, options.get("progress"), options.get("jobs", 0), secrets=get_secret_search(store)
        )
    except NoClusterLogError as error:
        if is_worth_answering(store):
            return
        if limit := describe_long_service_log(store):
            raise NoClusterLogError(f"{error} {limit}") from None
        raise


def load_messages(folders: Paths = ()) -> Catalog:
    """Load the built-in message catalogue and the user's message files, which are validated."""
    catalog = Catalog.load(list_paths(folders))
    if folders:
        check_user_templates(catalog)
    return catalog


def derive(store: Store, catalog: Catalog, given: Given = NO_OVERRIDES, step: Step = no_progress) -> None:
    """Derive nodes, times, releases, sequences and states from the raw events."""
    store.tune_for_queries()
    saved.record_clock_options(store, given)
    stages: tuple[Callable[[], object], ...] = (
        lambda: note_recorded_damage(store),  # report what a redacted copy's original lacked
        lambda: output.read(store),  # parse status output
        lambda: nodes.attribute_sources(store),  # assign files and lines to nodes
        lambda: clusters.assign_clusters(store),  # assign nodes to clusters
        lambda: dates.complete_timestamps(store, given),  # complete timestamps with year and zone
        lambda: duplicates.merge_duplicate_lines(store),  # merge lines that several files have
        lambda: node_names.normalize_node_names(store),  # resolve node ids, addresses and aliases
        lambda: alignment.align_clocks(store, given.offsets),  # put all nodes on one clock
        lambda: releases.identify_releases(store, catalog),  # identify releases
        lambda: sequences.derive_sequences(store),  # find process runs, startups and shutdowns
        lambda: state.derive(store),  # track membership, quorum, fencing and resources
    )
    with shown_in(store.zone):
        for stage in stages:
            stage()
            step()


# ---------------------------------------------------------------------- tables -> findings


def load_rules(folders: Paths = ()) -> list[Rule]:
    """Load the built-in rules and those in the user's folders."""
    found = rules(list_paths(folders))
    if USER_CAUSES:
        from pcmklog.rules.checks.run import list_static_checks  # noqa: PLC0415 - it loads all checks

        codes = [rule.code for rule in found]
        check_cause_names({"harms": codes, "reasons": list_reason_names(), "check": list_static_checks()})
    return found


def _find_incidents(done: Examined, saved_findings: list[Finding] | None, options: Options, step: Step) -> Examined:
    store, findings = done.store, saved_findings
    if FINDINGS in store.results:
        save_dropped(store, store.results[DROPPED])
        return done._replace(findings=store.results[FINDINGS], incidents=store.results[INCIDENTS])
    if findings is None:  # the rules run again, so saved notes about their failures are void
        void = Query("delete from note where starts_with(path, ?) or code = ?", requires="note")
        store.execute(void, RULE, INTERNAL_ERROR)
    if cluster_stores.list_clusters(store):
        several = examine_clusters(store, done.checks, options["messages"], saved.read_clock_options(store))
        return _group_clusters(done, several)
    if findings is None:
        findings = _find_linked(store, done.checks, step)
    done = _group_findings(done, findings)
    if options.get("cache") and saved_findings is None and not _has_failed_rule(store):
        store.results[FINDINGS], store.results[INCIDENTS] = done.findings, done.incidents
        store.results[DROPPED] = store.table(DROPPED)
    return done


def _find_linked(store: Store, checks: Sequence[Rule], step: Step) -> list[Finding]:
    return causes.link_findings(causes.number_findings(find(store, checks, step)), find_disruptions(store))


def _group_findings(done: Examined, linked: Sequence[Finding]) -> Examined:
    findings, incidents = renumber_findings(linked, find_incidents(done.store, linked))
    return done._replace(findings=findings, incidents=order_by_impact(incidents, findings))


def _group_clusters(done: Examined, linked: Sequence[Cluster]) -> Examined:
    parts, incidents = collect_incidents(linked)
    findings = list_all_findings(parts)
    return done._replace(findings=findings, parts=parts, incidents=order_by_impact(incidents, findings))


def _has_failed_rule(store: Store) -> bool:
    return any(note.path.startswith(RULE) or note.code == INTERNAL_ERROR for note in store.table("note"))


def find(store: Store, checks: Sequence[Rule], step: Step = no_progress) -> list[Finding]:
    """Apply the rules.  One that fails loses its own findings and leaves a note in the report."""
    with shown_in(store.zone):
        return detect_findings(store, checks, step)


def examine_clusters(
    store: Store, checks: Sequence[Rule], messages: Sequence[Path] = (), given: Given = NO_OVERRIDES
) -> tuple[Cluster, ...]:
    """Derive and examine each cluster separately if the bundle has several; otherwise return none."""
    if not (known := cluster_stores.list_clusters(store)):
        return ()
    catalog, found = load_messages(messages), []
    for number, (name, members) in enumerate(known.items()):
        zones = {node: zone for node, zone in given.zones.items() if not node or node in members}
        offsets = {node: ahead for node, ahead in given.offsets.items() if node in members}
        own = cluster_stores.make_cluster_store(store, number, name)
        derive(own, catalog, Given(given.year, zones, offsets))
        found.append(Cluster(name, tuple(members), own, tuple(find(own, checks))))
    return tuple(link_cluster_findings(found))


# ---------------------------------------------------------------------- findings -> database and report


def explain(done: Examined, max_diagnosed: int = MAX_DIAGNOSED) -> Examined:
    """Diagnose the incidents and build their reports.  Commands that show no incident leave this stage out."""
    return done.explain(max_diagnosed) if done.reports is None else done


def _save(done: Examined, target: Path, source: Path | None, options: Options) -> None:
    clear_unneeded_secret_flags(done.store)
    is_standard = _is_standard(done.store, options) and not list_failed_parts(done.store)
    for remark in saved.save_database(
        done.store, done.bundle, target, options["messages"], judged=is_standard, source=source
    ):
        if say := options.get("say"):
            say(remark)


def assemble_report(
    done: Examined, clean: Redactor | None, *, page: bool = False, application_lines: bool = True, stories: bool = True
) -> Report:
    """Build the report dictionary, passing its texts through `clean`; `stories` are its leads and charts."""
    report, add_page_data = assemble_in_steps(done, clean, application_lines=application_lines, stories=stories)
    return add_page_data() if page else report


def assemble_in_steps(
    done: Examined,
    clean: Redactor | None,
    *,
    application_lines: bool = True,
    stories: bool = True,
    with_helpers: bool = False,
) -> tuple[Report, Callable[[], Report]]:
    """Return the report without what only the page needs, and a function that returns it with that.

    `with_helpers` lets other processes begin on the page meanwhile.
    """
    done = explain(done) if done.whole else done  # that may add findings
    page = PageData(done, clean, application_lines=application_lines, with_helpers=with_helpers)
    with shown_in(done.store.zone), page.prepare_lines():
        reports = explain(done).reports or ()
    noted = tuple(one.heading for one in done.notes if any(field.text for field in one.fields))
    variant = ReportVariant(stories, application_lines, noted)
    build = partial(_build_unmasked_report, done, reports, variant)
    with shown_in(done.store.zone), page.prepare_events():
        result = load_or_compute(done.store, variant.name, build) if _keeps_report(done) else build()
    result["accepted"] = [
        {"id": finding.id, "code": finding.code, "node": finding.node, "title": finding.title, "reason": entry.reason}
        for finding, entry in done.accepted
    ]
    if done.notes:
        result = _add_notes(done._replace(reports=reports), result, secrets=clean is None)
    if not application_lines:
        result["context"] = mask_application_lines(done.store, result)
        result["postmortem"] = mask_quoted_lines(done.store, result)
    if stories and not any(incident.get("chart") for incident in result["postmortem"]["incidents"]):
        result["bundle_chart"] = _draw_bundle(done, application_lines=application_lines)
    cited = list_cited_files(result["postmortem"])
    result["postmortem"]["short_paths"] = [*list_short_paths(done.store.sources, cited)]
    report = clean.report(result) if clean else result
    if stories and (edits := result.get("case_notes", {}).get("edits")):
        from pcmklog.query.notes.part_edits import check_edits  # noqa: PLC0415 - only with notes

        report = dict(check_edits(cast("Report", report), edits, clean))
    return cast("Report", report), lambda: cast("Report", report | page.collect(result, reports))


def _keeps_report(done: Examined) -> bool:
    """Return whether the cache keeps the report.  A copy of a storm's report would raise the peak of memory."""
    if done.whole or not is_cached_analysis(done.store, done.findings, done.incidents):
        return False
    return not is_storm(incident.findings for incident in done.incidents)


def _build_unmasked_report(done: Examined, reports: Sequence[IncidentReport], variant: ReportVariant) -> dict[str, Any]:
    find_leads = partial(done.find_best_leads, application_lines=variant.application_lines)
    build = partial(
        assemble.build_report_data,
        done.store, done.bundle, done.checks, done.findings, done.parts, reports,
        window=done.window, accepted=[finding for finding, _ in done.accepted],
        find_leads=find_leads if variant.stories else None, noted=variant.noted,
        application_lines=variant.application_lines, nearest_titles=done.map_nearest_titles(),
    )  # fmt: skip
    failed_before = list_failed_parts(done.store)
    result = build()
    if list_failed_parts(done.store) != failed_before:  # the verdict was written before that failure
        result = build()
    return result


def _draw_bundle(done: Examined, *, application_lines: bool) -> object:
    """Return the chart that the SVG and PNG reports show if no incident has a chart."""
    from pcmklog.query.page.charts import draw_bundle  # noqa: PLC0415 - a summary has no chart

    with shown_in(done.store.zone):
        return draw_bundle(done, application_lines=application_lines)


def _add_notes(done: Examined, report: dict[str, Any], *, secrets: bool) -> dict[str, Any]:
    from pcmklog.query.notes.conclude import conclude_notes  # noqa: PLC0415 - only with notes
    from pcmklog.query.notes.draft import list_written_fields  # noqa: PLC0415
    from pcmklog.report.notes.apply import lead_with_notes  # noqa: PLC0415

    with shown_in(done.store.zone):
        notes = conclude_notes(done, cast("Report", report), done.notes, secrets=secrets)
        lead_with_notes(cast("Report", report), notes)
    return (
        {"schema": report["schema"], "case_notes": notes} | report | {"written_notes": list_written_fields(done.notes)}
    )


# ---------------------------------------------------------------------- helpers


def _load_notes(path: Path, options: Options) -> list[Section]:
    from pcmklog.query.notes.parse import parse_notes, read_notes  # noqa: PLC0415 - only with notes
    from pcmklog.report.privacy.identity.restore import restore_names  # noqa: PLC0415

    text, standins = read_notes(path), options.get("notes_map") or options.get("redact")
    return parse_notes(restore_names(text, standins) if standins else text)


def _is_standard(store: Store, options: Options) -> bool:
    """Return whether the findings are those of all built-in rules in UTC, the only ones that a database reuses."""
    has_standard_wording = store.zone.is_utc and not store.cluster_shell
    return has_standard_wording and not (options.get("rules") or options.get("select") or options.get("ignore"))


def _upgrade_hint(path: Path, database: saved.SavedDatabase) -> str:
    command = join(["pcmklog", "analyze", str(path), "--database", str(path)])
    own = ", with the --rules and --messages that it was saved with" if database.is_customised else ""
    return f"{path} was saved by another release and is analysed again each time; to upgrade it, run `{command}`{own}."


def _count_steps(steps: Progress | None, total: int) -> Step:
    """Return the callback for a finished step; with several clusters some steps run more than once."""
    if steps is None:
        return no_progress
    done = count(1)
    return lambda: steps(min(next(done), total), total)
