"""The sweep: what a start or stop of the cluster stack needs, crossed with the ways to break it."""
