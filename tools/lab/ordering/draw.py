"""Combines a provider, a victim and a mechanism into an episode. The result depends only on a seed and a number."""

import tomllib
from collections.abc import Mapping
from pathlib import Path
from random import Random
from typing import Any

from tools.lab.machine import FILES
from tools.lab.ordering.episode import SLOW_FLAG, UNITS, Episode, build_episode, fill_holes
from tools.lab.ordering.units import WORDINGS, SiteUnit, draw_style, draw_unit, draw_values
from tools.lab.site.plan import build_dice

PROVIDERS = tomllib.loads(Path(__file__).with_name("providers.toml").read_text())
VICTIMS = tomllib.loads(Path(__file__).with_name("victims.toml").read_text())
# The mechanisms, providers and collectors take turns. The lengths of the three lists have no common factor.
MECHANISMS = (
    *("unordered", "early", "shutdown", "healthy", "disabled", "cycle", "dependency", "healthy"),
    *("unordered", "early", "shutdown", "healthy", "dependency", "cycle", "early", "healthy", "shutdown"),
)
PROVIDER_TURNS = ("mount", "address", "name", "unix_socket", "file", "route", "address", "tcp_socket", "name")
COLLECTORS = ("tar", "tar with units", "crm_report", "tar", "tar with units", "sos", "tar with units", "crmsh")
GUEST_TURNS = (("block_device", "unordered"), ("clock", "early"), ("block_device", "disabled"), ("clock", "unordered"))
GUEST_LATE_S = 100  # a guest needs this much longer to start its resources
PHASES = {"shutdown": "shutdown", "dependency": "running"}  # all other mechanisms act at boot
DEFAULT_SERVICE = {"resources": [{"id": "@resource@", "agent": "systemd:nginx"}], "port": 80}
ORDERING = "[Unit]\nWants=@unit@\nAfter=@unit@\n"
WAITING = "[Service]\nExecStartPost=/bin/sh -c 'until @ready@; do sleep 1; done'\nTimeoutStartSec=300\n"


def list_victims(provider: str, mechanism: str, phase: str) -> list[str]:
    """Return the victims that a mechanism can make fail through a provider."""
    names = []
    for name, victim in VICTIMS.items():
        needed = victim.get("shutdown" if phase == "shutdown" else "boot", [])
        is_affected = mechanism in victim.get("mechanisms", MECHANISMS)
        lacks_unit = mechanism == "dependency" and "unit" not in victim
        if provider in needed and is_affected and not lacks_unit:
            names.append(name)
    return names


def merge_tables(target: dict[str, Any], source: Mapping[str, Any]) -> None:
    """Copy the keys of an episode into another one. Tables such as `files` are joined."""
    for key, value in source.items():
        target[key] = target.get(key, {}) | value if isinstance(value, dict) else value


