"""What does a rule, or the failed program itself, state as the reason?  Quote it."""

import posixpath
from collections.abc import Sequence
from dataclasses import replace
from itertools import islice
from typing import TYPE_CHECKING

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import keep_dated_findings
from pcmklog.common.windows import LEAD_UP_S, ROUNDING_S, SAME_RESULT_S
from pcmklog.incidents.catalogue import Remedy, get_step, make_remedy, name_subject
from pcmklog.incidents.causes.citations import list_stated
from pcmklog.incidents.causes.configuration import (
    ANYWHERE,
    has_configuration,
    locate_configuration,
    locate_setting,
    select_search_word,
)
from pcmklog.incidents.causes.judging.reach import is_in_any
from pcmklog.incidents.causes.moves.fencing.sides import find_request
from pcmklog.incidents.causes.questions import (
    Case,
    Link,
    Question,
    WhoRanUnit,
    WhyFailed,
    WhyFound,
    WhyNotJoined,
    WhyPlanned,
)
from pcmklog.incidents.causes.ruled_out import lacks_logs
from pcmklog.incidents.causes.suspects.owners.parameters import select_parameter
from pcmklog.incidents.causes.undo.missing import find_missing_name, mention_similar_name
from pcmklog.incidents.claims import grades
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.observed import ProgramLogged
from pcmklog.incidents.failures.agent_lines import find_agent_name, is_of_agent, read_meaning
from pcmklog.incidents.failures.fatal_errors import list_fatal_errors
from pcmklog.incidents.failures.line_ties import load_vocabulary
from pcmklog.incidents.failures.ranking import MIN_CAUSE, Telling, find_systemd_stop, find_telling_lines
from pcmklog.incidents.failures.reasons import (
    Reason,
    classify_reason,
    extract_arguments,
    list_named_things,
    names_obstacle,
)
from pcmklog.incidents.failures.subjects import Subject, describe_subject, is_operation
from pcmklog.incidents.failures.successes import find_good_peer
from pcmklog.incidents.failures.tied_lines import is_fatal
from pcmklog.incidents.findings.tables import find_reason_lesson
from pcmklog.incidents.impact.stuck_nodes import is_given_up
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.parsers.software.facts import find_software, list_software
from pcmklog.rules.advice.arguments import is_valid
from pcmklog.rules.engine import causes
from pcmklog.rules.engine.causes import is_service_end
from pcmklog.state.history.change import is_within
from pcmklog.state.host.collected.collection import has_original_lines
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.state.host.measurements.space import measure_space
from pcmklog.state.resources.blocked import find_blockage
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.tables import list_runs
from pcmklog.state.resources.untried import list_untried_values

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Resource

TERMINATED = compile_lazily(r"\bSIGTERM\b|\bsignal 15\b|\b(?:code|status)[ =]143\b|^Stopping ")  # 143 is 128 + SIGTERM
EMPTIED_AT_BOOT = ("/run/", "/var/run/")
MADE_AT_RUNTIME = (*EMPTIED_AT_BOOT, "/var/lib/", "/proc/", "/sys/")
OF_WRONG_VALUES = ("missing file", "missing or unreadable", "missing device", "name lookup", "file system type", None)
"""The classes of errors that a mistyped parameter leads to."""
OF_SETTINGS = ("address missing", "name lookup", "timeout", "syntax", None)
"""Those for which the step has to say where the service is configured."""
OF_NAMES = ("missing file", "missing or unreadable", "missing module")
"""Those that are about something which the configuration names."""
WITH_LASTING_FIX = ("busy",)  # their step already says what their lesson would say
OF_ACCESS = ("permission", "owner or mode")
OF_EXITS = (*OF_ACCESS, "no space", "key mismatch")  # a server that cannot get at its files ends at once
PACEMAKER_FILES = "/var/lib/pacemaker/"
DEMANDED_OWNER = compile_lazily(
    r"\bbe owned (?:and \w+ )?by (?:either )?(?:the )?(?:user \W?|(?=root\b))(?!that|who)([a-z_][\w-]*)"
)
NOT_JOINED = "not-joined"  # the variant of findings that say that a node stayed out, but not why
UNPLANNED = ("monitor", "probe")  # operations that no decision of the scheduler explains


