"""Which releases are installed: package lists, and the banners that collectors put into `sysinfo.txt`.

    pacemaker-1.1.7-6.el6.x86_64                                   rpm -qa, installed-rpms
    ii  corosync   3.1.7-1+deb12u2   amd64   cluster engine        dpkg -l, installed-debs
    pacemaker 1.1.7-1.99.4 - SUSE Linux Enterprise 11 x86_64       sysinfo.txt of hb_report
    corosync      SUSE Linux Enterprise 15      2.4.5-150300.1.1   rpm.txt of supportconfig
    Corosync Cluster Engine, version '1.4.7'                       sysinfo.txt

The path is the name of the package, without the suffixes of a distribution (`libqb` for `libqb0`, `kernel` for
`linux-image-5.10.0-8-amd64`); the value is the version without its epoch.  Only what the rules may ask for is kept.
Of a machine are `platform`, `distribution` and `architecture`.
"""

import re
from collections.abc import Iterable
from functools import cache

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import ConfigResult, Setting
from pcmklog.parsers.config._text import get_file_name, is_text, number_lines

FILE = "packages"
NAMES = {
    "pacemaker": r"pacemaker",
    "pacemaker-remote": r"pacemaker-remote",
    "corosync": r"corosync",
    "corosync-qdevice": r"corosync-qdevice",
    "corosync-qnetd": r"corosync-qnetd",
    "openais": r"openais",
    "heartbeat": r"heartbeat",
    "cman": r"cman",
    "rgmanager": r"rgmanager",
    "libqb": r"libqb\d*(?:t64)?",
    "libknet": r"libknet1(?:t64)?",
    "cluster-glue": r"cluster-glue",
    "resource-agents": r"resource-agents(?:-base)?",
    "fence-agents": r"fence-agents(?:-all|-common)?",
    "crmsh": r"crmsh",
    "pcs": r"pcs",
    "sbd": r"sbd",
    "booth": r"booth(?:-core)?",
    "dlm": r"dlm(?:-controld|-pcmk)?",
    "drbd": r"drbd(?:-utils|-pacemaker|8-utils)?",
    "systemd": r"systemd",
    "kernel": r"kernel(?:-default|-rt|-core|-uek)?|linux-image-\d[\w.+-]*",
}
NAME = "|".join(f"(?:{pattern})" for pattern in NAMES.values())
ARCH = r"x86_64|i[3-6]86|noarch|aarch64|armv\w+|ppc64(?:le)?|s390x?|ia64"
SHAPES = tuple(
    shape.replace("ARCH", ARCH)
    for shape in (
        r"[ihp]i\s+NAME(?::\w+)?\s+(?P<version>\d\S*)\s",
        r"NAME-(?:\d+:)?(?P<version>\d[^-\s]*-[^-\s]+?)\.(?:ARCH)(?:\s.*)?$",
        r"NAME (?P<version>\d\S*) (?:- (?:.* )?)?(?:ARCH|amd64|arm64|all|any)$",
        r"NAME\s{2,}(?:\S.*\s)?(?P<version>\d\S*-\S+)\s*$",
        r"NAME-(?P<version>\d+(?:\.\d+)+(?:-[^-\s]+)?)$",
    )
)
BANNERS = (
    ("corosync", r"Corosync Cluster Engine, version '(?P<version>\d[^']*)'"),
    ("pacemaker", r"(?:Pacemaker|CRM)(?: Version:)? (?P<version>\d\S*?),?(?: \(.*|$)"),
    ("heartbeat", r"[Hh]eartbeat(?: [Vv]ersion)?:? (?P<version>\d\S*)"),
    ("cluster-glue", r"(?:cluster-glue|stonith): (?P<version>\d\S*)"),
    ("resource-agents", r"resource-agents: (?P<version>\d+\.\S+)"),
    ("kernel", r"Kernel release: (?P<version>\d\S*)"),
    ("platform", r"Platform: (?P<version>\S.*)"),
    ("distribution", r"Distribution: (?P<version>\S.*)"),
    ("architecture", r"Architecture: (?P<version>\S.*)"),
)
EPOCH = compile_lazily(r"^\d+:")
FILES = compile_lazily(
    r"(?:^|[-_.])"
    r"(?:sysinfo\.txt|rpm\.txt|installed-(?:rpms|debs)|dpkg[-_]-?l.*|rpm[-_].*qa.*|package-data|packages\.txt)$"
)
DIFF_HEADER = compile_lazily(r"(?:---|\+\+\+) (?:\S*/)?(?P<node>[^/\s]+)/sysinfo\.txt(?!\S)")
DPKG = compile_lazily(rb"(?:Desired=Unknown/|\|\|/ Name |ii  [a-z0-9])")
RPM = compile_lazily(rb"[\w.+-]+-[^-\s]+-[^-\s]+\.(?:" + ARCH.encode() + rb")(?:\s|$)")


