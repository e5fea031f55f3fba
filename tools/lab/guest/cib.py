"""The CIB with which guests boot for the first time."""

from collections.abc import Mapping, Sequence
from xml.etree import ElementTree as ET

from tools.lab.guest.resources import TIMEOUT_S, add_pairs

# A guest that boots always has a high load, at which Pacemaker would run one action at a time.
PROPERTIES = {"stonith-enabled": "true", "load-threshold": "0%"}


def fill_cib(first: str, parts: Sequence[ET.Element], stickiness: int, properties: Mapping[str, str]) -> str:
    """Add resources, constraints and settings to a CIB. A fence device among them replaces the one that it has."""
    cib = ET.fromstring(first)  # noqa: S314 (the lab wrote it)
    configuration, options, resources, constraints = (
        next(cib.iter(tag)) for tag in ("configuration", "crm_config", "resources", "constraints")
    )
    if any(part.get("class") == "stonith" for part in parts):
        resources.clear()
    for part in parts:
        (constraints if part.tag.startswith("rsc_") else resources).append(part)
    add_pairs(options, "cluster_property_set", "cib-bootstrap-options", {**PROPERTIES, **properties})
    defaults = {"rsc": {"resource-stickiness": str(stickiness)}, "op": {"timeout": f"{TIMEOUT_S}s"}}
    for kind, pairs in defaults.items():
        add_pairs(ET.SubElement(configuration, f"{kind}_defaults"), "meta_attributes", f"{kind}-options", pairs)
    return ET.tostring(cib, encoding="unicode") + "\n"
