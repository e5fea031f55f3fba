"""Answer `pcmklog explain`: what a log line, an option, an agent or a service means, and where that is known from."""

import shutil
from collections.abc import Iterable, Iterator, Mapping, Sequence
from importlib.resources import files
from pathlib import Path
from typing import NamedTuple

from pcmklog.bundle import open_bundle
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.text_fit import wrap
from pcmklog.database.atomic_write import make_temporary_folder
from pcmklog.incidents.catalogue.meaning_steps import fill_cause
from pcmklog.incidents.causes.configuration import list_service_logs
from pcmklog.ingest.catalog import Catalog, Template
from pcmklog.ingest.catalog.meanings import describe_line, name_subject
from pcmklog.ingest.files.read import read_bundle
from pcmklog.ingest.origins import find_function
from pcmklog.model import Event, Line, PcmklogError
from pcmklog.parsers.options import Option, Scope, find_options
from pcmklog.parsers.result_codes import DecodedNumber, decode_numbers
from pcmklog.parsers.software.declarations import Declaration, find_declaration
from pcmklog.parsers.software.facts import UNKNOWN, Software, find_software, read_reasons
from pcmklog.parsers.software.meanings import SORTS
from pcmklog.query.explain_recoveries import LabelledRow, describe_recovery
from pcmklog.report.narrative.agent_lines import TAG, AgentLine, read_agent_line
from pcmklog.report.upstream import find_documentation
from pcmklog.report.wording import flatten_text
from pcmklog.rule import Rule
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.guard import write_plain_step
from pcmklog.rules.engine.needs import Need
from pcmklog.rules.engine.patterns import UNRECOGNISED
from pcmklog.rules.engine.suppress import Excuse, list_excuses
from pcmklog.rules.engine.tables import GENERAL_TEXTS, Lesson
from pcmklog.rules.known.matching import Match, NoSetup, Record, is_harmless, match_problems
from pcmklog.rules.known.table import Problem, list_problems
from pcmklog.rules.known.wording import search_wording
from pcmklog.rules.known.words import describe_match, describe_releases, write_check, write_remedy
from pcmklog.store import Row, Store
from pcmklog.words import COMMAND, full_stop, listing

AGENT_GUIDE = "agents"  # the name under which the guide for AI agents is printed
RULE_CODE = compile_lazily(r"[A-Za-z]{2,5}\d{3}")
AGENT_NAME = compile_lazily(r"[\w:./@-]+")
LEVEL = compile_lazily(r"^\s*(?:emerg|alert|crit|error|warning|notice|info|debug): +")  # before a bare message
WIDTH, LABEL_WIDTH = 80, 12
MAX_NEARBY = 60  # lines on either side, which may confirm a problem or rule it out
EVENTS = "select line, template, daemon, level, text from raw_event order by line"
UNWRAPPED = ("wording", "source", "function", "releases", "rules")
Rows = Iterable[LabelledRow]

RULE_PAGE_WIDTH = 120
INIT_SYSTEMS = {"systemd": "systems with systemd", "sysv": "systems with init scripts"}

SETTING = compile_lazily(r"(?P<path>[\w.\[\]-]+\.)?(?P<name>[\w#-]+)(?: *= *[\"']?(?P<value>[^\s\"']*)[\"']?)?")
SECTIONS: Mapping[str, tuple[Scope, ...]] = {
    "totem": ("totem",),
    "quorum": ("quorum",),
    "nodelist": ("totem", "quorum"),
}
"""The sections of corosync.conf with which a path may begin, and the scopes that have their options."""
PLACES: Mapping[Scope, tuple[str, str]] = {
    "cluster": ("cluster property", "crm_config of the CIB"),
    "node": ("node attribute", "the attributes of a node, permanent or until it restarts"),
    "resource": ("meta attribute of a resource", "meta_attributes of the resource or its parent, or rsc_defaults"),
    "group": ("meta attribute of a group", "meta_attributes of the group"),
    "clone": ("meta attribute of a clone", "meta_attributes of the clone, or rsc_defaults"),
    "remote": ("parameter of a remote node", "instance_attributes of its ocf:pacemaker:remote resource"),
    "operation": ("option of an operation", "the op of a resource, or op_defaults"),
    "location": ("option of a location constraint", "rsc_location, or its rule"),
    "colocation": ("option of a colocation constraint", "rsc_colocation"),
    "order": ("option of an order constraint", "rsc_order"),
    "set": ("option of a resource set", "resource_set of a constraint"),
    "ticket": ("option of a ticket constraint", "rsc_ticket"),
    "device": ("parameter of a fence device", "instance_attributes of the device"),
    "totem": (
        "totem option of Corosync",
        "corosync.conf, in the section totem, or in its subsection interface if the option belongs to one link",
    ),
    "quorum": ("quorum option of Corosync", "corosync.conf, in the section quorum or its device"),
    "sbd": ("setting of sbd", "/etc/sysconfig/sbd or /etc/default/sbd"),
}
"""What an option of each scope is called, and where it is set."""
OTHER_PLACES = {
    "msgwait": "the header of each sbd disk, which `sbd dump` shows",
    "quorum_votes": "corosync.conf, in a node of the section nodelist",
    "nodeid": "corosync.conf, in a node of the section nodelist, or in the section totem",
    "OCF_CHECK_LEVEL": "instance_attributes of the op",
}
PRODUCT_NAMES = {"pacemaker": "Pacemaker", "corosync": "Corosync", "sbd": "sbd"}


