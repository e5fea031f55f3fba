"""The values that agents, hooks and people set in a cluster: node attributes, promotion scores, properties and tickets.

history.py      a value at a time and its changes, from all witnesses
witnesses.py    what attrd, the CIB and its updates, status output and booth show of them
properties.py   the changes of cluster properties, which have former names and may stand in several sets
refusals.py     the values that sudo did not let a hook set
setters.py      which resource maintains an attribute
"""
