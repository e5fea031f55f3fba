"""The witnesses of the steps of planned work: the daemons, the CIB, Corosync's configuration, and systemd."""
