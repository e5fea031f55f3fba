"""The Debian trees over which nodes run: one for each suite, built once."""

import fcntl
import os
import re
import shutil
import subprocess
import tomllib
from collections.abc import Callable, Sequence
from pathlib import Path

from tools.lab.machine import FILES, HOME, LabError, call

SUITES = tomllib.loads((FILES / "suites.toml").read_text())
OPERATOR = "ops"
RECORDED_PACKAGES = ("corosync", "crmsh", "pacemaker", "pcs", "systemd", "user-mode-linux")
# As a package, pacemaker-remote conflicts with pacemaker; so it is only unpacked.
UNPACK_REMOTE = (
    'cd "$1"/tmp && APT_CONFIG=$MMDEBSTRAP_APT_CONFIG apt-get download pacemaker-remote'
    ' && dpkg-deb --fsys-tarfile pacemaker-remote_*.deb | tar -x --keep-directory-symlink -C "$1"'
    " && rm pacemaker-remote_*.deb"
)


def get_tree(suite: str) -> Path:
    """Return the folder of a suite's tree."""
    if suite not in SUITES["suite"]:
        raise LabError(f"There is no suite {suite!r}; the lab has {', '.join(SUITES['suite'])}.")
    return HOME / "trees" / suite


def build_tree(suite: str) -> None:
    """Build the tree of a suite, unless it is there."""

    def build(tree: Path) -> None:
        install_packages(suite, [*SUITES["packages"], *SUITES["suite"][suite]["packages"]], tree)
        adapt_to_lab(tree)

    build_once(get_tree(suite), build)


def build_once(folder: Path, build: Callable[[Path], None]) -> None:
    """Have a folder built, unless it is there. A second run that needs it meanwhile waits."""
    folder.parent.mkdir(parents=True, exist_ok=True)
    with folder.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if folder.exists():
            return
        print(f"Building {folder}, which takes some minutes ...", flush=True)
        partial = folder.with_suffix(".partial")
        shutil.rmtree(partial, ignore_errors=True)
        build(partial)
        partial.rename(folder)


def find_mirror() -> str:
    """Return the Debian mirror that is set, or else the one that apt uses on this machine."""
    if mirror := os.environ.get("PCMKLOG_LAB_MIRROR"):
        return mirror
    known = call("apt-get", "indextargets", "--format", "$(REPO_URI)", "Label: Debian", "Identifier: Packages").split()
    if not known:
        raise LabError("apt knows no Debian mirror: run `apt-get update`, or set PCMKLOG_LAB_MIRROR.")
    return known[0]


def install_packages(suite: str, packages: Sequence[str], tree: Path) -> None:
    """Install Debian with these packages into a new folder."""
    command = [
        "mmdebstrap",
        "--variant=apt",
        "--mode=root",
        "--include=" + ",".join(packages),
        '--aptopt=APT::Install-Recommends "false"',
        '--aptopt=Acquire::Check-Valid-Until "false"',
        *(f"--dpkgopt=path-exclude=/usr/share/{folder}/*" for folder in ("doc", "locale", "man")),
        "--dpkgopt=force-unsafe-io",
        f"--customize-hook={UNPACK_REMOTE}",
        suite,
        str(tree),
        f"deb {find_mirror()} {suite} main",
    ]
    # Packages put the name of the machine into their settings and certificates.
    named = ["unshare", "--uts", "sh", "-c", 'hostname localhost && exec "$@"', "sh", *command]
    if subprocess.run(named, env={**os.environ, "TMPDIR": str(tree.parent)}, check=False).returncode:
        raise LabError(f"mmdebstrap could not build the tree of {suite}.")


def adapt_to_lab(tree: Path) -> None:
    """Make a new tree that of a freshly installed node: no logs, no running services, an operator, a fence agent."""
    units = tree / "etc/systemd/system"
    for link in units.glob("*.wants/*"):
        if link.name not in SUITES["enabled"]:
            link.unlink()
    for unit in SUITES["masked"]:
        (units / unit).unlink(missing_ok=True)
        (units / unit).symlink_to("/dev/null")
    for log in (tree / "var/log").rglob("*.log"):
        log.write_text("")
    for name in ("etc/apt/sources.list", "etc/resolv.conf"):
        (tree / name).write_text("")
    for folder in ("var/log/corosync", "var/lib/corosync", "mnt/san"):
        (tree / folder).mkdir(exist_ok=True)
    rsyslog = tree / "etc/rsyslog.conf"
    rsyslog.write_text(
        re.sub(r'(?m)^module\(load="imklog"\).*', "", rsyslog.read_text())
    )  # the kernel is the machine's
    shutil.copy(FILES / "fence_pdu", tree / "usr/sbin/fence_pdu")
    (tree / "usr/sbin/modprobe").unlink(missing_ok=True)
    (tree / "usr/sbin/modprobe").write_text("#!/bin/sh\n")  # the Filesystem agent insists on one
    (tree / "usr/sbin/modprobe").chmod(0o755)
    add_operator(tree)


def add_operator(tree: Path) -> None:
    """Make the user who works through sudo."""
    call("chroot", tree, "useradd", "--create-home", "--gid", "users", "--shell", "/bin/bash", OPERATOR)
    (tree / "etc/sudoers.d/ops").write_text("Defaults !use_pty\nops ALL=(ALL) NOPASSWD: ALL\n")
    (tree / "etc/sudoers.d/ops").chmod(0o440)


def list_versions(tree: Path) -> dict[str, str]:
    """Return the versions of the packages that make the cluster."""
    listed = call("chroot", tree, "dpkg-query", "--show")
    versions = dict(line.split("\t") for line in listed.splitlines())
    return {name: version for name, version in versions.items() if name in RECORDED_PACKAGES}
