"""Decide by its path whether a file can describe the cluster.

A collector copies whole directory trees, which can contain the source code of deployment tools with their templates
and test data.  Such files look like configuration or status output, but they describe no real cluster.
"""

from collections.abc import Collection, Iterable

from pcmklog.common.lazy_regex import compile_lazily

SOFTWARE_NOTE, FOREIGN_NOTE = "source code, test data or documentation", "not used"
UNUSED_NOTES = (SOFTWARE_NOTE, FOREIGN_NOTE)
"""The values of `source.note` for the files that do not describe the cluster."""

# Suffixes that are also top-level domains (.py, .pl, .sh, .rs) are not taken from a name with further dots, because
# log servers name their files after hosts.
SOURCE_FILE = compile_lazily(r"(?:^|/)[^/.]+\.(?:py|pl|pm|sh|rs)$|\.(?:rb|go|c|h|cpp|java|js|pp|j2|jinja2?|erb|tmpl)$")
DEVELOPMENT_DIRECTORY = compile_lazily(
    r"(?:^|/)(?:unit_?tests|test_?data|fixtures|(?:site|dist)-packages|node_modules|\.git|usr/share/(?:doc|man))/"
)
"""Directories that hold no files of a running cluster, unless a user put a whole bundle into one."""
INSTALLED_MATERIAL = compile_lazily(
    r"(?:^|/)(?:etc|usr|opt|snap|var/lib)/(?:[^/]+/){1,12}?"
    r"(?:(?:tests?|spec|examples?|samples?|templates?|docs?)/|[^/]+\.(?:md|rst|adoc)$|README[^/]*$)"
)
"""The tests, examples and documents of installed software.  Elsewhere, a user may have chosen these names."""
COLLECTED_DIRECTORY = compile_lazily(r"(?:^|/)(?:var/log|sos_commands)/")
DOUBTFUL_DIRECTORY = compile_lazily(r"(?:^|/)(?:tests|examples?|samples?|templates|docs?)/")
USUAL_PLACE = compile_lazily(
    r"[^/]+$|(?:sos_\w+|etc|proc|sys|var/log|run/log|usr/local/(?:etc|var)"
    r"|var/lib/(?:pacemaker|pengine|heartbeat|corosync|openais|cluster|pcsd|pve-cluster))/"
)
"""Where a sosreport has the files of the cluster and its host, relative to its root."""
SOSREPORT_ROOT = compile_lazily(r"((?:[^/]*/)*?)sos_commands/")


def is_source_code(path: str) -> bool:
    """Return whether the name of a file shows that it is source code or a template."""
    return SOURCE_FILE.search(flatten_path(path)) is not None and not is_collected(path)


def is_collected(path: str) -> bool:
    """Return whether a file is in a directory that has only the logs of a host or the output of its commands."""
    return COLLECTED_DIRECTORY.search(flatten_path(path)) is not None


def find_software_directory(path: str, accepted: Collection[str] = ()) -> str:
    """Return the outermost directory of test data, examples or documentation that has this file; "" if none has it.

    The names of the `accepted` directories do not count.  A document of installed software stands for itself.

    >>> find_software_directory("test_data/n1/usr/share/doc/corosync.conf", ["test_data/"])
    'test_data/n1/usr/share/doc/'
    """
    path = flatten_path(path)
    above = max((directory for directory in accepted if path.startswith(directory)), key=len, default="")
    rest = path.removeprefix(above)
    ends = [found.end() for pattern in (DEVELOPMENT_DIRECTORY, INSTALLED_MATERIAL) if (found := pattern.search(rest))]
    return above + rest[: min(ends)] if ends else ""


def find_sosreport_roots(paths: Iterable[str]) -> set[str]:
    """Return the root directory of each sosreport, with a trailing slash unless it is the root of the bundle."""
    matches = (SOSREPORT_ROOT.match(flatten_path(path)) for path in paths if "sos_commands/" in path)
    return {match[1] for match in matches if match}


def is_in_doubtful_place(path: str, sosreport_roots: Collection[str]) -> bool:
    """Return whether the location of a file leaves open which cluster it describes."""
    path = flatten_path(path)
    root = max((root for root in sosreport_roots if path.startswith(root)), key=len, default=None)
    if root is None:
        return DOUBTFUL_DIRECTORY.search(path) is not None
    return USUAL_PLACE.match(path.removeprefix(root)) is None


def flatten_path(path: str) -> str:
    """Return a path in which nested archives are directories."""
    return path.replace("!", "/")
