"""A link without its target is noted only if a log or configuration may be missing for it."""

import tarfile

import pytest

from tests.support.bundles import LOG, header, read, tar, writer


@pytest.mark.parametrize(
    ("path", "target", "is_noted"),
    [
        ("var/log/README", "../../usr/share/doc/systemd/README.logs", False),
        ("etc/systemd/system/syslog.service", "/lib/systemd/system/rsyslog.service", False),
        ("var/log/pacemaker", "/var/lib/logs", True),
        ("var/log/corosync.log", "/dev/null", True),
        ("etc/corosync/corosync.conf", "../pve/corosync.conf", True),
    ],
)
def test_a_dead_link_is_noted_if_it_matters(tmp_path, path, target, is_noted):
    archive = writer(tmp_path)("a.tar", tar(("n/messages", LOG), header(f"n/{path}", tarfile.SYMTYPE, target)))
    assert bool(read(archive)[0].notes) == is_noted
