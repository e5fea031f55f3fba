"""The keys of every kind of TOML table in the package.  The comment at the top of a table explains its keys.

`tests/common/test_table_keys.py` checks each table against its form.  The forms of the kinds that users write too are
in `pcmklog/common/user_files.py`, because pcmklog checks users' files when it reads them.
"""

from fnmatch import fnmatchcase

from pcmklog.common.user_files import (
    KNOWN_PROBLEM,
    MESSAGES,
    REASON_KEYS,
    RULE_TABLE,
    WORDS,
    Form,
    Keys,
    Names,
    make_service_form,
    select_known,
)
from pcmklog.model import PcmklogError


class CheckedByLoader(Form):
    """A table with fixed keys that its loader checks, with `read_record` or `rules.engine.strict_toml`."""

    def __init__(self, **inner: Form) -> None:
        self.inner = inner


RECORD = CheckedByLoader()

_WHEN = Keys(
    "stack sysv_stack manager init shell packaging time guest companions property_names fence_agent denied_path "
    "pacemaker corosync cman pcs crmsh drbd"
)
_SPELLING = (
    "run purpose effect on source label is_harmless recovers log drastic precondition consequence note is_free_form "
    "only_with edits unchecked_edits keeps_placement if_stopped"
)
_CAUTION = Keys("consequence precondition")
_UNITS = Keys("names descriptions")
_HOST_STEP = Keys("step kinds text boot")
_STEP = Keys(
    "step kinds layer daemon required after before late recurs slow goal quiet goal_of_quiet each_child unexpected",
    field=WORDS,
)

