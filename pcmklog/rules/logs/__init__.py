"""Rules about the logs themselves (LOG)."""
