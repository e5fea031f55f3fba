"""Build the archive that runs without root, network or a system Python: `python -m tools.offline FOLDER`."""