def quote_rule(case: Case, question: WhyFound) -> Link | None:
    """Return the cause that the rule of a finding states, and ask what led to its operation, unit or startup."""
    finding = question.finding
    stated = tuple(list_stated(case.store, finding, "cause"))
    further: list[Question] = []
    if unit := finding.extra.get("unit"):
        has_ended = is_service_end(finding)
        further += (WhoRanUnit(unit, claim.node, claim.at, has_ended) for claim in stated if claim.at is not None)
    if finding.node and finding.at is not None and not further:
        if is_operation(finding) and finding.operation not in UNPLANNED and not question.is_earlier:
            further.append(
                WhyPlanned(strip_instance(finding.resources[0]), finding.operation, finding.node, finding.at)
            )
        elif finding.variant == NOT_JOINED or not (stated or finding.resources):
            further.append(WhyNotJoined(finding.node, finding.at))
    return Link(stated, tuple(further))


def quote_program(case: Case, question: WhyFound) -> Link | None:
    """Return what the failed operation, process or node logged; no line is sought for a fault whose cause is known."""
    store, finding = case.store, question.finding
    if finding.code in causes.load_graph().of_copies or (subject := describe_subject(store, finding)) is None:
        return None
    if is_explained(case, finding):
        return None if subject.is_operation else Link(questions=(WhyFailed(subject, (), is_explained=True),))
    lines = find_lines(case, subject)
    claims, further = _quote_lines(case, subject, lines), WhyFailed(subject, tuple(lines))
    if not further.has_cause:
        return Link(claims, (further,))
    if finding.operation == "start":
        claims = (_qualify_start_error(case, subject, claims[0], lines[0].line), *claims[1:])
    if claims[0].is_unknown:
        return Link(claims, (further,))
    is_symptom = lines[0].is_symptom and not names_obstacle(lines[0].line.message)
    return Link(claims, (further,), _advise_on_error(case, subject, lines, is_symptom=is_symptom))


def _quote_lines(case: Case, subject: Subject, lines: Sequence[Telling]) -> tuple[ProgramLogged, ...]:
    """Return the claims for the lines that stand out near a failure."""
    finding = subject.finding
    is_named = finding.id in (case.incident.root, case.incident.headline) or not subject.is_operation
    is_fenced = not (subject.is_operation or finding.daemon)
    claims = [_quote(line, None if is_named else finding, is_fenced=is_fenced) for line in lines]
    if subject.is_operation:
        pairs = zip(claims, lines, strict=True)
        claims = [replace(claim, is_unknown=not _is_known(telling, subject)) for claim, telling in pairs]
    has_fencing = any(
        one.code.startswith("FEN") for one in case.findings
    )  # else a fence agent spoke of another incident
    return tuple(claim for claim in claims if has_fencing or claim.role != "worse")


def _qualify_start_error(case: Case, subject: Subject, claim: ProgramLogged, line: LogLine) -> ProgramLogged:
    """Return the claim for the error of a start, which may be fatal, or be about a value that has never worked."""
    if is_fatal(line):
        claim = replace(claim, is_fatal=True)
    untried = list_untried_values(case.store, subject.finding.resources[0]) if subject.is_operation else ()
    if any(is_in_any(value, [claim.quote]) for value in untried):  # it never worked, so nothing broke it
        return replace(claim, stands_alone=True, is_unknown=False)
    return claim


def _is_known(telling: Telling, subject: Subject) -> bool:
    """Return whether a table says what a message means.  Alarming words alone do not show that it is the reason."""
    message = telling.line.message
    if telling.is_symptom or classify_reason(message) or TERMINATED.search(message):
        return True
    software = subject.software if subject.agent_name else find_software(find_agent_name([telling.line.program]))
    return read_meaning(software, message, is_of_agent=is_of_agent(telling.line.program)) is not None


def _advise_on_error(case: Case, subject: Subject, lines: Sequence[Telling], *, is_symptom: bool) -> tuple[Remedy, ...]:
    """Return the step for the error with which something failed; a mere symptom has none."""
    error, finding = lines[0].line.message, subject.finding
    if is_about_rival(error, subject):
        parameter = f"the parameter {subject.software.binary}" if subject.software.binary else "the program parameter"
        values = {"path": extract_arguments(error)["path"], "parameter": parameter}
        return (make_remedy("wrong-program", finding, values),)
    if is_symptom:
        return ()
    remedy = advise_on_line(case, subject, lines)
    if finding.node and (missing := find_missing_name(error)):
        return (mention_similar_name(case.store, remedy, finding.node, missing),)
    return (remedy,)


def is_explained(case: Case, finding: Finding) -> bool:
    """Return whether a person asked for a fault, or its rule or the CIB gives the cause."""
    is_deliberate = finding.variant in causes.load_graph().deliberate or find_request(case, WhyFound(finding))
    return bool(is_deliberate or any(list_stated(case.store, finding, "cause")) or find_blockage(case.store, finding))


