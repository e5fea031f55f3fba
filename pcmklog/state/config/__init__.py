"""The configuration files of the nodes, and who changed what in the CIB."""
