"""Trials of a replicated database: two nodes, a promotable resource, and an address that follows the primary.

An Engine (engine.py; engines.py lists them) has what differs between the databases. writer.py is the client, copies.py
watches the servers, and both speak through sessions.py. stage.py builds the cluster, and repair.py restores the copies.
"""
