"""What lasted between the entries of the timeline, such as an outage, an absence or the run of a daemon.

A phase begins and ends with its entries wherever the timeline has them.  The charts select phases and derive none.
A function that returns phases which overlap returns them in layers, so that a later phase replaces an earlier one.

model.py       a phase, a time range, and an index by time range
lookup.py      the entries, the logs and the sequences of a node in a time range
outages.py     the outages of services
resources.py   the runs and operations of resources and of systemd units
fencing.py     the attempts to fence a node
absences.py    the times in which a node was no member
membership.py  the members and the quorum as each node saw them
daemons.py     the runs of Corosync, of Pacemaker and of their daemons
hosts.py       the boots and shutdowns of hosts, and the times without log messages
"""
