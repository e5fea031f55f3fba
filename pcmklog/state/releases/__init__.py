"""Which releases the nodes had, and whether they can run together.

compatibility.py  what can run together; the facts and their sources are in compatibility.toml
gates.py          the version gates of that table, the refusals at them, and the upgrade or restore before each
installed.py      the release of each node, the nodes that lag behind, and the packages that await a restart
"""
