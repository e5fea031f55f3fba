"""Decide what the chart of an incident shows.  Start with `build.py`.

`focus.py` chooses the nodes, the resources and the time range.  `services.py`, `membership.py`, `host.py`,
`daemons.py`, `resources.py`, `units.py` and `fencing.py` each read one kind of row from the state, and `nodes.py`
arranges them.  `faults.py` adds the findings that no row shows yet, and `orders.py` a broken order and a good startup.
Rows are drafted as the tracks of `tracks.py`, which `serialize.py` converts to JSON.
"""
