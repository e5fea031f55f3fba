"""What became of the data that DRBD replicates.

config.py       the resources of drbd.conf: their devices, hosts and fencing
lines.py        the kernel's lines, each with its resource and its changes of state
gaps.py         when a node was not connected to its peer, and whether it was primary then
divergences.py  the promotions of a copy that lacked what the peer had written
"""
