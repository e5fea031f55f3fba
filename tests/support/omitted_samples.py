"""The samples that the source archive omits because only `make test-all` reads them."""

import glob
import os
import tomllib

from tests.support.paths import ROOT

IS_SOURCE_ARCHIVE = (ROOT / "PKG-INFO").exists()
_ARCHIVE = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["tool"]["hatch"]["build"]["targets"]["sdist"]
FOLDERS = tuple(
    f"{ROOT}{pattern.partition('*')[0]}" for pattern in _ARCHIVE["exclude"] if pattern.startswith("/sample_logs/")
)


def asks_for_omitted_sample(event: str, arguments: tuple) -> bool:
    """Return whether an audit event opens or searches for a missing file in a directory that the archive thins out."""
    if event in ("open", "os.listdir", "os.scandir") and isinstance(arguments[0], str | os.PathLike):
        path = str(arguments[0])
        return f"{path}/".startswith(FOLDERS) and not os.path.lexists(path)
    if event == "pathlib.Path.glob":
        folder, pattern = arguments
        if f"{folder}/{pattern}".startswith(FOLDERS):
            return not glob.glob(str(pattern), root_dir=folder, recursive=True)  # noqa: PTH207 - Path.glob would recurse
    return False