def find_lines(case: Case, subject: Subject) -> Sequence[Telling]:
    """Return the lines that stand out near a failure, the best first."""
    store, at = case.store, subject.finding.at
    if subject.finding.severity == "warning" and not subject.is_operation:
        return ()
    dated = keep_dated_findings(case.by_id.values())
    near = (one for one in dated if abs(one.at - at) <= LEAD_UP_S)
    numbers = {proof for one in (*case.findings, *near) for proof in one.evidence if isinstance(proof, int)}
    quoted = {event.text for event in store.known(numbers).values() if event.text}
    troubled = [one.at for one in dated if one.severity != "info"]
    own = find_telling_lines(store, subject, quoted, troubled) or find_systemd_stop(store, subject)
    own = [telling for telling in own if telling.is_cause or not has_complaint_ended(case, telling.line, at)]
    if own and own[0].is_cause and is_about_rival(own[0].line.message, subject):
        return [own[0]._replace(is_symptom=True)]
    if own and own[0].is_cause and classify_reason(own[0].line.message):
        return own
    return _find_fatal_error(case, subject.finding) or own or _read_exit_reason(case, subject.finding)


def is_about_rival(error: str, subject: Subject) -> bool:
    """Return whether the wrong program ran: an error names the configuration of another server of its ports."""
    own = subject.software
    path = extract_arguments(error).get("path") if own.configuration else None
    if not path or any(is_within(path, place) for place in own.configuration):
        return False
    rivals = (other for other in list_software() if other.ports.keys() & own.ports.keys())
    places = [place for rival in rivals for place in rival.configuration if is_within(path, place)]
    if not places or any(is_within(name, place) for name in subject.names for place in places):
        return False
    reason = classify_reason(error)
    return reason is not None and reason.name == "syntax"  # a certificate may well be shared


def has_complaint_ended(case: Case, line: LogLine, at: float) -> bool:
    """Return whether a line is about an input of the scheduler, whose last run before a time did not repeat it."""
    if not line.program.endswith(("schedulerd", "pengine")):
        return False
    events = case.store.events("transition.calculated", node=line.node)
    runs = [event.ts for event in events if event.ts and line.ts - ROUNDING_S <= event.ts < at]
    if len(runs) < 2 or runs[-1] <= line.ts + ROUNDING_S:
        return False
    later = read_lines(case.store, line.node, runs[-2], at)
    return not any(other.ts > line.ts + ROUNDING_S and other.message == line.message for other in later)


def _find_fatal_error(case: Case, finding: Finding) -> list[Telling]:
    """Return the first error with which a daemon gave up, or the first of a known class, unless its rule says it."""
    if not (errors := list_fatal_errors(case.store, finding)):
        return []
    proofs = finding.evidence[:1] if grades.is_symptom(finding) else finding.evidence
    told = [event.text for event in case.store.known({proof for proof in proofs if isinstance(proof, int)}).values()]
    line = next((error for error in errors if classify_reason(error.message)), errors[0])
    if load_vocabulary("lost_peer").search(errors[0].message) or any(text in line.message for text in told):
        return []
    return [Telling(line, MIN_CAUSE, is_cause=True, has_reason=True, is_fatal=True)]


def _read_exit_reason(case: Case, finding: Finding) -> list[Telling]:
    """Return the reason that an agent on a node without logs gave to the DC, if it is of a known class."""
    if not (is_operation(finding) and lacks_logs(case.store, finding.node) and classify_reason(finding.quote)):
        return []
    events = case.store.known({proof for proof in finding.evidence if isinstance(proof, int)}).values()
    lines = (line for one in events if one.ts for line in read_lines(case.store, one.node, one.ts - 1, one.ts + 1))
    said = (one for one in lines if finding.quote in one.message)
    own = (one._replace(node=finding.node, program=finding.resources[0], message=finding.quote) for one in said)
    return [Telling(line, 0, is_cause=True) for line in islice(own, 1)]


def _quote(telling: Telling, about: Finding | None, *, is_fenced: bool) -> ProgramLogged:
    """Return the claim for a line; `about` is the failure that it explains, if the headline does not name that.

    What a fence agent says of a node does not tell why it was fenced.
    """
    line = telling.line
    is_from_fencing = is_fenced and ("fence_" in line.program or "fence_" in line.message)
    return ProgramLogged(
        role="cause" if telling.is_cause else "worse" if is_from_fencing else "clue",
        program=line.program,
        quote=line.message,
        operation=about.operation if about else "",
        resource=about.resources[0] if about else "",
        is_symptom=telling.is_symptom,
        is_fatal=telling.is_fatal,
        **cite("inferred", line.proof, line.ts, line.node),
    )


