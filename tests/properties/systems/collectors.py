"""Pack the nodes of a lab recording as sos or supportconfig would have collected them on another system.

Nothing is invented, apart from the host name and the time of collection.  A real archive has more, such as the output
of `systemctl`, the packaged unit files and the journal of the last boot.
"""

import io
import re
import tarfile
from copy import copy
from datetime import UTC, datetime
from typing import NamedTuple

from tests.properties.systems.logs import SYSTEMS, TABLES, convert_files, find_path, move_path, read_syslog

SYSLOG = "var/log/syslog"
LIST_PACKAGES = r'rpm -qa --queryformat "%-35{NAME} %-35{DISTRIBUTION} %{VERSION}-%{RELEASE}\n" | sort -k 1,2 -t " " -i'
COMMENT_OR_EMPTY = re.compile(rb"(?m)^[ \t]*(?:[#;].*)?\n")
SERVICE_FILE = re.compile(r"(?:etc|run|usr/lib)/systemd/system/(?P<unit>[^/]+\.service)(?P<drop_in>\.d/[^/]+\.conf)?")


class Node(NamedTuple):
    """The files of one node by their paths from its root, and the archive's headers of its files and links."""

    name: str
    files: dict[str, bytes]
    headers: dict[str, tarfile.TarInfo]
    collected: datetime


def read_nodes(recording):
    """Return the nodes of a recording, or none if the recording cannot be converted.

    A conversion needs each node's own directory tree, with a syslog that has years and time zones.
    """
    with tarfile.open(recording) as archive:
        headers, files = {}, {}
        for header in archive:
            if not header.isdir():
                headers[header.name] = header
                files[header.name] = b"" if header.issym() else archive.extractfile(header).read()
    if any("/sos_logs/" in name for name in files):
        return []
    nodes = []
    for root in sorted({name.partition("var/log/")[0] for name in files if "/var/log/" in name}):
        own = {name.removeprefix(root): header for name, header in headers.items() if name.startswith(root)}
        lines = read_syslog(files.get(root + SYSLOG, b""))
        if not lines:
            return []
        last_change = datetime.fromtimestamp(own[SYSLOG].mtime, lines[-1].at.tzinfo)
        contents = {path: files[root + path] for path, header in own.items() if not header.issym()}
        nodes.append(Node(lines[-1].host, contents, own, max(last_change, lines[-1].at)))
    return nodes


def _print_date(at):
    zone = f"{at:%z}".removesuffix("00") if at.utcoffset() else "UTC"
    return f"{at:%a %b} {at.day:2} {at:%T} {zone} {at.year}\n".encode()


def _make_header(path, node):
    header = tarfile.TarInfo(path)
    header.mtime = int(node.collected.timestamp())
    return header


def collect_with_sos(node, system):
    """Return the name of a sos report, and its members as pairs of header and content.  sos keeps times and links."""
    sos = TABLES["sos"]
    headers = {find_path(path, system): header for path, header in node.headers.items()}
    links = {path: b"" for path, header in headers.items() if header.issym()}
    outputs = {
        "sos_commands/host/hostname": f"{node.name}\n".encode(),
        "sos_commands/date/date": _print_date(node.collected),
        "sos_commands/date/date_--utc": _print_date(node.collected.astimezone(UTC)),
    }
    members = []
    for path, data in (convert_files(node.files, system, node.collected.tzinfo) | links | outputs).items():
        header = copy(headers.get(path)) or _make_header(path, node)
        in_crm_report = move_path(path, sos["crm_report"])
        if in_crm_report != path:
            header.name = f"sos_commands/pacemaker/crm_report/{node.name}/{in_crm_report}"
        elif re.fullmatch("|".join(sos["copies"]), path) and not re.fullmatch(sos["withholds"], path):
            header.name = path
        else:
            continue
        members.append((header, data))
    return f"sosreport-{node.name}-{node.collected:%F}-abcdefg", members


def _write_section(kind, title, data):
    return f"#==[ {kind} ]".ljust(52, "=").encode() + f"#\n# {title}\n".encode() + data + b"\n"


def _write_file_section(path, data, lines):
    if lines is None:
        return _write_section("Configuration File", f"/{path}", COMMENT_OR_EMPTY.sub(b"", data) + b"\n")
    if lines == 0:
        return _write_section("Log File", f"/{path}", data)
    tail = b"".join(data.splitlines(keepends=True)[-lines:])
    return _write_section("Log File", f"/{path} - Last {lines} Lines", tail)


def _print_services(files):
    """Return the sections with `systemctl cat` for each service whose unit file was recorded."""
    paths = [found for found in map(SERVICE_FILE.fullmatch, sorted(files)) if found]
    sections = []
    for unit in sorted({found["unit"] for found in paths if not found["drop_in"]}):
        own = sorted((found for found in paths if found["unit"] == unit), key=lambda found: bool(found["drop_in"]))
        output = b"\n".join(f"# /{found[0]}\n".encode() + files[found[0]] for found in own)
        sections.append(_write_section("Command", f"/bin/systemctl cat '{unit}'", output))
    return b"".join(sections)


def collect_with_supportconfig(node, system):
    """Return the name of a supportconfig archive, and its members as pairs of header and content."""
    files = convert_files(node.files, system, node.collected.tzinfo)
    texts = {
        "basic-environment.txt": _write_section("Command", "/bin/date", _print_date(node.collected)),
        "systemd.txt": _print_services(files),
    }
    if "installed-rpms" in files:
        texts["rpm.txt"] = _write_section("Command", LIST_PACKAGES, files["installed-rpms"])
    for section in TABLES["supportconfig"]["section"]:
        for path in sorted(files):
            if re.fullmatch(section["match"], path):
                text = _write_file_section(path, files[path], section.get("lines"))
                texts[section["file"]] = texts.get(section["file"], b"") + text
    members = [(_make_header(name, node), text) for name, text in texts.items() if text]
    return f"scc_{node.name}_{node.collected:%y%m%d_%H%M}", members


COLLECTORS = {"sos": collect_with_sos, "supportconfig": collect_with_supportconfig}


def convert(recording, system_name, directory):
    """Write one archive for each node of the recording into the directory, and return their paths."""
    system = SYSTEMS[system_name]
    paths = []
    for node in read_nodes(recording):
        top, members = COLLECTORS[system["collector"]](node, system)
        paths.append(directory / f"{top}.tar")
        with tarfile.open(paths[-1], "w") as archive:
            for header, data in members:
                header.name, header.size, header.pax_headers = f"{top}/{header.name}", len(data), {}
                if header.islnk():
                    header.type = tarfile.REGTYPE
                archive.addfile(header, io.BytesIO(data))
    return paths