class Draft:
    """An episode while it is drawn. `table` has its keys, whose texts still contain the placeholders of `values`."""

    def __init__(self, dice: Random, provider: str, mechanism: str, *, guests: bool) -> None:
        self.dice, self.mechanism, self.guests = dice, mechanism, guests
        self.phase = dice.choice(["boot", "shutdown"]) if mechanism == "healthy" else PHASES.get(mechanism, "boot")
        victims = list_victims(provider, mechanism, self.phase)
        # A victim that fits many providers would otherwise be drawn far more often than the others.
        (victim,) = dice.choices(victims, [1 / len(VICTIMS[name].get("boot", [name])) ** 0.5 for name in victims])
        self.provider, self.victim = PROVIDERS[provider], VICTIMS[victim]
        self.kind = WORDINGS["kinds"][self.victim["kind"]]
        self.anchor = dice.choice(self.kind["anchors"])
        self.late_s = dice.randint(*self.kind["late_s"])
        if guests and mechanism != "disabled":
            self.late_s += GUEST_LATE_S
        self.values = self._draw_values()
        self.details: dict[str, Any] = {"victim_variant": victim, "anchor": self.anchor, "ordered_by": None}
        self.table: dict[str, Any] = {
            "provider": self.provider.get("kind", provider),
            "victim": self.victim["kind"],
            "files": {"@store@/@file@": "@content@"},
            "recovery": dice.choice(self.kind["recoveries"]),
            "settle_s": self.late_s + 8,
        }
        if "resources" not in self.victim["episode"]:
            merge_tables(self.table, DEFAULT_SERVICE)
        for part in (self.kind, self.provider, self.victim):
            merge_tables(self.table, part.get("episode", {}))
        self.unit = self._draw_provider()
        self.values["unit"] = self.unit.name
        self.others: list[SiteUnit] = []
        for _ in range(dice.randint(2, 3)):
            self.others.append(self._draw_decoy())
        self.table["decoys"] = [decoy.name for decoy in self.others]

    def _draw_values(self) -> dict[str, str]:
        dice = self.dice
        org, app = dice.choice(WORDINGS["orgs"]), dice.choice(WORDINGS["apps"])
        peer, affected = dice.sample(dice.choice(WORDINGS["node_names"]), 2)
        values = {"org": org, "Org": org.title(), "app": app, "App": app.title(), "peer": peer, "affected": affected}
        values |= {"octet": str(dice.randint(2, 99)), "store": "/var/lib/volumes/@app@", "path": "@dir@/@file@"}
        values |= {"slow_flag": SLOW_FLAG, "site_agent": (FILES / "site-agent.sh").read_text()}
        values |= {"thing": self.provider["thing"], "ready": self.provider["ready"]}
        values["use"] = dice.choice(self.provider["uses"])
        values["use_at_stop"] = "@use@" if self.phase == "shutdown" else "true"
        for table in (WORDINGS, self.provider, self.victim):
            values |= draw_values(dice, table)
        return values

    def _draw_provider(self) -> SiteUnit:
        commands = self.provider | {"provide": f"@seed@; {self.provider['provide']}"}
        if self.phase == "boot" and self.mechanism != "healthy":
            commands["withdraw"] = "true"  # otherwise the shutdown before the faulty boot could fail as well
        is_early = self.mechanism == "early"
        if self.mechanism in {"healthy", "shutdown"}:
            is_early = self.dice.random() < 0.3
        late_s = self.late_s
        if self.mechanism in {"disabled", "cycle"}:
            late_s = 2  # the unit is missing, so it does not have to be slow
        self.details["style"] = style = draw_style(self.dice, early=is_early)
        return draw_unit(self.dice, commands, self.values, style, late_s, taken=())

    def _draw_decoy(self) -> SiteUnit:
        """Return an innocent unit that is about as late as the provider. Half of them provide something else."""
        dice = self.dice
        provider = WORDINGS["idle"]
        if dice.random() < 0.5 and not self.guests:
            provider = dice.choice([entry for entry in PROVIDERS.values() if entry.get("decoy")])
        index = len(self.others)
        app = dice.choice([["reports", "scratch"], ["backup", "spool"], ["metrics", "audit"]][index])
        values = self.values | {"app": app, "octet": str(110 + index), "file": "state.json", "thing": provider["thing"]}
        values |= draw_values(dice, provider)
        commands = provider | {"withdraw": f"sleep {dice.choice([0, 0, 1, 3])}; {provider['withdraw']}"}
        style, late_s = draw_style(dice, early=dice.random() < 0.3), self.late_s + dice.randint(-5, 3)
        return draw_unit(dice, commands, values, style, late_s, [unit.name for unit in (self.unit, *self.others)])

    def add_ordering(self) -> None:
        """Order the cluster after the provider, with a drop-in or in the provider's own unit file."""
        if self.anchor.endswith(".service") and self.dice.random() < 0.4:
            self.unit = self.unit.add_setting(f"Before={self.anchor}")
            self.details["ordered_by"] = self.unit.path
        else:
            path = f"{UNITS}/{self.anchor}.d/{self.dice.choice(['override', 'order', '10-site'])}.conf"
            self.table["files"][path] = ORDERING
            self.details["ordered_by"] = path

    def build_ordering_fix(self) -> dict[str, Any]:
        return {"name": f"order {self.anchor}", "drop_ins": {self.anchor: ORDERING}}


def leave_unordered(draft: Draft) -> None:
    """Nothing orders the cluster after the provider."""
    draft.table["fixes"] = [draft.build_ordering_fix()]


def stop_too_early(draft: Draft) -> None:
    """Nothing keeps the provider running until Pacemaker has stopped."""
    draft.table |= {"fixes": [draft.build_ordering_fix()], "recovery": [], "settle_s": 12}
    if draft.dice.random() < 0.4:  # the logs then show how long a successful stop takes
        draft.table["earlier"] = ["crm_resource --restart -r @resource@"]


def report_ready_early(draft: Draft) -> None:
    """The provider counts as started before it is ready. Ordering, which most of these sites have, does not help."""
    fixes = [{"name": "wait for readiness", "drop_ins": {"@unit@": WAITING, draft.anchor: ORDERING}}]
    if draft.dice.random() < 0.7:
        draft.add_ordering()
    else:
        fixes.insert(0, draft.build_ordering_fix())
    draft.table["fixes"] = fixes


def leave_disabled(draft: Draft) -> None:
    """The provider is not enabled on the affected node."""
    draft.table["fault_removes"] = [f"{UNITS}/multi-user.target.wants/@unit@"]
    draft.table["recovery"] = ["systemctl start @unit@", *draft.table["recovery"]]
    fix = draft.build_ordering_fix() | {"name": "enable and order", "commands": ["systemctl enable @unit@"]}
    draft.table["fixes"] = [fix]


