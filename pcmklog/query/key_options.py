"""The options that are part of the keys of the cache; `options.py` adds the others."""

from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING, TypedDict

from pcmklog.common.input_paths import list_paths
from pcmklog.common.packaged import USER_TOML

if TYPE_CHECKING:
    from pcmklog.bundle import Limits
    from pcmklog.model import Given


class KeyOptions(TypedDict, total=False):
    """The options on which the tables and the findings of a bundle depend."""

    messages: Sequence[Path]  # folders of the user's message files
    given: Given  # --year, --tz and --offset
    limits: Limits  # how much of a bundle is read
    rules: Sequence[Path]  # folders of the user's rules, which may hold message files too
    select: Sequence[str]  # codes or families of rules
    ignore: Sequence[str]
    display_tz: str | None  # `Europe/Berlin`, `+08:00`, `utc`, `node` or `auto`; see `choose_display_zone`
    cluster_shell: str | None  # `pcs` or `crmsh`, for the advice if the bundle does not show which is used


def list_message_folders(options: KeyOptions) -> list[Path]:
    """Return the folders with message files: those of `messages`, and those of `rules` that have TOML files."""
    with_tables = (folder for folder in list_paths(options.get("rules", ())) if any(folder.glob(USER_TOML)))
    return [*list_paths(options.get("messages", ())), *with_tables]
