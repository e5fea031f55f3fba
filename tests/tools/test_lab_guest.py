"""The parts of the lab's guests that need no root and no kernel."""

import json
import shutil
import subprocess
import time
from types import SimpleNamespace
from xml.etree import ElementTree as ET

import pytest

from tools.lab import Setup, Truth, resources
from tools.lab.client import Outage
from tools.lab.guest import agent, bundle, ext4, kernel
from tools.lab.guest.cib import fill_cib
from tools.lab.guest.cluster import check_setup
from tools.lab.journal import Journal
from tools.lab.machine import FILES, LabError, call
from tools.lab.scenario import Scenario, play_scenario

FIRST_CIB = (
    '<cib><configuration><crm_config/><resources><primitive id="fence-pdu"/></resources><constraints/>'
    "</configuration></cib>"
)


def build_cib(*parts):
    return ET.fromstring(fill_cib(FIRST_CIB, parts, 100, {}))  # noqa: S314


@pytest.mark.parametrize(
    ("console", "end"),
    [
        ("[ 90.1] softdog: Initiating system reboot", "is reset by its watchdog"),
        ("[ 90.1] Kernel panic - not syncing: sysrq triggered crash", "has panicked"),
        ("[ 90.1] reboot: Power down", "has switched itself off"),
        ("[  2.1] softdog: initialized. soft_noboot=0 soft_panic=0", None),
    ],
)
def test_the_console_tells_how_a_kernel_ended(console, end):
    assert kernel.find_end(console) == end


@pytest.mark.parametrize("fields", [{"suite": "trixie"}, {"site_seed": 1}, {"hosts": ["arbiter"]}])
def test_what_guests_lack_is_refused(fields):
    with pytest.raises(LabError):
        check_setup(Setup("one", ["a", "b"], **{"kind": "guest", "suite": "bookworm", **fields}))


def test_resources_and_constraints_go_to_their_sections_with_unique_ids():
    cib = build_cib(resources.build_drbd("disk", "r0"), resources.prefer_node("disk-clone", "a"))
    assert [one.get("id") for one in cib.find(".//resources")] == ["fence-pdu", "disk-clone"]
    assert [one.tag for one in cib.find(".//constraints")] == ["rsc_location"]
    ids = [one.get("id") for one in cib.findall(".//*[@id]")]
    assert len(ids) == len(set(ids))


def test_a_fence_device_replaces_the_first_one():
    cib = build_cib(resources.build_primitive("fence-sbd", "stonith:external/sbd"))
    assert [one.get("id") for one in cib.iter("primitive")] == ["fence-sbd"]


def test_an_operation_is_changed_in_place():
    address = resources.set_operation(resources.build_address("ip", 50), "stop", on_fail="block")
    assert [one.get("on-fail") for one in address.findall(".//op[@name='stop']")] == ["block"]


def test_a_listing_is_named_as_by_sos():
    assert bundle.name_listing("ls -lanR /dev") == "ls_-lanR_.dev"


@pytest.mark.skipif(not shutil.which("perl"), reason="needs Perl")
def test_the_agent_returns_output_and_status(tmp_path):
    with subprocess.Popen(["perl", FILES / "guest/guest-agent", tmp_path]) as process:
        try:
            done = agent.run_command(tmp_path, "echo one; echo two >&2; exit 3", lambda: process.poll() is None)
        finally:
            process.kill()
    assert (done.returncode, done.stdout) == (3, "one\ntwo\n")


def test_a_command_is_not_left_for_the_next_boot(tmp_path):
    assert agent.run_command(tmp_path, "true", lambda: False).returncode == agent.CUT_OFF
    assert not list(tmp_path.iterdir())


@pytest.mark.skipif(not shutil.which("debugfs"), reason="needs e2fsprogs")
def test_files_are_laid_over_an_image_and_read_back(tmp_path):
    files = {"tree/etc/kept": "old", "tree/etc/fstab": "old", "upper/etc/fstab": "new", "upper/etc/a b/c": "new"}
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    image = tmp_path / "disk.img"
    call("mke2fs", "-q", "-t", "ext4", "-d", tmp_path / "tree", image, "4M")
    ext4.write_files(image, tmp_path / "tree", tmp_path / "upper")
    ext4.read_files(image, ["missing", "etc"], tmp_path / "out")
    assert [(tmp_path / "out/etc" / name).read_text() for name in ("kept", "fstab", "a b/c")] == ["old", "new", "new"]


def test_each_case_of_a_run_has_its_own_bundle_and_outages(tmp_path):
    def run(cluster):
        for name in ("first", "second"):
            cluster.outages.append(Outage(name, time.time(), time.time()))
            cluster.bundles = [tmp_path / "logs.tar.xz"]
            cluster.bundles[0].write_text(name)
            yield name

    cluster = SimpleNamespace(start=lambda: None, nodes=[], outages=[], journal=Journal(), status="")
    play_scenario(Scenario("two", "Two cases", Setup("one", []), Truth("Why?", "So."), run), cluster, tmp_path)
    for name in ("first", "second"):
        assert (tmp_path / name / "logs.tar.xz").read_text() == name
        assert [one["service"] for one in json.loads((tmp_path / name / "expect.json").read_text())["outages"]] == [
            name
        ]