class LineExplanation(NamedTuple):
    """A log line with its message template, source function and rules; no template if it is not recognised.

    `excuse` says when such a line is harmless, and `matches` are the known problems that fit it.
    """

    line: str
    template: Template | None
    function: str
    rules: tuple[Rule, ...]
    excuse: Excuse | None = None
    matches: tuple[Match, ...] = ()
    numbers: tuple[DecodedNumber, ...] = ()
    of_service: tuple[tuple[str, str], ...] = ()  # labelled rows on what it means for an agent or a service

    @property
    def is_known(self) -> bool:
        """Whether the catalogue, a known problem or the file of a service has its wording."""
        return bool(self.template or self.matches or self.of_service or describe_line("", self.line))


def explain_lines(
    text: str, catalog: Catalog, rules: Sequence[Rule], shell: str | None = None
) -> Iterator[LineExplanation]:
    """Yield an explanation for each line of a text, which may hold bare messages without a header."""
    lines = [line for line in text.splitlines() if line.strip()]
    templates = {template.id: template for template in catalog.templates}
    logged = {row.line - 1: row for row in _logged("\n".join(lines), catalog)}
    records = [Record(line, Line(0, at), logged[at].daemon if at in logged else "") for at, line in enumerate(lines)]
    for at, record in enumerate(records):
        row = logged.get(at)
        template = templates.get(row.template) if row else None
        message = row.text if row else LEVEL.sub("", record.text)
        of_service = tuple(_describe_agent_line(record.text, record.program, message, shell))
        is_of_agent = of_service and TAG.search(record.text)  # the wording of a daemon may fit by chance
        template = template or (None if is_of_agent else (catalog.find(message.strip()) or (None,))[0])
        nearby = records[max(at - MAX_NEARBY, 0) : at + MAX_NEARBY]
        yield LineExplanation(
            record.text,
            template,
            find_function(record.text, message, template),
            tuple(rule for rule in rules if template and template.kind in rule.reads),
            _find_excuse(template, message, row),
            tuple(match_problems([record], NoSetup(), lambda _, nearby=nearby: nearby)),  # type: ignore[misc]
            tuple(decode_numbers(message, record.program)),
            of_service,
        )


def _logged(text: str, catalog: Catalog) -> list[Row]:
    """The lines that are recognised as those of a log."""
    folder = Path(make_temporary_folder())
    try:
        (folder / "pasted.log").write_text(f"{text}\n", "utf-8", "replace")
        store = Store()
        read_bundle(open_bundle([folder]), store, catalog, jobs=1)
        return [*store.rows(EVENTS)]
    except PcmklogError:  # no line has a header
        return []
    finally:
        shutil.rmtree(folder, ignore_errors=True)


def _find_excuse(template: Template | None, message: str, row: Row | None) -> Excuse | None:
    kind = template.kind if template else UNRECOGNISED
    daemon, level = (row.daemon, row.level) if row else ("", "")
    event = Event(0, None, None, None, daemon, "", None, kind, level, message, {}, 0, 0)
    return next((one for one in list_excuses(kind) if one.fits(event)), None)


