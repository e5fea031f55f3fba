"""Why the cluster reacted as it did: each reaction with the settings that decided it.

model.py       reactions, settings and decisions as plain values
settings.py    the value and the default of an option in a CIB, or in the files of Corosync and sbd
plans.py       what decided an action that the scheduler planned; `barriers.py` and `pulls.py` have the candidates
loose_ties.py  the resources that did not follow another, because an option loosens their tie
unusual.py     the rare settings of a CIB, for where no reaction leads to one
observed.py    the waits, fencings, losses and planned actions; `matching.py` finds their settings in `reactions.toml`
history.py     the decisions of a time range, with the values that the options had then
"""
