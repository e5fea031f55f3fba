"""Rules about resources (RSC)."""
