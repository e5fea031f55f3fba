"""The names that DRBD gives its resources in what the kernel logs."""

from pcmklog.common.lazy_regex import compile_lazily

NAMED = compile_lazily(r"\b(?:block|drbd):? (?P<name>[^\s:/]+)")


def name_volume(device: str) -> str:
    """Return `drbd0` for `block drbd0`, and `r0` for `drbd r0/0 drbd0 node2`.

    >>> name_volume("block drbd0"), name_volume("17:15:48 drbd r0/0 drbd0 node2"), name_volume("drbd0")
    ('drbd0', 'r0', 'drbd0')
    """
    named = NAMED.search(device)
    return named["name"] if named else device.replace(":", " ").split()[0]
