"""The colours of all images.  They follow the light theme of html/assets/tokens.css."""

COLOURS = {
    "page": "#f8f9fb",
    "surface": "#ffffff",
    "sunken": "#f3f4f7",
    "line": "#e4e7ec",
    "grid": "#f0f2f5",
    "edge": "#858d9b",
    "ink": "#14171f",
    "ink-2": "#424957",
    "ink-3": "#5f6776",
    "fault": "#cf2440",
    "fault-ink": "#b31a34",
    "fault-soft": "#fef1f3",
    "caution": "#855800",
    "on-solid": "#ffffff",
    "node-1": "#2860cf",
    "node-2": "#08746c",
    "node-3": "#7048cc",
    "node-4": "#8a5c00",
    "node-5": "#0b6c8f",
    "node-6": "#526f0f",
    "fill-1": "#cfe0ff",
    "fill-2": "#c2eee6",
    "fill-3": "#e1d7fd",
    "fill-4": "#f9e6b4",
    "fill-5": "#c8eafa",
    "fill-6": "#dfefb9",
}
GREYS = {"node": "edge", "fill": "line", "pale": "sunken"}
"""The three shades of a node's colour, and what replaces them where there is no node."""
PALE_SHARE = 0.45


def mix(first: str, share: float, second: str) -> str:
    """Return a share of one named colour mixed with the rest of another."""
    channels = zip(*(bytes.fromhex(COLOURS[name][1:]) for name in (first, second)), strict=True)
    return "#" + bytes(round(one * share + other * (1 - share)) for one, other in channels).hex()


def paint(name: str, colour: int = 0) -> str:
    """Return a named colour, or a shade of the node's colour with this number."""
    if name not in GREYS or not colour:
        return COLOURS[GREYS.get(name, name)]
    return mix(f"fill-{colour}", PALE_SHARE, "surface") if name == "pale" else COLOURS[f"{name}-{colour}"]
