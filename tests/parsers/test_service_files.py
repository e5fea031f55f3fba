"""Each file of a service is well formed, and each of its entries is the one that fits its samples."""

import re
import tomllib
from functools import partial
from pathlib import Path

import pytest

from pcmklog.incidents.catalogue.meaning_steps import SIGNS
from pcmklog.incidents.failures.agent_lines import read_meaning
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.model import PcmklogError
from pcmklog.parsers.software.facts import UNKNOWN, find_software, list_other_names, list_software, read_reasons
from pcmklog.parsers.software.meanings import list_groups
from pcmklog.rules.advice.arguments import TYPES
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.guard import list_marks
from pcmklog.rules.advice.render import REFERENCE, render_steps
from pcmklog.rules.engine.strict_toml import read_section
from pcmklog.rules.engine.user_services import check_reason, check_service, use_user_services
from pcmklog.words import PLACEHOLDER
from tests.support.paths import ROOT

FOLDER = ROOT / "pcmklog/parsers/software/services"
NAMES = sorted(file.stem for file in FOLDER.glob("*.toml"))


def check_entries(name, software):
    for entry in read_reasons(name):
        assert entry.get("sample"), entry
        for sample in (entry["sample"], *entry.get("also", ())):
            if entry.get("anywhere"):
                assert classify_reason(sample).name == entry["name"], sample
            else:
                meaning = read_meaning(software, f"ERROR: {sample}")
                assert getattr(meaning, "entry", None) is entry, sample
        fix, cause = entry.get("fix", ""), entry.get("cause", "")
        assert not fix or any(list_marks(fix)) or REFERENCE.search(fix), f"no effect is declared: {fix}"
        known = {"node", "resource", "name", "path", "program", *list_groups(entry["pattern"])}
        assert known.issuperset(PLACEHOLDER.findall(re.sub(r"(?m)^@.*", "", fix))) or entry.get("anywhere"), fix
        assert known.union(TYPES).issuperset(PLACEHOLDER.findall(fix)), fix
        if fix and not entry.get("anywhere"):  # a report leaves out a step that is not safe
            signs = partial(SIGNS.get, entry.get("means"), ())
            assert all(step.is_safe for step in render_steps(f"1. {fix}", Environment(), {}.get, signs)), fix
        assert re.fullmatch(r".{0,160}(?<!\.)", cause), cause


@pytest.mark.parametrize("name", NAMES)
def test_a_file_has_its_source_and_fits_its_samples(name):
    data = tomllib.loads((FOLDER / f"{name}.toml").read_text())
    check_service(data, name)
    assert data["source"]
    check_entries(name, next(one for one in list_software() if one.name == name))


def test_a_literal_wording_need_not_be_a_regular_expression():
    data = {"agents": ["shopd"], "wordings": {"last_work": "Saving snapshot (final"}}
    assert check_service(data, "shopd", is_of_user=True) == data


def test_a_wording_that_captures_no_address_and_interface_is_left_out_with_a_warning(caplog):
    data = {"agents": ["shopd"], "wordings": {"added": r"Added (\S+)"}}
    assert check_service(data, "shopd", is_of_user=True)["wordings"] == {}
    assert "two groups" in caplog.text


def test_the_general_forms_fit_their_samples():
    for entry in read_reasons(""):
        with read_section(entry, entry["pattern"], thorough=True) as section:
            check_reason(section)
    check_entries("", UNKNOWN)


def test_each_agent_has_one_file():
    for one in list_software():
        assert all(find_software(agent) is one for agent in one.agents), one.name
        assert not one.service or (one.service in NAMES and not find_software(one.service).service), one.name


@pytest.mark.parametrize(
    ("agent", "program", "foreign"), [("docker", "dockerd", "conmon"), ("podman", "conmon", "dockerd")]
)
def test_agents_that_share_entries_keep_their_own_programs(agent, program, foreign):
    assert read_meaning(find_software(agent), "'image' option is required").software == "container"
    assert find_software(program).name == agent
    assert list_other_names({agent}) & {program, foreign, "container"} == {program}


def test_a_file_cannot_inherit_from_one_that_inherits_itself():
    with pytest.raises(PcmklogError, match=r"shopd\.toml: galera inherits from mysql.*Name mysql instead"):
        use_user_services([(Path("shopd.toml"), {"service": "galera"})])
