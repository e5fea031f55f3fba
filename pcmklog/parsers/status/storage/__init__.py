"""The status of shared storage: DRBD, LINSTOR, lock spaces and the disk of sbd."""
