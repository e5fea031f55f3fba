"""An imitation of SUSE's supportconfig, which Debian does not package. files/supportconfig.toml lists its content."""

import shlex
import tomllib
from collections.abc import Mapping
from typing import Any

from tools.lab.machine import FILES

CONTENT = tomllib.loads((FILES / "supportconfig.toml").read_text())
# A section begins with a rule and a title. The title of a command has the full path of its program.
FUNCTIONS = r"""
add_command() {
    program=${1%% *}
    printf '#==[ Command ]======================================#\n# %s\n' "$(command -v "$program")${1#"$program"}"
    eval "$1" 2>&1
    echo
}
add_config() {
    [ -f "$1" ] || return 0
    printf '#==[ Configuration File ]===========================#\n# %s\n' "$1"
    grep -aEv '^\s*([#;]|$)' "$1"
    printf '\n\n'
}
add_log() {
    [ -f "$1" ] || return 0
    printf '#==[ Log File ]=====================================#\n# %s\n' "$1${2:+ - Last $2 Lines}"
    tail -n "${2:-+1}" "$1"
    printf '\n\n'
}
list_units() {
    systemctl --plain --no-legend list-units "$@" | cut -d ' ' -f 1
}
"""


def build_script(content: Mapping[str, Mapping[str, Any]] = CONTENT) -> str:
    """Return a shell script that writes scc_HOST_DATE_TIME.txz into the current directory."""
    lines = ['name=scc_$(uname -n)_$(date +%y%m%d_%H%M); mkdir "$name"', FUNCTIONS]
    for file, sections in content.items():
        lines += ["{", *_list_steps(sections), f'}} >"$name"/{file}']
    return "\n".join([*lines, 'tar -cJf "$name.txz" "$name" && rm -r "$name"'])


def _list_steps(sections: Mapping[str, Any]) -> list[str]:
    """Return the shell commands that print the sections of one file."""
    steps = [f"add_command {shlex.quote(command)}" for command in sections.get("commands", ())]
    if command := sections.get("unit_command"):
        steps.append(f'for unit in $(list_units {sections["units"]}); do add_command "{command}"; done')
    steps += [f'for path in {words}; do add_config "$path"; done' for words in sections.get("configs", ())]
    steps += [f"add_log {shlex.quote(path)} {sections.get('last_lines', '')}" for path in sections.get("logs", ())]
    return steps
