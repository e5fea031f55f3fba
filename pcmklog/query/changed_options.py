"""The cluster properties, resource and operation defaults, and Corosync options that differ from their defaults."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any, NamedTuple

from pcmklog.model import Line
from pcmklog.parsers.options import Option, Scope, find_options
from pcmklog.rules.advice.environment import detect_environment
from pcmklog.rules.checks.setup import Setup, locate_row
from pcmklog.state.config.corosync import CorosyncConfig
from pcmklog.words import version_key

BOOKKEEPING = {"have-watchdog", "expected-quorum-votes", "version", "config_version", "nodeid", "mcastaddr"}
"""Options that record or identify something.  Those without any default, such as cluster-name, need no entry."""
DEFAULTS_SECTIONS: Mapping[str, tuple[Scope, ...]] = {
    "rsc_defaults": ("resource", "clone"),
    "op_defaults": ("operation",),
}
COROSYNC_SECTIONS: Mapping[str, Scope] = {"totem": "totem", "quorum": "quorum"}


class Setting(NamedTuple):
    """An option that the configuration sets, under the name written there; `has_rule` if a rule limits it."""

    section: str
    name: str
    value: str
    option: Option
    lines: tuple[Line, ...]
    has_rule: bool = False


def list_changed_options(setup: Setup) -> Iterator[dict[str, Any]]:
    """Yield each setting whose value is not the default of any release that the cluster may have."""
    releases = dict(detect_environment(setup.store).releases)
    if setup.placement and (release := version_key(setup.cib.properties.text("dc-version").partition("-")[0])):
        releases["pacemaker"] = (release, release)
    for setting in (*_list_cib_settings(setup), *_list_corosync_settings(setup)):
        option = setting.option
        if option.name in BOOKKEEPING or not (option.default or option.default_text):
            continue
        bounds = releases.get(option.product, ((), ()))
        defaults = option.list_defaults(*bounds)
        if not setting.value or option.parse_value(setting.value) in map(option.parse_value, defaults):
            continue
        proofs = (proof for line in setting.lines for proof in setup.store.evidence(line))
        yield {
            "section": setting.section,
            "name": setting.name,
            "value": setting.value,
            "has_rule": setting.has_rule,
            "default": (defaults[0] or None) if len(defaults) == 1 else None,
            "default_text": option.describe_default(*bounds) if defaults[-1] else option.default_text,
            "evidence": [{"file": proof.file, "line": proof.line} for proof in proofs],
        }


def format_changed_option(changed: Mapping[str, Any]) -> str:
    """Format an entry of `list_changed_options` as one line."""
    section = f"{changed['section']} " if changed["section"] in DEFAULTS_SECTIONS else ""
    rule = " where its rule applies" if changed["has_rule"] else ""
    default = changed["default_text"].removesuffix(".")
    default = default if changed["default"] else default[:1].lower() + default[1:]
    return f"{section}{changed['name']}={changed['value']}{rule} (default: {default})"


def _list_cib_settings(setup: Setup) -> Iterator[Setting]:
    if setup.placement is None:
        return
    for name, one in setup.cib.properties.items():
        if option := _find_option(name, "cluster"):
            yield Setting("crm_config", one.name or name, one.value, option, setup.locate(one.id))
    for section, scopes in DEFAULTS_SECTIONS.items():
        for block in setup.cib.root.find_all("configuration", section, "meta_attributes"):
            has_rule = bool(block.find_all("rule"))
            for pair in block.find_all("nvpair"):
                name, value = pair.get("name"), pair.get("value")
                if value != "#default" and (option := _find_option(name, *scopes)):
                    yield Setting(section, name, value, option, setup.locate(pair.id), has_rule)


def _list_corosync_settings(setup: Setup) -> Iterator[Setting]:
    """Yield the settings of one node's file; a check of its own compares the nodes."""
    for path, row in setup.corosync.file.values.items() if setup.corosync_configs else ():
        scope = COROSYNC_SECTIONS.get(path.partition(".")[0])
        if scope and (option := _find_option(path.rpartition(".")[2], scope)):
            yield Setting(scope, path, row.value.strip(), _fit_default(option, path, setup.corosync), locate_row(row))


def _fit_default(option: Option, path: str, config: CorosyncConfig) -> Option:
    """Return the option with the default that it has at this place of this file."""
    if path == "quorum.wait_for_all" and config.is_on("two_node"):
        return replace(option, default="1")
    if ".heuristics." in path and option.name.endswith("timeout"):
        return replace(option, default="", default_text=f"Half of the device's {option.name}.")
    return option


def _find_option(name: str, *scopes: Scope) -> Option | None:
    """Return the option of these scopes that has exactly this name; the daemons ignore another case."""
    return next((one for one in find_options(name) if one.scope in scopes and name in (one.name, *one.aliases)), None)
