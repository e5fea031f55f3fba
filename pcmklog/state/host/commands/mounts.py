"""What a `mount` command or a line of /etc/fstab mounts; see mount(8) and fstab(5)."""

import re
from typing import NamedTuple

from pcmklog.state.host.commands.options import Call

FLAGS = {"-r": "ro", "-w": "rw", "-B": "bind", "-R": "rbind"}
SOURCES = {"-L": "LABEL=", "-U": "UUID=", "--source": ""}
WITHOUT_DEVICE = ("nfs", "nfs4", "cifs", "glusterfs", "ceph", "tmpfs", "hugetlbfs")
BLANK = r"\040"


class MountEntry(NamedTuple):
    """The first four fields of /etc/fstab; what a command does not give is empty."""

    source: str = ""
    directory: str = ""
    type: str = ""
    options: tuple[str, ...] = ()

    @property
    def is_bind(self) -> bool:
        return "bind" in self.options or "rbind" in self.options

    @property
    def may_be_exclusive(self) -> bool:
        """Whether it may be a disk or an image, whose file system a mount on a second node corrupts."""
        return not (self.is_bind or self.type in WITHOUT_DEVICE or re.match(r"//|[^/=]+:/", self.source))

    def write_line(self) -> str:
        """Return it as a line of /etc/fstab, with which a missing disk does not stop the boot."""
        options = dict.fromkeys((*(self.options or ["defaults"]), *["nofail"] * self.may_be_exclusive))
        guessed = "auto" if self.may_be_exclusive else "cifs" if self.source.startswith("//") else "nfs"
        fields = self.source, self.directory, "none" if self.is_bind else self.type or guessed, ",".join(options)
        return " ".join(field.replace(" ", BLANK) for field in (*fields, "0", "0"))


def parse_mount(call: Call) -> MountEntry:
    """Return what a command mounts; a single operand counts as the directory."""
    named = (SOURCES[name] + value for name, value in call.options if name in SOURCES)
    *_, source, directory = "", "", *named, *call.operands, *call.list_values("--target")
    given = ",".join(value if name == "-o" else FLAGS.get(name, "") for name, value in call.options)
    return MountEntry(source, directory, call.get_value("-t"), tuple(filter(None, given.split(","))))


def parse_fstab_line(text: str) -> MountEntry:
    """Return what a line of /etc/fstab mounts."""
    source, directory, kind, options, *_ = *(field.replace(BLANK, " ") for field in text.split()), "", "", "", ""
    return MountEntry(source, directory.rstrip("/") or directory, kind, tuple(options.split(",")))
