"""Draws the name, the wording, the unit file and the script of a site's unit."""

import tomllib
from collections.abc import Collection, Mapping
from pathlib import Path
from random import Random
from typing import Any, NamedTuple

from tools.lab.ordering.episode import SLOW_FLAG, UNITS, fill_holes

WORDINGS = tomllib.loads(Path(__file__).with_name("wordings.toml").read_text())
NEUTRAL_SHARE, SILENT_SHARE, SETTING_SHARE = 0.45, 0.15, 0.4
UNIT_FILE = """\
[Unit]
Description={description}
After=network.target

[Service]
{settings}
ExecStart={program} start
ExecStop={program} stop

[Install]
WantedBy=multi-user.target
"""
SCRIPT = """\
#!/bin/sh
bring_up() {{
    {begun}
    [ ! -e {flag} ] || sleep {late_s}
    {provide}
    {done}
}}
case $1 in
start)
    {start}
    ;;
stop)
    {withdraw}
    {stopped}
    ;;
esac
"""


class SiteUnit(NamedTuple):
    """A provider or a decoy."""

    name: str
    text: str
    script: str
    clues: list[str]  # the places that mention the thing that it provides

    @property
    def path(self) -> str:
        return f"{UNITS}/{self.name}"

    def list_files(self) -> dict[str, str]:
        return {self.path: self.text, get_program(self.name): self.script}

    def add_setting(self, line: str) -> SiteUnit:
        """Return the unit with one more line in its section [Unit]."""
        return self._replace(text=self.text.replace("\n\n[Service]", f"\n{line}\n\n[Service]"))


def get_program(unit: str) -> str:
    """Return the path of a unit's script."""
    return f"/usr/local/sbin/{unit.removesuffix('.service')}"


def draw_values(dice: Random, table: Mapping[str, Any]) -> dict[str, str]:
    """Return one entry of each list in the table's `values`."""
    return {name: dice.choice(choices) for name, choices in table.get("values", {}).items()}


def draw_style(dice: Random, *, early: bool) -> str:
    """Return a way to start, which reports readiness either too early or correctly."""
    names: list[str] = [name for name, style in WORDINGS["styles"].items() if style["early"] == early]
    return dice.choice(names)


def draw_unit(
    dice: Random,
    provider: Mapping[str, Any],
    values: Mapping[str, str],
    style: str,
    late_s: int,
    taken: Collection[str],
) -> SiteUnit:
    """Return a unit that runs the commands of a provider. Its name is none of those that are `taken`."""

    def draw_wording(key: str) -> str:
        source = WORDINGS["neutral"] if dice.random() < NEUTRAL_SHARE else provider
        return str(fill_holes(dice.choice(source[key]), values))

    while (name := f"{draw_wording('names')}.service") in taken:
        pass
    thing, description = fill_holes("@thing@", values), draw_wording("descriptions")
    settings = WORDINGS["styles"][style]["settings"]
    if thing and dice.random() < SETTING_SHARE:
        settings += f"\nEnvironment=TARGET={thing}"
    messages = {key: f"echo '{draw_wording(key)}'" for key in ("begun", "done", "stopped")}
    if dice.random() < SILENT_SHARE:
        messages = dict.fromkeys(messages, ":")
    commands = {key: provider[key] for key in ("provide", "withdraw")}
    start = WORDINGS["styles"][style]["start"]
    script = SCRIPT.format(flag=SLOW_FLAG, late_s=late_s, start=start, **commands, **messages)
    places = {"description": description, "unit file": settings} | {f"log: {key}": messages[key] for key in messages}
    return SiteUnit(
        name,
        UNIT_FILE.format(description=description, settings=settings, program=get_program(name)),
        fill_holes(script, {**values, "stem": name.removesuffix(".service")}),
        [place for place, text in places.items() if thing and thing in text],
    )
