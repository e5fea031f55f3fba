"""Tell where mv, cp and their like put each source: their last operand is a new name, or a folder that exists."""

import posixpath
import re

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.commands.options import Call

FOLDER = compile_lazily(
    r"(?:.*[/:])?\.{0,2}|~\w*|(?:[^/]*:)?/(?:etc|home|media|mnt|opt|root|srv|tmp|var(?:/(?:backups|lib|log|tmp))?)"
)
"""What is a folder by its spelling, or by hier(7)."""


def list_copies(call: Call) -> list[tuple[str, str]]:
    """Return each source with its new path; that is the last operand itself, unless this is known to be a folder."""
    operands = (*call.operands, *call.list_values("-t")[-1:])
    if not has_target_folder(call):
        return [(source, operands[-1]) for source in operands[:-1]]
    # With a slash at the end of a source, rsync copies only its content.
    paths = ((source, source if call.program == "rsync" else source.rstrip("/")) for source in operands[:-1])
    return [(source, posixpath.join(operands[-1], re.split(r"^[^/]*:|/", path)[-1])) for source, path in paths]


def has_target_folder(call: Call) -> bool:
    """Return whether a command shows that it put its sources into a folder."""
    if call.has("-t", "-T") or not call.operands[1:]:
        return call.has("-t")
    source, *others, target = call.operands
    if others or "*" in source or source.startswith(f"{target}/"):
        return True
    return FOLDER.fullmatch(target) is not None and not target.endswith(":") and not is_new_name(source, target)


def is_new_name(source: str, target: str) -> bool:
    """Return whether a target is the source with a suffix, or has the name of that file in another folder.

    >>> [is_new_name("/srv/data", target) for target in ("/srv/data.old", "/srv/old", "/backup/data")]
    [True, False, False]
    """
    (folder, name), (new_folder, new_name) = (posixpath.split(path.rstrip("/")) for path in (source, target))
    is_file = re.search(r"\w\.[a-z]{2,}$", name) is not None and not target.endswith("/")
    return (is_file or folder == new_folder) and re.match(rf"{re.escape(name)}(?![A-Za-z])", new_name) is not None
