"""The sections of a listing, and the ids that stand in for those that it does not print."""

SECTIONS = frozenset(
    {
        "nodes", "node_attributes", "resources", "fence_devices", "fencing_levels", "constraints", "defaults",
        "properties", "tags",
    }
)  # fmt: skip
BOOTSTRAP_OPTIONS = "cib-bootstrap-options"  # the set of properties that takes precedence
MADE_UP_PREFIX = "<unlisted-id-"  # no id in a CIB can begin with a bracket


def make_up_id(number: int) -> str:
    """Return an id that reads as a placeholder if it is ever shown."""
    return f"{MADE_UP_PREFIX}{number}>"


def is_made_up_id(cib_id: str) -> bool:
    """Return whether an id comes from the translation, so that the cluster does not know it."""
    return cib_id.startswith(MADE_UP_PREFIX)