def wants(path: str, head: bytes) -> bool:
    """Return whether a file is a package list, by the names that collectors use or by its first lines."""
    if not is_text(head) or not head.strip():
        return False
    if FILES.search(get_file_name(path)):
        return True
    first = [line for line in head.split(b"\n")[:21] if line.strip()][:20]
    return DPKG.match(head) is not None or (len(first) > 2 and all(RPM.match(line) for line in first[:-1]))


def settings(data: bytes) -> ConfigResult:
    """Parse one setting for each distinct release of a relevant package."""
    found: dict[tuple[str, str], Setting] = {}
    for number, line in number_lines(data):
        release = _listed(line) or _banner(line)
        if release is not None:
            found.setdefault(release, Setting(FILE, *release, number))
    return ConfigResult(tuple(found.values()))


def list_versions(lines: Iterable[str], package: str) -> set[str]:
    """Return the versions in which a list has any one package, as its package manager takes them."""
    shapes = _compile_shapes(re.escape(package))
    own = (line.strip() for line in lines if package in line)
    matches = (next(filter(None, (shape.match(line) for shape in shapes)), None) for line in own)
    return {match["version"] for match in matches if match}


def read_differences(lines: Iterable[str]) -> dict[str, dict[str, str]]:
    """Return the versions by package and node from `analysis.txt`, which has diffs against one node's `sysinfo.txt`."""
    sides: dict[str, str] = {}  # the nodes behind `-` and `+`
    compared: dict[str, str] = {}
    versions: dict[str, dict[str, str]] = {}
    changed: set[tuple[str, str]] = set()
    for line in lines:
        sign = line[:1]
        if header := DIFF_HEADER.match(line):
            sides[sign] = header["node"]
            if sign == "+" and "-" in sides:
                compared[sides["+"]] = sides["-"]
        elif line.startswith(("--- ", "+++ ", "Diff ")):
            sides.clear()
        elif sign in sides and "+" in sides and (release := _listed(line[1:].strip()) or _banner(line[1:].strip())):
            package, version = release
            versions.setdefault(package, {}).setdefault(sides[sign], version)
            changed.add((package, sides["+"]))
    for package, own in versions.items():
        for node, first in compared.items():
            if first in own and (package, node) not in changed:
                own[node] = own[first]
    return versions


def _compile_shapes(name: str) -> list[re.Pattern[str]]:
    return [re.compile(shape.replace("NAME", f"(?P<name>{name})")) for shape in SHAPES]


@cache
def _expressions() -> tuple[list[re.Pattern[str]], list[tuple[str, re.Pattern[str]]]]:
    """Of SHAPES and BANNERS, compiled for the first list of packages: few bundles have one."""
    return _compile_shapes(NAME), [(name, re.compile(banner)) for name, banner in BANNERS]


def _listed(line: str) -> tuple[str, str] | None:
    for shape in _expressions()[0]:
        if match := shape.match(line):
            return _package(match["name"]), EPOCH.sub("", match["version"])
    return None


def _banner(line: str) -> tuple[str, str] | None:
    for name, pattern in _expressions()[1]:
        if match := pattern.match(line):
            return name, match["version"].strip()
    return None


@cache
def _package(name: str) -> str:
    return next(ours for ours, pattern in NAMES.items() if re.fullmatch(pattern, name))
