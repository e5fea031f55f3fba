"""Gives a node of bookworm the programs of trixie, from its tree."""

import os
import re
import shutil
from collections.abc import Iterable
from pathlib import Path

from tools.lab.machine import call
from tools.lab.node import Node
from tools.lab.trees import get_tree

NEW_SUITE = "trixie"
CLUSTER_PACKAGES = re.compile(
    r"pacemaker(-common|-cli-utils|-resource-agents)?$|corosync$|lib(cib|crm|lrmd|pacemaker|pe-|stonithd)"
)


def swap_system(node: Node) -> None:
    """Put the new tree under a node that is off. Its own files keep their owners by name, as the numbers differ."""
    users, groups = (_map_numbers(node.tree, name) for name in ("etc/passwd", "etc/group"))
    node.change_suite(NEW_SUITE)
    for name in ("passwd", "group", "shadow", "ld.so.cache"):
        (node.upper / "etc" / name).unlink(missing_ok=True)
    for path in node.upper.rglob("*"):
        if not path.is_char_device():
            old = path.lstat()
            os.lchown(path, users.get(old.st_uid, -1), groups.get(old.st_gid, -1))


def _map_numbers(tree: Path, table: str) -> dict[int, int]:
    old, new = (
        dict(re.findall(r"(?m)^(.+?):x:(\d+)", (one / table).read_text())) for one in (tree, get_tree(NEW_SUITE))
    )
    return {int(number): int(new[name]) for name, number in old.items() if name in new}


def swap_packages(node: Node) -> None:
    """Replace the files of Pacemaker and Corosync in a running node."""
    _copy_files(node, _list_files(CLUSTER_PACKAGES))
    node.run("systemctl daemon-reload")


def swap_libraries(node: Node) -> None:
    """Give a running node the libraries that the new Pacemaker and Corosync are linked with."""
    tree, own = get_tree(NEW_SUITE), _list_files(CLUSTER_PACKAGES)
    plugins = _list_files(re.compile("libknet|libssl3|openssl-provider"))
    programs = [name for name in (*own, *plugins) if re.search(r"/s?bin/|/pacemaker-\w+$|\.so$", name)]
    linked = call("chroot", tree, "sh", "-c", 'ldd "$@" || true', "sh", *programs)
    needed = {"/usr" + name for name in re.findall(r"=> (?:/usr)?(/lib\S+)", linked)}
    needed |= {f"/{(tree / name[1:]).resolve().relative_to(tree)}" for name in needed}
    libc = [name for name in _list_files(re.compile("libc6$")) if "gconv" not in name]
    with_links = sorted({*needed, *plugins, *libc} - {*own})
    (node.cgroup / "cgroup.freeze").write_text("1")  # no program may start with half of a libc
    try:
        _copy_files(node, with_links)
    finally:
        (node.cgroup / "cgroup.freeze").write_text("0")


def _list_files(packages: re.Pattern[str]) -> list[str]:
    tree = get_tree(NEW_SUITE)
    lists = [one for one in tree.glob("var/lib/dpkg/info/*.list") if packages.match(one.stem.partition(":")[0])]
    names = [name for one in lists for name in one.read_text().splitlines()]
    return [name for name in names if name.startswith("/usr/") and (tree / name[1:]).is_file()]


def _copy_files(node: Node, names: Iterable[str]) -> None:
    for name in names:
        target = Path(f"/proc/{node.pid}/root{name}")
        target.parent.mkdir(parents=True, exist_ok=True)
        target.unlink(missing_ok=True)
        shutil.copy2(get_tree(NEW_SUITE) / name[1:], target, follow_symlinks=False)
