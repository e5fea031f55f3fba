"""Files in and out of an ext4 image that no guest is using, without mounting it."""

import os
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path

from tools.lab.machine import call


def write_files(image: Path, tree: Path, upper: Path) -> None:
    """Lay the files of a folder over the image of a tree. A character device stands for a deleted file."""
    call("debugfs", "-w", "-f", "-", image, stdin="\n".join(list_edits(tree, upper)) + "\n")


def list_edits(tree: Path, upper: Path) -> Iterator[str]:
    """Yield the commands of debugfs for `write_files`."""
    for path in sorted(upper.rglob("*")):
        relative, name = path.relative_to(upper), f'"{path.name}"'
        is_known = os.path.lexists(tree / relative)
        yield f'cd "/{relative.parent}"'
        if path.is_dir() and not path.is_symlink():
            if not is_known:
                yield f"mkdir {name}"
            continue
        if is_known:
            yield f"rm {name}"
        if path.is_symlink():
            yield f'symlink {name} "{path.readlink()}"'
        elif path.is_file():
            yield f'write "{path}" {name}'
            yield f"set_inode_field {name} uid {path.stat().st_uid}"
            yield f"set_inode_field {name} gid {path.stat().st_gid}"


def read_files(image: Path, paths: Sequence[str], folder: Path) -> None:
    """Copy files and folders out of an image, as its next boot would find them. Missing ones are left out."""
    subprocess.run(["e2fsck", "-p", "-E", "journal_only", image], capture_output=True, check=False)
    for path in paths:
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
    commands = "".join(f'rdump "/{path}" "{(folder / path).parent}"\n' for path in paths)
    call("debugfs", "-f", "-", image, stdin=commands)
