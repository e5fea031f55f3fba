"""Checks of a cluster's configuration: contradictions and traps that show only at the next failure.

checks.toml   each check: what should hold, what happens otherwise, the advice, and where that was read
setup.py      the configuration as checks read it, and what they return
fence_devices.py, faults.py   devices and levels; the faults that still stand in the logs
fenceable.py  which nodes have quorum, and whether a node can be fenced by a peer that is left
fencing.py, timeouts.py, resources.py   the functions that the table names
enabled.py, names.py, orders.py, lucky_orders.py, upgrades.py   those of them that ask whether a reboot is survived
parameters.py parameters that do not fit what their agent declares
storage.py    storage that a boot may bring too late, or that a stop may not release
run.py        runs them
colocations.py, regressions.py   what follows from colocations; what would fail after an advised change
failover.py   what would have no place left if a node failed
"""
