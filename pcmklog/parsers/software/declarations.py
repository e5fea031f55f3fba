"""What an agent declares in its meta-data, and which parameters of a resource do not fit that.

`declared/` has a file for each agent, in the folder of its provider; see docs/contribute/agent-table.md.
"""

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from importlib.resources import files
from types import MappingProxyType
from typing import TYPE_CHECKING, Literal

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.cib.values import BOOLEANS, PROMOTED, UNPROMOTED, parse_role
from pcmklog.parsers.software.facts import find_software
from pcmklog.parsers.software.spelling import count_edits

PACKAGE = "pcmklog.parsers.software"
FENCING = "stonith"
FOLDERS = ("heartbeat", "pacemaker", "linbit", "suse", FENCING)
"""In the order in which a bare type is sought."""
OTHER_PREFIXES = {"suse": ("ocf:heartbeat",)}
"""Where other distributions install the agents of a folder, as RHEL does those for SAP HANA."""

OF_PACEMAKER = compile_lazily(r"pcmk_|CRM_meta_|(?:trace_(?:ra|file|dir)|OCF_CHECK_LEVEL|provides)$")
SUPPLIED_BY_FENCER = ("action", "plug", "port", "nodename")
WAIVED_BY = {("crypt", "use_clevis"): ("key_file", "crypt_type")}
"""The switches of agents, and the required parameters that they make needless."""
OCF_TRUE = ("yes", "true", "1", "YES", "TRUE", "True", "ja", "on", "ON")
SYNONYMS = {"aws-vpc-move-ip": {"ip", "address"}, "aliyun-vpc-move-ip": {"ip", "address"}}
"""Parameters that stand for each other, though the meta-data does not declare it."""
FREE_TEXT = compile_lazily(r"set|section|host_list|device_name|erlang_cookie|ctdb_debuglevel|jboss_version")
"""Parameters that take any text, though they are declared as numbers or booleans."""
TAKES_UNIT = compile_lazily(r"timeout|delay|dampen|wait|sleep|time$|heap|(?<!arp)_interval")
NUMBER = compile_lazily(r"[+-]?\d+(?:\.\d+)?|0x[\da-f]+|[+-]?infinity")
WITH_UNIT = compile_lazily(r"\d+(?:\.\d+)? ?[a-z]+")
DOTTED_MASK = compile_lazily(r"\d+(?:\.\d+){3}")
OTHER_SWITCHES = ("ja", "auto", "safe", "move")  # ocf_is_true takes the first; agents add the others to a boolean
UNKNOWN_VALUE = compile_lazily(r"lrm://|\*\*|xxx|\$|[<(\[{].*[>)\]}]")
"""A secret that is kept outside the CIB, a masked value, or a placeholder."""
MIN_NAME_CHARS = 5  # among shorter names, one letter makes another word


if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Resource
    from pcmklog.parsers.software.facts import Software


@dataclass(frozen=True)
class Parameter:
    """A declared parameter.  `obsoletes` is its former name, and `values` are those of a `select`."""

    is_required: bool = False
    type: str = "string"
    default: str = ""
    is_deprecated: bool = False
    obsoletes: str = ""
    values: tuple[str, ...] = ()


@dataclass(frozen=True)
class Declaration:
    """The meta-data of an agent in one `release`; `timeouts` are the advised seconds by action and role."""

    agent: str
    parameters: Mapping[str, Parameter]
    is_promotable: bool
    release: str
    timeouts: Mapping[tuple[str, str], float]

    def find_timeout(self, action: str, role: str = "") -> float | None:
        """Return the advised timeout in seconds: that for the role, else for any role, else the lowest of a role."""
        of_roles = (self.timeouts.get((action, one)) for one in (PROMOTED, UNPROMOTED))
        advised = self.timeouts.get((action, parse_role(role))) or self.timeouts.get((action, ""))
        return advised or min(filter(None, of_roles), default=None)


@dataclass(frozen=True)
class Misfit:
    """A parameter that does not fit.  `meant` is the declared name for a misspelt one; `value` may be a secret."""

    kind: Literal["missing", "misspelt", "ill-typed"]
    name: str
    meant: str = ""
    value: str = ""


def find_declaration(agent: str) -> Declaration | None:
    """Return what an agent declares, by its full name or its bare type."""
    prefix, _, name = agent.rpartition(":")
    folders = (one for one in FOLDERS if prefix in _list_prefixes(one) and name in _list_types(one))
    return _load_declaration(folder, name) if (folder := next(folders, None)) else None


def list_declared_agents() -> list[str]:
    """Return the full names of all agents in the table."""
    return [f"{_name_prefix(folder)}:{name}" for folder in FOLDERS for name in sorted(_list_types(folder))]


def _list_prefixes(folder: str) -> tuple[str, ...]:
    return "", _name_prefix(folder), *OTHER_PREFIXES.get(folder, ())


def _name_prefix(folder: str) -> str:
    return folder if folder == FENCING else f"ocf:{folder}"


@cache
def _list_types(folder: str) -> frozenset[str]:
    names = (file.name for file in files(PACKAGE).joinpath(f"declared/{folder}").iterdir())
    return frozenset(name.removesuffix(".toml") for name in names if name.endswith(".toml"))


@cache
def _load_declaration(folder: str, name: str) -> Declaration:
    table = packaged.table(PACKAGE, f"declared/{folder}/{name}.toml")
    parameters = {
        key: Parameter(
            is_required=one.get("required", False),
            type=one.get("type", "string"),
            default=one.get("default", ""),
            is_deprecated=one.get("deprecated", False),
            obsoletes=one.get("obsoletes", ""),
            values=tuple(one.get("values", ())),
        )
        for key, one in table["parameters"].items()
    }
    timeouts = {key.partition(":")[::2]: float(seconds) for key, seconds in table.get("timeouts", {}).items()}
    return Declaration(
        agent=f"{_name_prefix(folder)}:{name}",
        parameters=MappingProxyType(parameters),
        is_promotable=table.get("promotable", False),
        release=table["release"],
        timeouts=MappingProxyType(timeouts),
    )