def describe_name(text: str, rules: Sequence[Rule], shell: str | None = None) -> str:
    """Return the pages of the known problem, service, rule, guide, runbook and options that a text names, if any."""
    name = text.strip()
    if name.lower() == AGENT_GUIDE:
        return files("pcmklog").joinpath("skills/pcmklog/SKILL.md").read_text("utf-8")
    sections = *describe_recovery(name, shell), *_describe_options(name)
    pages = (f"{flatten_text(heading)}\n{_format_rows(rows)}" for heading, rows in sections)
    return "\n".join(filter(None, (_describe_subject(name, rules, shell), *pages)))


def _describe_subject(name: str, rules: Sequence[Rule], shell: str | None) -> str:
    """Return the page of the known problem, service or rule of this name; nothing if there is none."""
    if problem := next((one for one in list_problems() if one.id == name.strip("[]")), None):
        return format_problem(problem)
    if AGENT_NAME.fullmatch(name) and (service := _describe_service(name)):
        return f"{flatten_text(service[0])}\n{_format_rows(service[1])}"
    return describe_rule(name, rules, shell) if RULE_CODE.fullmatch(name) else ""


def describe_rule(code: str, rules: Sequence[Rule], shell: str | None = None) -> str:
    """Return the manual page of a rule.  Raises PcmklogError if there is none with this code."""
    found = next((rule for rule in rules if rule.code == code.upper()), None)
    if found is None:
        raise PcmklogError(f"There is no rule {code}; `pcmklog rules list` lists them.")
    page = find_documentation(found.code)
    more = f"\n## Documentation\n{page.title}:\n{page.url}\n" if page else ""
    heading = f"{found.code} {found.name} ({found.severity})"
    lessons = _format_lessons(found.table.lessons)
    return f"{heading}\n\n{found.write_page(shell).strip()}\n{lessons}\n## Detectors\n{found.detectors}\n{more}"


def format_problem(problem: Problem) -> str:
    """Format a known problem for the terminal, with its symptoms."""
    rows = [
        ("kind", problem.kind),
        ("releases", describe_releases(problem.releases) if problem.releases else ""),
        *(("symptom", one.text) for one in problem.symptoms),
        *_list_details(problem, {}),
    ]
    return f"{flatten_text(problem.id)}: {flatten_text(problem.title)}\n{_format_rows(rows)}"


def format_explanation(found: LineExplanation) -> str:
    """Format the explanation of a log line for the terminal."""
    template, numbers = found.template, found.numbers
    meaning = describe_line(template.kind if template else "", found.line)
    rows = [
        ("meaning", meaning),
        ("about", name_subject(template.kind, template.text) if template and not meaning else ""),
        *(("number", f"{one.number}: {one.meaning} ({one.family}{one.name and f' {one.name}'})") for one in numbers),
        ("harmless", _judge_harm(found)),
        *found.of_service,
        *_list_problems(found.matches),
    ]
    if template:
        product, _, path = template.origin.partition(" ")
        rows += [
            ("reports", template.kind),
            ("wording", template.text),
            ("source", f"{product}: {path}" if path else product),
            ("function", found.function),
            ("releases", template.versions and f"{product} {template.versions}"),
            ("rules", ", ".join(rule.code for rule in found.rules)),
        ]
    unknown = "" if found.is_known else "  not recognised\n"
    return f"{flatten_text(found.line)}\n{unknown}{_format_rows(rows)}"


def _judge_harm(found: LineExplanation) -> str:
    """Return whether a line is harmless; nothing if that is not known."""
    if condition := _find_harmless_condition(found):
        return f"Only if {condition}."
    if found.matches:
        some = any(one.is_harmless for one in found.matches)
        return "Yes." if is_harmless(found.matches) else "Perhaps: one of its causes is harmless." if some else "No."
    if found.excuse is None:
        return ""
    if found.excuse.needs_context:
        return f"Only if {found.excuse.reason}; `pcmklog analyze` decides that from the lines around it."
    return f"Yes: {full_stop(found.excuse.reason)}"


def _find_harmless_condition(found: LineExplanation) -> str:
    """Return the condition under which a known problem considers this line harmless, or an empty string."""
    for match in found.matches:
        for symptom in match.problem.symptoms:
            if symptom.harmless_if and search_wording(symptom.text, found.line) is not None:
                return symptom.harmless_if
    return ""


