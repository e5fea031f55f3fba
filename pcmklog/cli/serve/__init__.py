"""The Model Context Protocol server: `server.py` speaks the protocol, and `worker.py` runs the `tools.py`."""
