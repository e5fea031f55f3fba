"""Rules about clocks (CLK)."""
