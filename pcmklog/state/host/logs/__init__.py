"""Read a time range of the logs of any program on a node."""
