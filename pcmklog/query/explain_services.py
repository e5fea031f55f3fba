"""What pcmklog knows of an agent or a service, and of the lines that these write, as labelled rows."""

from collections.abc import Iterator

from pcmklog.incidents.catalogue.meaning_steps import fill_cause
from pcmklog.incidents.causes.configuration import list_service_logs
from pcmklog.parsers.software.declarations import Declaration, find_declaration
from pcmklog.parsers.software.facts import UNKNOWN, Software, find_software, read_reasons
from pcmklog.parsers.software.meanings import SORTS
from pcmklog.report.narrative.agent_lines import AgentLine, read_agent_line
from pcmklog.rules.known.table import list_problems
from pcmklog.words import full_stop, listing

Row = tuple[str, str]


def describe_agent_line(line: str, program: str, message: str, shell: str | None = None) -> list[Row]:
    """Return the class, the cause and the step of a line, whose `message` a `program` wrote; nothing if unknown."""
    found = read_agent_line(line, program, message)
    return [*_describe_meaning(found, shell)] if found else []


def _describe_meaning(found: AgentLine, shell: str | None) -> Iterator[Row]:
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


def describe_service(name: str) -> tuple[str, list[Row]] | None:
    """Return the heading and the rows for an agent, a unit or a service; None if nothing is known of that name."""
    software = find_software(name)
    declared = next(filter(None, map(find_declaration, (name, *software.agents))), None)
    if software is UNKNOWN and declared is None:
        return None
    agents = f"the agent{'s' * (len(software.agents) > 1)} {listing(software.agents)}"
    heading = f"{software.name}: {agents if software.agents else 'a service'}" if software.name else name
    rows = *_list_facts(software), *(_list_declared(declared) if declared else ()), *_list_lines(software)
    return heading, [*rows, *_list_known_problems(software)]


def _list_declared(declared: Declaration) -> Iterator[Row]:
    current = {name: one for name, one in declared.parameters.items() if not one.is_deprecated}
    optional = (f"{name}={one.default}".rstrip("=") for name, one in current.items() if not one.is_required)
    timeouts = (f"{' '.join(filter(None, key))} {seconds:g} s" for key, seconds in declared.timeouts.items())
    yield "declared", f"by {declared.agent} in {declared.release}{'; promotable' * declared.is_promotable}"
    yield "required", ", ".join(name for name, one in current.items() if one.is_required)
    yield "optional", ", ".join(optional)
    yield "timeouts", ", ".join(timeouts)


def _list_facts(software: Software) -> Iterator[Row]:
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


def _list_lines(software: Software) -> Iterator[Row]:
    """Yield a sample of each line by its class; `explain` with such a line shows its step."""
    entries = [entry for name in (software.name, software.service) if name for entry in read_reasons(name)]
    for means in SORTS:
        yield from ((means, one.get("sample", one["pattern"])) for one in entries if one.get("means", "error") == means)


def _list_known_problems(software: Software) -> Iterator[Row]:
    names = {name.lower() for name in (software.name, *software.agents) if name}
    for problem in list_problems():
        if any(problem.id.startswith(f"{name}-") for name in names):
            yield "known", f"{problem.title} [{problem.id}]"
