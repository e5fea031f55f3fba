"""A dangerous change gets the same protection from planned work, an incident and `check`."""

import bz2

import pytest

from tests.support.documents import fold
from tests.support.paths import RULE_SAMPLES, unpack_sample

pytestmark = pytest.mark.slow
HAZARDS = RULE_SAMPLES.parent / "hazards"
PROPERTIES = b'<cluster_property_set id="cib-bootstrap-options">'
FENCING_OFF = b'<nvpair id="off" name="stonith-enabled" value="false"/>'


@pytest.fixture
def read(run, tmp_path):
    """Return a function that runs a command on a bundle, and returns its output without line breaks."""
    return lambda command, bundle: fold(run(command, bundle, cwd=tmp_path).stdout)


def test_under_fence_scsi_the_nodelist_is_shortened_only_while_all_nodes_are_stopped(read):
    output = read("analyze", HAZARDS / "retired-with-scsi.tar.xz")
    assert "cfgtool -R" not in output
    assert output.index("fence_scsi") < output.index("removed from the nodelist") < output.index("restart-all-nodes")


def test_two_node_is_set_only_if_fencing_works(read, tmp_path):
    """The CIB of this sample has a working fence device, so the test disables fencing in a copy."""
    sample, folder = HAZARDS / "retired-without-fencing.tar.xz", tmp_path / "bundle"
    assert "two_node: 1" in read("analyze", sample)
    folder.mkdir()
    unpack_sample(sample, folder)
    for path in folder.rglob("cib.xml"):
        path.write_bytes(path.read_bytes().replace(PROPERTIES, PROPERTIES + FENCING_OFF))
    for path in folder.rglob("pe-input-*.bz2"):
        path.write_bytes(bz2.compress(bz2.decompress(path.read_bytes()).replace(PROPERTIES, PROPERTIES + FENCING_OFF)))
    output = read("analyze", folder)
    assert "two_node: 1" not in output
    assert "do not set two_node" in output


@pytest.mark.parametrize(
    ("name", "dangers"),
    [("failed-stop-without-fencing", ["fences ash", "without quorum"]), ("scsi-fencing-off", ["unfences all nodes"])],
)
def test_check_says_what_enabling_fencing_would_do(read, name, dangers):
    caution = read("check", HAZARDS / f"{name}.tar.xz").partition("then enable fencing")[0].partition("Caution:")[2]
    assert [danger for danger in dangers if danger not in caution] == []


def test_a_shared_file_system_is_not_mounted_on_a_second_node(read):
    output = read("analyze", HAZARDS / "failed-shared-mount.tar.xz")
    assert "and repair it" not in output
    assert output.index("resource web-fs") < output.index("daemon-reload") < output.index("systemctl start corosync")
