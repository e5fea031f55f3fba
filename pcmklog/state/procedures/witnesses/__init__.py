"""The witnesses of the steps of planned work: the runs of the daemons, the CIB, and Corosync's configuration."""
