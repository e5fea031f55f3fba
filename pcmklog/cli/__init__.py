"""The command line: it declares the options, calls one function for each command and turns errors into sentences.

Everything heavy is imported by the command that needs it, for `pcmklog --help` has to come at once.
"""

import importlib
import os
import pkgutil
import re
import signal
import sys
from collections.abc import Iterable
from pathlib import Path

import typer

from pcmklog.cli import brief, commands, settings
from pcmklog.cli import words as other_words
from pcmklog.cli.app import FAILED, FINE, app, get_signal_exit_status, handle_stop_signal, print_error
from pcmklog.cli.terminal import reopen_closed_streams
from pcmklog.model import PcmklogError

os.environ.setdefault("OPENBLAS_NUM_THREADS", "1")  # else numpy starts threads, which nothing here uses
OWN = frozenset({"-h", "--help", brief.ALL, "--version", "--install-completion", "--show-completion"})
"""Options that belong to no command."""


def normalize_arguments(words: list[str], names: Iterable[str]) -> list[str]:
    """Complete the arguments for typer: none at all show the help, and a bundle without a command is analysed."""
    first = words[0] if words else "--help"
    bundle = first.startswith("-") or "." in first or "/" in first or Path(first).exists()
    if bundle and first not in {*OWN, *names}:
        return ["analyze", *words]
    if first == "help":
        return [*words[1:], "--help"]
    if first == "rules" and not {"list", "show", "problems", *OWN} & {*words[1:]}:  # with a code it shows that rule
        return ["rules", "show" if words[1:] and not words[1].startswith("-") else "list", *words[1:]]
    return words or [first]


def prepare_completion(names: Iterable[str]) -> None:
    """Insert the implied `analyze` into the shell's completion variables, so that its options are completed."""
    for variable in ("COMP_WORDS", "_TYPER_COMPLETE_ARGS"):
        words = re.match(r"(\S+\s+)((\S+)\s.*)", os.environ.get(variable, ""), re.DOTALL)
        if words and normalize_arguments([words[3]], names) != [words[3]]:
            os.environ[variable] = f"{words[1]}analyze {words[2]}"
            os.environ["COMP_CWORD"] = str(int(os.environ.get("COMP_CWORD") or 0) + 1)


def format_usage_error(error: typer.TyperException) -> str:
    """Describe what is wrong with the arguments, and which `--help` lists the valid ones."""
    text = error.format_message().replace(": Value error, ", ": ").rstrip(".")
    text = re.sub(r"Input should be a valid integer.*", "it is no whole number", text)
    text = text.replace("Input should be greater than or equal to", "it must be at least")
    if (unknown := re.search(r"No such command '(.*?)'", text)) and (ours := other_words.suggest_command(unknown[1])):
        return f"There is no command {unknown[1]}; `{ours}` does that."
    context = getattr(error, "ctx", None)
    option = getattr(error, "option_name", "")
    if context and (advice := other_words.suggest_options(option, settings.map_long_options(context.command))):
        return f"There is no option {option}. {advice}"
    if place := settings.find_value_origin(error):
        return f"{text} (from {place})."
    command = getattr(context, "command_path", "") or "pcmklog"
    return f"{text} (`{command} --help` lists {'the options' if ' ' in command else 'commands and options'})."


def list_command_names() -> list[str]:
    """Return the names of the commands, which are the modules in `commands/`."""
    return [module.name for module in pkgutil.iter_modules(commands.__path__)]


def load_commands(names: Iterable[str]) -> None:
    """Import the modules of commands, which adds them to the application."""
    for name in names:
        importlib.import_module(f"{commands.__name__}.{name}")


def _prune_cache() -> None:
    """Delete the cached logs that have expired, whatever the command is."""
    from pcmklog.query.cache.folder import open_folder, prune_entries

    if folder := open_folder():
        prune_entries(folder)


def main() -> None:
    """Run the command that the arguments name; the exit status is 0, 1 (faults were found) or 2 (not done)."""
    reopen_closed_streams()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, handle_stop_signal)
    names = list_command_names()
    words = sys.argv[1:]
    arguments = normalize_arguments(words, names)
    if "_PCMKLOG_COMPLETE" in os.environ:
        prepare_completion(names)
    try:
        said = "" if not words or OWN & {*words} else settings.read_config_file()
        if words and not OWN & {*words} and arguments[0] != "man":  # the build runs `man`, with only typer installed
            _prune_cache()
        load_commands(arguments[:1] if arguments[0] in names and not said else names)
        known = typer.main.get_command(app)
        settings.bind_environment_variables(known)
        status = known.main(
            arguments, "pcmklog", standalone_mode=False, default_map=settings.parse_defaults(known, said)
        )
        status = (status or FINE) if words else FAILED
    except PcmklogError as error:
        status = print_error(str(error))
    except typer.TyperException as error:
        status = print_error(format_usage_error(error))
    except typer.Abort, KeyboardInterrupt:
        status = get_signal_exit_status()
    sys.exit(status)
