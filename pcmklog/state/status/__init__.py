"""What status commands printed, as snapshots with a time."""