def _list_problems(matches: Sequence[Match]) -> Rows:
    for at, match in enumerate(matches):
        label = "known" if match.confirmation or len(matches) == 1 else "or" if at else "either"
        yield label, f"{describe_match(match)} [{match.problem.id}]"
        yield from (("", text) for _, text in _list_details(match.problem, dict(match.fields)))


def _list_details(problem: Problem, fields: dict[str, str]) -> Rows:
    yield "what", problem.what
    yield from (("" if at else "check", line) for at, line in enumerate(write_check(problem, fields).splitlines()))
    yield "remedy", write_plain_step(write_remedy(problem), None)
    yield from (("from", source) for source in problem.sources)


def _format_rows(rows: Rows) -> str:
    """Return labelled paragraphs; a command, an address or a wording stays on one line."""
    lines: list[str] = []
    for label, text in ((label, flatten_text(text)) for label, text in rows if text):
        if COMMAND.fullmatch(text):
            parts = [f"    {text[1:-1]}"]
        elif label in UNWRAPPED:
            parts = [text]
        else:
            parts = wrap(text, WIDTH - LABEL_WIDTH)
        lines += (f"  {'' if at else label:{LABEL_WIDTH - 2}}{part}\n" for at, part in enumerate(parts))
    return "".join(lines)


def _format_lessons(lessons: Iterable[Lesson]) -> str:
    """Return the section for the page of a rule; nothing if none of its lessons has a source."""
    items = dict.fromkeys(_format_lesson(lesson) for lesson in lessons if lesson.source and _join_texts(lesson))
    return "".join(("\n## Lessons\n", *items)) if items else ""


def _join_texts(lesson: Lesson) -> str:
    texts = (getattr(lesson, key).replace("[no kernel log] ", "") for key in GENERAL_TEXTS)
    return " ".join(" ".join(texts).split())


def _format_lesson(lesson: Lesson) -> str:
    scope = "; ".join(map(_describe_need, lesson.needs)) or "all versions and stacks"
    paragraphs = (("- ", _join_texts(lesson)), ("  ", f"Applies to: {scope}"), ("  ", f"Source: {lesson.source}"))
    return "".join(f"{line}\n" for indent, text in paragraphs for line in wrap(text, RULE_PAGE_WIDTH, indent, "  "))


def _describe_need(need: Need) -> str:
    if need.key == "stack":
        return f"stack {' or '.join(need.wanted)}"
    if need.key == "init":
        return INIT_SYSTEMS[str(need.wanted)]
    return Environment().describe_undecided({need.key: need.wanted})


def _describe_options(text: str) -> list[tuple[str, list[LabelledRow]]]:
    """Return a heading and rows for each option that NAME, NAME=VALUE or a path such as totem.token can mean."""
    if not (setting := SETTING.fullmatch(text)):
        return []
    options = find_options(setting["name"])
    if path := setting["path"]:
        scopes = SECTIONS.get(path.removeprefix("runtime.config.").partition(".")[0], ())
        options = [option for option in options if option.scope in scopes]
    return [(f"{one.name}: {PLACES[one.scope][0]}", [*_list_rows(one, setting["value"])]) for one in options]


def _list_rows(option: Option, value: str | None) -> Iterator[LabelledRow]:
    yield "meaning", option.what
    yield "value", _describe_value(option, value) if value else ""
    yield "set in", OTHER_PLACES.get(option.name, PLACES[option.scope][1])
    fixed, computed = option.describe_default(), option.default_text
    defaults = (fixed, computed) if option.default else (computed, fixed)  # the present one first
    yield from _label_first("default", [*filter(None, defaults)] or ["none"])
    yield "releases", _describe_releases(option)
    yield from _label_first("choices", [f"{_spell(option, one)}: {what}" for one, what in option.values.items()])
    yield "also", ", ".join(option.aliases)


def _describe_value(option: Option, value: str) -> str:
    """Return what a value means as a choice, and whether it is the default."""
    parsed = option.parse_value(value)
    meaning = option.values.get(str(parsed), "")
    if option.type == "choice" and not meaning:
        return f"{value} is not one of the choices."
    defaults = [parsed == option.parse_value(one) for one in option.list_defaults()]
    if not option.default:
        return f"{value}: {meaning}" if meaning else ""
    usual = "the usual default" if option.default_text else "the default"
    verdict = usual if all(defaults) else "the default of some releases" if any(defaults) else f"not {usual}"
    return f"{value} is {verdict}. {meaning}".strip()


