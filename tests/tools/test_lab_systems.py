"""The lab's imitation of the logs and the collectors of RHEL and SLES."""

import subprocess
import tarfile

import pytest

from pcmklog.bundle.containers.sections import split_sections
from pcmklog.bundle.kinds import SUPPORTCONFIG
from pcmklog.bundle.streams import Stream
from tools.lab import Setup, supportconfig
from tools.lab.__main__ import build_parser
from tools.lab.guest.cluster import check_setup
from tools.lab.machine import LabError
from tools.lab.scenario import load_scenario
from tools.lab.systems import SYSTEMS, get_system


@pytest.mark.parametrize("name", SYSTEMS)
def test_a_system_has_the_common_files_and_its_own(name):
    files = get_system(name).files
    assert any("StatusUnitFormat=description" in text for text in files.values())
    assert "/var/log/messages" in files["/etc/rsyslog.conf"]


def test_an_unknown_system_is_refused():
    with pytest.raises(LabError, match="rhel and sles"):
        get_system("aix")


def test_guests_cannot_log_like_another_system():
    with pytest.raises(LabError, match="Only containers"):
        check_setup(Setup("db", ["n1", "n2"], suite="bookworm", kind="guest", logs_like="rhel"))


def test_the_option_changes_only_the_logs_and_the_name_of_a_scenario():
    options = build_parser().parse_args(["run", "example", "--logs-like", "sles"])
    original = load_scenario(options.scenario)
    changed = original.with_logs_like(options.logs_like)
    assert changed.name == "example_forgotten_ban-sles"
    assert vars(changed.setup) == vars(original.setup) | {"logs_like": "sles"}


def test_the_script_for_a_whole_supportconfig_is_valid():
    subprocess.run(["bash", "-n", "-c", supportconfig.build_script()], check=True)


def test_a_supportconfig_has_sections_without_comments_and_with_the_end_of_a_log(tmp_path):
    config, log = tmp_path / "a.conf", tmp_path / "a.log"
    config.write_text("# comment\n\ntoken: 5000\n")
    log.write_text("one\ntwo\nthree\n")
    content = {
        "ha.txt": {"commands": ["expr 1 + 2"], "configs": ["*.conf", "missing"], "logs": ["a.log"], "last_lines": 2},
        "messages.txt": {"logs": ["a.log"]},
    }
    subprocess.run(["bash", "-c", supportconfig.build_script(content)], cwd=tmp_path, check=True)
    (path,) = tmp_path.glob("*.txz")
    with tarfile.open(path) as archive:
        files = [member for member in archive if member.isfile()]
        found = {
            (file.name.split("/")[1], section.name): section.stream.read(100).strip()
            for file in files
            for section in split_sections(Stream(archive.extractfile(file).read))
        }
    assert all(SUPPORTCONFIG.search(file.name) for file in files)
    assert found == {
        ("ha.txt", "expr_1_+_2"): b"3",
        ("ha.txt", "a.conf"): b"token: 5000",
        ("ha.txt", "a.log"): b"two\nthree",
        ("messages.txt", "a.log"): b"one\ntwo\nthree",
    }
