"""What a user sets once for all runs: a configuration file, and variables of the environment.

Both name options as the command line does.  The command line counts for more than a variable, and that for more than
the file.
"""

import os
from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any

from pcmklog.cli.options import SHARED
from pcmklog.common.decoding import read_text_file
from pcmklog.common.table_keys import warn_of_unknown_keys
from pcmklog.model import PcmklogError

PREFIX = "PCMKLOG"
FILE = f"{PREFIX}_CONFIG"
"""The variable that names another file."""


def locate_config_file() -> Path:
    """Return the path of the user's configuration file, which need not exist."""
    # Not by platformdirs, which ignores a variable that is relative or begins with `~`.
    folder = os.environ.get("XDG_CONFIG_HOME") or "~/.config"
    return Path(os.environ.get(FILE) or _at_home(f"{folder}/pcmklog/config.toml"))


def is_in_current_folder(file: Path) -> bool:
    """Return whether a configuration file is in the current folder, unless that is the home folder or above."""
    if not file.is_absolute():
        return True
    here, home = Path.cwd(), Path(_at_home("~"))
    is_own = file == home / ".config/pcmklog/config.toml" or home.resolve().is_relative_to(here)
    return not is_own and any(path.resolve().is_relative_to(here) for path in (file, file.parent))


def read_config_file() -> str:
    """Return the text of the configuration file, or ""; raise PcmklogError if a named one cannot be read."""
    path = locate_config_file()
    try:
        return read_text_file(path)
    except OSError as error:
        if os.environ.get(FILE):
            raise PcmklogError(f"{path}: {error.strerror} ({FILE} names this configuration file).") from error
        return ""


def parse_defaults(app: Any, said: str) -> dict[str, Any]:
    """Parse the configuration into default values by command and option; raise PcmklogError if it is invalid."""
    if not said:
        return {}
    import tomllib

    from pcmklog.cli.log_output import print_warnings

    try:
        found = tomllib.loads(said)
        common = {name: value for name, value in found.items() if not isinstance(value, dict)}
        with print_warnings(debug=False):
            _check_common(common, app)
            return _by_command(app, {name: found[name] for name in found if name not in common}, common)
    except ValueError as error:  # that of TOML too
        raise PcmklogError(
            f"The configuration file {locate_config_file()} is wrong: {str(error).rstrip('.')}."
        ) from error


def bind_environment_variables(command: Any, prefix: str = PREFIX) -> None:
    """Let options take their values from `PCMKLOG_COMMAND_OPTION`, and shared ones also from `PCMKLOG_OPTION`."""
    for name, option in map_long_options(command).items():
        words = [f"{prefix}_{name}", *([f"{PREFIX}_{name}"] if option.name in SHARED else [])]
        option.envvar = [*(option.envvar or ()), *(word.upper().replace("-", "_") for word in words)]
        option.show_envvar = False  # the manual has the rule
    for name, each in getattr(command, "commands", {}).items():
        bind_environment_variables(each, f"{prefix}_{name}")


def find_value_origin(error: Any) -> str:
    """Return the environment variable or configuration file that an invalid option value came from, or ""."""
    option = getattr(error, "param", None)
    source = error.ctx.get_parameter_source(option.name) if option and error.ctx else None
    if option and source and source.name == "ENVIRONMENT":
        return next((name for name in option.envvar if os.environ.get(name)), "")
    return str(locate_config_file()) if source and source.name == "DEFAULT_MAP" else ""


def map_long_options(command: Any) -> dict[str, Any]:
    """Map the long names of a command's options to the options."""
    return {name[2:]: option for option in command.params for name in option.opts if name.startswith("--")}


def _by_command(group: Any, tables: Mapping[str, Any], common: Mapping[str, Any], place: str = "") -> dict[str, Any]:
    _check(tables, group.commands, place)
    found: dict[str, Any] = {}
    for name, command in group.commands.items():
        own = tables.get(name, {})
        if not isinstance(own, dict):
            raise ValueError(f"[{place}{name}] must be a table")  # noqa: TRY004 - a mistake in the file, not in a call
        if hasattr(command, "commands"):
            found[name] = _by_command(command, own, common, f"{place}{name}.")
            continue
        known = map_long_options(command)
        _check(own, known, f"{place}{name}.")
        values = {key: value for key, value in {**common, **own}.items() if key in known}
        found[name] = {known[key].name: _typed(known[key], value) for key, value in values.items()}
    return found


def _check_common(names: Collection[str], app: Any) -> None:
    """Raises ValueError for what cannot be said of all commands at once."""
    every = [(name, option, each) for each, of in app.commands.items() for name, option in map_long_options(of).items()]
    owners = {name: command for name, option, command in reversed(every) if option.name not in SHARED}
    for name in names:
        if name in owners:
            raise ValueError(f"{name} is not for all commands: write it below a line [{owners[name]}]")
    _check(names, sorted({name for name, option, _ in every if option.name in SHARED}), "")


def _check(names: Collection[str], known: Collection[str], place: str) -> None:
    """Warn of each name that is not known; `place` is the name of its table with a trailing dot, or empty."""
    file = f"The configuration file {locate_config_file()}"
    warn_of_unknown_keys(names, known, f"{file}, [{place[:-1]}]" if place else file)


def _typed(option: Any, value: Any) -> Any:
    """A value as the command line gives it: several as a list, and `~` as the user's folder."""
    several = value if isinstance(value, list) else [value]
    several = [_at_home(each) if isinstance(each, str) else each for each in several]
    return several if option.multiple or isinstance(value, list) else several[0]


def _at_home(text: str) -> str:
    return os.path.expanduser(text)  # noqa: PTH111 - it may be no path, and the user may have no home
