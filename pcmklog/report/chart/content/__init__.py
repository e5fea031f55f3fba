"""Decide what the chart of an incident shows.  Start with `build.py`.

`focus.py` chooses the nodes, the resources and the time range.  `services.py`, `membership.py`, `host.py`,
`daemons.py`, `resources.py`, `units.py` and `fencing.py` each build one kind of row, and `nodes.py` arranges them.
`faults.py` adds the findings that no row shows yet, and `orders.py` a broken order and a good startup.

Events come from the timeline, which `entries.py` indexes.  `downtimes.py`, `absences.py`, `fencing.py` and `pauses.py`
turn its entries into periods.  The state supplies only what the timeline has no kind for, such as operations and waits.

Rows are drafted as the tracks of `tracks.py`, which `serialize.py` converts to JSON.
"""