def advise_on_line(case: Case, subject: Subject, lines: Sequence[Telling]) -> Remedy:
    """Return how to correct what the first line reports: by its class, with the path, port or host that it names."""
    cause = lines[0].line
    finding, reason, found = subject.finding, classify_reason(cause.message), extract_arguments(cause.message)
    fixes, name = (reason.fixes, reason.name) if reason else ({}, None)
    found |= {} if "name" in found else _find_name_nearby(case, cause, reason)
    known = next((fixes[key] for key in (*found, "") if key in fixes), "")
    steps = [known or get_step("who-stopped" if TERMINATED.search(cause.message) else "correct")]
    if precise := _choose_precise_step(case, finding, name, cause, found.get("path", "")):
        steps, found = [get_step(precise[0])], found | precise[1]
    else:
        steps += _list_follow_ups(case, subject, name, found.get("path", ""))
    values = {"program": _name_program(cause, finding), **_name_unit(case, subject), **found}
    if name in OF_WRONG_VALUES and (parameter := _find_untried_parameter(case, subject, cause)):
        steps.append(get_step("or-set-parameter"))
        values["name"] = parameter
    if name == "syntax" and _lacks_module(lines[1:]):
        steps.insert(0, get_step("enable-module"))
    further, arguments = _advise_where_set(case, subject, cause, name, values)
    steps += [*further, *_list_leftover_steps(case, finding, name)]
    is_stuck = is_given_up(case.store, finding)
    if is_stuck:
        steps.append("@goal pacemaker-restarted")
    is_specific = bool(known) or is_stuck or (lines[0].is_fatal and grades.is_symptom(finding))
    prevention = "" if known and name in WITH_LASTING_FIX else find_reason_lesson(name, "prevent")
    text = "\n".join(steps)
    return Remedy(name_subject(finding), text, values | arguments, prevention, finding, is_specific=is_specific)


def _list_follow_ups(case: Case, subject: Subject, reason: str | None, path: str) -> list[str]:
    """Return the steps that keep a file from going missing again, or a mount from staying busy."""
    steps = []
    if reason == "missing file" and path.startswith(EMPTIED_AT_BOOT):
        steps.append(get_step("create-at-boot"))
    if subject.is_operation and reason == "missing file" and path.startswith(MADE_AT_RUNTIME):
        steps.append(get_step("newer-agent"))
    if subject.is_operation and reason == "busy" and (cib := case.load_cib()):
        resource = cib.resources.get(strip_instance(subject.finding.resources[0]))
        if resource and resource.parameters.text("force_unmount") == "false":
            steps.append(get_step("force-unmount"))
    return steps


def _lacks_module(lines: Sequence[Telling]) -> bool:
    """Return whether one of the errors among some lines says that a module is missing."""
    reasons = (classify_reason(telling.line.message) for telling in lines if telling.is_cause)
    return any(reason and reason.name == "missing module" for reason in reasons)


def _advise_where_set(
    case: Case, subject: Subject, cause: LogLine, reason: str | None, values: dict[str, str]
) -> tuple[list[str], dict[str, str]]:
    """Return the steps that locate the setting behind an error, and their values; none if the error locates it."""
    if "name" in values or "line" in values or TERMINATED.search(cause.message):
        return [], {}
    if reason in (*OF_SETTINGS, *OF_NAMES) and (place := _locate_setting(case, subject, cause)):
        is_numbered = has_original_lines(case.store, subject.finding.node, place["file"])
        return [get_step("correct-where-set" if is_numbered else "correct-in-file")], place
    if reason in OF_SETTINGS or (reason in OF_NAMES and "path" not in values):
        return _advise_search(case, subject, cause)
    return [], {}


def _list_leftover_steps(case: Case, finding: Finding, reason: str | None) -> list[str]:
    """Return the step that ends what a start has left running after its timeout."""
    return [get_step("end-leftover")] if reason not in OF_EXITS and _is_timed_out_start(case, finding) else []


