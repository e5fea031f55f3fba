"""The tree of the guests and the image of their system disk, both built once."""

import tomllib
from pathlib import Path

from tools.lab.machine import FILES, HOME, call
from tools.lab.trees import add_operator, build_once, install_packages

SYSTEM = tomllib.loads((FILES / "guest/system.toml").read_text())
TREE = HOME / "trees" / "guest"
IMAGE = HOME / "trees" / "guest-image" / "system.img"


def build_image() -> None:
    """Build the tree and the image, unless they are there."""
    build_once(TREE, build_tree)
    build_once(IMAGE.parent, pack_tree)


def build_tree(tree: Path) -> None:
    """Install the system of a guest into a new folder."""
    install_packages(SYSTEM["suite"], SYSTEM["packages"], tree)
    adapt_tree(tree)


def adapt_tree(tree: Path) -> None:
    """Make a new tree that of a freshly installed node, with no trace of this machine and no enabled unit."""
    for pattern in ("etc/systemd/system/*.wants/*", "etc/systemd/system/*.requires/*", "var/log/**/*"):
        for path in tree.glob(pattern):
            if not path.is_dir():
                path.unlink()
    for name in ("etc/apt/sources.list", "etc/resolv.conf"):
        (tree / name).write_text("")
    add_operator(tree)
    (modules,) = (tree / "usr/lib/uml/modules").iterdir()
    (tree / "usr/lib/modules").mkdir(exist_ok=True)
    modules.rename(tree / "usr/lib/modules" / modules.name)


def pack_tree(folder: Path) -> None:
    """Write the tree as an ext4 image into a new folder."""
    folder.mkdir()
    call("mke2fs", "-q", "-t", "ext4", "-E", "lazy_itable_init=0", "-d", TREE, folder / IMAGE.name, "2G")
