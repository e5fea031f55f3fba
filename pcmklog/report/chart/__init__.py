"""The chart of an incident, a startup or a shutdown: all nodes on one clock."""
