"""Checks of a cluster's configuration: contradictions and traps that show only at the next failure.

checks.toml   each check: what should hold, what happens otherwise, the advice, and where that was read
setup.py      the configuration as checks read it, and what they return
fence_devices.py, quorum.py, faults.py   devices and levels; who has quorum; the faults that still stand in the logs
fenceable.py  from these, whether a node can be fenced by a peer that is left
fencing.py, timeouts.py, resources.py   the functions that the table names
enabled.py, names.py, orders.py, lucky_orders.py, upgrades.py   those of them that ask whether a reboot is survived
missed_orders.py, start_programs.py, drop_ins.py   for lucky_orders.py: past faults, what a start uses, what is ordered
parameters.py parameters that do not fit what their agent declares
storage.py    storage that a boot may bring too late, or that a stop may not release
run.py        runs them
colocations.py, regressions.py   what follows from colocations; what would fail after an advised change
failover.py   what would have no place left if a node failed
"""
