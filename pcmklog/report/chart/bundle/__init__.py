"""The chart of a whole bundle, in which every entry of the timeline has a tick.

build.py      the lanes of all services and nodes, with neighbours merged if there are too many; start reading here
events.py     the row and the tick of each entry
span.py       the overview of all incidents, which has only outages, absences and changes
summary.py    the shorter chart at the top of a report without an incident
"""
