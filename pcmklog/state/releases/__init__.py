"""Which releases the nodes had, and whether they can run together.

compatibility.py  what can run together; the facts and their sources are in compatibility.toml
gates.py          the version gates of that table, and the refusals at them
actions.py        the upgrade, downgrade or restore that preceded a refusal
installed.py      the release of each node, the nodes that lag behind, and the packages that await a restart
"""