def close_cycle(draft: Draft) -> None:
    """The cluster is ordered after the provider, but one more line in the provider's unit file closes a cycle."""
    draft.add_ordering()
    edge = draft.dice.choice(["Before=basic.target", "After=multi-user.target", "another unit"])
    if edge == "another unit":
        taken = [unit.name for unit in (draft.unit, *draft.others)]
        partner = draw_unit(draft.dice, WORDINGS["idle"], draft.values | {"thing": ""}, "oneshot", 1, taken)
        partner = partner.add_setting("After=@unit@")
        # systemd cannot drop the job of a required unit, so it drops the provider's job.
        draft.others.append(partner._replace(text=partner.text.replace("WantedBy=", "RequiredBy=")))
        edge = f"After={partner.name}"
    draft.details["edge"] = edge
    draft.table["fault_files"] = {draft.unit.path: draft.unit.add_setting(edge).text}
    draft.table["recovery"] = ["systemctl start @unit@", "systemctl start pacemaker", *draft.table["recovery"]]
    draft.table["fixes"] = [{"name": "remove the edge", "commands": [f"sed -i '/^{edge}$/d' {draft.unit.path}"]}]


def add_dependency(draft: Draft) -> None:
    """The unit of the resource depends on the provider, which is stopped or restarted together with a decoy."""
    dice, table = draft.dice, draft.table
    setting, verb = dice.choice(["Requires", "PartOf", "BindsTo"]), dice.choice(["stop", "restart"])
    path = f"{UNITS}/{draft.victim['unit']}.d/{dice.choice(['override', 'site', 'deps'])}.conf"
    table["files"][path] = f"[Unit]\n{setting}=@unit@\nAfter=@unit@\n"
    table["resources"] = [resource | {"monitor_s": 10} for resource in table["resources"]]
    table["trigger"] = [
        f"systemctl --no-block {verb} {name}" for name in dice.sample(["@unit@", table["decoys"][0]], 2)
    ]
    table["trigger_logged"] = dice.random() < 0.6
    table["recovery"] = ["systemctl start @unit@", *table["recovery"]]
    # Pacemaker 3.0 counts a start as failed while systemd still waits for a slow provider, so the fix orders it too.
    fix = {"name": f"replace {setting}=", "commands": [f"sed -i 's/^{setting}=/Wants=/' {path}"]}
    table["fixes"] = [draft.build_ordering_fix() | fix]
    draft.details |= {"dependency": setting, "verb": verb, "dependent_unit": draft.victim["unit"], "declared_in": path}


def order_correctly(draft: Draft) -> None:
    """The provider is just as slow, but the cluster waits until it is ready."""
    draft.add_ordering()
    draft.table["recovery"] = []
    if WORDINGS["styles"][draft.details["style"]]["early"]:
        draft.table["files"][f"{UNITS}/@unit@.d/wait.conf"] = WAITING


APPLY = {
    "unordered": leave_unordered,
    "early": report_ready_early,
    "disabled": leave_disabled,
    "cycle": close_cycle,
    "shutdown": stop_too_early,
    "dependency": add_dependency,
    "healthy": order_correctly,
}


def draw_course(draft: Draft, number: int) -> dict[str, Any]:
    """Return the keys that say what the logs contain before and after the fault, and how they are collected."""
    dice, collector = draft.dice, COLLECTORS[number % len(COLLECTORS)]
    course: dict[str, Any] = {"recovers": dice.random() < 0.7, "site_changes": dice.random() < 0.125}
    course["suite"] = dice.choice(["trixie", "trixie", "bookworm"])
    if draft.phase == "boot" and draft.mechanism != "healthy":
        (course["history"],) = dice.choices(["kept", "none", "erased"], [5, 4, 1])
    if draft.guests:
        return course | {"suite": "bookworm", "history": "none", "recovers": True}
    return course | {"collector": collector.split()[0], "also": [UNITS] if collector == "tar with units" else []}


def draw_episode(seed: int, number: int, *, guests: bool = False) -> Episode:
    """Return the episode with that number."""
    name = f"{'g' if guests else 's'}{seed}-{number:03}"
    provider, mechanism = PROVIDER_TURNS[number % len(PROVIDER_TURNS)], MECHANISMS[(number - 1) % len(MECHANISMS)]
    if guests:
        provider, mechanism = GUEST_TURNS[(number - 1) % len(GUEST_TURNS)]
    draft = Draft(build_dice(seed, name), provider, mechanism, guests=guests)
    APPLY[mechanism](draft)
    units = [draft.unit, *draft.others]
    for unit in units:
        draft.table["files"] |= unit.list_files()
    is_healthy = mechanism == "healthy"
    table = draft.table | draw_course(draft, number)
    table |= {
        "name": name,
        "unit": draft.unit.name,
        "thing": "@thing@",
        "ready": "@ready@",
        "mechanism": mechanism,
        "phase": draft.phase,
        "healthy": is_healthy,
        "cause": WORDINGS["causes"][mechanism],
        "question": WORDINGS["questions"]["healthy" if is_healthy else draft.phase],
        "details": draft.details | {"clues": draft.unit.clues},
        "cluster": "@app@",
        "group": "@app@",
        "nodes": ["@peer@", "@affected@"],
        "guests": guests,
        "site_seed": 1000 * seed + number,
        "enabled": [unit.name for unit in units],
    }
    return build_episode(fill_holes(table, draft.values))
