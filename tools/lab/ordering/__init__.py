"""Ordering faults between the systemd units of a site and the cluster.

episode.py defines an episode as plain data. draw.py combines the TOML tables of this directory into episodes, with the
unit files from units.py. stage.py builds the cluster, play.py runs an episode, and state.py measures its impact.
"""