def list_misfits(declaration: Declaration, parameters: Mapping[str, str]) -> list[Misfit]:
    """Return the misspelt, missing and ill-typed parameters; one that is missing by a misspelling is listed once.

    An unknown name alone is no misfit, because the cluster may have another release of the agent.
    """
    declared, is_fencing = declaration.parameters, declaration.agent.startswith(f"{FENCING}:")
    given = {
        name.replace("-", "_") if is_fencing else name: (name, value)  # a fence agent takes both spellings
        for name, value in parameters.items()
        if value and not OF_PACEMAKER.match(name)
    }
    unset = [name for name in declared if given.keys().isdisjoint(_list_synonyms(declaration, name))]
    waived = _list_waived(declaration, parameters)
    needed = [name for name in unset if name not in waived and _is_needed(declaration, name, is_fencing=is_fencing)]
    misspelt, ill_typed = [], []
    for key, (name, value) in given.items():
        if key not in declared:
            if meant := _find_meant(key, unset, needed):
                misspelt.append(Misfit("misspelt", name, meant, value))
        elif _is_ill_typed(key, declared[key], value):
            ill_typed.append(Misfit("ill-typed", name, value=value))
    explained = {name for one in misspelt for name in _list_synonyms(declaration, one.meant)}
    missing = (Misfit("missing", name) for name in needed if name not in explained)
    return [*misspelt, *missing, *ill_typed]


def _list_synonyms(declaration: Declaration, name: str) -> set[str]:
    """Return a name with its former and its later ones."""
    declared, others = declaration.parameters, SYNONYMS.get(declaration.agent.rpartition(":")[2], set())
    later = (key for key, one in declared.items() if one.obsoletes == name)
    return {name, declared[name].obsoletes or name, *later, *(others if name in others else ())}


def _list_waived(declaration: Declaration, parameters: Mapping[str, str]) -> set[str]:
    """Return the parameters that a switch makes needless; one whose value is not known may be on."""
    agent = declaration.agent.rpartition(":")[2]
    switches = (name for name, value in parameters.items() if value in OCF_TRUE or UNKNOWN_VALUE.search(value))
    return {name for switch in switches for name in WAIVED_BY.get((agent, switch), ())}


def _is_needed(declaration: Declaration, name: str, *, is_fencing: bool) -> bool:
    """Return whether the configuration has to give a parameter."""
    parameter = declaration.parameters[name]
    if not parameter.is_required or parameter.default or parameter.is_deprecated:
        return False
    is_supplied = is_fencing and name in SUPPLIED_BY_FENCER
    return not is_supplied and name not in find_software(declaration.agent).optional


def _find_meant(name: str, unset: list[str], needed: list[str]) -> str | None:
    """Return the unset parameter that an unknown name is very near to; a needed one may be two edits away."""
    own, found = _fold_name(name), []
    for other in unset:
        folded = _fold_name(other)
        allowed = 1 + (other in needed) if len(folded) >= MIN_NAME_CHARS else int(sorted(own) == sorted(folded))
        is_sibling = own != folded and _drop_digits(own) == _drop_digits(folded)  # ipv4 and ipv6, port and port2
        if abs(len(own) - len(folded)) <= allowed and not is_sibling:
            found += [(edits, other)] if (edits := count_edits(own, folded)) <= allowed else []
    return min(found)[1] if found else None


def _fold_name(name: str) -> str:
    return name.lower().replace("-", "").replace("_", "")


def _drop_digits(name: str) -> str:
    return "".join(letter for letter in name if not letter.isdigit())


def _is_ill_typed(name: str, parameter: Parameter, value: str) -> bool:
    """Return whether a value is not of the declared type; a type that its own default lacks is not believed."""
    if parameter.type == "string" or FREE_TEXT.fullmatch(name) or UNKNOWN_VALUE.search(value.lower()):
        return False
    is_believed = not parameter.default or _has_type(name, parameter, parameter.default)
    return is_believed and not _has_type(name, parameter, value)


def _has_type(name: str, parameter: Parameter, value: str) -> bool:
    value = value.strip().lower()
    match parameter.type:
        case "boolean":
            return value in BOOLEANS or value in OTHER_SWITCHES or (len(value) == 1 and value.isdigit())
        case "integer" | "second":
            has_unit = TAKES_UNIT.search(name.lower()) and WITH_UNIT.fullmatch(value)
            return bool(NUMBER.fullmatch(value) or has_unit or ("netmask" in name and DOTTED_MASK.fullmatch(value)))
        case "select":  # a newer release may refine a value, as SHA to SHA-256
            return not parameter.values or value.startswith(tuple(one.lower() for one in parameter.values))
        case _:
            return True


def fill_arguments(software: Software, resource: Resource | None) -> dict[str, str]:
    """Return those whose parameters are set or have a default; all but paths are in lower case."""
    declaration = find_declaration(resource.agent) if resource and software.arguments else None
    declared = declaration.parameters.items() if declaration else ()
    parameters = {name: parameter.default for name, parameter in declared if parameter.default}
    if resource:
        parameters |= {name: resource.parameters.text(name).rstrip("/") for name in resource.parameters}
    values = {}
    for name, form in software.arguments.items():
        with suppress(KeyError):
            value = form.format_map(parameters)
            values[name] = value if value.startswith("/") else value.lower()
    return values
