"""Word the cause and the step for a line: as its entry does, or else by its class."""

from collections.abc import Mapping

from pcmklog.incidents.catalogue import get_entry, get_step
from pcmklog.parsers.cib.model import Resource
from pcmklog.parsers.software.facts import Software
from pcmklog.parsers.software.meanings import LineMeaning
from pcmklog.state.config.secret_values import has_secret
from pcmklog.words import PLACEHOLDER, delimit_path, fill_placeholders

ALWAYS_KNOWN = ("node", "resource")
SIGNS = {"refusal": ("error:data guard",), "missing": ("error:missing file",)}
"""What such a line shows, in the terms of damages.toml."""


def fill_cause(meaning: LineMeaning, values: Mapping[str, str]) -> str:
    """Return the clause that follows "because"; empty for a symptom or for noise."""
    cause = str(meaning.entry.get("cause", ""))
    if not cause or not all(name in ALWAYS_KNOWN or values.get(name) for name in PLACEHOLDER.findall(cause)):
        cause = get_entry(_name_entry(meaning, values)).cause
    return fill_placeholders(cause, {name: delimit_path(name, value) for name, value in values.items()})


def describe_value(resource: Resource | None, name: str, *, if_unset: bool = False) -> str:
    """Return the value of a parameter as a clause to follow a cause; never that of a secret."""
    if resource is None or not name:
        return ""
    if not (value := resource.parameters.text(name)):
        return f"; {name} is not set" * if_unset
    return "" if has_secret(name, value) else f'; {name} is "{value}"'


def write_step(meaning: LineMeaning, software: Software, values: Mapping[str, str]) -> str:
    """Return the template of a step: that of the entry if its placeholders are known, else that of the class."""
    own = str(meaning.entry.get("fix") or meaning.entry.get("fix_path", ""))
    named = {name for line in own.splitlines() if line[:1] != "@" for name in PLACEHOLDER.findall(line)}
    named |= {"name"} if "@set-parameter" in own and "name=" not in own else set()
    if own and (meaning.entry.get("anywhere") or all(values.get(name) for name in named - {*ALWAYS_KNOWN})):
        return own
    return write_test(software) if meaning.means == "symptom" else get_entry(_name_entry(meaning, values)).step


def write_test(software: Software) -> str:
    """Return the step that tests the configuration of a service; empty if it has no such command."""
    return software.test and f"{get_step('test-configuration')}\n@{software.test}"


def _name_entry(meaning: LineMeaning, values: Mapping[str, str]) -> str:
    return f"agent-{meaning.means}{'-named' * bool(values.get('name') and meaning.means in ('setting', 'missing'))}"
