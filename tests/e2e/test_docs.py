"""The generated pages are current, and every known fault is found as its file says."""

from urllib.parse import urlsplit

import pytest

from pcmklog.report.upstream import find_documentation
from pcmklog.rule import rules
from tools import docs

CODES = {rule.code for rule in rules()}
FAULTS = docs.faults()


@pytest.mark.parametrize("path", docs.pages(), ids=lambda path: path.name)
def test_a_generated_page_is_current(path):
    assert path.read_text("utf-8") == docs.pages()[path], "run `make docs`"


def test_every_fault_is_there_once_and_in_order():
    ids = [fault["id"] for fault in FAULTS]
    assert ids == sorted(set(ids))


@pytest.mark.parametrize("fault", FAULTS, ids=lambda fault: fault["id"])
def test_a_fault_is_found_in_a_sample_or_says_why_not(fault):
    assert set(fault["codes"]) <= CODES
    if not fault["codes"]:
        assert fault["note"]
        return
    samples = [sample.split("/") for sample in fault["samples"]]
    assert all((docs.SAMPLES / code / name).is_dir() and name.startswith("bad") for code, name in samples)
    assert {code for code, _ in samples} & set(fault["codes"])


def test_every_rule_is_in_a_family_of_the_reference():
    assert {code[:3] for code in CODES} == set(docs.FAMILIES)


@pytest.mark.parametrize("code", sorted(CODES))
def test_a_rule_names_a_page_of_the_projects_or_vendors(code):
    page = find_documentation(code)
    assert urlsplit(page.url).scheme == "https"
    assert urlsplit(page.url).hostname in {
        "clusterlabs.org", "docs.redhat.com", "documentation.suse.com", "github.com", "linbit.com"
    }  # fmt: skip
    assert find_documentation("ZZZ999") is None


def test_a_rule_names_a_page_of_proxmox_for_its_clusters():
    assert "pve.proxmox.com" in find_documentation("QRM501", "proxmox").url
    assert "pve.proxmox.com" not in find_documentation("QRM501", "corosync").url
    assert "CLK901" in CODES
    assert find_documentation("CLK901", "proxmox").url == find_documentation("CLK901", "corosync").url
    assert find_documentation("CLK901", "proxmox") == find_documentation("CLK901")