FORMS: dict[str, Form] = {
    "cli/fleet/sections.toml": Keys(section=Keys("id title text question")),
    "incidents/catalogue/*": Names(
        CheckedByLoader(**{"if": WORDS, "else": WORDS, "case": Names(WORDS)}),
        **dict.fromkeys(("grounds", "parts", "mechanisms", "suspicions", "unit-settings"), WORDS),
    ),
    "incidents/causes/release_symptoms.toml": Keys(symptom=RECORD, test=WORDS),
    "incidents/causes/starters.toml": Names(Keys("command files word file cause candidate step")),
    "incidents/causes/suspects/ordering/lacks.toml": Names(CheckedByLoader(wait=WORDS)),
    "incidents/failures/footprints.toml": Keys(
        "limits firewalls",
        agent=WORDS,
        software=Keys("agent_packages programs folders units"),
        daemon=Names(
            Keys(["title", "started", "program", "file", "own", "shared memory", "package", "libraries", "account"])
        ),
        harms=WORDS,
    ),
    "incidents/failures/limits.toml": Keys(limit=Keys("pattern fix item stops_commands")),
    "incidents/failures/reasons.toml": Keys(
        reason=Keys(
            "name pattern wordings unless brought_about_by is_aftermath "
            "fix fix_port fix_path fix_name fix_host fix_line"
        )
    ),
    "incidents/failures/vocabulary.toml": Keys(
        "trouble harmless summary closing survivable lost_peer ready client restated stated obstacle inability results "
        "specific relayed killing hints"
    ),
    "incidents/comparisons/consequences.toml": Keys(setting=Keys("path points")),
    "incidents/comparisons/leads.toml": Keys(
        "general_folders general_words logs_changes runs_module symptoms bookkeeping echoes",
        topics=Names(Keys("signs words")),
    ),
    "incidents/findings/lessons.toml": Keys(reason=Names(Keys("cause of_path"))),
    "incidents/sequences/faults.toml": Keys(
        fault=RECORD, missing=Keys("unlogged_starts refused_stop unclean_stop daemon_killed")
    ),
    "incidents/comparisons/changes/subsystems.toml": Keys("harmless minor incidental deferred", subsystem=RECORD),
    "incidents/findings/roles.toml": Keys(
        "consequences milestones responses obstacles inferred implied coincidences daemon_ends unexplained "
        "fencing_causes refusals lost_contact stayed_alone link_losses unusable_devices dated_by_last_line "
        "active_twice wrong_procedures",
        reactions=Names(Keys("links unless text needs_outage fenced is_general")),
    ),
    "ingest/catalog/meanings.toml": Keys(subjects=WORDS, wordings=WORDS, kinds=Names(WORDS)),
    "ingest/time/sync/pairs.toml": Keys(pair=RECORD),
    "parsers/daemons/daemons.toml": Keys(family=Names(WORDS), tools=WORDS),
    "parsers/messages/*": MESSAGES,
    "parsers/options/*": Names(CheckedByLoader(values=WORDS, before=WORDS)),
    "parsers/result_codes/contexts.toml": Keys(
        context=Keys("families patterns offset needs_text program", samples=WORDS)
    ),
    "parsers/result_codes/families.toml": Names(Keys("title any_sign by_text", codes=WORDS)),
    "parsers/setting_names.toml": Keys(
        "quantities choices components password_stores labels references topics carriers keywords agent_parameters"
        " ambiguous_references declarations accounts facilities commands readers flag_beginnings flag_endings"
    ),
    "parsers/software/setting_formats.toml": Names(Keys("path shown free_form plain")),
    "parsers/software/declared/*": Keys(
        "release promotable",
        timeouts=WORDS,
        parameters=Names(Keys("required type default deprecated obsoletes values")),
    ),
    "parsers/software/general.toml": Keys(reason=Keys(REASON_KEYS)),
    "parsers/software/log_names.toml": Keys("script", tools=Keys("agents fence_agents stonith_plugins")),
    "parsers/software/services/*": make_service_form(Keys(f"{REASON_KEYS} anywhere fix_path is_aftermath")),
    "parsers/status/answers.toml": Keys(
        answer=Keys("tool from texts command", fact=Keys("subject name state action reason")),
        harmless=Keys("from texts"),
    ),
    "parsers/status/marks.toml": Names(Keys("marks alone")),
    "parsers/timestamps/months.toml": Keys(names=WORDS, whole=WORDS),
    "parsers/timestamps/zones.toml": Keys(hours=WORDS),
    "query/notes/phrases.toml": Keys("programs prose"),
    "report/notes/note_phrases.toml": Keys("empty undecided qualifiers denial agreement"),
    "query/timeline/topics.toml": WORDS,
    "report/data/expected_messages.toml": Names(Keys("kinds when text")),
    "report/data/step_table/milestones.toml": Keys(startup=RECORD, shutdown=RECORD),
    "report/parts/customer_steps.toml": Keys(
        "printed further-reading guide other-guide unprinted untitled", commands=WORDS, titles=WORDS
    ),
    "report/log_excerpt/paste.toml": Keys(
        "plain_kinds tied_lines deaths fence_agent_errors usual_warnings symptoms steps shutdown_begins "
        "shutdown_ends results operation_ends context_output",
        sign=Keys("kind pattern min_lines"),
        shows=WORDS,
        states=WORDS,
        effects=WORDS,
        open=Keys("begins ends text"),
    ),
    "report/privacy/identity/free_text.toml": Keys(
        "suffixes weak_suffixes second_levels packages public technical",
        certain=Keys("host user"),
        likely=Keys("host user"),
        command=Keys("programs host user"),
    ),
    "report/privacy/identity/ordinary.toml": Keys("words users"),
    "report/privacy/secrets/arguments.toml": Keys(
        "takes_names takes_objects starts_programs verbs nouns name_parts", wrappers=WORDS, wrappers_with_operand=WORDS
    ),
    "report/privacy/secrets/own_words.toml": Keys("clauses states"),
    "report/upstream.toml": Keys(page=Keys("title book chapter url rules stack")),
    "rules/advice/cautions.toml": Keys(
        interruption=Keys("moves moves-back restarts stops reduced undecided resets"),
        edit=Keys("retries"),
        resource=Keys("command-ran tool-acted mounted worked volatile busy busy-fences on-fail held-fencing"),
        unmodelled=Keys("alone others", construct=WORDS),
        unfencing=Keys("probe probe-if-old"),
        reload=Keys("dead-link"),
        **{
            "failed-stop": Keys("general fences blocks"),
            "without-fencing": Keys("lone-start cannot-act-alone waits-for-peers"),
        },
    ),
    "rules/advice/commands/*": Names(Keys(_SPELLING, needs=_WHEN, variant=Keys(_SPELLING, when=_WHEN), run_with=WORDS)),
    "rules/advice/damages.toml": Names(Keys("state signs otherwise check")),
    "rules/advice/guides.toml": Names(
        Keys("title aliases outline tested safe_if steps way_back", needs=Keys("manager stack pacemaker"))
    ),
    "rules/advice/hazards.toml": CheckedByLoader(
        hazard=Names(CheckedByLoader(guide_for=WORDS, until_for=WORDS)),
        lag=CheckedByLoader(guide_for=WORDS, until_for=WORDS),
        loop=CheckedByLoader(guide_for=WORDS, until_for=WORDS),
        unfenced_nodes=CheckedByLoader(guide_for=WORDS, until_for=WORDS),
        until=WORDS,
        replication=Keys("roles backup rivals split writers off stopped"),
        caution=Keys("plug outage taken monitor split urgent vain-cleanup"),
        premise=WORDS,
        withheld=Keys(
            "until until-hazard until-unseen until-later until-stopped unseen unseen-note unspelled guides runbooks"
        ),
        other_manager=WORDS,
        standing=WORDS,
        unmet=WORDS,
        harm=WORDS,
        announcement=WORDS,
    ),
    "rules/advice/operations.toml": Keys(
        "kept-busy not-installed denied refused-parameters role-change live-migration of-fence-device agent-complained "
        "agent-waited runs-again"
    ),
    "rules/advice/preparations.toml": Names(Keys("danger with_fencing with_hosts before_repair step")),
    "rules/advice/risks.toml": Names(CheckedByLoader(caution=WORDS, instead=WORDS)),
    "rules/advice/runbooks/*": CheckedByLoader(
        form=Names(Keys("aim step repaired running conditional")), reach=WORDS, admits=WORDS, instead=WORDS
    ),
    "rules/advice/trial.toml": Keys(
        "untried fences fences-by-logs",
        completion=WORDS,
        unfencing=_CAUTION,
    ),
    "rules/advice/variants.toml": Names(Keys(_SPELLING, when=_WHEN)),
    "rules/checks/checks.toml": Names(
        Keys(
            "holds label otherwise advice source question reads_logs codes counts_info",
            advice_for=WORDS,
            needs=Keys("files nodes"),
        )
    ),
    "rules/engine/causes.toml": CheckedByLoader(
        edge=RECORD, bystander=CheckedByLoader(effect=RECORD), aftermath=RECORD
    ),
    "rules/engine/contexts.toml": CheckedByLoader(context=Names(RECORD)),
    "rules/engine/general_advice.toml": Keys("quoted-line unread-action"),
    "rules/engine/harmless.toml": CheckedByLoader(
        harmless=CheckedByLoader(preceded_by=WORDS, followed_by=WORDS, unless_near=WORDS)
    ),
    "rules/known/problems/*": KNOWN_PROBLEM,
    "rules/*/[a-z][a-z][a-z][0-9][0-9][0-9]_*": RULE_TABLE,
    "state/divergence/jobs.toml": Keys("begun refused closed cycle invalid awaited", results=WORDS, reasons=WORDS),
    "state/divergence/readings.toml": Keys(
        steps=WORDS, explanations=WORDS, harms=WORDS, attempts=WORDS, variables=WORDS, reading=Names(RECORD)
    ),
    "state/history/witnesses.toml": Keys("network_unit marks ignored", line=Keys("kind of pattern text told_by after")),
    "state/host/actions/logged_activities.toml": Keys("marks", line=Keys("kind pattern text only_while_up")),
    "state/host/boots/base_units.toml": Keys(system=_UNITS, scheduled=_UNITS),
    "state/host/boots/sequence_steps.toml": Keys(step=Keys("units", startup=_HOST_STEP, shutdown=_HOST_STEP)),
    "state/host/changes/ansible.toml": Keys(
        "reading targets hidden file_identity file_arguments",
        module=Keys("names targets arguments writes_file"),
        equivalent=Keys("modules command", when=WORDS),
    ),
    "state/host/changes/audit.toml": Keys(types=WORDS, flags=WORDS, calls=WORDS),
    "state/host/commands/effects.toml": CheckedByLoader(undone_by=WORDS, opposite=WORDS, command=RECORD),
    "state/host/commands/kinds.toml": Keys(
        "unit_tool reboots starts_or_stops_unit changes_unit enables_unit clears_failures stops_cluster starts_cluster "
        "clears_unit_failure restarts_unit restarts_resource resets_node "
        "replaces_cib deletes_from_cib fences starts_corosync only_reads changes_network only_looks "
        "tests_configuration "
        "leaves_storage_unchanged changes_crontab suspends_guest ends_guest_suspension"
    ),
    "state/host/commands/options.toml": Keys(syntax=RECORD),
    "state/host/commands/runtime_changes.toml": Keys(change=RECORD),
    "state/host/filters/services.toml": WORDS,
    "state/host/logs/programs.toml": Keys("bystanders supervisors hardware"),
    "state/host/peers/compound_values.toml": Keys(parts=WORDS, forms=Names(Keys("path line form"))),
    "state/host/peers/known_formats.toml": Names(Keys("path shown")),
    "state/host/peers/peer_listings.toml": Names(Keys("commands line ignored")),
    "state/host/peers/plain_values.toml": Keys("switches words name_words"),
    "state/procedures/procedures.toml": Names(RECORD),
    "state/procedures/steps.toml": Names(Keys("text ended command command_kinds setting")),
    "state/reactions/reactions.toml": Names(RECORD),
    "timeline/kinds.toml": Names(RECORD),
    "report/chart/content/phases.toml": Names(RECORD),
    "state/recoveries.toml": Keys(recovery=Keys("kinds then same text")),
    "state/releases/compatibility.toml": Keys(
        corosync=Keys("since transports encrypted ciphers source"),
        corosync_build=Keys("since feature requires_encryption transports source"),
        encryption_reload=Keys("since source"),
        pacemaker=Keys("since oldest_peer via source"),
        remote=Keys("since hosts source"),
        feature_set=Keys("third_number_ignored_since source", first=WORDS),
        schema=Keys("dropped_since dropped_names dropped source", first=WORDS),
        request=Keys("name since from_peer source"),
        gate=Keys(
            "name repository file function versions kinds text rules variant compares cause is_tolerated "
            "is_ambiguous packages"
        ),
    ),
    "state/sequences/companions.toml": Names(Keys("ready stopping ended")),
    "state/sequences/models/orders.toml": Keys(order=Keys("parent versions roles")),
    "state/sequences/models/*": Keys("stacks", startup=_STEP, shutdown=_STEP),
    "state/status/commands.toml": Keys("readers logged failures"),
    "state/storage/layers.toml": Keys(
        layer=Names(Keys("field came went noun startup shutdown may_not_wait files settings units"))
    ),
}
"""The forms by the paths of their files in the package.  The first pattern that matches a path applies."""


def find_kind(path: str) -> str | None:
    """Return the pattern in `FORMS` for the path of a file in the package, or None if there is none."""
    return next((pattern for pattern in FORMS if fnmatchcase(path, pattern)), None)


def check_form(form, data, file):
    """Raise PcmklogError for the first unknown key in a table."""

    def refuse(unknown):
        raise PcmklogError(unknown.describe())

    select_known(form, data, file, (), refuse)


def check_table(path, data):
    """Raise PcmklogError if the table with this path in the package has a key that its form does not know."""
    check_form(FORMS[find_kind(path)], data, path)
