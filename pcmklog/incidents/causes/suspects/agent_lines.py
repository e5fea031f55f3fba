"""What does the line of the agent, or of its service, mean?  The file of the service or a general form tells."""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from pcmklog.incidents.catalogue import Remedy, get_entry, get_step, name_subject
from pcmklog.incidents.catalogue.meaning_steps import SIGNS, describe_value, fill_cause, write_step, write_test
from pcmklog.incidents.causes.configuration import list_service_logs
from pcmklog.incidents.causes.failure import Failure, Utterance, list_utterances
from pcmklog.incidents.causes.judging.rulings import POSSIBLE, PROVEN, Suspect, is_known_otherwise, link_suspect
from pcmklog.incidents.causes.log_limits import SYSTEM_LOG, has_service_log
from pcmklog.incidents.causes.questions import Case, Link, WhoSet, WhyFound
from pcmklog.incidents.causes.ruled_out import has_system_log
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.failures.agent_lines import name_parameter
from pcmklog.incidents.failures.subjects import BLOCKING
from pcmklog.model import Finding
from pcmklog.parsers.cib.model import Resource
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.parsers.software.declarations import fill_arguments
from pcmklog.rules.advice.render import REFERENCE, parse_reference
from pcmklog.state.config.origins import find_origin
from pcmklog.words import NOBODY


def list_stated_causes(failure: Failure) -> Iterator[Suspect]:
    """Yield the wrong setting, the missing thing, the refusal or the error that the most telling line reports."""
    said = next((one for one in failure.utterances if one.meaning.is_deciding), None)
    is_sure = said and said.meaning.is_own and not said.meaning.entry.get("is_likely")
    is_first = said and (is_sure or not failure.reason or said.text == failure.errors[0])
    if said and is_first and not is_known_otherwise(failure.case, said, has_class=bool(failure.reason)):
        suspect = suspect_line(failure.finding, failure.resource, said)
        yield replace(suspect, questions=[*_ask_who_set(failure, said)])


def explain_undated_line(case: Case, question: WhyFound) -> Link | None:
    """Return what the quotation of a failure without a time means; no other line can be tied to it."""
    finding = question.finding
    if finding.at is not None or not (finding.resources and finding.operation):
        return None
    cib = case.load_cib()
    resource = cib.resources.get(strip_instance(finding.resources[0])) if cib else None
    for said in list_utterances(case.store, finding, ()):
        if said.meaning.is_deciding and not is_known_otherwise(case, said, has_class=False):
            return link_suspect(suspect_line(finding, resource, said))
    return None


def advise_on_symptom(failure: Failure) -> Iterator[Link]:
    """Yield where to look, if an agent only says that something failed, and its service has not said why."""
    said = next(iter(failure.utterances), None)
    has_reason = any(one.is_cause and not one.is_symptom for one in failure.lines)
    if said is None or said.meaning.means != "symptom" or has_reason:
        return
    has_node_log = has_system_log(failure.store, failure.subject)
    if not (has_node_log or said.meaning.software):
        return  # the rule's advice asks for that log first
    software, values = said.software, _list_values(failure.finding, failure.resource, said)
    values["logs"] = " or ".join(list_service_logs(software, failure.resource))
    steps = [write_step(said.meaning, software, values)]
    if _only_reads_logs(steps[0]) and has_node_log:
        steps = [write_test(software) or get_step("find-unlogged-reason")]
    if software.has_own_log and not has_service_log(failure.store, failure.subject) and values["logs"]:
        steps.insert(0, get_step("ask-for-named-log"))
    if step := "\n".join(filter(None, steps)):
        remedy = _make_remedy(failure.finding, said, step, values)
        yield Link(remedies=(replace(remedy, is_proven=False, restores=failure.operation in BLOCKING),))


def _only_reads_logs(step: str) -> bool:
    """Return whether a step begins with the logs of the node, which were searched already if the bundle has them."""
    first = REFERENCE.search(step)
    return first is not None and parse_reference(first[1]).name in (*SYSTEM_LOG, "read-agent-output")


def suspect_line(finding: Finding, resource: Resource | None, said: Utterance) -> Suspect:
    """Return what a line means as the suspect for a failure, with its step."""
    meaning, values = said.meaning, _list_values(finding, resource, said)
    detail = describe_value(resource, values.get("name", ""), if_unset=meaning.means == "setting")
    told = ("cause", fill_cause(meaning, values)), ("detail", detail)
    support = cite("inferred", said.proof, said.at, finding.node)
    claim = Concluded(kind=f"agent-{meaning.means}", values=told, **support)
    fix = _make_remedy(finding, said, write_step(meaning, said.software, values), values)
    ruling = POSSIBLE if meaning.entry.get("is_likely") else PROVEN
    return Suspect(ruling, [claim], fix=[fix], test=[replace(fix, is_proven=False)], gives_way=True)


def _list_values(finding: Finding, resource: Resource | None, said: Utterance) -> dict[str, str]:
    """Return the values of the placeholders: the groups of the pattern, and the parameter that the line is about."""
    parameters = {name: one.value for name, one in resource.parameters.items()} if resource else {}
    name = name_parameter(said.meaning, said.text, parameters, said.agent)
    path = parameters.get(name, "") if parameters.get(name, "").startswith("/") else ""
    node = "the node" if finding.node in (None, NOBODY) else finding.node
    values = {"path": path, "resource": strip_instance(finding.resources[0]), "node": node}
    values |= fill_arguments(said.software, resource)
    return {key: value for key, value in (values | {**said.meaning.values, "name": name}).items() if value}


def _make_remedy(finding: Finding, said: Utterance, step: str, values: Mapping[str, str]) -> Remedy:
    entry, means = said.meaning.entry, said.meaning.means
    return Remedy(
        about=name_subject(finding),
        step=step,
        values={name: text.replace("`", "'") for name, text in values.items() if name != "node"},
        prevention=entry.get("prevent") or get_entry(f"agent-{means}").prevent,
        failure=finding,
        signs=SIGNS.get(means, ()),
    )


def _ask_who_set(failure: Failure, said: Utterance) -> Iterator[WhoSet]:
    """Yield the question for the change of the parameter, unless the resource has worked since."""
    resource, name = failure.resource, _list_values(failure.finding, failure.resource, said).get("name", "")
    ids = resource.parameters.ids(name) if resource and said.meaning.means in ("setting", "missing") else ()
    change = find_origin(failure.store, ids, failure.at) if ids else None
    if change and all(at < change.ts for at in failure.list_starts(None)):
        yield WhoSet(ids, failure.at, failure.subject.began)
