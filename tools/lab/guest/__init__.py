"""Nodes with a kernel and disks of their own, on Debian's user-mode Linux.

Starting a process in a guest is dear. So the disks (storage.py) and the CIB (resources.py) are made before the first
boot, and the cluster comes up configured.
"""
