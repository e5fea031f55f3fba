"""What was so, and when.  `derive.py` fills the tables.

sequences/  the runs of daemons, and the startups and shutdowns of each node
membership/ the members of the ring, their links and their votes
nodes/      when nodes were lost, booted and rejoined
fencing/    what fencers were asked to do, and what came of it
resources/  operations, failures, outages, and where each resource runs
hana/       the system replication of SAP HANA
storage/    what each resource stands on, when each layer came and went, and who holds it
replication/ when DRBD did not replicate, and which copy was promoted then
placement/  a CIB as the scheduler reads it
releases/   the releases of the nodes, and which can run together
config/     the configuration files, and who changed what
status/     what status commands printed
host/       the machine around the cluster, read only near incidents
attributes/ the node attributes, scores, tickets and cluster properties over time
history/    what was changed, by whom, for how long, and whether it was repaired
procedures/ the planned work that was carried out, and where it departed from its procedure
reactions/  how the cluster reacted, and which setting decided that
divergence/ where a failed start or stop first differs from a good one
questions/  the questions of upstream's troubleshooting guide

`disruptions.py` puts these together: when the cluster was harmed, and when it had recovered.
"""
