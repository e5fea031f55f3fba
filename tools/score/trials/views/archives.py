"""The archives in the folder of a trial."""

from pathlib import Path

from tools.score.cases import ScoreError
from tools.score.unpacking import list_files, unpack_once


def find_logs(folder: Path) -> Path:
    """Return the archive with the files of all nodes at the end."""
    for path in sorted(folder.glob("*-logs.tar.xz")):
        return path
    raise ScoreError(f"{folder} has no NAME-logs.tar.xz: the trial ended before its logs were collected")


def unpack_logs(folder: Path, work: Path) -> Path:
    """Return a folder with a folder for each node, as it was at the end."""
    archive = find_logs(folder)
    tops = list(unpack_once([archive], work / "end").iterdir())
    if len(tops) != 1:
        raise ScoreError(f"{archive} does not have its nodes in one folder")
    return tops[0]


def unpack_moment(folder: Path, work: Path, number: int) -> Path:
    """Return a folder with the settings and CIBs of each node before the repair of an episode."""
    archive = folder / "moments.tar.xz"
    moment = unpack_once([archive], work / "moments") / str(number)
    if not moment.is_dir():
        raise ScoreError(f"{archive} has nothing of episode {number}")
    return moment


def list_plain_files(root: Path) -> list[str]:
    """Return the files and links of the nodes, without binary journals and the output of commands."""
    return [name for name in list_files(root) if "/sos_commands/" not in name and not Path(name).match("*.journal*")]
