"""What lies around the cluster, read only near incidents: the lines of every program, and what people did."""
