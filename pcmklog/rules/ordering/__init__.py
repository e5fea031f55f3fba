"""Rules about the order of startup and shutdown (ORD)."""