def _choose_precise_step(
    case: Case, finding: Finding, reason: str | None, cause: LogLine, path: str
) -> tuple[str, dict[str, str]] | None:
    """Return an entry that says more than the step for the class of an error, with its values."""
    if reason in OF_ACCESS and finding.daemon and path.startswith(PACEMAKER_FILES):
        return "own-pacemaker-files", {}
    if reason == "owner or mode" and path and (owner := DEMANDED_OWNER.search(cause.message)):
        return "give-to-owner", {"name": owner[1]}
    may_lack_directory = posixpath.splitext(path)[1] in ("", ".pid", ".lock")
    if reason == "missing file" and path.startswith(EMPTIED_AT_BOOT) and not may_lack_directory:
        return "find-writer", {}
    if reason == "no space" and (usage := next(measure_space(case.store, finding.node), None)):
        return "free-listed-space", {"usage": usage.text}
    if reason == "no space" and path.count("/") > 1 and is_valid("files", path):
        return "free-space-at-path", {"files": posixpath.dirname(path)}
    return None


def _find_name_nearby(case: Case, cause: LogLine, reason: Reason | None) -> dict[str, str]:
    """Return the name that the lines of the same class around a cause give, if they agree."""
    if reason is None or "name" not in reason.fixes:
        return {}
    lines = read_lines(case.store, cause.node, cause.ts - SAME_RESULT_S, cause.ts + SAME_RESULT_S)
    names = {extract_arguments(one.message).get("name", "") for one in lines if reason.pattern.search(one.message)}
    names.discard("")
    return {"name": names.pop()} if len(names) == 1 else {}


def _is_timed_out_start(case: Case, finding: Finding) -> bool:
    """Return whether a start timed out; systemd ends what is left of a unit, but an agent may not."""
    failures = find_failures(case.store) if finding.operation == "start" else ()
    is_timeout = any(one.timed_out and not set(finding.evidence).isdisjoint(one.events) for one in failures)
    cib = case.load_cib() if is_timeout else None
    resource = cib.resources.get(strip_instance(finding.resources[0])) if cib else None
    return bool(resource and has_configuration(resource) and not resource.agent.startswith("systemd:"))


def _find_service(case: Case, subject: Subject) -> Resource | None:
    """Return the resource of a failed operation, if it has a configuration of its own."""
    cib = case.load_cib() if subject.is_operation else None
    resource = cib.resources.get(strip_instance(subject.finding.resources[0])) if cib else None
    return resource if resource and has_configuration(resource) else None


def _name_unit(case: Case, subject: Subject) -> dict[str, str]:
    resource = _find_service(case, subject)
    return {"unit": resource.agent.partition(":")[2]} if resource and resource.agent.startswith("systemd:") else {}


def _locate_setting(case: Case, subject: Subject, cause: LogLine) -> dict[str, str]:
    resource = _find_service(case, subject)
    return locate_setting(case.store, resource, subject.finding.node, cause.message) if resource else {}


def _advise_search(case: Case, subject: Subject, cause: LogLine) -> tuple[list[str], dict[str, str]]:
    """Return the steps that search the configuration for what a line names, test and compare it, and their values."""
    if (resource := _find_service(case, subject)) is None:
        return [], {}
    (files, test), word = locate_configuration(resource), select_search_word(cause.message)
    peer = find_good_peer(case.store, subject) if files != ANYWHERE else None
    has_failed = any(one.node == peer and one.resources == subject.finding.resources for one in case.findings)
    steps = [get_step("search-configuration")] if is_valid("word", word) else []
    steps += [f"{get_step('test-configuration')}\n@{test}"] if test else []
    steps += [get_step("compare-configuration")] if peer and not has_failed else []
    return steps, {"files": files, "word": word, "peer": peer or ""}


def _find_untried_parameter(case: Case, subject: Subject, cause: LogLine) -> str | None:
    """Return the parameter whose value a line quotes, if the logs have no run of the resource."""
    if not subject.is_operation:
        return None
    name = strip_instance(subject.finding.resources[0])
    cib = None if any(run.resource == name for run in list_runs(case.store)) else case.load_cib()
    if cib is None or name not in cib.resources or cib.resources[name].is_fence_device:
        return None
    return select_parameter(cib.resources[name].parameters, {one.value for one in list_named_things(cause.message)})


def _name_program(cause: LogLine, finding: Finding) -> str:
    """Return what to call the writer of a line: an agent logs under the name of its resource or operation."""
    resource = finding.resources[0] if finding.resources else ""
    if cause.program == "kernel":  # it reports on others
        return resource or finding.daemon or "the service"
    if resource and cause.program == "systemd" and TERMINATED.search(cause.message):
        return resource
    if resource and resource in cause.program and cause.program != resource:
        return f"the agent of {resource}"
    return cause.program or "the service"
