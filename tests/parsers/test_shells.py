"""What pcs and crmsh printed from a CIB gives the same model as that CIB."""

import pytest

from pcmklog.parsers.cib.document import parse_cib
from pcmklog.parsers.shells import SECTIONS, detect_shell, is_made_up_id, translate_configuration
from tests.support.cib_facts import describe_model
from tests.support.paths import SAMPLES

FOLDER = SAMPLES / "listings"
LISTINGS = sorted(FOLDER.glob("*/*.txt"))
# The kinds of facts that a release does not print.
NOT_PRINTED = {
    "pcs": {"node attribute", "node utilization"},
    "pcs-0.9": {"utilization"},
    "pcs-0.10": {"utilization"},
}


def read_listing(path):
    translation = translate_configuration(path.read_text("utf-8"))
    assert translation is not None
    return translation


def name_listing(path):
    return f"{path.parent.name}/{path.stem}"


@pytest.mark.parametrize("path", LISTINGS, ids=name_listing)
def test_a_listing_gives_the_model_of_its_cib(path):
    translation = read_listing(path)
    left_out = {kind for release, kinds in NOT_PRINTED.items() if path.name.startswith(release) for kind in kinds}
    expected, found = describe_model((path.parent / "cib.xml").read_bytes()), describe_model(translation.xml)
    assert [fact for fact in expected - found if fact[0] not in left_out] == []
    assert [*(found - expected)] == []
    assert translation.unread == ()
    assert translation.is_whole
    assert translation.shell == detect_shell(path.read_text("utf-8")) == path.name.partition("-")[0]
    assert ("node_attributes" in translation.sections) == (translation.sections == SECTIONS) == ("crmsh" in path.name)


@pytest.mark.parametrize("path", LISTINGS, ids=name_listing)
def test_an_id_is_that_of_the_cib_or_known_as_made_up(path):
    real, translated = parse_cib((path.parent / "cib.xml").read_bytes()), parse_cib(read_listing(path).xml)
    kept = {cib_id for cib_id in translated.elements if not is_made_up_id(cib_id)}
    assert kept <= real.elements.keys()
    assert kept >= {each.id for each in real.root.find_all("configuration", "constraints")[0].children}


@pytest.mark.parametrize("path", LISTINGS, ids=name_listing)
def test_each_element_leads_to_its_line_of_the_listing(path):
    translation, listing = read_listing(path), path.read_text("utf-8").splitlines()
    assert len(translation.lines) == len(translation.xml.splitlines())
    cib = parse_cib(translation.xml)
    for resource in cib.resources.values():
        assert resource.id in listing[translation.lines[resource.line - 1] - 1]
        for name, value in resource.parameters.items():
            assert f"{name}=" in listing[translation.lines[value.line - 1] - 1]


def read_part(name):
    return (FOLDER / "web/parts" / f"{name}.txt").read_text("utf-8")


@pytest.mark.parametrize("constraints", ["pcs-0.9.169", "pcs-0.10.12", "pcs-0.12.0"])
def test_the_output_of_several_commands_adds_up(constraints):
    text = (
        f"[root@alder ~]# pcs resource config\n{read_part('pcs-0.12.0-resource')}"
        f"[root@alder ~]# pcs stonith config\n{read_part('pcs-0.12.0-stonith')}"
        f"[root@alder ~]# pcs constraint\n{read_part(f'{constraints}-constraint')}"
        f"[root@alder ~]# pcs node attribute\n{read_part('pcs-0.12.0-node')}"
    )
    translation = translate_configuration(text)
    assert translation.unread == ()
    assert translation.sections == {"resources", "fence_devices", "constraints", "node_attributes"}
    expected, found = describe_model((FOLDER / "web/cib.xml").read_bytes()), describe_model(translation.xml)
    kinds = ("resource", "parameter", "colocation", "order", "ticket", "level")
    assert {fact for fact in found if fact[0] in kinds} == {fact for fact in expected if fact[0] in kinds}
    assert ("node attribute", "birch", "standby", "on") in found
    ban = next(each for each in parse_cib(translation.xml).locations if each.node == "cedar" and each.resource == "web")
    assert is_made_up_id(ban.id)
