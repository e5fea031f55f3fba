"""Rules about child processes (FRK)."""
