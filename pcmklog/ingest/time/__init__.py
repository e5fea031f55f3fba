"""Put all lines on one clock: `dates` completes timestamps with year and zone, `alignment` finds the offsets."""