def _describe_releases(option: Option) -> str:
    ends = [f"{word} {release}" for word, release in (("since", option.since), ("up to", option.until)) if release]
    return f"{PRODUCT_NAMES[option.product]} {', '.join(ends)}" if ends else ""


def _spell(option: Option, choice: str) -> str:
    """Return a choice as it is written in the CIB, where roles and the kinds of orders have a capital."""
    return choice.capitalize() if option.type == "role" or option.default.istitle() else choice


def _label_first(label: str, texts: list[str]) -> Iterator[LabelledRow]:
    return (("" if at else label, text) for at, text in enumerate(texts))


def _describe_agent_line(line: str, program: str, message: str, shell: str | None = None) -> list[LabelledRow]:
    """Return the class, the cause and the step of a line, whose `message` a `program` wrote; nothing if unknown."""
    found = read_agent_line(line, program, message)
    return [*_describe_meaning(found, shell)] if found else []


def _describe_meaning(found: AgentLine, shell: str | None) -> Iterator[LabelledRow]:
    meaning, software, values = found
    yield "service", software.name
    yield "means", full_stop(SORTS[meaning.means].capitalize())
    yield "parameter", values.get("name", "")
    yield "likely" if meaning.entry.get("is_likely") else "cause", fill_cause(meaning, values)
    if meaning.means == "symptom" and software.has_own_log:
        log = " or ".join(list_service_logs(software, None)) or "the service's own log"
        yield "look in", f"{log}, just before this line"
    yield from (("" if at else "step", line) for at, line in enumerate(found.write_step_lines(shell)))
    yield "prevent", meaning.entry.get("prevent", "")


def _describe_service(name: str) -> tuple[str, list[LabelledRow]] | None:
    """Return the heading and the rows for an agent, a unit or a service; None if nothing is known of that name."""
    software = find_software(name)
    declared = next(filter(None, map(find_declaration, (name, *software.agents))), None)
    if software is UNKNOWN and declared is None:
        return None
    agents = f"the agent{'s' * (len(software.agents) > 1)} {listing(software.agents)}"
    heading = f"{software.name}: {agents if software.agents else 'a service'}" if software.name else name
    rows = *_list_facts(software), *(_list_declared(declared) if declared else ()), *_list_lines(software)
    return heading, [*rows, *_list_known_problems(software)]


def _list_declared(declared: Declaration) -> Iterator[LabelledRow]:
    current = {name: one for name, one in declared.parameters.items() if not one.is_deprecated}
    optional = (f"{name}={one.default}".rstrip("=") for name, one in current.items() if not one.is_required)
    timeouts = (f"{' '.join(filter(None, key))} {seconds:g} s" for key, seconds in declared.timeouts.items())
    yield "declared", f"by {declared.agent} in {declared.release}{'; promotable' * declared.is_promotable}"
    yield "required", ", ".join(name for name, one in current.items() if one.is_required)
    yield "optional", ", ".join(optional)
    yield "timeouts", ", ".join(timeouts)


def _list_facts(software: Software) -> Iterator[LabelledRow]:
    yield "service", software.service
    yield "provides", software.provides.replace("-", " ")
    yield "programs", ", ".join(software.names)
    yield "units", ", ".join(software.units)
    yield "ports", ", ".join(software.ports)
    yield "account", software.account.get("default", "")
    yield "settings", ", ".join(software.configuration)
    yield "folders", ", ".join(software.folders)
    yield "logs", ", ".join(software.logs)
    yield "sets", ", ".join((*software.attributes, *filter(None, [software.measures.get("default")])))
    yield "fencing", ": ".join(software.fencing.values())
    yield "monitor", "" if software.needs_monitor else software.monitor_harm or "It needs no recurring monitor."
    yield "from", software.source


def _list_lines(software: Software) -> Iterator[LabelledRow]:
    """Yield a sample of each line by its class; `explain` with such a line shows its step."""
    entries = [entry for name in (software.name, software.service) if name for entry in read_reasons(name)]
    for means in SORTS:
        yield from ((means, one.get("sample", one["pattern"])) for one in entries if one.get("means", "error") == means)


def _list_known_problems(software: Software) -> Iterator[LabelledRow]:
    names = {name.lower() for name in (software.name, *software.agents) if name}
    for problem in list_problems():
        if any(problem.id.startswith(f"{name}-") for name in names):
            yield "known", f"{problem.title} [{problem.id}]"
