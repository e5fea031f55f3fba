"""Read the versions and stacks to which a lesson applies.  `Environment` in advice/environment.py judges them."""

import re
from typing import Any, NamedTuple

from pcmklog.rules.engine.strict_toml import Section, read_section
from pcmklog.state.nodes.stacks import SYSV

RANGE = r"\d+\.\d+\.\d+(?:-(?:\d+\.\d+\.\d+)?)?"
STACKS = SYSV | {"corosync", "proxmox", "remote"}


class Need(NamedTuple):
    """One condition: a product with ranges of versions, or a fact with its allowed values."""

    key: str
    wanted: str | tuple[str, ...]

    @property
    def name(self) -> str:
        """The form in which a finding and a saved database refer to the condition."""
        return f"{self.key} {self.wanted if isinstance(self.wanted, str) else ', '.join(self.wanted)}"


def read_needs(entry: Section) -> tuple[Need, ...]:
    """Return the conditions under the key `needs`; raise PcmklogError for an invalid one."""
    with read_section(entry.get("needs", dict[str, Any]()), f"{entry.where}, needs") as section:
        needs = (
            Need("pacemaker", _read_ranges(section, "pacemaker")),
            Need("corosync", _read_ranges(section, "corosync")),
            Need("stack", section.strings("stack")),
            Need("init", section.choice("init", ("systemd", "sysv"))),
        )
        if not STACKS.issuperset(section.strings("stack")):
            raise section.error(f"`stack` must be a list with some of {', '.join(sorted(STACKS))}")
        return tuple(need for need in needs if need.wanted)


def _read_ranges(section: Section, product: str) -> str:
    versions = section.get(product, "")
    if versions and not re.fullmatch(rf"{RANGE}(?:, {RANGE})*", versions):
        raise section.error(f'`{product}` must be ranges of versions, such as "1.1.3-1.1.24, 2.1.0-"')
    return versions
