"""Rules about the configuration (CFG)."""
